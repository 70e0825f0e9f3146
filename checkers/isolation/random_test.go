package isolation

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// generator makes random histories of transactions. Figures are percentages, unless they are counts.
type generator struct {
	lists       bool
	txns        int
	processes   int
	keys        int
	pending     int  // transactions that never return
	fails       int  // transactions that fail
	stale       int  // reads that return an earlier state of the key
	interleaved int  // transactions that are not atomic
	readAtEnd   bool // a last transaction reads all keys
}

// simulation is a store with its clients. The state of a key is every value that was written to it, in order.
type simulation struct {
	generator
	rng   *rand.Rand
	state map[int64][]int64
	fresh int64
	pairs []history.Pair
	event int
}

// client executes its transaction at once if it is atomic, or else operation by operation.
type client struct {
	open    bool
	pair    int
	input   []any
	output  []any
	next    int
	atomic  bool
	process int
}

// generate runs clients against a store that is strictly serializable, but for what the generator sets.
func (g generator) generate(rng *rand.Rand) history.History {
	w := &simulation{generator: g, rng: rng, state: map[int64][]int64{}}
	clients := make([]client, g.processes)
	for i := range clients {
		clients[i].process = i
	}
	for {
		c := &clients[rng.IntN(len(clients))]
		switch {
		case !c.open && len(w.pairs) < g.txns:
			w.call(c)
		case !c.open:
			if !slices.ContainsFunc(clients, func(c client) bool { return c.open }) {
				if g.readAtEnd {
					w.readAll()
				}
				return history.History{Pairs: w.pairs}
			}
		case c.next < len(c.input):
			w.step(c)
		default:
			w.finish(c)
		}
	}
}

func (w *simulation) call(c *client) {
	n := 1 + w.rng.IntN(3)
	*c = client{open: true, pair: len(w.pairs), process: c.process, atomic: w.rng.IntN(100) >= w.interleaved}
	for range n {
		key := int64(w.rng.IntN(w.keys))
		if w.rng.IntN(2) == 0 {
			c.input = append(c.input, []any{"r", key, nil})
			continue
		}
		w.fresh++
		c.input = append(c.input, []any{w.store(), key, w.fresh})
	}
	w.add(history.Pair{Process: c.process, Input: c.input})
}

func (w *simulation) store() string {
	if w.lists {
		return "append"
	}
	return "w"
}

func (w *simulation) add(p history.Pair) {
	p.F, p.Index, p.End, p.Outcome = "txn", w.event, -1, history.Info
	p.Call, p.Due = time.Duration(w.event)*time.Millisecond, time.Duration(w.event)*time.Millisecond
	w.event++
	w.pairs = append(w.pairs, p)
}

// step executes the next operation, or all of them.
func (w *simulation) step(c *client) {
	if c.next == 0 && w.rng.IntN(100) < w.fails {
		w.pairs[c.pair].Outcome = history.Fail
		c.next = len(c.input)
		return
	}
	for {
		op := c.input[c.next].([]any)
		c.next++
		key := op[1].(int64)
		if op[0] == "r" {
			c.output = append(c.output, []any{"r", key, w.read(key)})
		} else {
			w.state[key] = append(w.state[key], op[2].(int64))
			c.output = append(c.output, op)
		}
		if c.next == len(c.input) || !c.atomic {
			return
		}
	}
}

func (w *simulation) read(key int64) any {
	all := w.state[key]
	if w.rng.IntN(100) < w.stale && len(all) > 0 {
		all = all[:w.rng.IntN(len(all))]
	}
	if w.lists {
		return append([]int64{}, all...)
	}
	if len(all) == 0 {
		return nil
	}
	return all[len(all)-1]
}

func (w *simulation) finish(c *client) {
	c.open = false
	p := &w.pairs[c.pair]
	if w.rng.IntN(100) < w.pending && p.Outcome != history.Fail {
		c.process += 100
		return
	}
	p.End, p.Return = w.event, time.Duration(w.event)*time.Millisecond
	w.event++
	if p.Outcome != history.Fail {
		p.Outcome, p.Output = history.OK, c.output
	}
}

// readAll adds a transaction that reads the latest state of all keys.
func (w *simulation) readAll() {
	var out []any
	for key := range int64(w.keys) {
		stale := w.stale
		w.stale = 0
		out = append(out, []any{"r", key, w.read(key)})
		w.stale = stale
	}
	w.add(history.Pair{Process: 1000, Input: out})
	p := &w.pairs[len(w.pairs)-1]
	p.Outcome, p.Output, p.End, p.Return = history.OK, out, w.event, time.Duration(w.event)*time.Millisecond
}

// hasLevel decides whether a history is strictly serializable, serializable, or has snapshot isolation, by trying every
// order. It shares no code with the checkers.
func hasLevel(h history.History, level consistency.Guarantee) bool {
	b := orderSearch{level: level, dead: map[string]bool{}}
	for _, p := range h.Pairs {
		if p.Outcome != history.Fail {
			b.all = append(b.all, p)
		}
	}
	return b.from(make([]progress, len(b.all)), map[int64][]int64{})
}

type orderSearch struct {
	all   []history.Pair
	level consistency.Guarantee
	dead  map[string]bool
}

// progress is how far a transaction is. Only with snapshot isolation others may commit between its snapshot and its
// commit.
type progress struct {
	begun, done bool
	missed      uint32 // the transactions that committed since its snapshot
}

func (b *orderSearch) from(now []progress, state map[int64][]int64) bool {
	deadline, finished := 1<<30, true
	for i, p := range b.all {
		if !now[i].done && p.Outcome == history.OK {
			deadline, finished = min(deadline, p.End), false
		}
	}
	if finished {
		return true
	}
	name := nameOf(now, state)
	if b.dead[name] {
		return false
	}
	for i, p := range b.all {
		if now[i].done || b.level == consistency.StrictSerializable && p.Index > deadline {
			continue
		}
		then := slices.Clone(now)
		next, fits := state, true
		if !now[i].begun {
			next, fits = apply(p, state)
			then[i].begun = true
		}
		if b.level != consistency.SnapshotIsolation {
			then[i].done = true
		} else if !now[i].begun {
			next = state // it has only taken its snapshot
		} else {
			next, fits = b.commit(then, i, state)
		}
		if fits && b.from(then, next) {
			return true
		}
	}
	b.dead[name] = true
	return false
}

// commit fails if another transaction has written one of the keys since the snapshot.
func (b *orderSearch) commit(then []progress, i int, state map[int64][]int64) (map[int64][]int64, bool) {
	next, written := maps.Clone(state), writtenBy(b.all[i])
	for key, values := range written {
		next[key] = append(slices.Clone(next[key]), values...)
	}
	for j := range b.all {
		if then[i].missed&(1<<j) == 0 {
			continue
		}
		for key := range writtenBy(b.all[j]) {
			if written[key] != nil {
				return nil, false
			}
		}
	}
	then[i].done, then[i].missed = true, 0
	for j := range then {
		if then[j].begun && !then[j].done {
			then[j].missed |= 1 << i
		}
	}
	return next, true
}

func writtenBy(p history.Pair) map[int64][]int64 {
	all := map[int64][]int64{}
	for _, op := range p.Input.([]any) {
		if op := op.([]any); op[0] != "r" {
			all[op[1].(int64)] = append(all[op[1].(int64)], op[2].(int64))
		}
	}
	return all
}

// nameOf tells a situation from others. Keys and values are small.
func nameOf(now []progress, state map[int64][]int64) string {
	var name []byte
	for _, p := range now {
		phase := byte(0)
		if p.begun {
			phase = 1
		}
		if p.done {
			phase = 2
		}
		name = append(name, phase, byte(p.missed), byte(p.missed>>8))
	}
	for _, key := range slices.Sorted(maps.Keys(state)) {
		name = append(name, 255, byte(key))
		for _, v := range state[key] {
			name = append(name, byte(v))
		}
	}
	return string(name)
}

func apply(p history.Pair, state map[int64][]int64) (map[int64][]int64, bool) {
	next := map[int64][]int64{}
	for k, v := range state {
		next[k] = v
	}
	ops := p.Output
	if p.Outcome != history.OK {
		ops = p.Input
	}
	for _, op := range ops.([]any) {
		op := op.([]any)
		key := op[1].(int64)
		switch {
		case op[0] != "r":
			next[key] = append(slices.Clone(next[key]), op[2].(int64))
		case p.Outcome != history.OK:
		default:
			switch saw := op[2].(type) {
			case []int64:
				if !slices.Equal(saw, next[key]) {
					return nil, false
				}
			case nil:
				if len(next[key]) > 0 {
					return nil, false
				}
			case int64:
				if n := len(next[key]); n == 0 || next[key][n-1] != saw {
					return nil, false
				}
			}
		}
	}
	return next, true
}

func format(h history.History) string {
	out := ""
	for _, p := range h.Pairs[:min(len(h.Pairs), 40)] {
		out += fmt.Sprintf("  [%d %d] p%d %v -> %v %v\n", p.Index, p.End, p.Process, p.Input, p.Output, p.Outcome)
	}
	return out
}
