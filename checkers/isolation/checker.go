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

	"github.com/capsize-dev/capsize/checkers/internal/weaker"
	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// ListAppend returns the checker of transactions over lists. Their operations are [append key element] and [r key
// list]; an element may be appended to a key only once.
//
// It decides strict serializability and every weaker isolation level. A transaction that never returned took effect if
// one of its appends was read. Without a violation it takes O(n) for n operations and elements read.
func ListAppend() consistency.Checker { return txnChecker{"list-append", true, inferLists} }

// RWRegister returns the checker of transactions over registers. Their operations are [w key value] and [r key value];
// a value may be written to a key only once, and a key that was not written yet reads as nil.
//
// It is like [ListAppend], but a read does not show the order of the writes before it. To find one is NP-complete
// (Papadimitriou 1979), though it rarely takes long. If the time ends first, the verdict is unknown.
func RWRegister() consistency.Checker { return txnChecker{"rw-register", false, inferRegisters} }

// txnChecker checks transactions.
type txnChecker struct {
	name  string
	lists bool
	// infer reports what single reads show to be wrong, and returns the transactions that an order has still to be
	// found for.
	infer func(*txnHistory, findings) []int32
}

func (c txnChecker) Name() string { return c.name }

func (txnChecker) Guarantee() consistency.Guarantee { return consistency.StrictSerializable }

// Accesses declares what the operations do: see [harness.AccessesOf].
func (txnChecker) Accesses() history.Accesses {
	return history.Accesses{"txn": history.Transacts}
}

func (c txnChecker) Check(ctx context.Context, in history.History) (consistency.Verdict, error) {
	if reason := tooLarge(in, consistency.CheckOptionsOf(ctx).Budget.Memory); reason != "" {
		return consistency.Verdict{Reason: reason}, nil
	}
	h, err := parseHistory(in, c.lists)
	if err != nil {
		return consistency.Verdict{}, err
	}
	found := findings{}
	decided, within := h.judge(ctx, c.infer(h, found), found)
	v := h.verdict(c.name, found, c.judgeWeakest(ctx, h, found, decided))
	within.explain(&v)
	weaker.DecideOnce(ctx, &v)
	v.Plant = c.plant(h)
	if v.Validity != consistency.Unknown {
		v.Ledger = transactionLedger(in)
	}
	return v, nil
}

// judgeWeakest adds the answers for the guarantees that a history can have even if single reads are wrong.
func (c txnChecker) judgeWeakest(ctx context.Context, h *txnHistory, found findings, decided answers) answers {
	if len(found) == 0 {
		return decided
	}
	decided[consistency.DefiniteErrors] = consistency.Valid // a read that shows what a failed transaction wrote is a finding

	// Such reads were left out when the levels were decided, so the answers hold only where no finding says otherwise.
	for _, a := range found.anomalies(h.pairs) {
		for _, level := range levels() {
			if a.Breaks(level) {
				decided[level] = consistency.Invalid
			}
		}
	}

	decided[consistency.ReadUncommitted] = consistency.Valid
	if decided[consistency.ReadCommitted] != consistency.Valid {
		decided[consistency.ReadUncommitted] = c.judgeUncommitted(ctx, h, found)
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
		prose.Counted(len(in.Pairs), "transaction"), need>>20, limit>>20)
}

// enough is how many contradictions are looked for at each level.
const enough = 3

// judge decides which levels some transactions have, and reports the smallest contradictions.
func (h *txnHistory) judge(ctx context.Context, part []int32, found findings) (answers, scope) {
	if len(found) > 0 {
		consistency.TellFound(ctx)
	}
	decided, within := h.decideAll(ctx, part)
	var lost []int32
	if len(found) > 0 || decided[consistency.StrictSerializable] == consistency.Invalid {
		lost = h.findLostWrites(found, decided)
	}
	for _, level := range levels() {
		if decided[level] != consistency.Invalid {
			continue
		}
		consistency.TellFound(ctx)
		if level == consistency.StrictSerializable { // which a lost write breaks, too
			part = slices.DeleteFunc(part, func(t int32) bool { return slices.Contains(lost, t) })
		}
		for range enough {
			searched := within.of(level, part)
			answer, near := h.decide(ctx, level, searched)
			if answer != consistency.Invalid {
				break
			}
			wrong := h.smallest(ctx, level, searched, near)
			found.addContradiction(ctx, h, wrong)
			part = slices.DeleteFunc(part, func(t int32) bool { return t == wrong[len(wrong)-1] })
		}
	}
	return decided, within
}

func (h *txnHistory) verdict(model string, found findings, decided answers) consistency.Verdict {
	v := consistency.Verdict{Keys: len(h.keys), Anomalies: found.anomalies(h.pairs)}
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
	transactions := prose.Counted(committed, "committed transaction")
	switch {
	case len(v.Anomalies) > 0:
		setInvalid(&v, decided)
		if v.Weaker[consistency.Durable] == consistency.Unknown {
			v.WhyUnknown = map[consistency.Guarantee]string{consistency.Durable: words.LostOrLate}
		}
	case len(h.txns) == 0:
		v.Reason = "the history is empty, so there is nothing to check"
	case committed == 0:
		v.Reason = "no transaction committed, so there is nothing to check"
	case h.reads == 0:
		v.Reason = "no committed transaction performed a read, so no write was ever observed"
	case h.writes == 0:
		v.Reason = "nothing was written, so no read could have missed a write"
	case decided[consistency.StrictSerializable] != consistency.Valid:
		v.Reason = fmt.Sprintf("the search for a strict serial order of %s ran out of time; "+
			"give the check more time, or use the list-append workload, which needs no search", transactions)
	default:
		v.Validity = consistency.Valid
		v.Reason = fmt.Sprintf("%s on %s %s strictly serializable", transactions, prose.Counted(len(h.keys), "key"), words.IsAre(committed))
	}
	return v
}

// setInvalid fills in a verdict that has anomalies. Of the weaker guarantees it has those that were decided.
func setInvalid(v *consistency.Verdict, decided answers) {
	var counts []string
	for _, a := range v.Anomalies {
		counts = append(counts, fmt.Sprintf("%s (%d)", a.Name, a.Count))
	}
	v.Validity, v.Reason = consistency.Invalid, strings.Join(counts, ", ")
	v.Weaker = map[consistency.Guarantee]consistency.Validity{}
	for _, g := range consistency.Guarantees() {
		if g == consistency.StrictSerializable || g == consistency.ExactlyOnce || !consistency.StrictSerializable.Includes(g) {
			continue
		}
		answer := decided.of(g)
		if slices.ContainsFunc(v.Anomalies, func(a consistency.Anomaly) bool { return a.Breaks(g) }) {
			answer = consistency.Invalid
		}
		if answer != consistency.Unknown {
			v.Weaker[g] = answer
		}
	}
}
