package investigate

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
)

// termsOf infers from the labels of messages who led in which term, up to some time. The result is in the order of the elections.
func termsOf(all []messages.Message, events []harness.Event, until time.Duration) []why.Term {
	type leader struct {
		node string
		term uint64
	}
	var terms []why.Term
	known := map[leader]bool{}
	add := func(node string, term uint64, at time.Duration) {
		if term > 0 && at <= until && !known[leader{node, term}] {
			known[leader{node, term}] = true
			terms = append(terms, why.Term{Node: node, Term: term, From: at, Until: until})
		}
	}

	// A node that reports its own election does so before it sends anything.
	reported := map[leader]time.Duration{}
	for _, e := range events {
		if e.Kind == harness.NodeLeads {
			reported[leader{e.Node, e.Term}] = e.At
		}
	}
	for i := range all {
		if m := &all[i]; m.FromLeader {
			at, isReported := reported[leader{m.From, m.Term}]
			if !isReported {
				at = m.Sent
			}
			add(m.From, m.Term, at)
		}
	}
	if len(terms) == 0 {
		return nil
	}
	for _, e := range events {
		if e.Kind == harness.NodeLeads {
			add(e.Node, e.Term, e.At)
		}
	}

	for i := range terms {
		terms[i].Until = endOfTerm(terms[i], terms, all, events)
	}
	slices.SortStableFunc(terms, func(p, q why.Term) int { return cmp.Compare(p.From, q.From) })
	return terms
}

// endOfTerm returns when a leader stopped, heard from the leader of a later term, or took part in one itself.
func endOfTerm(t why.Term, terms []why.Term, all []messages.Message, events []harness.Event) time.Duration {
	end := t.Until
	for _, later := range terms {
		if later.Node == t.Node && later.Term > t.Term {
			end = min(end, later.From)
		}
	}
	for i := range all {
		switch m := &all[i]; {
		case m.Term <= t.Term:
		case m.From == t.Node && m.Sent > t.From:
			end = min(end, m.Sent)
		case m.FromLeader && m.To == t.Node && m.DeliveredBetween(t.From, end):
			end = *m.Delivered
		}
	}
	for _, e := range events {
		stopped := e.Kind == harness.NodeStopped || e.Kind == harness.NodeCrashed || e.Kind == harness.NodeKilled
		if stopped && e.Node == t.Node && e.At > t.From {
			end = min(end, e.At)
		}
	}
	return end
}
