// Package lease checks locks that are protected by expiring leases.
//
// A history consists of "lease" and "release" operations. The value of a "lease" operation is the lease duration in
// milliseconds, and its result is a fencing token, or false if the lock is held. A "renew" operation takes the same duration. If it
// succeeds, the process still held the lock, and its lease starts again.
//
// A process may rely on a lock from the time that it receives the response until it invokes release or the lease expires.
// The lease is measured from the invocation, because the server cannot have started its timer any earlier. All times come
// from the single clock that recorded the history.
package lease

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The functions of a history.
const (
	Acquire = "lease"
	Renew   = "renew"
	Release = "release"
)

// StuckLock is the anomaly of a lock that outlives its lease.
const StuckLock = "stuck lock"

// Vocabulary returns the names of the anomalies that only leases have, with their meanings.
func Vocabulary() []checkers.Term {
	return []checkers.Term{{Name: StuckLock, Means: "without any fault, a lock stayed unavailable long after its last lease had expired"}}
}

const (
	// early is the share of a lease that a holder does not rely on, because servers round and clocks drift.
	early = 0.01
	// late is how much longer than its lease a lock may last. A new leader begins to count anew.
	late = 6 * time.Second
	// enough is how many calls must have found a lock held for a valid verdict.
	enough = 5
)

// Model returns the model for capsize check.
func Model() checkers.Model {
	return checkers.Model{
		Name: "lease", Doc: "an expiring lock per key; supports lease (takes milliseconds, returns a token or false), renew and release",
		Functions: []string{Acquire, Renew, Release}, Checker: func(consistency.Budget) consistency.Checker { return Checker() },
		Accepts: func(h history.History) error { _, err := locksOf(h); return err },
	}
}

// Checker returns the checker of harness.Leases.
func Checker() consistency.Checker {
	return checker{consistency.CheckerFunc("lease", consistency.Leases, check)}
}

type checker struct{ consistency.Checker }

// NeedsMore reports whether the history lacks requests for a lock that was held, or for one that had expired.
func (c checker) NeedsMore(h history.History) bool {
	v, err := c.Check(context.Background(), h)
	return err == nil && v.TooWeak
}

// Accesses declares what the operations do: see [harness.AccessesOf].
func (checker) Accesses() history.Accesses {
	return history.Accesses{Acquire: history.Writes, Renew: history.Writes, Release: history.Writes}
}

// tenure is the time in which a process may rely on a lock.
type tenure struct {
	*history.Pair // the call that got it
	token         int64
	until         time.Duration
	release       *history.Pair // nil if the lease ended first
	renewal       *history.Pair // the last one that succeeded, or nil
}

// extend lets a tenure last for the lease that an operation has started.
func (t *tenure) extend(by *history.Pair) {
	t.until = max(t.until, by.Call+time.Duration((1-early)*float64(lengthOf(by))))
}

// lock is what happened to one key.
type lock struct {
	asks    []*history.Pair // for a lease or its renewal that did not fail, by their calls
	tenures []*tenure       // by their answers
}

func lengthOf(ask *history.Pair) time.Duration {
	ms, _ := ask.Input.(int64)
	return time.Duration(ms) * time.Millisecond
}

func refused(ask *history.Pair) bool {
	return ask.F == Acquire && ask.Outcome == history.OK && ask.Output == false
}

func locksOf(h history.History) (map[string]*lock, error) {
	type holder struct {
		process int
		key     string
	}
	locks, held, asked := map[string]*lock{}, map[holder]*tenure{}, map[holder]*history.Pair{}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		l, by := cmp.Or(locks[p.Key], &lock{}), holder{p.Process, p.Key}
		locks[p.Key] = l
		if p.F == Acquire {
			asked[by] = p
		}
		token, got := p.Output.(int64)
		switch {
		case p.F == Release:
			// One that fails after the process has asked again is about that call, and leaves the lock as it is.
			if t := held[by]; t != nil && p.Call < t.until && (p.Outcome != history.Fail || asked[by] == t.Pair) {
				t.release, t.until = p, p.Call
			}
			if p.Outcome != history.Fail {
				delete(held, by)
			}
		case p.F == Renew && lengthOf(p) > 0:
			if t := held[by]; p.Outcome == history.OK && t != nil && t.release == nil && asked[by] == t.Pair {
				t.renewal = p
				t.extend(p)
			}
			if p.Outcome != history.Fail {
				l.asks = append(l.asks, p)
			}
		case p.F != Acquire || lengthOf(p) <= 0 || p.Outcome == history.OK && !got && !refused(p):
			return nil, fmt.Errorf("operation %d is not valid for model lease: it must be a lease, a renewal or a release; "+
				"the first two take a duration in milliseconds, and a lease returns a token, or false if it was refused", p.Index)
		case p.Outcome == history.OK && got:
			held[by] = &tenure{Pair: p, token: token}
			held[by].extend(p)
			l.tenures, l.asks = append(l.tenures, held[by]), append(l.asks, p)
		case p.Outcome != history.Fail:
			l.asks = append(l.asks, p)
		}
	}
	if len(h.Pairs) > 0 && h.Duration() < time.Millisecond {
		return nil, errors.New("the history has no timestamps, which are needed to determine when a lease expired")
	}
	for _, l := range locks {
		slices.SortFunc(l.tenures, func(a, b *tenure) int { return cmp.Compare(a.Return, b.Return) })
	}
	return locks, nil
}

func check(_ context.Context, h history.History) (consistency.Verdict, error) {
	locks, err := locksOf(h)
	if err != nil {
		return consistency.Verdict{}, err
	}
	found := findings{
		split: consistency.Anomaly{Name: linearizable.SplitLock, Guarantee: consistency.Exclusive, Summary: "locks were granted while another process held them"},
		token: consistency.Anomaly{Name: linearizable.TokenNotIncreasing, Guarantee: consistency.Fencing,
			Summary: "fencing tokens were not greater than an earlier token"},
		stuck: consistency.Anomaly{Name: StuckLock, Guarantee: consistency.Expires, Summary: "lock refusals occurred long after the last lease had expired"},
	}
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		found.overlaps(locks[key])
		found.tokens(locks[key])
		found.refusals(locks[key], h.Strikes)
	}
	v := found.verdict()
	v.Ops, v.Keys = len(h.Pairs), len(locks)
	v.Ledger = ledgerOf(h)
	v.Phrases = map[string]consistency.Phrase{
		Acquire: {Text: "granted {key} for {input} ms, token {output}", IfFalse: "reported {key} as held"},
		Renew:   {Text: "renewed {key} for {input} ms"},
		Release: {Text: "released {key}"},
	}
	return v, found.err
}

// ledgerOf accounts for the responses of a history that [locksOf] has accepted. A release or a renewal may find that its lease has expired,
// whatever the client's clock says.
func ledgerOf(h history.History) *consistency.Ledger {
	ledger := consistency.NewLedger(h)
	for i := range h.Pairs {
		switch p := &h.Pairs[i]; {
		case p.F == Release, p.F == Renew:
			ledger.UseOutcome(i)
		case p.Outcome == history.OK:
			ledger.Use(i)
		default:
			ledger.Skip(i, "a refused lease must succeed with the result false")
		}
	}
	return ledger
}

func (f *findings) verdict() consistency.Verdict {
	v := consistency.Verdict{Weaker: map[consistency.Guarantee]consistency.Validity{}, Stats: map[string]any{"granted": f.split.Of, "expired": f.expired}}
	v.Validity, v.Reason = consistency.Valid, fmt.Sprintf("%s had exclusive holders and increasing tokens, and %s of them expired",
		prose.Counted(f.split.Of, "lease"), prose.Number(f.expired))
	if f.stuck.Of < enough || f.expired == 0 {
		v.Validity, v.Reason = consistency.Unknown, "too few requests were for a lock that was held or had expired: run longer, or use fewer keys"
		v.TooWeak = true
	}
	for _, a := range []consistency.Anomaly{f.split, f.token, f.stuck} {
		if v.Validity == consistency.Valid || f.stuck.Of >= enough && a.Guarantee != consistency.Expires {
			v.Weaker[a.Guarantee] = consistency.Valid
		}
		if a.Count > 0 {
			a.Summary = fmt.Sprintf("%s of %s %s", prose.Number(a.Count), prose.Number(a.Of), a.Summary)
			v.Weaker[a.Guarantee], v.Anomalies = consistency.Invalid, append(v.Anomalies, a)
		}
	}
	if len(v.Anomalies) > 0 {
		v.Validity, v.Reason = consistency.Invalid, v.Anomalies[0].Summary
		v.TooWeak = false
	}
	return v
}
