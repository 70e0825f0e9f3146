package harness

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/prose"
)

// unsimulated returns the events of some kinds. If several nodes did the same thing, only the first event remains, and its text names
// all of those nodes.
func unsimulated(events []Event, kinds ...EventKind) []Event {
	var merged []Event
	var actions []string // the text of each merged event without its node
	nodes := map[string][]string{}

	for _, e := range events {
		if !slices.Contains(kinds, e.Kind) {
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

// judgeUnsimulated notes what the simulator could not reproduce. The simulator may have caused the findings, so they move
// to Unconfirmed, where nothing that counts violations sees them.
func (res *Results) judgeUnsimulated(events []Event) {
	res.Unsimulated = unsimulated(events, Unsimulated, CallRefused)
	if len(res.Unsimulated) == 0 {
		return
	}

	// A refusal is recorded when it happens. Some unsimulated actions are noticed only later, so they put every finding in doubt.
	since := slices.MinFunc(res.Unsimulated, func(a, b Event) int { return cmp.Compare(a.At, b.At) }).At
	if len(unsimulated(events, Unsimulated)) > 0 {
		since = -facts.Never
	}
	res.unconfirmFrom(since)
	if len(res.Unconfirmed) == 0 && res.Error == "" && !res.failedInconclusively() { // the server had a fallback for each refused call
		res.Unsimulated = unsimulated(events, Unsimulated)
	}
	for _, e := range res.Unsimulated {
		res.Notes = append(res.Notes, e.Text)
	}
}

// failedInconclusively reports whether operations failed in a run that is inconclusive, as they do if a server needs a refused call.
func (res *Results) failedInconclusively() bool {
	return res.Ops.OK < res.Ops.Total && slices.ContainsFunc(res.Coverage, func(c CoverageRule) bool { return !c.Met })
}

// unconfirmFrom moves the findings to Unconfirmed, except those whose example was complete before a time.
func (res *Results) unconfirmFrom(since time.Duration) {
	res.holdTo() // puts the most severe finding first
	confirmed := []Finding{}
	for _, f := range res.Findings {
		if f.At != 0 && f.At < since {
			confirmed = append(confirmed, f)
			continue
		}
		f.Promised = false
		f.Required = false
		res.Unconfirmed = append(res.Unconfirmed, f)
	}

	res.Findings = confirmed
	if len(res.Unconfirmed) > 0 {
		res.Missed = nil // a node that crashed, for example, also lowers the availability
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
