package logs

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

const tinyOffsets, tinyWrites = 4, 3

// tinyHistory returns a few concurrent operations with arbitrary results. Write n appends the value n.
func tinyHistory(rng *rand.Rand) history.History {
	// Most results come from this log, so that enough histories are legal.
	offsets := rng.Perm(tinyOffsets)
	offsetOf := func(value int64) int64 {
		if rng.IntN(10) == 0 {
			return 1 + rng.Int64N(tinyOffsets)
		}
		return int64(1 + offsets[value-1])
	}

	var processes [][]history.Pair
	for value := int64(1); value <= tinyWrites; value++ {
		outcome := []history.Type{history.OK, history.OK, history.OK, history.Info, history.Info, history.Fail}[rng.IntN(6)]
		processes = append(processes, []history.Pair{{F: Append, Input: value, Outcome: outcome, Output: offsetOf(value)}})
	}
	for range 2 {
		var ops []history.Pair
		for i := range 2 + rng.IntN(3) {
			if start := 1 + rng.Int64N(tinyOffsets); i == 0 || rng.IntN(4) == 0 {
				ops = append(ops, history.Pair{F: Subscribe, Input: start, Outcome: history.OK, Output: start})
				continue
			}
			records := []any{}
			for range rng.IntN(4) / 2 * (1 + rng.IntN(4)/3) {
				value := 1 + rng.Int64N(tinyWrites)
				records = append(records, []int64{offsetOf(value), value})
			}
			ops = append(ops, history.Pair{F: Poll, Input: int64(2), Outcome: history.OK, Output: records})
		}
		processes = append(processes, ops)
	}
	return interleave(processes, rng)
}

func interleave(processes [][]history.Pair, rng *rand.Rand) history.History {
	var turns []int
	for process, ops := range processes {
		turns = append(turns, slices.Repeat([]int{process}, 2*len(ops))...)
	}
	rng.Shuffle(len(turns), func(i, j int) { turns[i], turns[j] = turns[j], turns[i] })

	var b history.Builder
	taken := make([]int, len(processes))
	for line, process := range turns {
		p := processes[process][taken[process]/2]
		op := history.Op{Index: line, Process: process, F: p.F, Type: history.Invoke, Value: p.Input}
		if taken[process]%2 == 1 {
			op.Type, op.Value = p.Outcome, p.Output
		}
		taken[process]++
		if err := b.Add(op); err != nil {
			panic(err)
		}
	}
	return b.History()
}

// someLogExplains tries every log: each offset is empty, or holds a value that no other offset holds.
func someLogExplains(h history.History, values []int64) bool {
	if len(values) == tinyOffsets {
		return explains(h, values)
	}
	for value := range int64(tinyWrites + 1) {
		if (value == 0 || !slices.Contains(values, value)) && someLogExplains(h, append(values, value)) {
			return true
		}
	}
	return false
}

// explains replays a history against a log, in which values[i] is at offset i+1. Records enter the log in order, each after its
// write was invoked and before anything reports it.
func explains(h history.History, values []int64) bool {
	var records [][]int64
	entered := map[int64]int{} // the earliest line at which each offset can exist
	line := 0
	for i, value := range values {
		for _, p := range h.Pairs {
			if p.F == Append && p.Input == value {
				line = max(line, p.Index)
				entered[int64(i+1)] = line
				records = append(records, []int64{int64(i + 1), value})
			}
		}
	}

	ahead := map[int][][]int64{} // by process
	for _, p := range h.Pairs {
		switch p.F {
		case Append:
			offset := int64(1 + slices.Index(values, p.Input.(int64)))
			if p.Outcome == history.Fail && offset > 0 || p.Outcome == history.OK && (p.Output != offset || entered[offset] > p.End) {
				return false
			}
		case Subscribe:
			ahead[p.Process] = slices.DeleteFunc(slices.Clone(records), func(r []int64) bool { return r[0] < p.Output.(int64) })
		case Poll:
			for _, r := range p.Output.([]any) {
				next := ahead[p.Process]
				if len(next) == 0 || !slices.Equal(next[0], r.([]int64)) || entered[next[0][0]] > p.End {
					return false
				}
				ahead[p.Process] = next[1:]
			}
		}
	}
	return true
}

func TestTheCheckerAgreesWithBruteForce(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(10_000) {
		h := tinyHistory(rand.New(rand.NewPCG(seed, 0)))
		v := verdictOf(t, h)
		legal := someLogExplains(h, nil)
		if legal == (v.Validity == consistency.Invalid) {
			t.Fatalf("seed %d: legal is %t, but the verdict is %s: %s\n%+v", seed, legal, v.Validity, v.Reason, h.Pairs)
		}
		checkWitnesses(t, v)

		if legal && v.Stats["delivered"] != 0 {
			seen["legal"]++
		}
		if len(v.Anomalies) == 1 {
			seen[v.Anomalies[0].Name]++
		}
	}

	// Only a history with a single anomaly shows that the rule for that anomaly is needed. A loss takes final reads.
	for _, name := range []string{
		"legal", OffsetConflict, consistency.Duplicate, PhantomRecord, AbortedRead, OffsetWentBack, SkippedRecord, SubscriptionWentBack, RecordBeforeStart,
	} {
		if seen[name] < 3 {
			t.Errorf("only %d histories were of the kind %q", seen[name], name)
		}
	}
}
