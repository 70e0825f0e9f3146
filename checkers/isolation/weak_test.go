package isolation

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// observation is an external read. Its writer is -1 if it returned nil.
type observation struct{ reader, key, writer int }

// axioms decides a level below snapshot isolation by its axioms (Biswas & Enea 2019). It tries every order of the
// transactions: one that wrote a key, and was visible to a reader of the key, must not come after the one whose version
// was read. With read committed none has to be visible, but transactions must not read from each other in a circle.
type axioms struct {
	txns    []history.Pair
	reads   []observation
	writes  []map[int]bool
	before  [][]bool // the transitive closure of the next two
	session [][]bool
	direct  [][]bool // read dependencies
	broken  bool     // an aborted, intermediate, garbage or future read
	odd     bool     // a transaction read two versions of a key, or did not see its own write
}

func newAxioms(h history.History, level consistency.Guarantee) *axioms {
	a := &axioms{}
	type origin struct {
		txn  int
		last bool
	}
	origins := map[[2]int64]origin{}
	failed := map[[2]int64]bool{}
	observed := map[[2]int64]bool{}
	for _, p := range h.Pairs {
		for _, op := range opsOf(p) {
			if op[0] == "r" && op[2] != nil && p.Outcome == history.OK {
				observed[[2]int64{op[1].(int64), op[2].(int64)}] = true
			}
			if op[0] == "w" && p.Outcome == history.Fail {
				failed[[2]int64{op[1].(int64), op[2].(int64)}] = true
			}
		}
	}
	for _, p := range h.Pairs {
		seen := slices.ContainsFunc(opsOf(p), func(op []any) bool {
			return op[0] == "w" && observed[[2]int64{op[1].(int64), op[2].(int64)}]
		})
		if p.Outcome == history.OK || p.Outcome == history.Info && seen {
			a.txns = append(a.txns, p)
		}
	}
	for t, p := range a.txns {
		a.writes = append(a.writes, map[int]bool{})
		last := map[int64]int64{}
		for _, op := range opsOf(p) {
			if op[0] == "w" {
				a.writes[t][int(op[1].(int64))] = true
				last[op[1].(int64)] = op[2].(int64)
				origins[[2]int64{op[1].(int64), op[2].(int64)}] = origin{t, false}
			}
		}
		for k, v := range last {
			origins[[2]int64{k, v}] = origin{t, true}
		}
	}
	for t, p := range a.txns {
		if p.Outcome == history.OK {
			a.read(t, p, func(k, v int64) (int, bool, bool) {
				o, known := origins[[2]int64{k, v}]
				return o.txn, o.last, known && !failed[[2]int64{k, v}]
			})
		}
	}
	a.relate(level == consistency.Causal)
	return a
}

func opsOf(p history.Pair) [][]any {
	value := p.Input
	if p.Outcome == history.OK {
		value = p.Output
	}
	var all [][]any
	for _, op := range value.([]any) {
		all = append(all, op.([]any))
	}
	return all
}

func (a *axioms) read(t int, p history.Pair, origin func(k, v int64) (int, bool, bool)) {
	own, saw := map[int64]any{}, map[int64]any{}
	for _, op := range opsOf(p) {
		key := op[1].(int64)
		if op[0] == "w" {
			own[key] = op[2]
			continue
		}
		if v, mine := own[key]; mine {
			a.odd = a.odd || v != op[2]
			continue
		}
		if v, again := saw[key]; again && v != op[2] {
			a.odd = true
		}
		saw[key] = op[2]
		if op[2] == nil {
			a.reads = append(a.reads, observation{t, int(key), -1})
			continue
		}
		by, last, known := origin(key, op[2].(int64))
		if !known || !last || by == t {
			a.broken = true
			continue
		}
		a.reads = append(a.reads, observation{t, int(key), by})
	}
}

func (a *axioms) relate(sessions bool) {
	n := len(a.txns)
	square := func() [][]bool {
		m := make([][]bool, n)
		for i := range m {
			m[i] = make([]bool, n)
		}
		return m
	}
	a.before, a.session, a.direct = square(), square(), square()
	for i := range n {
		for j := range i {
			a.session[j][i] = sessions && a.txns[j].Process == a.txns[i].Process
			a.before[j][i] = a.session[j][i]
		}
	}
	for _, read := range a.reads {
		if read.writer >= 0 {
			a.direct[read.writer][read.reader], a.before[read.writer][read.reader] = true, true
		}
	}
	for k := range n {
		for i := range n {
			for j := range n {
				a.before[i][j] = a.before[i][j] || a.before[i][k] && a.before[k][j]
			}
		}
	}
}

// isVisible reports whether a level makes a transaction visible to a read.
func (a *axioms) isVisible(level consistency.Guarantee, t int, read observation) bool {
	switch level {
	case consistency.ReadCommitted:
		return false
	case consistency.ReadAtomic:
		return a.direct[t][read.reader]
	}
	return a.before[t][read.reader]
}

func (a *axioms) holds(level consistency.Guarantee) bool {
	if a.broken || a.odd && level != consistency.ReadCommitted {
		return false
	}
	n := len(a.txns)
	place := make([]int, n)
	var try func(k int) bool
	used := make([]bool, n)
	try = func(k int) bool {
		if k == n {
			return a.fits(level, place)
		}
		for t := range n {
			if used[t] {
				continue
			}
			ready := true
			for u := range n {
				ready = ready && (!a.before[u][t] || used[u])
			}
			if !ready {
				continue
			}
			used[t], place[t] = true, k
			if try(k + 1) {
				return true
			}
			used[t] = false
		}
		return false
	}
	return try(0)
}

func (a *axioms) fits(level consistency.Guarantee, place []int) bool {
	for _, read := range a.reads {
		for t := range a.txns {
			if t == read.writer || t == read.reader || !a.writes[t][read.key] || !a.isVisible(level, t, read) {
				continue
			}
			if read.writer < 0 || place[t] > place[read.writer] {
				return false
			}
		}
	}
	return true
}

// TestWeakAgainstTheAxioms compares small histories with the axioms: 200 of each kind, or -long N.
func TestWeakAgainstTheAxioms(t *testing.T) {
	t.Parallel()
	for _, level := range []consistency.Guarantee{consistency.ReadCommitted, consistency.ReadAtomic, consistency.Causal} {
		held, broken := 0, 0
		for n, g := range []generator{
			{txns: 5, processes: 3, keys: 2, stale: 25}, {txns: 6, processes: 2, keys: 2, stale: 20, fails: 10},
			{txns: 6, processes: 3, keys: 3, interleaved: 60, stale: 10},
			{txns: 5, processes: 3, keys: 2, interleaved: 50, pending: 30, stale: 10},
			{txns: 5, processes: 2, keys: 1, stale: 40},
		} {
			rng := rand.New(rand.NewPCG(31, uint64(n)))
			for range max(200, longRounds()) {
				h := g.generate(rng)
				want := newAxioms(h, level).holds(level)
				v := judge(t, RWRegister(), h)
				if v.Validity != consistency.Unknown && (answerFor(v, level) == consistency.Valid) != want {
					t.Fatalf("%s: %s %v, but the axioms say %t\n%s", level, v.Reason, v.Weaker, want, format(h))
				}
				if want {
					held++
				} else {
					broken++
					checkWitnesses(t, RWRegister(), v, h)
				}
			}
		}
		t.Logf("%s: %d held, %d did not", level, held, broken)
		if held < 100 || broken < 50 {
			t.Fatalf("%s: %d held, %d did not: too few of a kind", level, held, broken)
		}
	}
}
