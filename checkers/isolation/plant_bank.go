package isolation

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// plant returns [harness.Verdict.Plant]: a read of all balances sees only one half of the last transfer before it.
func (b *bank) plant(total int64) func(op int) []consistency.Violation {
	return func(op int) []consistency.Violation {
		n, read := slices.BinarySearchFunc(b.reads, int32(op), func(r bankRead, op int32) int { return int(r.pair - op) })
		if !read {
			return nil
		}
		r := b.reads[n]
		return []consistency.Violation{{Kind: consistency.MissedWrite, Try: func() consistency.Planted {
			last := op - 1
			for last >= 0 && !(b.pairs[last].F == "transfer" && b.pairs[last].Outcome == history.OK && b.pairs[last].Precedes(b.pairs[op])) {
				last--
			}
			switch {
			case b.finds(r, total):
				return consistency.NotPlanted
			case last < 0:
				return consistency.Impossible
			}
			parts, _ := history.Elements(b.pairs[last].Input)
			amount, _ := parts[2].(int64)
			if r.total -= amount; b.finds(r, total) {
				return consistency.Found
			}
			return consistency.Missed
		}}}
	}
}

// finds reports whether something is wrong with a read.
func (b *bank) finds(r bankRead, total int64) bool {
	alone := bank{rules: b.rules, pairs: b.pairs[r.pair:][:1], found: findings{}}
	r.pair = 0
	alone.checkRead(r, total, none)
	return len(alone.found) > 0
}
