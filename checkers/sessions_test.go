package checkers_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// lagging simulates a store with one order of writes whose reads may be stale. If lag is shared by the keys, each
// process reads from one replica that applies the writes in order, as in ZooKeeper, and the history is sequentially
// consistent. Otherwise each key lags by itself, and only each key alone is.
type lagging struct {
	dice
	keys     int
	lifetime int // operations after which other keys are used; 0 means never
	shared   bool
}

func (l lagging) run(rng *rand.Rand) []history.Pair {
	type version struct {
		at    int // position in the order of all writes
		state []int64
	}
	type client struct {
		open     int // its operation, -1 if there is none
		executed bool
		process  int
		knows    map[string]int // by key, or under "" if the lag is shared: the position that it has seen
	}
	clients := make([]client, l.processes)
	for i := range clients {
		clients[i] = client{open: -1, process: i, knows: map[string]int{}}
	}
	versions, written := map[string][]version{}, map[string][]int64{}
	var pairs []history.Pair
	line, position := 0, 0

	execute := func(c *client, p *history.Pair) {
		lag := p.Key
		if l.shared {
			lag = ""
		}
		all := append([]version{{}}, versions[p.Key]...)
		if rng.IntN(3) == 0 {
			c.knows[lag] += rng.IntN(position - c.knows[lag] + 1)
		}
		old := all[0].state
		for _, v := range all {
			if v.at <= c.knows[lag] {
				old = v.state
			}
		}

		p.Outcome = history.OK
		p.Output = l.answers(rng, p, old)
		_, fitsOld := bruteStep(l.model, *p, old)
		if p.F == "read" || p.F == "contains" || p.F == "dequeue" && p.Output == nil {
			return
		}
		if p.F == "cas" && !fitsOld {
			p.Outcome, p.ConditionFailed = history.Fail, true
			return
		}

		now := all[len(all)-1].state
		c.knows[lag] = position
		p.Output = l.answers(rng, p, now)
		next, fits := bruteStep(l.model, *p, now)
		if !fits || rng.IntN(100) < l.fails {
			p.Outcome, p.ConditionFailed = history.Fail, !fits && p.F == "cas"
			return
		}
		position++
		c.knows[lag] = position
		versions[p.Key] = append(versions[p.Key], version{position, next})
		written[p.Key] = append(written[p.Key], next[:min(1, len(next))]...)
	}

	for open := 0; len(pairs) < l.ops || open > 0; {
		switch c := &clients[rng.IntN(len(clients))]; {
		case c.open < 0 && len(pairs) < l.ops:
			key := rng.IntN(l.keys)
			if l.lifetime > 0 {
				key += len(pairs) / l.lifetime
			}
			l.key = fmt.Sprint("k", key)
			p := l.call(rng, int64(len(pairs)+1), written[l.key])
			p.Index, p.End, p.Call, p.Process = line, -1, at1(line), c.process
			c.open, c.executed = len(pairs), false
			pairs = append(pairs, p)
			line++
			open++
		case c.open < 0:
		case !c.executed:
			c.executed = true
			execute(c, &pairs[c.open])
		default:
			p := &pairs[c.open]
			if rng.IntN(100) < l.pending {
				p.Outcome, p.Output, p.ConditionFailed = history.Info, nil, false
				c.process += l.processes
			} else {
				p.End, p.Return = line, at1(line)
				line++
			}
			c.open = -1
			open--
		}
	}
	return pairs
}

// bruteSequential tries every order that keeps the order of each process. A write that failed may have happened.
func bruteSequential(model string, pairs []history.Pair) bool {
	var ops []history.Pair
	for _, p := range pairs {
		if !returned(p) {
			p.Outcome, p.Output = history.Info, nil
		}
		if returned(p) || p.F != "read" && p.F != "contains" {
			ops = append(ops, p)
		}
	}

	dead := map[string]bool{}
	var from func(done uint, states map[string][]int64) bool
	from = func(done uint, states map[string][]int64) bool {
		name := fmt.Sprint(done, states)
		if dead[name] {
			return false
		}
		finished, waiting := true, map[int]bool{}
		for i, p := range ops {
			if done&(1<<i) != 0 || waiting[p.Process] {
				continue
			}
			if returned(p) {
				finished, waiting[p.Process] = false, true
			}
			if next, fits := bruteStep(model, p, states[p.Key]); fits {
				then := maps.Clone(states)
				then[p.Key] = next
				if from(done|1<<i, then) {
					return true
				}
			}
		}
		dead[name] = !finished
		return finished
	}
	return from(0, map[string][]int64{})
}

func TestSequentialAgainstBruteForce(t *testing.T) {
	cases := []dice{
		{model: "register"}, {model: "register", deletes: true}, {model: "cas-register"}, {model: "cas-register", values: 2},
		{model: "append"}, {model: "append", values: 3}, {model: "set"}, {model: "set", values: 3}, {model: "counter"},
		{model: "queue"}, {model: "unordered-queue"}, {model: "mutable-set"},
	}
	for _, d := range testtier.QuickSample(3, cases) {
		t.Run(fmt.Sprintf("%s/values=%d/deletes=%t", d.model, d.values, d.deletes), func(t *testing.T) {
			t.Parallel()
			rng, c := rand.New(rand.NewPCG(3, 3)), checkerOf(t, d.model)
			held, acrossKeys := 0, 0
			for n := range 400 {
				d.ops, d.processes, d.pending, d.fails = 9+n%4, 2+n%2, 10*(n%3/2), 10*(n%5/4)
				pairs := lagging{dice: d, keys: 2 + n%7/6}.run(rng)
				if n%4 == 0 { // a read of another moment, which may break a single key
					swapReads(rng, pairs)
				}
				v := check(t, c, pairs)
				if v.Validity != consistency.Invalid {
					continue
				}

				want := map[bool]consistency.Validity{true: consistency.Valid, false: consistency.Invalid}[bruteSequential(d.model, pairs)]
				at := slices.IndexFunc(v.Anomalies, func(a consistency.Anomaly) bool { return a.Breaks(consistency.Sequential) })
				if got := v.Weaker[consistency.Sequential]; got != want || (at >= 0) != (want == consistency.Invalid) {
					t.Fatalf("sequential is %s, by brute force %s: %+v\n%s", got, want, v.Anomalies, show(pairs))
				}
				if at < 0 {
					held++
					continue
				}
				if a := v.Anomalies[at]; a.Name == linearizable.NonSequential {
					if a.Key == "" {
						acrossKeys++
					}
					if witness := relevant(d.model, a, pairs); bruteSequential(d.model, witness) {
						t.Fatalf("the counterexample has an order\n%s\nof\n%s", show(witness), show(pairs))
					}
				}
			}
			if held < 10 || acrossKeys < 3 {
				t.Errorf("%d were sequential, and %d were not because of several keys: too few of a kind", held, acrossKeys)
			}
		})
	}
}

// swapReads exchanges the results of two reads of a key.
func swapReads(rng *rand.Rand, pairs []history.Pair) {
	for range 20 {
		a, b := &pairs[rng.IntN(len(pairs))], &pairs[rng.IntN(len(pairs))]
		if a != b && a.F == "read" && b.F == "read" && a.Key == b.Key && returned(*a) && returned(*b) {
			a.Output, b.Output = b.Output, a.Output
			return
		}
	}
}

// With few writes to each key, a stale refusal of a compare-and-set has few places that fit.
func TestSequentialOfManyKeys(t *testing.T) {
	for _, d := range []dice{{model: "cas-register"}, {model: "cas-register", values: 5}, {model: "counter"}} {
		d.ops, d.processes, d.pending, d.fails = 3000, 5, 1, 1
		v := check(t, checkerOf(t, d.model), lagging{dice: d, keys: 50, shared: true}.run(rand.New(rand.NewPCG(1, 1))))
		if v.Validity != consistency.Invalid || v.Weaker[consistency.Sequential] != consistency.Valid {
			t.Errorf("%+v: linearizable is %s, sequential %s", d, v.Validity, v.Weaker[consistency.Sequential])
		}
	}
}

// The initial value is recorded as a write of another process, but no order may put it later.
func TestInitialValueComesFirst(t *testing.T) {
	for reader, want := range []consistency.Validity{consistency.Invalid, consistency.Valid} {
		h := parseHistory(t, fmt.Sprintf("0 invoke write @x 1\n0 ok write @x\n%d invoke read @x\n%[1]d ok read @x 0", reader))
		judge := func(c consistency.Checker, pairs []history.Pair) consistency.Verdict {
			begun, err := checkers.WithInitial(history.History{Pairs: pairs, Lines: h.Lines}, int64(0))
			if err != nil {
				t.Fatal(err)
			}
			v, err := c.Check(t.Context(), begun)
			if err != nil {
				t.Fatal(err)
			}
			return v
		}

		register := checkerOf(t, "register")
		for name, got := range map[string]consistency.Validity{
			"sequential":          judge(register, h.Pairs).Weaker[consistency.Sequential],
			"causal":              judge(consistency.Causality(register), h.Pairs).Validity,
			"causal transactions": judge(isolation.RWRegister(), asTransactions(h.Pairs)).Weaker[consistency.Causal],
		} {
			if got != want {
				t.Errorf("process %d reads the initial value after process 0's write: %s is %s", reader, name, got)
			}
		}
	}
}

// TestSequentialOfLongHistories has stale reads, refused compare-and-sets, and failed and indeterminate writes on many
// keys. Both the order and a small counterexample must be found.
func TestSequentialOfLongHistories(t *testing.T) {
	for _, model := range []string{"cas-register", "append", "set"} {
		for _, clients := range []int{6, 30} {
			t.Run(fmt.Sprint(model, "/", clients), func(t *testing.T) {
				t.Parallel()
				d := dice{model: model, ops: 5000, processes: clients, pending: 2, fails: 3}
				l := lagging{dice: d, keys: 5, lifetime: 150, shared: true}
				v := check(t, checkerOf(t, model), l.run(rand.New(rand.NewPCG(5, 5))))
				if v.Validity != consistency.Invalid || v.Weaker[consistency.Sequential] != consistency.Valid {
					t.Errorf("replicas that lag as a whole: linearizable is %s, sequential %s", v.Validity, v.Weaker[consistency.Sequential])
				}

				l.shared = false
				v = check(t, checkerOf(t, model), l.run(rand.New(rand.NewPCG(5, 5))))
				at := slices.IndexFunc(v.Anomalies, func(a consistency.Anomaly) bool { return a.Breaks(consistency.Sequential) })
				if at < 0 || v.Anomalies[at].Key != "" || len(v.Anomalies[at].Witness) > 20 {
					t.Errorf("keys that lag by themselves: sequential is %s: %+v", v.Weaker[consistency.Sequential], v.Anomalies)
				}
			})
		}
	}
}

func TestSequentialExplainsTheCycle(t *testing.T) {
	v := check(t, checkerOf(t, "register"), parseHistory(t, `
		0 invoke write @x 1
		0 ok write @x
		1 invoke write @y 2
		1 ok write @y
		0 invoke read @y
		0 ok read @y nil
		1 invoke read @x
		1 ok read @x nil`).Pairs)
	a := v.Anomalies[len(v.Anomalies)-1]
	for _, want := range []string{
		"Process 0 wrote 1 on key x, then read nil on key y.",
		"Process 0's read on key y did not observe process 1's write of 2 on key y, and so must precede it",
		"Process 1's read on key x did not observe process 0's write of 1 on key x, and so must precede it",
	} {
		if !strings.Contains(a.Explanation, want) || len(a.Witness) != 4 {
			t.Errorf("%d operations, and no %q in: %s", len(a.Witness), want, a.Explanation)
		}
	}
}

// A process misses its own write, if writes take effect in the order of real time. In another order it does not.
func TestSequentialIgnoresRealTime(t *testing.T) {
	v := check(t, checkerOf(t, "register"), parseHistory(t, `
		0 invoke write 1
		0 ok write
		1 invoke write 2
		1 ok write
		1 invoke read
		1 ok read 1`).Pairs)
	if v.Weaker[consistency.Sequential] != consistency.Valid || v.Weaker[consistency.ReadYourWrites] != consistency.Invalid {
		t.Errorf("%v", v.Weaker)
	}
	proves(t, checkerOf(t, "register"), v)
}

// asTransactions turns each read and write into a transaction.
func asTransactions(pairs []history.Pair) []history.Pair {
	pairs = slices.Clone(pairs)
	for i := range pairs {
		p := &pairs[i]
		op := []any{"w", p.Key, p.Input}
		if p.F == "read" {
			op = []any{"r", p.Key, p.Output}
		}
		p.F, p.Key, p.Input, p.Output = "txn", "", []any{op}, []any{op}
	}
	return pairs
}

// TestCausalAgreesWithTransactions compares two independent checkers. That of transactions is tested against the axioms.
func TestCausalAgreesWithTransactions(t *testing.T) {
	causal := consistency.Causality(checkerOf(t, "register"))
	isCausal := func(pairs []history.Pair) bool {
		v := check(t, isolation.RWRegister(), asTransactions(pairs))
		return v.Validity != consistency.Invalid || v.Weaker[consistency.Causal] == consistency.Valid
	}

	rng, seen := rand.New(rand.NewPCG(9, 9)), map[consistency.Validity]int{}
	for n := range 600 {
		d := dice{model: "register", ops: 10 + n%20, processes: 2 + n%3, pending: 10 * (n % 3 / 2), fails: 10 * (n % 2)}
		pairs := lagging{dice: d, keys: 2}.run(rng)
		if n%3 == 0 {
			swapReads(rng, pairs)
		}
		v := check(t, causal, pairs)
		seen[v.Validity]++
		if want := isCausal(pairs); want == (v.Validity == consistency.Invalid) {
			t.Fatalf("%s: %s; as transactions causal: %t\n%s", v.Validity, v.Reason, want, show(pairs))
		}
		if v.Validity == consistency.Invalid && isCausal(v.Anomalies[0].Witness) {
			t.Fatalf("the counterexample is causal\n%s\nof\n%s", show(v.Anomalies[0].Witness), show(pairs))
		}
	}
	if seen[consistency.Valid] < 100 || seen[consistency.Invalid] < 100 || seen[consistency.Unknown] > 10 {
		t.Errorf("too few of a kind: %v", seen)
	}
}

func TestCausal(t *testing.T) {
	const reply = `
		0 invoke write @post 1
		0 ok write @post
		1 invoke read @post
		1 ok read @post 1
		1 invoke write @reply 2
		1 ok write @reply
		2 invoke read @reply
		2 ok read @reply 2
		2 invoke read @post
		2 ok read @post `
	const repeated = `
		0 invoke write @x 1
		0 ok write @x
		1 invoke write @x 1
		1 ok write @x
		1 invoke read @x
		1 ok read @x 1
	`
	const missEachOther = `
		3 invoke write @a 1
		3 ok write @a
		4 invoke write @b 1
		4 ok write @b
		3 invoke read @b
		3 ok read @b nil
		4 invoke read @a
		4 ok read @a nil
	`
	const refused = `
		0 invoke write @c 1
		0 ok write @c
		0 invoke cas @c [1 3]
		0 fail cas @c unmet
	`
	for _, c := range []struct {
		name, history string
		want          consistency.Validity
		says          string
	}{
		{"a reply with its post", reply + "1", consistency.Valid, "causally consistent"},
		{"a reply without its post", reply + "nil", consistency.Invalid, "Process 2's read on key post missed process 0's write of 1"},
		{"causal, but not sequential", missEachOther, consistency.Valid, ""},
		{"repeated values in a sequential history", repeated, consistency.Valid, ""},
		{"repeated values in another history", repeated + missEachOther, consistency.Unknown, "a value was written more than once"},
		{"repeated values beside a violation", repeated + reply + "nil", consistency.Invalid, "missed"},
		{"a refusal that a write explains", missEachOther + refused + "1 invoke write @c 2\n1 ok write @c", consistency.Valid, ""},
		{"a refusal that no write explains", missEachOther + refused, consistency.Unknown, "no write that could have caused the mismatch"},
		{"only writes", "0 invoke write 1\n0 ok write", consistency.Unknown, "no read succeeded"},
	} {
		v := check(t, consistency.Causality(checkerOf(t, "cas-register")), parseHistory(t, c.history).Pairs)
		said := v.Reason
		if len(v.Anomalies) > 0 {
			said = v.Anomalies[0].Explanation
		}
		if v.Validity != c.want || !strings.Contains(said, c.says) {
			t.Errorf("%s: %s: %s", c.name, v.Validity, said)
		}
	}
}
