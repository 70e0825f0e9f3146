package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// consensus returns what the nodes themselves reported that no replicated log may do: two of them led in one term, they applied
// different entries, or one did not keep what it had applied. Clients may never notice, if the run ends before one of them reads from the wrong node.
func consensus(rec facts.Record) []Finding {
	wiped := facts.FirstPermittedWipe(rec)

	// Each role has a replicated log of its own.
	type position struct {
		role   string
		number uint64
	}
	leads, applies := map[position]Event{}, map[position]Event{}
	var leaders, entries, removed []Finding
	for _, e := range rec.Events {
		role := rec.Info.Roles.Of(e.Node).Name
		switch {
		case e.At >= wiped: // the nodes have forgotten their terms and entries
		case e.Kind == NodeLeads && e.Term > 0:
			first, known := leads[position{role, e.Term}]
			if !known {
				leads[position{role, e.Term}] = e
			} else if first.Node != e.Node {
				leaders = append(leaders, between(rec, first, e, Finding{
					Name: "two leaders", Guarantee: OneLeader,
					Summary: fmt.Sprintf("%s and %s were both leader in term %d", first.Node, e.Node, e.Term),
					Explanation: fmt.Sprintf("%s became leader in term %d at %s, and %s became leader in the same term at %s.", first.Node,
						e.Term, At(first.At), e.Node, At(e.At)),
				}))
			}
		case e.Kind == NodeApplied:
			first, known := applies[position{role, e.Index}]
			if !known {
				applies[position{role, e.Index}] = e
			} else if first.Hash != e.Hash {
				who, other := first.Node+" and "+e.Node+" applied different entries", first.Node+" applied"
				if first.Node == e.Node {
					who, other = e.Node+" applied different entries before and after its restart", "it had applied before its restart"
				}
				entries = append(entries, between(rec, first, e, Finding{
					Name: "different entries", Guarantee: SameEntries,
					Summary: fmt.Sprintf("%s (at log index %d or earlier)", who, e.Index),
					Explanation: fmt.Sprintf("At %[1]s, %[2]s applied the log entry at index %[3]d. The entries that %[2]s applied up to "+
						"index %[3]d differ from the entries that %[4]s.", At(e.At), e.Node, e.Index, other),
				}))
			}
		case e.Kind == NodeRemoved:
			removed = append(removed, between(rec, e, e, Finding{
				Name: "removed entry", Guarantee: SameEntries,
				Summary: fmt.Sprintf("%s removed entry %d from its log after applying it", e.Node, e.Index),
				Explanation: fmt.Sprintf("At %s, %s no longer had a committed entry, which a majority must keep. The next leader may "+
					"also be missing that entry.", At(e.At), e.Node),
			}))
		}
	}
	return slices.Concat(firstOf(leaders), firstOf(entries), firstOf(removed))
}

// between completes a finding about two events.
func between(rec facts.Record, first, second Event, f Finding) Finding {
	f.Count, f.Impossible, f.Ops, f.Faults = 1, -1, []OpResult{}, []int{}
	f.At = second.At
	f.Faults = checking.FaultsDuring(rec.History.Strikes, first.At, second.At)
	return f
}

// firstOf returns the first of several findings of one kind, with their number.
func firstOf(all []Finding) []Finding {
	if len(all) == 0 {
		return nil
	}
	all[0].Count = len(all)
	return all[:1]
}
