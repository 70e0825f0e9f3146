package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// noteText returns a note in one line. If the note quotes a log, it keeps the last line of the log, where a server that
// failed says why.
func noteText(note string) string {
	first, quoted, _ := strings.Cut(strings.TrimSpace(note), "\n")
	lines := strings.Split(quoted, "\n")
	last := strings.TrimLeft(lines[len(lines)-1], " |")
	if last == "" {
		return layout.Sentence(note)
	}
	text := layout.Sentence(first) + " " + layout.Clean(last, layout.MaxNameLength)
	if before := len(lines) - 1; before > 0 {
		text += fmt.Sprintf(" (see results.json for %s)", prose.Counted(before, "earlier log line"))
	}
	return text
}

// title describes what was run, such as "raft · register · partition,kill · seed 8821".
func title(in figure.Input) string {
	var parts []string
	for _, part := range []string{in.Results.Target, in.Results.Workload, in.Info.Nemesis} {
		if part != "" {
			parts = append(parts, layout.Clean(part, 60))
		}
	}
	if in.Info.Target != "" {
		parts = append(parts, fmt.Sprintf("seed %d", in.Results.Seed))
	}
	return strings.Join(parts, " · ")
}

// availableText gives the figure that the requirement available is about, or returns "".
func availableText(r harness.Results) string {
	if r.Available == nil {
		return ""
	}
	text := "clients had timely responses for " + prose.Percent(*r.Available) + " of their time"
	if len(figure.InjectedFaults(r.Faults)) > 0 {
		text += ", from the first fault on"
	}
	return text
}

// ranText says which server ran and in which way, or returns "" if capsize brought it along.
func ranText(info harness.RunInfo) string {
	way := map[string]string{harness.NativeRuntime: ", native", harness.ContainerRuntime: " in containers"}[info.Runtime]
	if info.Runtime == harness.VirtualRuntime {
		way = " in simulation"
	}
	if way == "" || len(info.Nodes) == 0 {
		return ""
	}
	parts := []string{serverText(info), info.Versions["program"], nodesText(info) + way}
	return layout.Clean(strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", "), layout.MaxLineLength)
}

// serverText names the servers of a run with their versions, as far as those are known. With roles, only the built-in targets and
// published modules have a version, so the name of the whole system comes first: "orders with etcd 3.6.4".
func serverText(info harness.RunInfo) string {
	if len(info.Roles) == 0 {
		return cmp.Or(info.Versions["server"], info.Servers()[""].Source)
	}
	versions := []string{info.Versions["server"]}
	for _, role := range info.Roles {
		versions = append(versions, info.Servers()[role.Name].Source)
	}
	versions = slices.DeleteFunc(versions, func(version string) bool { return version == "" })
	if len(versions) == 0 {
		return info.Target
	}
	return info.Target + " with " + prose.And(versions)
}

// nodesText returns "5 nodes", or with roles "3 nodes (1 db, 2 app)".
func nodesText(info harness.RunInfo) string {
	text := prose.Counted(len(info.Nodes), "node")
	if len(info.Roles) > 0 {
		text += " (" + layout.Clean(info.Roles.String(), 120) + ")"
	}
	return text
}

func errorOf(r harness.Results) remedy.Text { return remedy.Stored(r.Error, r.ErrorParts) }

// errorDetails returns the lines of an error after the first: why it happened, what to do, the end of a server's log.
func errorDetails(message remedy.Text, program string, naming remedy.Naming) (list []layout.Fact) {
	for _, section := range message.Sections() {
		lines := strings.Split(section.Text.Render(program, naming), "\n")
		if section.Label != "" {
			list = append(list, layout.Fact{Label: layout.Clean(string(section.Label), layout.LabelWidth), Text: layout.Sentence(lines[0])})
		}

		for _, line := range lines[1:] {
			text := layout.Clean(strings.TrimSpace(line), layout.MaxLineLength)
			continues := strings.HasPrefix("\n"+line, remedy.NextLine)
			switch {
			case text == "":
			case len(list) > 0 && (list[len(list)-1].Label == "log" || list[len(list)-1].Label == "" || continues):
				list = append(list, layout.Fact{Label: "", Text: text})
			default:
				list = append(list, layout.Fact{Label: "log", Text: text})
			}
		}
	}
	return list
}

// checkedText lists the checks, with the number of operations and keys, and their results.
func checkedText(in figure.Input) string {
	r := in.Results
	if r.Ops.Total == 0 {
		return "nothing, because no operations were recorded"
	}
	if in.Info.Tests != nil {
		return "the assertions, and the exit codes of " + prose.Counted(r.Ops.Total, operationNoun(r))
	}
	parts := make([]string, 0, len(r.Checks)+1)
	for _, c := range r.Checks {
		parts = append(parts, fmt.Sprintf("%s: %s (%s on %s, checked in %s)", layout.Clean(c.Name, 40), c.Verdict,
			prose.Counted(c.Ops, "operation"), prose.Counted(c.Keys, "key"), layout.Span(c.DurationMS)))
	}
	if text := heldTo(r); text != "" {
		parts = append(parts, "promised or required: "+text)
	}
	return cmp.Or(strings.Join(parts, "; "), "nothing, because no checker ran")
}

// heldTo lists what the target promises and what was required.
func heldTo(r harness.Results) string {
	var all []string
	for _, g := range r.Promises {
		if g != "" {
			all = append(all, layout.Clean(string(g), 40))
		}
	}
	if r.Require.String() != "" {
		all = append(all, layout.Clean(r.Require.String(), 200))
	}
	return strings.Join(all, ", ")
}

// keptText lists the guarantees that an invalid history still has.
func keptText(r harness.Results) string { return strings.Join(keptGuarantees(r), ", ") }

// keptGuarantees returns the guarantees that an invalid history still has, without those that follow from another one.
func keptGuarantees(r harness.Results) []string {
	var kept []string
	for _, c := range r.Checks {
		for _, g := range consistency.Guarantees() {
			follows := func(other harness.Guarantee) bool {
				return other != g && c.Weaker[other] == harness.Valid && other.Includes(g)
			}
			if c.Weaker[g] == harness.Valid && !slices.ContainsFunc(consistency.Guarantees(), follows) {
				kept = append(kept, string(g))
			}
		}
	}
	return kept
}

// whenText says when an anomaly happened, and during or after which fault.
func whenText(a harness.Finding, faults []record.FaultResult) string {
	during := duringText(a, faults)
	if len(a.Ops) == 0 {
		return during
	}
	if !figure.HasTimes(a) {
		return "unknown, because the history has no timestamps"
	}
	from, to := figure.Extent(a)
	at := fmt.Sprintf("%s to %s", layout.TimeAt(from), layout.TimeAt(to))
	if during != "" {
		return at + ", " + during
	}
	var last *record.FaultResult
	for i := range faults {
		if end := faults[i].EndMS; end != nil && *end <= from && (last == nil || *end > *last.EndMS) {
			last = &faults[i]
		}
	}
	if last == nil {
		return at + ", while no fault was active"
	}
	return fmt.Sprintf("%s, %s after the heal of fault #%d %s", at, layout.Span(from-*last.EndMS), last.ID, figure.FaultText(*last))
}

// duringText lists the faults that were on during an anomaly, or returns "".
func duringText(a harness.Finding, faults []record.FaultResult) string {
	if figure.IsOwnFailure(a) { // its faults may have healed, as its explanation says
		return ""
	}
	shown, omitted := figure.NearestFaults(a, faults, maxTextFaults)
	var on []string
	for _, f := range shown {
		on = append(on, fmt.Sprintf("fault #%d %s", f.ID, figure.FaultText(f)))
	}
	if len(on) == 0 {
		return ""
	}
	if len(omitted) > 0 {
		on = append(on, figure.MoreFaultsText(omitted))
	}
	return "during " + prose.And(on)
}

// neverInjected says which faults a valid verdict does not cover.
func neverInjected(names []string, faults []record.FaultResult) string {
	listed := layout.Clean(prose.Listed(names, 3), 200)
	wasSkipped := func(f record.FaultResult) bool { return slices.Contains(names, f.Fault) }
	if slices.ContainsFunc(faults, wasSkipped) {
		return listed + " could not be injected"
	}
	return "the time limit expired before " + listed + " could be injected"
}

// lengthOfLoad is the time limit, unless paced faults or a scenario have ended the load.
func lengthOfLoad(in figure.Input) time.Duration {
	isPaced := slices.ContainsFunc(in.History.Strikes, func(s history.Strike) bool { return s.Paced })
	if (isPaced || in.Info.IsScenario()) && in.Info.LoadEnd > 0 {
		return in.Info.LoadEnd
	}
	return in.Info.TimeLimit
}
