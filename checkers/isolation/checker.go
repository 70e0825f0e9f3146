// Package isolation decides which isolation levels a history of transactions satisfies, and reports anomalies that prove
// which levels it violates.
//
// [ListAppend] and [RWRegister] look for an order of the transactions that explains every read. Like Elle (Kingsbury &
// Alvaro, VLDB 2020), they infer dependencies between transactions from the reads, and report a dependency cycle as an
// anomaly (Adya 1999). If the reads do not determine the version order, they search the possible orders. [Bank] checks
// that account balances always add up to the same total.
//
// A transaction consists of micro-operations, each of which reads or writes one key. The values written to a key must be
// unique, so that each read identifies the write that it observed.
package isolation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers/internal/once"
	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// ListAppend returns the checker of transactions over lists. Their operations are [append key element] and [r key
// list]; an element may be appended to a key only once.
//
// It decides strict serializability and every weaker isolation level. A transaction that never returned took effect if
// one of its appends was read. Without a violation it takes O(n) for n operations and elements read.
func ListAppend() harness.Checker { return txnChecker{"list-append", true, inferLists} }

// RWRegister returns the checker of transactions over registers. Their operations are [w key value] and [r key value];
// a value may be written to a key only once, and a key that was not written yet reads as nil.
//
// It is like [ListAppend], but a read does not show the order of the writes before it. To find one is NP-complete
// (Papadimitriou 1979), though it rarely takes long. If the time ends first, the verdict is unknown.
func RWRegister() harness.Checker { return txnChecker{"rw-register", false, inferRegisters} }

// txnChecker checks transactions.
type txnChecker struct {
	name  string
	lists bool
	// infer reports what single reads show to be wrong, and returns the transactions that an order has still to be
	// found for.
	infer func(*txnHistory, findings) []int32
}

func (c txnChecker) Name() string { return c.name }

func (txnChecker) Guarantee() harness.Guarantee { return harness.StrictSerializable }

// Accesses declares what the operations do: see [harness.AccessesOf].
func (txnChecker) Accesses() history.Accesses {
	return history.Accesses{"txn": history.Transacts}
}

func (c txnChecker) Check(ctx context.Context, in history.History) (harness.Verdict, error) {
	if reason := tooLarge(in, harness.CheckOptionsOf(ctx).Budget.Memory); reason != "" {
		return harness.Verdict{Reason: reason}, nil
	}
	h, err := parseHistory(in, c.lists)
	if err != nil {
		return harness.Verdict{}, err
	}
	found := findings{}
	decided, within := h.judge(ctx, c.infer(h, found), found)
	v := h.verdict(c.name, found, c.judgeWeakest(ctx, h, found, decided))
	within.explain(&v)
	once.Decide(ctx, &v)
	v.Plant = c.plant(h)
	if v.Validity != harness.Unknown {
		v.Ledger = transactionLedger(in)
	}
	return v, nil
}

// judgeWeakest adds the answers for the guarantees that a history can have even if single reads are wrong.
func (c txnChecker) judgeWeakest(ctx context.Context, h *txnHistory, found findings, decided answers) answers {
	if len(found) == 0 {
		return decided
	}
	decided[harness.DefiniteErrors] = harness.Valid // a read that shows what a failed transaction wrote is a finding

	// Such reads were left out when the levels were decided, so the answers hold only where no finding says otherwise.
	for _, a := range found.anomalies(h.pairs) {
		for _, level := range levels() {
			if a.Breaks(level) {
				decided[level] = harness.Invalid
			}
		}
	}

	decided[harness.ReadUncommitted] = harness.Valid
	if decided[harness.ReadCommitted] != harness.Valid {
		decided[harness.ReadUncommitted] = c.judgeUncommitted(ctx, h, found)
	}
	return decided
}

// opMemory is how much memory it takes to judge a micro-operation, in bytes.
const opMemory = 220

// tooLarge says that judging a history takes more memory than it may, or returns "". A limit of 0 is none.
func tooLarge(in history.History, limit int64) string {
	if limit == 0 {
		return ""
	}
	need := int64(0)
	for i := range in.Pairs {
		ops, _ := in.Pairs[i].Input.([]any)
		need += opMemory * int64(len(ops))
	}
	if need <= limit {
		return ""
	}
	return fmt.Sprintf("checking %s needs about %d MB of memory, but the limit is %d MB",
		harness.Counted(len(in.Pairs), "transaction"), need>>20, limit>>20)
}

// enough is how many contradictions are looked for at each level.
const enough = 3

// judge decides which levels some transactions have, and reports the smallest contradictions.
func (h *txnHistory) judge(ctx context.Context, part []int32, found findings) (answers, scope) {
	if len(found) > 0 {
		harness.TellFound(ctx)
	}
	decided, within := h.decideAll(ctx, part)
	var lost []int32
	if len(found) > 0 || decided[harness.StrictSerializable] == harness.Invalid {
		lost = h.findLostWrites(found, decided)
	}
	for _, level := range levels() {
		if decided[level] != harness.Invalid {
			continue
		}
		harness.TellFound(ctx)
		if level == harness.StrictSerializable { // which a lost write breaks, too
			part = slices.DeleteFunc(part, func(t int32) bool { return slices.Contains(lost, t) })
		}
		for range enough {
			searched := within.of(level, part)
			answer, near := h.decide(ctx, level, searched)
			if answer != harness.Invalid {
				break
			}
			wrong := h.smallest(ctx, level, searched, near)
			found.addContradiction(ctx, h, wrong)
			part = slices.DeleteFunc(part, func(t int32) bool { return t == wrong[len(wrong)-1] })
		}
	}
	return decided, within
}

func (h *txnHistory) verdict(model string, found findings, decided answers) harness.Verdict {
	v := harness.Verdict{Keys: len(h.keys), Anomalies: found.anomalies(h.pairs)}
	committed := 0
	for i := range h.txns {
		if h.txns[i].committed {
			committed++
		}
		if !h.txns[i].aborted {
			v.Ops++
		}
	}
	v.Stats = map[string]any{"model": model, "transactions_committed": committed}
	transactions := harness.Counted(committed, "committed transaction")
	switch {
	case len(v.Anomalies) > 0:
		setInvalid(&v, decided)
		if v.Weaker[harness.Durable] == harness.Unknown {
			v.WhyUnknown = map[harness.Guarantee]string{harness.Durable: words.LostOrLate}
		}
	case len(h.txns) == 0:
		v.Reason = "the history is empty, so there is nothing to check"
	case committed == 0:
		v.Reason = "no transaction committed, so there is nothing to check"
	case h.reads == 0:
		v.Reason = "no committed transaction performed a read, so no write was ever observed"
	case h.writes == 0:
		v.Reason = "nothing was written, so no read could have missed a write"
	case decided[harness.StrictSerializable] != harness.Valid:
		v.Reason = fmt.Sprintf("the search for a strict serial order of %s ran out of time; "+
			"give the check more time, or use the list-append workload, which needs no search", transactions)
	default:
		v.Validity = harness.Valid
		v.Reason = fmt.Sprintf("%s on %s %s strictly serializable", transactions, harness.Counted(len(h.keys), "key"), words.IsAre(committed))
	}
	return v
}

// setInvalid fills in a verdict that has anomalies. Of the weaker guarantees it has those that were decided.
func setInvalid(v *harness.Verdict, decided answers) {
	var counts []string
	for _, a := range v.Anomalies {
		counts = append(counts, fmt.Sprintf("%s (%d)", a.Name, a.Count))
	}
	v.Validity, v.Reason = harness.Invalid, strings.Join(counts, ", ")
	v.Weaker = map[harness.Guarantee]harness.Validity{}
	for _, g := range harness.Guarantees() {
		if g == harness.StrictSerializable || g == harness.ExactlyOnce || !harness.StrictSerializable.Includes(g) {
			continue
		}
		answer := decided.of(g)
		if slices.ContainsFunc(v.Anomalies, func(a harness.Anomaly) bool { return a.Breaks(g) }) {
			answer = harness.Invalid
		}
		if answer != harness.Unknown {
			v.Weaker[g] = answer
		}
	}
}
