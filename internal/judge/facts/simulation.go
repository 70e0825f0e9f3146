package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// UnsimulatedEvents returns the events of some kinds. If several nodes did the same thing, only the first event remains, and its text names
// all of those nodes.
func UnsimulatedEvents(events []record.Event, kinds ...record.EventKind) []record.Event {
	var merged []record.Event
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

// JournalReplayOf says whether the first finding after a simulated power loss depends on the disk's journal. It returns the zero value if
// there is no such finding.
func JournalReplayOf(rec Record, findings []record.Finding) record.JournalReplay {
	powerLoss := firstPowerLoss(rec.History)
	isSimulatedServer := rec.Info.Runtime == record.VirtualRuntime && len(rec.Info.Servers()) > 0
	if powerLoss == Never || !isSimulatedServer || rec.Info.Tuning[replay.JournalParameter] != "" {
		return record.JournalReplay{}
	}
	mayFollow := func(f record.Finding) bool {
		returnsLater := func(op record.OpResult) bool {
			return op.ReturnMS == nil || latency.FromMillis(*op.ReturnMS) >= powerLoss
		}
		return !f.Erased && f.At >= 0 && (len(f.Ops) == 0 || slices.ContainsFunc(f.Ops, returnsLater))
	}
	first := slices.IndexFunc(findings, mayFollow)
	if first < 0 {
		return record.JournalReplay{}
	}

	if replayed := rec.Info.JournalReplay; slices.ContainsFunc(findings, func(f record.Finding) bool { return f.Name == replayed.Finding }) {
		return replayed
	}
	return record.JournalReplay{Finding: findings[first].Name, Outcome: replay.Skipped}
}

// firstPowerLoss returns when a node first lost power, or [Never].
func firstPowerLoss(h history.History) time.Duration {
	first := Never
	for _, s := range h.Strikes {
		if s.Struck() && s.Effects.LosesPower() {
			first = min(first, s.Began)
		}
	}
	return first
}
