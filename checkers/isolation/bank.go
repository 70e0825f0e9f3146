package isolation

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// BankRules are the invariants of a bank.
type BankRules struct {
	Total     int64 // the sum of all balances; 0 means the sum in most reads
	Overdraft bool  // balances may be negative
}

// Bank returns the checker of a bank. Its operations are "transfer", with [from to amount], and "read", which returns
// all accounts, [[account balance] ...], or the balances alone. Every account must have one, and the balances in each
// read must have the same sum. Snapshot isolation is enough for that.
//
// It takes O(n).
func Bank(rules BankRules) consistency.Checker { return bankChecker{rules} }

type bankChecker struct{ rules BankRules }

func (bankChecker) Name() string { return "bank" }

func (bankChecker) Guarantee() consistency.Guarantee { return consistency.SnapshotIsolation }

// Accesses declares what the operations do: see [harness.AccessesOf].
func (bankChecker) Accesses() history.Accesses {
	return history.Accesses{"transfer": history.Writes, "read": history.Reads}
}

func (c bankChecker) Check(ctx context.Context, h history.History) (consistency.Verdict, error) {
	b := bank{rules: c.rules, pairs: h.Pairs, found: findings{}}
	b.rules.Overdraft = c.rules.Overdraft || consistency.CheckOptionsOf(ctx).Overdraft
	if err := b.parse(); err != nil {
		return consistency.Verdict{}, err
	}
	v := b.verdict()
	v.Ledger = b.ledger(h)
	return v, nil
}

type bank struct {
	rules     BankRules
	pairs     []history.Pair
	found     findings
	reads     []bankRead
	transfers int // that committed
	ops       int
}

// bankRead is what a read returned.
type bankRead struct {
	pair            int32
	total           int64
	accounts        []any  // their identities
	missing         string // the first account without a balance, or "": with one, the total means nothing
	overdrawn       string // the first account with a negative balance, or ""
	negativeBalance int64
}

func (b *bank) parse() error {
	for i := range b.pairs {
		p := &b.pairs[i]
		switch p.F {
		case "transfer":
			if parts, isList := history.Elements(p.Input); !isList || len(parts) != 3 {
				return fmt.Errorf("operation %d: invalid transfer %s: expected [from to amount]", p.Index, words.Spell(p.Input))
			}
			if p.Outcome == history.OK {
				b.transfers++
			}
		case "read":
			if p.Outcome != history.OK || p.Output == nil {
				continue
			}
			r, err := parseBalances(p.Output)
			if err != nil {
				return fmt.Errorf("operation %d: %w", p.Index, err)
			}
			r.pair = int32(i)
			b.reads = append(b.reads, r)
		default:
			return fmt.Errorf("operation %d: model bank does not support %q (supported: transfer, read)", p.Index, p.F)
		}
		if p.Outcome != history.Fail {
			b.ops++
		}
	}
	return nil
}

// parseBalances reads [[account balance] ...], or a list of balances whose accounts are their places.
func parseBalances(output any) (bankRead, error) {
	var r bankRead
	rows, correct := history.Elements(output)
	for i, row := range rows {
		account, balance := any(int64(i)), row
		if pair, isList := history.Elements(row); isList && len(pair) == 2 {
			account, balance = pair[0], pair[1]
		}
		amount, isInteger := balance.(int64)
		correct = correct && (isInteger || balance == nil)
		r.total += amount
		r.accounts = append(r.accounts, history.Identity(account))
		if balance == nil && r.missing == "" {
			r.missing = words.Spell(account)
		}
		if amount < 0 && r.overdrawn == "" {
			r.overdrawn, r.negativeBalance = words.Spell(account), amount
		}
	}
	if !correct {
		return r, fmt.Errorf("invalid read result %s: expected [[account balance] ...] with integer balances",
			words.Spell(output))
	}
	return r, nil
}

func (b *bank) verdict() consistency.Verdict {
	total := b.total()
	correct := int32(none) // a read with the right total, to show beside a wrong one
	for _, r := range b.reads {
		if r.total == total && r.missing == "" {
			correct = r.pair
			break
		}
	}
	for _, r := range b.reads {
		b.checkRead(r, total, correct)
	}
	v := consistency.Verdict{Keys: 1, Ops: b.ops, Anomalies: b.found.anomalies(b.pairs), Plant: b.plant(total)}
	v.Stats = map[string]any{"model": "bank", "total": total, "reads": len(b.reads), "transfers": b.transfers}
	switch {
	case len(v.Anomalies) > 0:
		setInvalid(&v, nil)
	case len(b.pairs) == 0:
		v.Reason = "the history is empty, so there is nothing to check"
	case len(b.reads) == 0:
		v.Reason = "no read returned any balances, so there is nothing to check"
	case b.transfers == 0:
		v.Reason = "no transfer succeeded, so the balances could not have changed"
	default:
		v.Validity = consistency.Valid
		v.Reason = fmt.Sprintf("the balances added up to %d in every read (%s, %s)", total, prose.Counted(len(b.reads), "read"),
			prose.Counted(b.transfers, "transfer"))
	}
	return v
}

// total returns the expected sum of the balances: without a rule, the most frequent one, and of several the first.
func (b *bank) total() int64 {
	if b.rules.Total != 0 {
		return b.rules.Total
	}
	count, best := map[int64]int{}, int64(0)
	for _, r := range b.reads {
		if r.missing == "" {
			count[r.total]++
		}
	}
	for _, r := range b.reads {
		if count[r.total] > count[best] {
			best = r.total
		}
	}
	return best
}

func (b *bank) checkRead(r bankRead, total int64, correct int32) {
	p := b.pairs[r.pair]
	show := func(account string) proof {
		text := fmt.Sprintf("%s (%s) showed account %s.", words.Upper(words.Whose(p, "read")), words.Lasted(p), account)
		return proof{explanation: text, witness: []int32{r.pair}, impossible: r.pair}
	}
	if r.missing != "" {
		b.found.add(missingBalance, "", 1, func() proof { return show(r.missing + " with no balance") })
	} else if r.total != total {
		witness := []int32{r.pair}
		if correct != none {
			witness = append(witness, correct)
		}
		b.found.add(wrongTotal, "", len(witness), func() proof {
			off, much := r.total-total, "more"
			if off < 0 {
				off, much = -off, "less"
			}
			text := fmt.Sprintf("%s (%s) showed balances that add up to %d, which is %d %s than "+
				"the expected total of %d.%s", words.Upper(words.Whose(p, "read")), words.Lasted(p),
				r.total, off, much, total, b.explainHalf(p, off))
			return proof{explanation: text, witness: witness, impossible: r.pair}
		})
	}
	if r.overdrawn != "" && !b.rules.Overdraft {
		b.found.add(NegativeBalance, "", 1, func() proof {
			return show(fmt.Sprintf("%s with a balance of %d, although overdrafts are not allowed", r.overdrawn, r.negativeBalance))
		})
	}
}

// explainHalf names a concurrent transfer of exactly the amount by which the total of a read is off.
func (b *bank) explainHalf(read history.Pair, off int64) string {
	for _, p := range b.pairs {
		concurrent := p.Call <= read.Return && (!p.Returned() || p.Return >= read.Call)
		if p.F != "transfer" || p.Outcome == history.Fail || !concurrent {
			continue
		}
		parts, _ := history.Elements(p.Input)
		if amount, isInteger := parts[2].(int64); isInteger && amount == off {
			return fmt.Sprintf(" The read may have observed only one side of a concurrent transfer. "+
				"%s (%s) was moving an amount of %d from account %s to account %s.",
				words.Upper(words.Whose(p, "transfer")), words.Lasted(p), amount, words.Spell(parts[0]), words.Spell(parts[1]))
		}
	}
	return ""
}
