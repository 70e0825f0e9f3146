package report

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// figuresOf returns the four figures of the page.
func figuresOf(in Input) []fact {
	r := in.Results
	if r.Ops.Total == 0 {
		return nil
	}
	if isApplication(r) {
		return applicationFigures(r)
	}
	struck, effect := struckFaults(r.Faults), 0
	for _, f := range struck {
		if f.TookEffect {
			effect++
		}
	}
	hit, others := unservedDuring(hitSide, struck...), unservedDuring(otherSide, struck...)
	text := func(u unserved) string { return strings.Join(u.labelled(), ", ") }
	list := []fact{{"Promised or required", heldTo(r)}, {"Strongest guarantee met", strongest(r)}, {"Faults", "none"}}
	if len(struck) > 0 {
		list = []fact{{"Faults that took effect", fmt.Sprintf("%d of %d", effect, len(struck))}}
		switch serving := in.Info.ServingNodes(); {
		case !hit.wasTried() && others.wasTried() && len(serving) > 0 && len(serving) < len(in.Info.Nodes): // only nodes without clients were affected
			list = append([]fact{{"Role " + clean(in.Info.Roles.Of(serving[0]).Name, 40) + " unavailable", text(others)}}, list...)
		case hit.wasTried() || others.wasTried():
			list = append([]fact{{"Affected nodes unavailable", text(hit)}, {"Other nodes unavailable", text(others)}}, list...)
		}
	}
	if r.Ops.OK > 0 && isMeasured(in.History) {
		list = append(list, fact{"Latency (p50, p99)", span(r.P50) + ", " + span(r.P99)})
	}
	return list
}

// strongest returns the strongest guarantee that the history has.
func strongest(r harness.Results) string {
	if r.Accounting.Malformed > 0 {
		return "unknown" // the checks did not see those responses
	}
	kept := cmp.Or(keptGuarantees(r)...)
	for _, c := range r.Checks {
		if c.Verdict == harness.Valid {
			kept = clean(string(c.Guarantee), 40)
		}
	}
	return cmp.Or(kept, "–")
}

func faultRows(faults []harness.FaultResult) (rows []faultRow, more int) {
	for i, f := range faults {
		if i == maxFaultRows {
			return rows, len(faults) - i
		}
		row := faultRow{ID: f.ID, Name: clean(f.Fault, 40), Detail: clean(f.Detail, 120), From: timeAt(f.StartMS),
			For: "not healed", Took: f.TookEffect, Struck: struck(f), Effect: "no",
			Evidence: cmp.Or(clean(f.Evidence, 600), "none"), Ops: harness.Number(f.OpsOverlapping),
			Hit:      strings.Join(unservedDuring(hitSide, f).labelled(), "\n"),
			Others:   strings.Join(unservedDuring(otherSide, f).labelled(), "\n"),
			Recovery: recoveryText(f.Recovery)}
		if f.EndMS != nil {
			row.For = span(*f.EndMS - f.StartMS)
		}
		switch {
		case !row.Struck:
			row.Effect, row.For, row.Evidence, row.Recovery = clean(f.State, 20), "–", "–", "–"
		case f.TookEffect:
			row.Effect = "yes"
		}
		if f.Error != "" {
			row.Evidence = strings.TrimSuffix(row.Evidence, ".") + "; " + clean(f.Error, 300)
		}
		rows = append(rows, row)
	}
	return rows, 0
}

func recoveryText(r harness.Recovery) string {
	switch {
	case r.RecoveryMS != nil:
		return span(*r.RecoveryMS)
	case r.UnrecoveredMS > 0:
		return "over " + span(r.UnrecoveredMS)
	}
	return "not measured"
}

func checkRows(r harness.Results) []checkRow {
	var rows []checkRow
	for _, c := range r.Checks {
		row := checkRow{Name: clean(c.Name, 60), Verdict: c.Verdict.String(), Guarantee: cmp.Or(clean(string(c.Guarantee), 40), "–"),
			Reason: sentence(c.Reason), Ops: harness.Number(c.Ops), Keys: harness.Number(c.Keys), Took: span(c.DurationMS)}
		if n := len(c.Undecided); n > 0 {
			var keys []string
			for _, key := range c.Undecided[:min(n, maxUndecided)] {
				keys = append(keys, clean(key, 40))
			}
			row.Undecided = fmt.Sprintf("%s: %s", harness.Counted(n, "undecided key"), strings.Join(keys, ", "))
			if n > maxUndecided {
				row.Undecided += ", …"
			}
		}
		for _, name := range slices.Sorted(maps.Keys(c.Stats)) {
			row.Stats = append(row.Stats, fact{clean(name, 40), valueText(c.Stats[name])})
		}
		rows = append(rows, row)
	}
	return rows
}

// setupOf returns the inputs of the run, from run.json.
func setupOf(in Input) []fact {
	info := in.Info
	if info.Schema == "" {
		return []fact{{"history", clean(in.Results.Run, 200)}}
	}
	rate := "unlimited"
	if info.Rate > 0 {
		rate = fmt.Sprintf("%s ops/s", num(info.Rate))
	}
	clients := fmt.Sprint(info.Concurrency)
	if serving := info.ServingNodes(); len(serving) < len(info.Nodes) {
		clients += ", on " + nodeList(serving)
	}
	list := []fact{
		{"run", clean(info.ID, 120)}, {"status", clean(info.Status, 20)}, {"target", clean(info.Target, 120)},
		{"commit", commitText(info.Checkout)}, {"planted bug", clean(info.Bug, 200)}, {"guarantees", heldTo(in.Results)},
		{"workload", clean(info.Workload, 120)}, {"nemesis", clean(info.Nemesis, 200)}, {"nodes",
			clean(strings.Join(info.Nodes, ", "), 200)},
		{"regions", clean(info.Regions.String(), 120)}, {"clients", clients}, {"rate", rate}, {"time limit", harness.HowLong(info.TimeLimit)},
		{"operation timeout", harness.HowLong(info.OpTimeout)}, {"seed", fmt.Sprint(info.Seed)},
	}
	list = append(list, configurationFacts(info)...)
	list = append(list, fact{"non-default settings", overridesText(info.Overrides)},
		fact{"command line", clean(commandLine(info.Argv), 1000)}, fact{"load phase", loadSpan(info)},
		fact{"versions", mapText(withoutLibraries(info.Versions))}, fact{"host", mapText(info.Host)})
	return given(list)
}

func loadSpan(info harness.RunInfo) string {
	if info.LoadEnd == 0 {
		return "did not finish"
	}
	text := "the load ended at " + timeAt(milliseconds(info.LastLoadTime()))
	if info.ExtendedUntil > 0 {
		text += ", because too few operations had succeeded by the time limit"
	}
	if info.FinalStart > 0 {
		settled := "before the cluster reported that it had recovered"
		if info.Recovered {
			settled = "after the cluster had recovered"
		}
		text += fmt.Sprintf("; the final reads began at %s, %s", timeAt(milliseconds(info.FinalStart)), settled)
	}
	return text
}

func mapText(m map[string]string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(m)) {
		parts = append(parts, clean(name, 40)+" "+clean(m[name], 120))
	}
	return strings.Join(parts, ", ")
}

// withoutLibraries leaves out the versions of Go modules, except capsize itself and the Raft that it tests. run.json has all.
func withoutLibraries(versions map[string]string) map[string]string {
	versions = maps.Clone(versions)
	maps.DeleteFunc(versions, func(name, _ string) bool {
		host, _, isPath := strings.Cut(name, "/")
		return isPath && strings.Contains(host, ".") && !strings.Contains(host, " ") && !slices.Contains([]string{"capsize", "raft"}, path.Base(name))
	})
	return versions
}

// commandLine joins arguments so that a shell splits them in the same way.
func commandLine(argv []string) string {
	words := make([]string, len(argv))
	for i, word := range argv {
		words[i] = Quoted(word)
	}
	return strings.Join(words, " ")
}
