package rules

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about what nodes report of their replicated log. Clients may never notice these bugs, if the run ends before one of them
// reads from the wrong node.

var compareLogs = remedy.Textf("compare the logs of the nodes around that time")

// logPosition is a term or an index. Each role has a replicated log of its own.
type logPosition struct {
	role   string
	number uint64
}

var twoLeaders = &Rule{
	ID:     "two-leaders",
	Stage:  Detect,
	Doc:    "Two nodes of one role must not both report that they lead in the same term. That violates one-leader.",
	Remedy: compareLogs,
	Findings: []Finding{{
		Name:    "two leaders",
		Means:   "Two nodes led in the same term.",
		Example: "A candidate counts a late vote from an earlier term, and wins a term that already has a leader.",
	}},
	Apply: func(p *Pass) {
		leaders := map[logPosition]record.Event{}
		var found []record.Finding
		for _, e := range p.Evidence() {
			if e.Kind != record.NodeLeads || e.Term == 0 {
				continue
			}
			term := logPosition{p.Info.Roles.Of(e.Node).Name, e.Term}
			first, isKnown := leaders[term]
			if !isKnown {
				leaders[term] = e
			} else if first.Node != e.Node {
				found = append(found, between(p.Record, first, e, record.Finding{
					Name: "two leaders", Guarantee: consistency.OneLeader,
					Summary: fmt.Sprintf("%s and %s were both leader in term %d", first.Node, e.Node, e.Term),
					Explanation: fmt.Sprintf("%s became leader in term %d at %s, and %s became leader in the same term at %s.", first.Node,
						e.Term, prose.At(first.At), e.Node, prose.At(e.At)),
				}))
			}
		}
		findFirst(p, found)
	},
}

var differentEntries = &Rule{
	ID:     "different-entries",
	Stage:  Detect,
	Doc:    "The nodes of one role must apply the same log entries, also after a restart. A difference violates same-entries.",
	Remedy: compareLogs,
	Findings: []Finding{{
		Name:    "different entries",
		Means:   "Two nodes applied different entries at the same position of a replicated log.",
		Example: "A follower commits its own entry 7 without comparing it with the leader's.",
	}},
	Apply: func(p *Pass) {
		applied := map[logPosition]record.Event{}
		var found []record.Finding
		for _, e := range p.Evidence() {
			if e.Kind != record.NodeApplied {
				continue
			}
			index := logPosition{p.Info.Roles.Of(e.Node).Name, e.Index}
			first, isKnown := applied[index]
			if !isKnown {
				applied[index] = e
			} else if first.Hash != e.Hash {
				found = append(found, between(p.Record, first, e, differenceOf(first, e)))
			}
		}
		findFirst(p, found)
	},
}

func differenceOf(first, second record.Event) record.Finding {
	who := first.Node + " and " + second.Node + " applied different entries"
	other := first.Node + " applied"
	if first.Node == second.Node {
		who = second.Node + " applied different entries before and after its restart"
		other = "it had applied before its restart"
	}
	return record.Finding{
		Name: "different entries", Guarantee: consistency.SameEntries,
		Summary: fmt.Sprintf("%s (at log index %d or earlier)", who, second.Index),
		Explanation: fmt.Sprintf("At %[1]s, %[2]s applied the log entry at index %[3]d. The entries that %[2]s applied up to "+
			"index %[3]d differ from the entries that %[4]s.", prose.At(second.At), second.Node, second.Index, other),
	}
}

var removedEntries = &Rule{
	ID:     "removed-entry",
	Stage:  Detect,
	Doc:    "A node must not remove an entry from its log after applying it. That violates same-entries.",
	Remedy: compareLogs,
	Findings: []Finding{{
		Name:    "removed entry",
		Means:   "A node removed an entry that it had applied.",
		Example: "A follower applies entry 7, and a new leader then makes it truncate its log at 6.",
	}},
	Apply: func(p *Pass) {
		var found []record.Finding
		for _, e := range p.Evidence() {
			if e.Kind != record.NodeRemoved {
				continue
			}
			found = append(found, between(p.Record, e, e, record.Finding{
				Name: "removed entry", Guarantee: consistency.SameEntries,
				Summary: fmt.Sprintf("%s removed entry %d from its log after applying it", e.Node, e.Index),
				Explanation: fmt.Sprintf("At %s, %s no longer had a committed entry, which a majority must keep. The next leader may "+
					"also be missing that entry.", prose.At(e.At), e.Node),
			}))
		}
		findFirst(p, found)
	},
}

// between completes a finding about two events.
func between(rec facts.Record, first, second record.Event, f record.Finding) record.Finding {
	f.Count, f.Impossible, f.Ops, f.Faults = 1, -1, []record.OpResult{}, []int{}
	f.At = second.At
	f.Faults = checking.FaultsDuring(rec.History.Strikes, first.At, second.At)
	return f
}

// findFirst reports the first of several findings of one kind, with their number.
func findFirst(p *Pass, all []record.Finding) {
	if len(all) > 0 {
		all[0].Count = len(all)
		p.Find(all[0])
	}
}

func describesLog(e record.Event) bool {
	return e.Kind == record.NodeLeads && e.Term > 0 || e.Kind == record.NodeApplied || e.Kind == record.NodeRemoved
}

var reportsOfDamagedNode = &Rule{
	ID:     "reports-of-damaged-node",
	Stage:  Screen,
	Doc:    "The terms and entries that a node reports after its files were damaged are not checked.",
	Remedy: remedy.Textf("to check them, repeat the run without damage"),
	Apply: func(p *Pass) {
		d := p.Damage()
		p.Discount(func(e record.Event) bool { return describesLog(e) && d.HadHit(e.Node, e.At) })
	},
}

var reportsAfterWipe = &Rule{
	ID:    "reports-after-wipe",
	Stage: Screen,
	Doc: "From the first wipe that hits a majority or that the target's promises exclude, terms and entries are not checked, because " +
		"nodes have forgotten theirs.",
	Remedy: remedy.Textf("to check them, repeat the run without that wipe"),
	Apply: func(p *Pass) {
		wiped := facts.FirstPermittedWipe(p.Record)
		p.Discount(func(e record.Event) bool { return describesLog(e) && e.At >= wiped })
	},
}
