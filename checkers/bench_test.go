package checkers_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// load says what the large histories of benchmarks look like: registers used by clients that are always busy. Every
// value is written once.
type load struct {
	ops, clients, keys int
	pending            int  // per cent of writes that never complete; half of them take effect
	cas                bool // half of the writes are compare-and-sets
	stale              bool // the last read of the first key returns a value that was overwritten long before
}

func (l load) String() string {
	return fmt.Sprintf("clients=%d/pending=%d/cas=%t/stale=%t", l.clients, l.pending, l.cas, l.stale)
}

func (l load) history() history.History {
	type client struct {
		op      *history.Pair // nil if idle
		effect  bool
		process int
	}
	rng, clients := rand.New(rand.NewPCG(1, uint64(l.clients))), make([]client, l.clients)
	for i := range clients {
		clients[i].process = i
	}
	pairs, values := make([]history.Pair, 0, l.ops), make([]any, l.keys)
	line, running := 0, 0
	for len(pairs) < l.ops || running > 0 {
		switch c := &clients[rng.IntN(l.clients)]; {
		case c.op == nil && len(pairs) < l.ops:
			p := history.Pair{F: "read", Outcome: history.OK, Process: c.process, Index: line, End: -1, Call: at1(line)}
			p.Key = "k" + strconv.Itoa(rng.IntN(l.keys))
			if rng.IntN(2) == 0 {
				p.F = "write"
				if rng.IntN(100) < l.pending {
					p.Outcome = history.Info
				}
			}
			pairs = append(pairs, p)
			c.op, c.effect = &pairs[len(pairs)-1], false
			running++
			line++
		case c.op == nil:
		case !c.effect:
			c.effect = true
			l.apply(c.op, values, rng)
		default:
			if c.op.Outcome == history.OK {
				c.op.End, c.op.Return = line, at1(line)
				line++
			} else {
				c.process += l.clients
			}
			c.op = nil
			running--
		}
	}
	if l.stale {
		readStale(pairs)
	}
	return history.History{Pairs: pairs}
}

// apply lets an operation take effect; a pending one in half of the cases.
func (l load) apply(op *history.Pair, values []any, rng *rand.Rand) {
	key, _ := strconv.Atoi(op.Key[1:])
	if op.F == "read" {
		op.Output = values[key]
		return
	}
	value := int64(op.Index) + 1
	op.Input = value
	if old, some := values[key].(int64); some && l.cas && rng.IntN(2) == 0 {
		op.F, op.Input = "cas", []int64{old, value}
	}
	if op.Outcome == history.OK || rng.IntN(2) == 0 {
		values[key] = value
	}
}

func readStale(pairs []history.Pair) {
	last := len(pairs) - 1
	for pairs[last].F != "read" || pairs[last].Key != pairs[0].Key {
		last--
	}
	for i := last / 2; ; i++ {
		if p := &pairs[i]; p.F == "write" && p.Key == pairs[0].Key && p.Outcome == history.OK {
			pairs[last].Output = p.Input
			return
		}
	}
}

// benchmark checks a history again and again.
func benchmark(b *testing.B, model string, pairs []history.Pair, want consistency.Validity) {
	b.ReportAllocs() // what it allocates is more than what it takes beyond the history at any time
	c, ctx := checkerOf(b, model), consistency.CheckOptions{VerdictOnly: true}.With(b.Context())
	for b.Loop() {
		if v := checkWith(b, ctx, c, pairs); v.Validity != want {
			b.Fatalf("%s: %s", v.Validity, v.Reason)
		}
	}
	b.ReportMetric(float64(len(pairs))*float64(b.N)/b.Elapsed().Seconds(), "ops/s")
}

// BenchmarkOneKey checks one register with a million operations.
func BenchmarkOneKey(b *testing.B) {
	for _, cas := range []bool{false, true} {
		for _, clients := range []int{5, 20, 100} {
			for _, pending := range []int{0, 1, 10} {
				l := load{ops: 1_000_000, clients: clients, keys: 1, pending: pending, cas: cas}
				b.Run(l.String(), func(b *testing.B) { benchmark(b, "cas-register", l.history().Pairs, consistency.Valid) })
				l.stale = true
				b.Run(l.String(), func(b *testing.B) { benchmark(b, "cas-register", l.history().Pairs, consistency.Invalid) })
			}
		}
	}
}

// readTwice makes two reads those of a client of their own, which gets the same answer although the value was
// overwritten in between. That is a stale read, but sequentially consistent.
func readTwice(pairs []history.Pair) {
	isRead := func(p history.Pair) bool { return p.F == "read" }
	first := len(pairs)/2 + slices.IndexFunc(pairs[len(pairs)/2:], isRead)
	second := first + 200 + slices.IndexFunc(pairs[first+200:], isRead)
	pairs[first].Process, pairs[second].Process = math.MaxInt32, math.MaxInt32
	pairs[second].Output = pairs[first].Output
}

// BenchmarkOneStaleRead finds it among a million operations, and which guarantees the history has all the same.
func BenchmarkOneStaleRead(b *testing.B) {
	pairs := load{ops: 1_000_000, clients: 20, keys: 1, pending: 1}.history().Pairs
	readTwice(pairs)
	c := checkerOf(b, "register")
	for b.Loop() {
		if v := check(b, c, pairs); v.Weaker[consistency.Sequential] != consistency.Valid {
			b.Fatalf("%s: %s, sequential %s", v.Validity, v.Reason, v.Weaker[consistency.Sequential])
		}
	}
}

// BenchmarkHundredKeys compares capsize with porcupine on a million operations.
func BenchmarkHundredKeys(b *testing.B) {
	for _, clients := range []int{10, 50} {
		for _, pending := range []int{0, 1} {
			l := load{ops: 1_000_000, clients: clients, keys: 100, pending: pending}
			h := l.history()
			b.Run(l.String()+"/by=capsize", func(b *testing.B) { benchmark(b, "register", h.Pairs, consistency.Valid) })
			b.Run(l.String()+"/by=porcupine", func(b *testing.B) {
				for b.Loop() {
					for _, pairs := range h.ByKey() {
						if !porcupine.CheckOperations(porcupineRegister, porcupineOperations(pairs)) {
							b.Fatal("not linearizable")
						}
					}
				}
				b.ReportMetric(float64(l.ops)*float64(b.N)/b.Elapsed().Seconds(), "ops/s")
			})
		}
	}
}

var porcupineRegister = porcupine.Model{
	Init: func() any { return nil },
	Step: func(state, input, output any) (bool, any) {
		if input == nil {
			return output == state, state
		}
		return true, input
	},
}

// porcupineOperations gives pending writes a return after everything else.
func porcupineOperations(pairs []history.Pair) []porcupine.Operation {
	ops := make([]porcupine.Operation, len(pairs))
	for i, p := range pairs {
		ops[i] = porcupine.Operation{ClientId: p.Process, Input: p.Input, Output: p.Output, Call: int64(p.Index), Return: int64(p.End)}
		if !p.Returned() {
			ops[i].Return = math.MaxInt64
		}
	}
	return ops
}

// BenchmarkDatatypes checks 100 keys of 300 operations each: correct, and with wrong reads.
func BenchmarkDatatypes(b *testing.B) {
	for _, model := range append([]string{"set"}, datatypes...) {
		for lies, want := range []consistency.Validity{consistency.Valid, consistency.Invalid} {
			d := dice{model: model, ops: 300, processes: 5, lies: lies, complete: true}
			pairs := d.keys(rand.New(rand.NewPCG(1, 1)), 100)
			b.Run(fmt.Sprintf("%s/%s", model, want), func(b *testing.B) { benchmark(b, model, pairs, want) })
		}
	}
}

// BenchmarkSet checks a set of 20,000 elements that is read 200 times.
func BenchmarkSet(b *testing.B) {
	var pairs []history.Pair
	var elements []int64
	for i := range int64(20_000) {
		pairs = append(pairs, history.Pair{F: "add", Input: i})
		if elements = append(elements, i); i%100 == 99 {
			pairs = append(pairs, history.Pair{F: "read", Output: elements[:len(elements):len(elements)]})
		}
	}
	for i := range pairs {
		p := &pairs[i]
		p.Outcome, p.Index, p.End, p.Call, p.Return = history.OK, 2*i, 2*i+1, at1(2*i), at1(2*i+1)
	}
	benchmark(b, "set", pairs, consistency.Valid)
}
