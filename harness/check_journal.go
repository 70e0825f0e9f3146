package harness

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/replay"
)

// noteJournal says whether the first finding after a simulated power loss depends on the disk's journal.
func (res *Results) noteJournal(rec facts.Record) {
	powerLoss := firstPowerLoss(rec.History)
	isSimulatedServer := rec.Info.Runtime == VirtualRuntime && len(rec.Info.Servers()) > 0
	if powerLoss == facts.Never || !isSimulatedServer || rec.Info.Tuning[replay.JournalParameter] != "" {
		return
	}
	mayFollow := func(f Finding) bool {
		returnsLater := func(op OpResult) bool { return op.ReturnMS == nil || millis.Duration(*op.ReturnMS) >= powerLoss }
		return !f.Erased && (len(f.Ops) == 0 || slices.ContainsFunc(f.Ops, returnsLater))
	}
	first := slices.IndexFunc(res.Findings, mayFollow)
	if first < 0 {
		return
	}

	res.JournalReplay = rec.Info.JournalReplay
	if !slices.ContainsFunc(res.Findings, func(f Finding) bool { return f.Name == res.JournalReplay.Finding }) {
		res.JournalReplay = JournalReplay{Finding: res.Findings[first].Name, Outcome: replay.Skipped}
	}
	res.Notes = append(res.Notes, res.journalNote())
}

// firstPowerLoss returns when a node first lost power, or [Never].
func firstPowerLoss(h history.History) time.Duration {
	first := facts.Never
	for _, s := range h.Strikes {
		if s.Struck() && s.Effects.LosesPower() {
			first = min(first, s.Began)
		}
	}
	return first
}

func (res *Results) journalNote() string {
	j := res.JournalReplay
	tuning := res.advise("%s", remedy.Set("tuning", replay.OrderedJournal))
	subject := fmt.Sprintf("the finding %q", j.Finding)
	switch j.Outcome {
	case replay.Remains:
		return subject + " does not depend on a missing directory fsync: it remained in a replay with " + tuning
	case replay.Disappears:
		return subject + " probably depends on a missing directory fsync, which some file systems forgive: it disappeared in a replay " +
			"with " + tuning + "; the two histories differ after a power loss, so confirm it with that flag and --runs"
	case replay.Skipped:
		return subject + " may depend on a missing directory fsync; to find out, repeat the run with " + tuning
	}
	return subject + " may depend on a missing directory fsync: a replay with " + tuning + " was inconclusive"
}
