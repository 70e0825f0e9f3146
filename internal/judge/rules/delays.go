package rules

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about an application whose reads are behind its writes for a while, because of a cache, a replica or a worker.

// dirtyRead is the name of the anomaly of a read that returned a write which was later rolled back.
const dirtyRead = "dirty read"

// delayChecker is a [consistency.Checker] that can tell the effects of a delay from other anomalies.
type delayChecker interface {
	consistency.LagChecker
	// MayBeDelay reports whether writes that become visible late, and in any order, can cause the anomaly with a name.
	MayBeDelay(anomaly string) bool
}

// eventualPromises returns what an application with delays should promise, or nil if its datatype has no use for late writes.
func eventualPromises(checker consistency.Checker) []consistency.Guarantee {
	switch {
	case checker == nil || checker.Guarantee() != consistency.Linearizable:
		return nil
	case consistency.Convergence(checker) != nil:
		return []consistency.Guarantee{consistency.ExactlyOnce, consistency.Converges}
	case consistency.AccessesOf(checker)["dequeue"] == history.Takes:
		return []consistency.Guarantee{consistency.ExactlyOnce}
	}
	return nil
}

var deferredWrites = &Rule{
	ID:    "deferred-writes",
	Stage: Screen,
	Only:  applications,
	Doc: "An application without stated promises that acknowledges a write before it applies it, as with 202 Accepted, may return stale " +
		"data for a while. Each write must still take effect exactly once.",
	Remedy: remedy.Textf("to hold the application to other guarantees, set %s", remedy.Set("promises")),
	Apply: func(p *Pass) {
		deferrals := p.EventsOf(record.WritesDeferred)
		promises := eventualPromises(p.Checker)
		if len(deferrals) == 0 || len(p.Info.Promises) > 0 || promises == nil {
			return
		}
		p.Assume(promises)
		p.Note("the application applies writes after its response (%s), so reads may be stale for a while, "+
			"but each write must take effect exactly once", deferrals[0].Text)
	},
}

var allowedDelays = &Rule{
	ID:        "allowed-delays",
	Stage:     Excuse,
	OfHistory: true,
	Only:      applications,
	After:     []*Rule{damagedFiles},
	Doc: "An anomaly that late writes can cause, such as a stale read, is only a note if it breaks no promise or requirement, no write " +
		"was lost, and the final reads were up to date.",
	Remedy: remedy.Textf("state with %s how far a cache, a replica or a worker may be behind", remedy.Set("promises")),
	Apply: func(p *Pass) {
		checker, knowsDelays := p.Checker.(delayChecker)
		main := p.Checks[0]
		if !knowsDelays || main.Verdict != consistency.Invalid || main.Weaker[consistency.Durable] == consistency.Invalid {
			return
		}
		delays := slices.DeleteFunc(p.Standing(), func(c Claim) bool { return !isDelay(checker, c.Finding) })
		if len(delays) == 0 || checker.Lags(p.Workload.History) {
			return
		}

		if promises := eventualPromises(p.Checker); len(p.Info.Promises) == 0 && promises != nil {
			p.Note("%s", p.Advise("by default, a read must show every write that was acknowledged before it; if a cache, a replica or a "+
				`background worker is meant to be behind for a while, set "%s"`, remedy.Set("promises", strings.Join(prose.Words(promises), ","))))
		}
		if main.Weaker[consistency.Durable] == consistency.Valid && p.Info.FinalStart > 0 && p.Undecided(p.Checks) == "" {
			tolerate(p, delays)
		}
	},
}

func isDelay(checker delayChecker, f record.Finding) bool {
	// A replica that lags can look like a rollback to a read, but not to a compare-and-set.
	isUndone := f.Name == dirtyRead && f.Breaks([]consistency.Guarantee{consistency.LinearizableWrites}) != ""
	return checker.MayBeDelay(f.Name) && !isUndone
}

// tolerate replaces the delays that break no promise or requirement with one note.
func tolerate(p *Pass, delays []Claim) {
	const reason = "the promises allow that, and the final reads were up to date"
	allowed := slices.DeleteFunc(delays, func(c Claim) bool { return c.Breaks(p.Guarantees()) != "" })
	if len(allowed) == 0 {
		return
	}
	for _, c := range allowed {
		p.Excuse(c, Tolerated, reason)
	}
	shown := max(slices.IndexFunc(allowed, func(c Claim) bool { return c.Name == consistency.StaleRead }), 0)
	p.Note("%s; %s", allowed[shown].Summary, reason)
}

var staleCache = &Rule{
	ID:     "stale-cache",
	Stage:  Remark,
	Only:   applications,
	Doc:    "If a register keeps an older value, requests cannot tell a lost write from a cache entry that is never invalidated.",
	Remedy: remedy.Textf("look for the value in the database"),
	Apply: func(p *Pass) {
		returnedValue := func(op record.OpResult) bool {
			_, isValue := op.Output.(int64)
			return isValue && op.Access == history.Reads
		}
		keptOlderValue := func(f record.Finding) bool {
			return f.Name == consistency.LostWrite && slices.ContainsFunc(f.Ops, returnedValue)
		}
		if slices.ContainsFunc(p.Outcome.Confirmed, keptOlderValue) {
			p.Note("the database may still have the lost writes: a cache entry that is never invalidated looks the same to a client")
		}
	},
}
