package harness

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/prose"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// This file is about an [Application] whose reads are behind its writes for a while, because of a cache, a replica or a worker.

// dirtyRead is the name of the anomaly of a read that returned a write which was later rolled back.
const dirtyRead = "dirty read"

// delayChecker is a [Checker] that can tell the effects of a delay from other anomalies.
type delayChecker interface {
	LagChecker
	// MayBeDelay reports whether writes that become visible late, and in any order, can cause the anomaly with a name.
	MayBeDelay(anomaly string) bool
}

// eventualPromises returns what an application with delays should promise, or nil if its datatype has no use for late writes.
func eventualPromises(checker Checker) []Guarantee {
	switch {
	case checker == nil || checker.Guarantee() != Linearizable:
		return nil
	case Convergence(checker) != nil:
		return []Guarantee{ExactlyOnce, Converges}
	case AccessesOf(checker)["dequeue"] == history.Takes:
		return []Guarantee{ExactlyOnce}
	}
	return nil
}

// assumePromises returns the record with the promises that its history is held to. An application that has said that it applies writes
// later is not assumed to show them at once.
func (res *Results) assumePromises(rec facts.Record, checker Checker) facts.Record {
	deferred := slices.IndexFunc(rec.Events, func(e Event) bool { return e.Kind == WritesDeferred })
	if deferred < 0 || rec.Info.Application == nil || len(rec.Info.Promises) > 0 {
		return rec
	}
	if promises := eventualPromises(checker); promises != nil {
		rec.Info.Promises = promises
		res.Promises = promises
		res.Notes = append(res.Notes, fmt.Sprintf("the application applies writes after its response (%s), so reads may be stale for a while, "+
			"but each write must take effect exactly once", rec.Events[deferred].Text))
	}
	return rec
}

// judgeDelays handles the findings of an application that were over by the final reads. They are a note if its promises allow them.
func (res *Results) judgeDelays(rec facts.Record, checker Checker) {
	delays, knowsDelays := checker.(delayChecker)
	main := &res.Checks[0]
	if rec.Info.Application == nil || !knowsDelays || main.Verdict != Invalid {
		return
	}
	isDelay := func(f Finding) bool {
		// A replica that lags can look like a rollback to a read, but not to a compare-and-set.
		isUndone := f.Name == dirtyRead && f.Breaks([]Guarantee{LinearizableWrites}) != ""
		return delays.MayBeDelay(f.Name) && !isUndone
	}
	if !slices.ContainsFunc(res.Findings, isDelay) || main.Weaker[Durable] == Invalid || delays.Lags(rec.History) {
		return
	}
	if promises := eventualPromises(checker); len(rec.Info.Promises) == 0 && promises != nil {
		res.Notes = append(res.Notes, res.advise("by default, a read must show every write that was acknowledged before it; if a cache, "+
			`a replica or a background worker is meant to be behind for a while, set "%s"`, remedy.Set("promises", strings.Join(prose.Words(promises), ","))))
	}
	if main.Weaker[Durable] == Valid && rec.Info.FinalStart > 0 && res.undecided() == "" {
		res.allowDelays(isDelay)
	}
}

// noteStaleCache names the other cause of a lost write, if a register has kept an older value. Requests cannot tell the two apart.
func (res *Results) noteStaleCache(rec facts.Record) {
	returnedValue := func(op OpResult) bool {
		_, isValue := op.Output.(int64)
		return isValue && op.Access == history.Reads
	}
	keptOlderValue := func(f Finding) bool { return f.Name == LostWrite && slices.ContainsFunc(f.Ops, returnedValue) }
	if rec.Info.Application != nil && slices.ContainsFunc(res.Findings, keptOlderValue) {
		res.Notes = append(res.Notes, "the database may still have the lost writes: a cache entry that is never invalidated looks the same to a client")
	}
}

// allowDelays replaces the delays that break no promise or requirement by one note.
func (res *Results) allowDelays(isDelay func(Finding) bool) {
	held := slices.Concat(res.Promises, res.Require.Guarantees)
	isAllowed := func(f Finding) bool { return isDelay(f) && f.Breaks(held) == "" }
	shown := slices.IndexFunc(res.Findings, func(f Finding) bool { return isAllowed(f) && f.Name == StaleRead })
	if shown < 0 {
		shown = slices.IndexFunc(res.Findings, isAllowed)
	}
	if shown < 0 {
		return
	}
	res.Notes = append(res.Notes, res.Findings[shown].Summary+"; the promises allow that, and the final reads were up to date")
	res.Findings = slices.DeleteFunc(res.Findings, isAllowed)

	main := &res.Checks[0]
	if slices.ContainsFunc(res.Findings, func(f Finding) bool { return f.Check == main.Name }) {
		return
	}
	main.Verdict = Valid
	main.Guarantee = Durable
	main.Reason = "no acknowledged write was lost"
	if main.Weaker[ExactlyOnce] == Valid {
		main.Guarantee = ExactlyOnce
		main.Reason += " or applied twice"
	}
	main.Name = string(main.Guarantee)
	main.Reason += " in " + Counted(main.Ops, "operation")
}
