package lease

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// findings counts what was wrong, and has the first example of each kind.
type findings struct {
	split, token, stuck consistency.Anomaly
	expired             int // locks that were granted after a holder had not released them
	err                 error
}

// note counts the first of some operations as wrong. The others, which may be nil, prove it.
func note(a *consistency.Anomaly, ops []*history.Pair, format string, args ...any) {
	a.Count, a.Wrong = a.Count+1, append(a.Wrong, ops[0].Index)
	proof := consistency.Proof{Wrong: ops[0].Index, Key: ops[0].Key, Explanation: fmt.Sprintf(format, args...)}
	var witness []history.Pair
	for _, p := range ops {
		if p != nil {
			proof.Ops, witness = append(proof.Ops, p.Index), append(witness, *p)
		}
	}
	if a.Proofs = append(a.Proofs, proof); a.Count == 1 {
		a.Key, a.Impossible, a.Explanation, a.Witness = proof.Key, proof.Wrong, proof.Explanation, witness
	}
}

func who(p *history.Pair) string {
	if p.Node == "" {
		return fmt.Sprint(p.Process)
	}
	return fmt.Sprintf("%d on %s", p.Process, p.Node)
}

// overlaps finds the processes that got a lock on which another one could still rely.
func (f *findings) overlaps(l *lock) {
	var longest *tenure // of those so far, the one that ends last
	for _, t := range l.tenures {
		switch f.split.Of++; {
		case longest == nil:
		case t.Return < longest.until && longest.Return < t.until:
			note(&f.split, []*history.Pair{t.Pair, longest.Pair, longest.renewal, longest.release},
				"Process %s acquired lock %s while the lease of process %s was still valid for another %s. "+
					"The earlier lease was granted at %s and had a duration of %s.%s",
				who(t.Pair), t.Key, who(longest.Pair), prose.HowLong(longest.until-t.Return),
				prose.At(longest.Return), prose.HowLong(lengthOf(longest.Pair)), renewalOf(longest))
			f.confirm(longest, t)
		case longest.release == nil:
			f.expired++
		}
		if longest == nil || t.until > longest.until {
			longest = t
		}
	}
}

// renewalOf returns a sentence about the last renewal of a lease, with a space before it, or "".
func renewalOf(t *tenure) string {
	if t.renewal == nil {
		return ""
	}
	return " The server renewed it at " + prose.At(t.renewal.Return) + "."
}

// tokens finds those that are not above one which was returned before they were asked for.
func (f *findings) tokens(l *lock) {
	var highest *tenure
	returned := l.tenures
	for _, t := range slices.SortedFunc(slices.Values(l.tenures), func(a, b *tenure) int { return cmp.Compare(a.Call, b.Call) }) {
		for ; len(returned) > 0 && returned[0].Return < t.Call; returned = returned[1:] {
			if highest == nil || returned[0].token > highest.token {
				highest = returned[0]
			}
		}
		if f.token.Of++; highest != nil && t.token <= highest.token {
			note(&f.token, []*history.Pair{t.Pair, highest.Pair},
				"Process %s received token %d for lock %s, %s after process %s had received token %d.",
				who(t.Pair), t.token, t.Key, prose.HowLong(t.Call-highest.Return), who(highest.Pair), highest.token)
			f.confirm(highest, t)
		}
	}
}

// refusals finds a lock that was refused for much longer than a lease, while no fault was on and nobody can have got it.
func (f *findings) refusals(l *lock, strikes []history.Strike) {
	var last, first *history.Pair // the last call that may have got it, and the first refusal since
	var length time.Duration
	unseen := l.asks
	for _, p := range l.asks {
		if !refused(p) {
			continue
		}
		for ; len(unseen) > 0 && unseen[0].Call <= p.Return; unseen = unseen[1:] {
			if length = max(length, lengthOf(unseen[0])); !refused(unseen[0]) && (last == nil || answeredAt(unseen[0]) > answeredAt(last)) {
				last = unseen[0]
			}
		}
		f.stuck.Of++
		if first == nil || last != nil && first.Call < answeredAt(last) ||
			slices.ContainsFunc(strikes, func(s history.Strike) bool { return s.Overlaps(first.Call, p.Return) }) {
			first = p
		}
		if p.Call-first.Return > length+late {
			note(&f.stuck, []*history.Pair{p, last, first},
				"Requests for lock %s were refused for %s, although a lease lasts only %s. "+
					"No process acquired the lock between %s and %s, and no fault was active.",
				p.Key, prose.HowLong(p.Call-first.Return), prose.HowLong(length), prose.At(first.Return), prose.At(p.Call))
		}
	}
}

// answeredAt returns when the client stopped waiting for a call.
func answeredAt(p *history.Pair) time.Duration {
	if p.End < 0 {
		return math.MaxInt64
	}
	return p.Return
}

// confirm asks porcupine whether two tenures fit a lock with tokens after all. Each ends at any time after its holder
// has stopped relying on it.
func (f *findings) confirm(tenures ...*tenure) {
	type state struct{ holder, last *tenure }
	model := porcupine.Model{
		Init: func() any { return state{} },
		Step: func(now, of, begins any) (bool, any) {
			s, t := now.(state), of.(*tenure)
			if begins == false {
				return s.holder == t, state{last: t}
			}
			return s.holder == nil && (s.last == nil || s.last.token < t.token), state{holder: t}
		},
	}
	var ops []porcupine.Operation
	for _, t := range tenures {
		ops = append(ops, porcupine.Operation{Input: t, Output: true, Call: int64(t.Call), Return: int64(t.Return)},
			porcupine.Operation{Input: t, Output: false, Call: int64(t.until), Return: math.MaxInt64})
	}
	if porcupine.CheckOperations(model, ops) {
		f.err = fmt.Errorf("porcupine did not confirm the violation between operations %d and %d", tenures[0].Index, tenures[1].Index)
	}
}
