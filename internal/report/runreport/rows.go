package runreport

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// figuresOf returns the four figures of the page.
func figuresOf(in figure.Input) []layout.Fact {
	r := in.Results
	if r.Ops.Total == 0 {
		return nil
	}
	if figure.IsApplication(r) {
		return applicationFigures(r)
	}
	struck := figure.InjectedFaults(r.Faults)
	hit, others := unservedDuring(HitSide, struck...), unservedDuring(OtherSide, struck...)
	text := func(u unserved) string { return strings.Join(u.labelled(), ", ") }
	list := []layout.Fact{
		{Label: "Promised or required", Text: heldTo(r)},
		{Label: "Strongest guarantee met", Text: strongest(r)},
		{Label: "Faults", Text: "none"},
	}
	if len(struck) > 0 {
		list = []layout.Fact{faultsFigure(r)}
		switch serving := in.Info.ServingNodes(); {
		case !hit.wasTried() && others.wasTried() && len(serving) > 0 && len(serving) < len(in.Info.Nodes): // only nodes without clients were affected
			list = append([]layout.Fact{{Label: "Role " + layout.Clean(in.Info.Roles.Of(serving[0]).Name, 40) + " unavailable", Text: text(others)}}, list...)
		case hit.wasTried() || others.wasTried():
			list = append([]layout.Fact{
				{Label: "Affected nodes unavailable", Text: text(hit)},
				{Label: "Other nodes unavailable", Text: text(others)},
			}, list...)
		}
	}
	if r.Ops.OK > 0 && figure.HasLatencies(in.History) {
		list = append(list, layout.Fact{Label: "Latency (p50, p99)", Text: layout.Span(r.P50) + ", " + layout.Span(r.P99)})
	}
	return list
}

// faultsFigure counts the faults that took effect among those that were injected.
func faultsFigure(r harness.Results) layout.Fact {
	struck := figure.InjectedFaults(r.Faults)
	effective := slices.DeleteFunc(slices.Clone(struck), func(f record.FaultResult) bool { return !f.TookEffect })
	return layout.Fact{Label: "Faults that took effect", Text: fmt.Sprintf("%d of %d", len(effective), len(struck))}
}

// neverInjectedText names the planned faults of which the run has injected none, or returns "".
func neverInjectedText(strikes []history.Strike) string {
	var names []string
	for _, planned := range strikes {
		isInjected := func(s history.Strike) bool { return s.Fault == planned.Fault && s.Struck() }
		name := layout.Clean(faultname.WithoutSites(planned.Fault), 40)
		if !slices.Contains(names, name) && !slices.ContainsFunc(strikes, isInjected) {
			names = append(names, name)
		}
	}
	return prose.Listed(names, maxNeverInjected)
}

// maxNeverInjected is more than one round of the standard faults has.
const maxNeverInjected = 20

// strongest returns the strongest guarantee that the history has.
func strongest(r harness.Results) string {
	if r.Accounting.Malformed > 0 {
		return "unknown" // the checks did not see those responses
	}
	kept := cmp.Or(keptGuarantees(r)...)
	for _, c := range r.Checks {
		if c.Verdict == harness.Valid {
			kept = layout.Clean(string(c.Guarantee), 40)
		}
	}
	return cmp.Or(kept, "–")
}

func faultRows(faults []record.FaultResult) (rows []faultRow, more int) {
	for i, f := range faults {
		if i == figure.MaxFaultRows {
			return rows, len(faults) - i
		}
		row := faultRow{ID: f.ID, Name: layout.Clean(f.Fault, 40), Detail: layout.Clean(f.Detail, 120), From: layout.TimeAt(f.StartMS),
			For: "not healed", Took: f.TookEffect, Struck: figure.WasInjected(f), Effect: "no",
			Evidence: cmp.Or(layout.Clean(f.Evidence, 600), "none"), Ops: prose.Number(f.OpsOverlapping),
			Hit:      strings.Join(unservedDuring(HitSide, f).labelled(), "\n"),
			Others:   strings.Join(unservedDuring(OtherSide, f).labelled(), "\n"),
			Recovery: recoveryText(f.Recovery)}
		if f.EndMS != nil {
			row.For = layout.Span(*f.EndMS - f.StartMS)
		}
		switch {
		case !row.Struck:
			row.Effect, row.For, row.Evidence, row.Recovery = layout.Clean(f.State, 20), "–", "–", "–"
		case f.TookEffect:
			row.Effect = "yes"
		}
		if f.Error != "" {
			row.Evidence = strings.TrimSuffix(row.Evidence, ".") + "; " + layout.Clean(f.Error, 300)
		}
		rows = append(rows, row)
	}
	return rows, 0
}

func recoveryText(r record.Recovery) string {
	switch {
	case r.RecoveryMS != nil:
		return layout.Span(*r.RecoveryMS)
	case r.UnrecoveredMS > 0:
		return "over " + layout.Span(r.UnrecoveredMS)
	}
	return "not measured"
}

func checkRows(r harness.Results) []checkRow {
	var rows []checkRow
	for _, c := range r.Checks {
		row := checkRow{Name: layout.Clean(c.Name, 60), Verdict: c.Verdict.String(), Guarantee: cmp.Or(layout.Clean(string(c.Guarantee), 40), "–"),
			Reason: layout.Sentence(c.Reason), Ops: prose.Number(c.Ops), Keys: prose.Number(c.Keys), Took: layout.Span(c.DurationMS)}
		if n := len(c.Undecided); n > 0 {
			var keys []string
			for _, key := range c.Undecided[:min(n, maxUndecided)] {
				keys = append(keys, layout.Clean(key, 40))
			}
			row.Undecided = fmt.Sprintf("%s: %s", prose.Counted(n, "undecided key"), strings.Join(keys, ", "))
			if n > maxUndecided {
				row.Undecided += ", …"
			}
		}
		for _, name := range slices.Sorted(maps.Keys(c.Stats)) {
			row.Stats = append(row.Stats, layout.Fact{Label: layout.Clean(name, 40), Text: layout.ValueText(c.Stats[name])})
		}
		rows = append(rows, row)
	}
	return rows
}

// setupRows returns the inputs of the run, from run.json.
func setupRows(in figure.Input) []layout.Fact {
	info := in.Info
	if info.Schema == "" {
		return []layout.Fact{{Label: "history", Text: layout.Clean(in.Results.Run, 200)}}
	}
	rate := "unlimited"
	if info.Rate > 0 {
		rate = fmt.Sprintf("%s ops/s", layout.Coordinate(info.Rate))
	}
	clients := fmt.Sprint(info.Concurrency)
	if serving := info.ServingNodes(); len(serving) < len(info.Nodes) {
		clients += ", on " + figure.NodeList(serving)
	}
	list := []layout.Fact{
		{Label: "run", Text: layout.Clean(info.ID, 120)},
		{Label: "status", Text: layout.Clean(info.Status, 20)},
		{Label: "target", Text: layout.Clean(info.Target, 120)},
		{Label: "commit", Text: layout.CommitText(info.Checkout)},
		{Label: "planted bug", Text: layout.Clean(info.Bug, 200)},
		{Label: "guarantees", Text: heldTo(in.Results)},
		{Label: "workload", Text: layout.Clean(info.Workload, 120)},
		{Label: "nemesis", Text: layout.Clean(info.Nemesis, 200)},
		{Label: "nodes", Text: layout.Clean(strings.Join(info.Nodes, ", "), 200)},
		{Label: "regions", Text: layout.Clean(info.Regions.String(), 120)},
		{Label: "clients", Text: clients},
		{Label: "rate", Text: rate},
		{Label: "time limit", Text: prose.HowLong(info.TimeLimit)},
		{Label: "operation timeout", Text: prose.HowLong(info.OpTimeout)},
		{Label: "seed", Text: fmt.Sprint(info.Seed)},
	}
	list = append(list, configurationFacts(info)...)
	list = append(list, layout.Fact{Label: "non-default settings", Text: OverridesText(info.Overrides)},
		layout.Fact{Label: "command line", Text: layout.Clean(commandLine(info.Argv), 1000)}, layout.Fact{Label: "load phase", Text: loadSpan(info)},
		layout.Fact{Label: "versions", Text: mapText(withoutLibraries(info.Versions))}, layout.Fact{Label: "host", Text: mapText(info.Host)})
	return layout.NonEmptyFacts(list)
}

func loadSpan(info harness.RunInfo) string {
	if info.LoadEnd == 0 {
		return "did not finish"
	}
	text := "the load ended at " + layout.TimeAt(layout.Milliseconds(info.LastLoadTime()))
	if info.ExtendedUntil > 0 {
		text += ", because too few operations had succeeded by the time limit"
	}
	if info.FinalStart > 0 {
		settled := "before the cluster reported that it had recovered"
		if info.Recovered {
			settled = "after the cluster had recovered"
		}
		text += fmt.Sprintf("; the final reads began at %s, %s", layout.TimeAt(layout.Milliseconds(info.FinalStart)), settled)
	}
	return text
}

func mapText(m map[string]string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(m)) {
		parts = append(parts, layout.Clean(name, 40)+" "+layout.Clean(m[name], 120))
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
		words[i] = layout.Quoted(word)
	}
	return strings.Join(words, " ")
}
