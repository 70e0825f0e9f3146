package isolation

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// call is a transaction, with what its reads returned, and when it was called and returned.
type call struct {
	txn      string
	from, to int
}

func calls(t *testing.T, all []call) history.History {
	t.Helper()
	var h history.History
	for i, c := range all {
		var ops []any
		if err := json.Unmarshal([]byte(c.txn), &ops); err != nil {
			t.Fatal(err)
		}
		txn, err := history.Normalize(ops)
		if err != nil {
			t.Fatal(err)
		}
		h.Pairs = append(h.Pairs, history.Pair{
			F: "txn", Process: i, Index: c.from, End: c.to, Input: txn, Output: txn, Outcome: history.OK,
			Call: time.Duration(c.from) * time.Second, Return: time.Duration(c.to) * time.Second,
		})
	}
	slices.SortFunc(h.Pairs, func(a, b history.Pair) int { return a.Index - b.Index })
	return h
}

// TestKnownHistories has histories that were once judged wrongly, here or elsewhere.
func TestKnownHistories(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		checker consistency.Checker
		txns    []call
		anomaly string
		broken  consistency.Guarantee // the weakest one
		held    []consistency.Guarantee
	}{
		{
			"no strict order, though no read shows which write came first", RWRegister(), []call{
				{`[["r", "x", null], ["w", "x", 1]]`, 0, 4},
				{`[["w", "x", 2]]`, 1, 2},
				{`[["r", "x", 1]]`, 3, 5},
			}, staleRead, consistency.StrictSerializable, []consistency.Guarantee{consistency.Serializable, consistency.SnapshotIsolation},
		},
		{
			"write skew after a transaction that wrote both keys", RWRegister(), []call{
				{`[["w", "x", 1], ["w", "y", 1]]`, 0, 1},
				{`[["r", "x", 1], ["r", "y", 1], ["w", "x", 2]]`, 2, 4},
				{`[["r", "x", 1], ["r", "y", 1], ["w", "y", 2]]`, 3, 5},
			}, writeSkew, consistency.RepeatableRead, []consistency.Guarantee{consistency.SnapshotIsolation, consistency.Causal},
		},
		{
			"a transaction reads what it appends only afterwards", ListAppend(), []call{
				{`[["r", "x", [1]], ["append", "x", 1]]`, 0, 1},
			}, futureRead, consistency.ReadUncommitted, nil,
		},
		{
			"a transaction reads what another writes only afterwards", RWRegister(), []call{
				{`[["r", "x", 1]]`, 0, 1},
				{`[["w", "x", 1]]`, 2, 3},
			}, futureRead, consistency.StrictSerializable, []consistency.Guarantee{consistency.Serializable},
		},
		{
			"a transaction reads what another appends only afterwards", ListAppend(), []call{
				{`[["r", "x", [7, 1]], ["append", "y", 1]]`, 2, 3},
				{`[["append", "x", 7]]`, 0, 1},
				{`[["r", "x", [7]], ["append", "x", 1]]`, 4, 5},
			}, futureRead, consistency.StrictSerializable, []consistency.Guarantee{consistency.Serializable},
		},
		{
			"appends of one transaction in another order", ListAppend(), []call{
				{`[["append", "x", 1], ["append", "x", 2], ["append", "x", 3]]`, 0, 1},
				{`[["r", "x", [2, 1, 3]]]`, 2, 3},
			}, incompatibleOrders, consistency.ReadUncommitted, nil,
		},
		{
			"a fractured read of registers", RWRegister(), []call{
				{`[["w", "x", 1], ["w", "y", 1]]`, 0, 2},
				{`[["r", "x", 1], ["r", "y", null]]`, 1, 3},
			}, fracturedRead, consistency.ReadAtomic, []consistency.Guarantee{consistency.ReadCommitted},
		},
		{
			"a fractured read of lists", ListAppend(), []call{
				{`[["append", "x", 1], ["append", "y", 1]]`, 0, 2},
				{`[["r", "x", [1]], ["r", "y", []]]`, 1, 3},
			}, fracturedRead, consistency.ReadAtomic, []consistency.Guarantee{consistency.ReadCommitted},
		},
		{
			"an answer is seen, and not the question", ListAppend(), []call{
				{`[["append", "x", 1]]`, 0, 5},
				{`[["r", "x", [1]], ["append", "y", 1]]`, 1, 6},
				{`[["r", "y", [1]], ["r", "x", []]]`, 2, 7},
			}, causalityViolation, consistency.Causal, []consistency.Guarantee{consistency.ReadAtomic},
		},
	} {
		h := calls(t, c.txns)
		v := judge(t, c.checker, h)
		if v.Validity != consistency.Invalid || len(v.Anomalies) != 1 {
			t.Errorf("%s: %s: %s", c.name, v.Validity, v.Reason)
			continue
		}
		a := v.Anomalies[0]
		if a.Name != c.anomaly || a.Guarantee != c.broken {
			t.Errorf("%s: a %s, which breaks %s; expected a %s, which breaks %s", c.name, a.Name, a.Guarantee, c.anomaly, c.broken)
		}
		for _, g := range c.held {
			if a.Breaks(g) || v.Weaker[g] != consistency.Valid {
				t.Errorf("%s: %s is %s, but it held", c.name, g, v.Weaker[g])
			}
		}
	}
}

// TestSnapshotIsolationIsNotAccused: a store with snapshot isolation breaks no more than what it does not promise.
func TestSnapshotIsolationIsNotAccused(t *testing.T) {
	t.Parallel()
	for _, lists := range []bool{false, true} {
		c := RWRegister()
		if lists {
			c = ListAppend()
		}
		skews := 0
		for seed := range uint64(200) {
			h := snapshots(rand.New(rand.NewPCG(seed, 7)), lists)
			v := judge(t, c, h)
			if answerFor(v, consistency.SnapshotIsolation) != consistency.Valid {
				t.Fatalf("snapshot isolation is %s: %s\n%s", answerFor(v, consistency.SnapshotIsolation), v.Reason, format(h))
			}
			for _, a := range v.Anomalies {
				if a.Breaks(consistency.SnapshotIsolation) {
					t.Fatalf("a %s breaks it: %s\n%s", a.Name, a.Explanation, format(h))
				}
				if a.Name == writeSkew {
					skews++
				}
			}
		}
		if skews < 20 {
			t.Errorf("only %d write skews", skews)
		}
	}
}

// snapshots makes a history of a store with snapshot isolation. A transaction reads what had been committed when it
// began, and fails if another has committed a write to one of its keys since.
func snapshots(rng *rand.Rand, lists bool) history.History {
	type client struct {
		pair    int
		began   int
		written map[int64][]int64
	}
	write, fresh := "w", int64(0)
	if lists {
		write = "append"
	}
	var h history.History
	state, changed := map[int64][]int64{}, map[int64]int{}
	clients := make([]*client, 4)
	for event := range 80 {
		n := rng.IntN(len(clients))
		at := time.Duration(event) * time.Millisecond
		if c := clients[n]; c != nil {
			p := &h.Pairs[c.pair]
			p.End, p.Return, p.Outcome = event, at, history.OK
			for key := range c.written {
				if changed[key] > c.began {
					p.Outcome, p.Output = history.Fail, nil
				}
			}
			for key, values := range c.written {
				if p.Outcome == history.OK {
					state[key], changed[key] = append(slices.Clone(state[key]), values...), event
				}
			}
			clients[n] = nil
			continue
		}
		c := &client{pair: len(h.Pairs), began: event, written: map[int64][]int64{}}
		clients[n] = c
		var in, out []any
		for range 3 {
			key := rng.Int64N(4)
			if rng.IntN(3) == 0 {
				fresh++
				c.written[key] = append(c.written[key], fresh)
				in, out = append(in, []any{write, key, fresh}), append(out, []any{write, key, fresh})
				continue
			}
			list := slices.Concat(state[key], c.written[key])
			var value any = append([]int64{}, list...)
			if !lists {
				value = nil
				if len(list) > 0 {
					value = list[len(list)-1]
				}
			}
			in, out = append(in, []any{"r", key, nil}), append(out, []any{"r", key, value})
		}
		h.Pairs = append(h.Pairs, history.Pair{
			F: "txn", Process: n, Index: event, End: -1, Outcome: history.Info, Input: in, Output: out, Call: at,
		})
	}
	for i := range h.Pairs {
		if h.Pairs[i].End < 0 {
			h.Pairs[i].Output = nil
		}
	}
	return h
}

// TestModelsAgree: a register shows the last element of a list. What it shows to be wrong, the list does, too.
func TestModelsAgree(t *testing.T) {
	t.Parallel()
	broken := 0
	for seed := range uint64(2000) {
		g := generator{lists: true, txns: 6, processes: 3, keys: 2, stale: 15, interleaved: 30}
		lists := g.generate(rand.New(rand.NewPCG(seed, 9)))
		registers := history.History{Pairs: slices.Clone(lists.Pairs)}
		for i := range registers.Pairs {
			p := &registers.Pairs[i]
			p.Input, p.Output = asRegisters(p.Input), asRegisters(p.Output)
		}
		a, b := judge(t, ListAppend(), lists), judge(t, RWRegister(), registers)
		for _, level := range append(levels(), consistency.RepeatableRead) {
			if answerFor(b, level) == consistency.Invalid {
				broken++
				if answerFor(a, level) != consistency.Invalid {
					t.Fatalf("%s: lists %s, registers %s\n%s%s", level, a.Reason, b.Reason, format(lists), format(registers))
				}
			}
		}
	}
	if broken < 1000 {
		t.Errorf("registers broke only %d levels", broken)
	}
}

func asRegisters(txn any) any {
	ops, _ := txn.([]any)
	var all []any
	for _, op := range ops {
		parts := slices.Clone(op.([]any))
		if list, isList := parts[2].([]int64); isList {
			parts[2] = nil
			if len(list) > 0 {
				parts[2] = list[len(list)-1]
			}
		}
		if parts[0] == "append" {
			parts[0] = "w"
		}
		all = append(all, parts)
	}
	return all
}
