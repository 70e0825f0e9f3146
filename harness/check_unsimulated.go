package harness

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/internal/prose"
)

// unsimulated returns the [Unsimulated] events. If several nodes did the same thing, only the first event remains, and its text names
// all of those nodes.
func unsimulated(events []Event) []Event {
	var merged []Event
	var actions []string // the text of each merged event without its node
	nodes := map[string][]string{}

	for _, e := range events {
		if e.Kind != Unsimulated {
			continue
		}
		action := cmp.Or(e.Action, e.Text)
		i := slices.Index(actions, action)
		if i < 0 {
			i = len(merged)
			merged = append(merged, e)
			actions = append(actions, action)
		}

		if e.Action != "" && !slices.Contains(nodes[action], e.Node) {
			nodes[action] = append(nodes[action], e.Node)
			slices.Sort(nodes[action])
			merged[i].Text = prose.And(nodes[action]) + " " + action
		}
	}
	return merged
}

// judgeUnsimulated notes what the simulator could not reproduce. The simulator may then have caused the findings, so they move to
// Unconfirmed, where nothing that counts violations sees them.
func (res *Results) judgeUnsimulated(events []Event) {
	res.Unsimulated = unsimulated(events)
	for _, e := range res.Unsimulated {
		res.Notes = append(res.Notes, e.Text)
	}
	if len(res.Unsimulated) == 0 || len(res.Findings) == 0 {
		return
	}

	res.holdTo() // puts the most severe finding first
	res.Unconfirmed = res.Findings
	res.Findings = []Finding{}
	res.Missed = nil // a node that crashed, for example, also lowers the availability
	for i := range res.Unconfirmed {
		res.Unconfirmed[i].Promised = false
		res.Unconfirmed[i].Required = false
	}
}

// unconfirmedReason returns the reason for the verdict of a run with unconfirmed findings.
func (res *Results) unconfirmedReason() string {
	return res.Unconfirmed[0].Summary + "; the run is inconclusive, because " + res.Unsimulated[0].Text
}

// noteDivergence warns if a repeat of the run has differed. Its findings still count, because its history has happened.
func (res *Results) noteDivergence(info RunInfo) {
	res.Divergence = info.Divergence
	if info.Divergence != "" {
		res.Notes = append(res.Notes, "this run is not deterministic, so its seed may not reproduce it: in a repeat, "+info.Divergence)
	}
}
