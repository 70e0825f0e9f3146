package checkers_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// TestDurableWithoutFinalReads: a write is acknowledged, and then read every 4 s. In a pattern, + is a read that has the
// write, - one that lacks it, and w another write.
func TestDurableWithoutFinalReads(t *testing.T) {
	healed := history.Strike{State: history.Healed, End: 20 * time.Second}
	for _, c := range []struct {
		name, pattern string
		clients       int
		strikes       []history.Strike
		want          consistency.Validity
	}{
		{"gone for good", "+------", 3, nil, consistency.Invalid},
		{"gone for good after a fault", "+---------", 3, []history.Strike{healed}, consistency.Invalid},
		{"replicas catch up", "+------+", 3, nil, consistency.Valid},
		{"one replica is behind at the end", "+-+-+-+-", 3, nil, consistency.Unknown},
		{"missing for a short time", "+++++--", 3, nil, consistency.Unknown},
		{"missing for one client", "-------", 1, nil, consistency.Unknown},
		{"missing mostly during a fault", "+-----", 3, []history.Strike{healed}, consistency.Unknown},
		{"missing during a fault that never ends", "+------", 3, []history.Strike{{State: history.Injected}}, consistency.Unknown},
		{"only a recent write is missing", "+++++w+", 3, nil, consistency.Unknown},
	} {
		for _, m := range []struct{ model, before, write, has, lacks string }{
			{"register", "", "write", "1", "nil"},
			{"register", "7 invoke write 1\n7 ok write\n", "write", "1", "nil"}, // the value is written twice
			{"append", "", "append", "[1]", "[]"},
			{"counter", "", "add", "1", "0"},
		} {
			text := fmt.Sprintf("%s9 invoke %s 1\n9 ok %[2]s\n", m.before, m.write)
			for i, step := range c.pattern {
				switch step {
				case '+':
					text += fmt.Sprintf("%d invoke read\n%[1]d ok read %s\n", i%c.clients, m.has)
				case '-':
					text += fmt.Sprintf("%d invoke read\n%[1]d ok read %s\n", i%c.clients, m.lacks)
				default:
					text += fmt.Sprintf("9 invoke %s 2\n9 ok %[1]s\n", m.write)
				}
			}
			h := parseHistory(t, text)
			h.Strikes = c.strikes
			for i := range h.Pairs {
				h.Pairs[i].Call = time.Duration(i) * 4 * time.Second
				h.Pairs[i].Return = h.Pairs[i].Call + time.Millisecond
			}

			v, err := checkerOf(t, m.model).Check(t.Context(), h)
			if err != nil {
				t.Fatal(err)
			}
			at := slices.IndexFunc(v.Anomalies, func(a consistency.Anomaly) bool { return a.Breaks(consistency.Durable) })
			switch got := v.Weaker[consistency.Durable]; {
			case got != c.want || (at >= 0) != (got == consistency.Invalid):
				t.Errorf("%s, %v: durable is %s: %+v", c.name, m, got, v.Anomalies)
			case got == consistency.Unknown && !strings.Contains(v.WhyUnknown[consistency.Durable], "mark those reads as final"):
				t.Errorf("%s, %v: no advice: %q", c.name, m, v.WhyUnknown)
			case got == consistency.Invalid && !strings.Contains(v.Anomalies[at].Explanation, "No read is marked as final"):
				t.Errorf("%s, %v: the explanation is: %s", c.name, m, v.Anomalies[at].Explanation)
			}
		}
	}
}

func TestWeakerGuaranteesAreChecked(t *testing.T) {
	const counter = `
		0 invoke add 1
		0 ok add
		0 invoke add 2
		0 ok add
		1 invoke read final
		1 ok read 2 final
	`
	const txns = `
		0 invoke txn [[append x 1] [append y 1]]
		0 ok txn [[append x 1] [append y 1]]
		0 invoke txn [[append x 2]]
		0 ok txn [[append x 2]]
	`
	for _, c := range []struct {
		name, model, history string
		g                    consistency.Guarantee
		want                 consistency.Validity
	}{
		{"a counter lost its first increment", "counter", counter, consistency.Durable, consistency.Invalid},
		{"another replica of it has all", "counter", counter + "2 invoke read final\n2 ok read 3 final", consistency.Durable, consistency.Valid},
		{"only another key has a final read", "register", `
			0 invoke write @x 1
			0 ok write @x
			1 invoke read @x
			1 ok read @x nil
			2 invoke read @y final
			2 ok read @y nil final`, consistency.Durable, consistency.Unknown},
		{"a later append follows a lost one", "append", `
			0 invoke append 1
			0 ok append
			0 invoke append 2
			0 ok append
			1 invoke read final
			1 ok read [2] final`, consistency.LinearizableWrites, consistency.Invalid},
		{"transactions: the final read contradicts a longer one", "list-append", txns + `
			1 invoke txn [[r x nil]]
			1 ok txn [[r x [1 2]]]
			2 invoke txn [[r x nil] [r y nil]] final
			2 ok txn [[r x [2]] [r y [1]]] final`, consistency.Durable, consistency.Invalid},
		{"transactions: only another key has a final read", "list-append", txns + `
			1 invoke txn [[r x nil]]
			1 ok txn [[r x [1]]]
			2 invoke txn [[r y nil]] final
			2 ok txn [[r y [1]]] final`, consistency.Durable, consistency.Unknown},
		{"transactions: a replica catches up", "list-append", txns + `
			1 invoke txn [[r x nil]]
			1 ok txn [[r x [1]]]
			1 invoke txn [[r x nil]]
			1 ok txn [[r x [1 2]]]`, consistency.Durable, consistency.Valid},
		{"transactions: a process misses its own append in a read that contradicts another", "list-append", txns + `
			1 invoke txn [[r x nil]]
			1 ok txn [[r x [1 2]]]
			0 invoke txn [[r x nil]]
			0 ok txn [[r x [2]]]`, consistency.ReadYourWrites, consistency.Unknown},
		{"a bank cannot tell whether a failed transfer happened", "bank", `
			0 invoke transfer [0 1 5]
			0 fail transfer
			1 invoke read
			1 ok read [5 5]
			1 invoke read
			1 ok read [0 5]`, consistency.DefiniteErrors, consistency.Unknown},
	} {
		v := check(t, checkerOf(t, c.model), parseHistory(t, c.history).Pairs)
		broken := slices.ContainsFunc(v.Anomalies, func(a consistency.Anomaly) bool { return a.Breaks(c.g) })
		if v.Validity != consistency.Invalid || v.Weaker[c.g] != c.want || broken != (c.want == consistency.Invalid) {
			t.Errorf("%s: %s, and %s is %s; want %s: %+v", c.name, v.Validity, c.g, v.Weaker[c.g], c.want, v.Anomalies)
		}
	}
}

// atLeastOnce returns the history of a queue that redelivers some elements, and is drained in the end. It loses the
// first elements that are enqueued, and the responses to the first dequeues that take one.
func atLeastOnce(rng *rand.Rand, loses, timeouts int) (text string) {
	var queue []int
	for i := 0; i < 40 || len(queue) > 0; i++ {
		switch {
		case i < 40 && (i < 10 || rng.IntN(2) == 0):
			text += fmt.Sprintf("0 invoke enqueue %d\n0 ok enqueue\n", i+1)
			if i >= loses {
				queue = append(queue, i+1)
			}
		case len(queue) == 0:
			text += "1 invoke dequeue\n1 ok dequeue nil\n"
		case timeouts > 0:
			text += fmt.Sprintf("%d invoke dequeue\n%[1]d info dequeue\n", 10+timeouts)
			queue = queue[1:]
			timeouts--
		default:
			text += fmt.Sprintf("1 invoke dequeue\n1 ok dequeue %d\n", queue[0])
			if queue[0] == 10 && strings.Count(text, "dequeue 10\n") == 1 || rng.IntN(5) == 0 {
				continue
			}
			queue = queue[1:]
		}
	}
	return text + "1 invoke dequeue\n1 ok dequeue nil\n"
}

func TestDurableQueuesMayDeliverTwice(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2))
	for _, model := range []string{"queue", "unordered-queue"} {
		for n := range 36 {
			loses, timeouts := n%3, n/3%3
			pairs := parseHistory(t, atLeastOnce(rng, loses, timeouts)).Pairs
			want := consistency.Valid
			if loses > 0 {
				want = consistency.Invalid
			}

			v := check(t, checkerOf(t, model), pairs)
			if v.Validity != consistency.Invalid || v.Weaker[consistency.Durable] != want {
				t.Fatalf("%s that loses %d: %s, and durable is %s\n%s", model, loses, v.Validity, v.Weaker[consistency.Durable], show(pairs))
			}
			for _, a := range v.Anomalies {
				if a.Breaks(consistency.Durable) != (a.Name == "lost write") {
					t.Fatalf("%s: %s breaks durable: %t", model, a.Name, a.Breaks(consistency.Durable))
				}
			}
		}
	}
}

func TestReadUncommitted(t *testing.T) {
	txn := func(outcome, ops string) string {
		return fmt.Sprintf("0 invoke txn %s\n0 %s txn %[1]s\n", ops, outcome)
	}
	for _, c := range []struct {
		name, model, history string
		anomaly              string // that breaks it
	}{
		{"an aborted read", "rw-register", txn("fail", "[[w x 1]]") + txn("ok", "[[w y 1] [r x 1]]"), ""},
		{"an intermediate read", "rw-register", txn("ok", "[[w x 1] [w x 2]]") + txn("ok", "[[r x 1]]"), ""},
		{"circular information flow", "rw-register", txn("ok", "[[w x 1] [r y 1]]") + txn("ok", "[[w y 1] [r x 1]]"), ""},
		{"an element that is rolled back", "list-append", txn("fail", "[[append x 1]]") + txn("ok", "[[r x [1]]]") +
			txn("ok", "[[append x 2]]") + txn("ok", "[[r x [2]]]"), ""},
		{"a cycle with an aborted transaction", "list-append", txn("fail", "[[append x 1] [append y 1]]") +
			txn("ok", "[[append x 2] [append y 2]]") + txn("ok", "[[r x [1 2]] [r y [2 1]]]"), ""},
		{"a write cycle of lists", "list-append", txn("ok", "[[append x 1] [append y 1]]") +
			txn("ok", "[[append x 2] [append y 2]]") + txn("ok", "[[r x [1 2]] [r y [2 1]]]"), "write cycle"},
		{"a write cycle that only a dirty read shows", "list-append", txn("ok", "[[append x 1] [append y 1]]") +
			txn("ok", "[[append x 2] [append y 2]]") + txn("fail", "[[append y 8]]") + txn("fail", "[[append y 9]]") +
			txn("ok", "[[r x [1 2]] [r y [8 2 1]]]") + txn("ok", "[[r y [9 8]]]"), "write cycle"},
		{"a write cycle of registers", "rw-register", txn("ok", "[[w x 1] [r y 2] [w y 1]]") +
			txn("ok", "[[w y 2] [r x 1] [w x 2]]"), "write cycle"},
		{"committed appends in two orders", "list-append", txn("ok", "[[append x 1]]") + txn("ok", "[[append x 2]]") +
			txn("ok", "[[r x [1 2]]]") + txn("ok", "[[r x [2 1]]]"), "incompatible orders"},
		{"a value that nobody wrote", "rw-register", txn("ok", "[[w x 1]]") + txn("ok", "[[r x 5]]"), "garbage read"},
	} {
		v := check(t, checkerOf(t, c.model), parseHistory(t, c.history).Pairs)
		var names []string
		for _, a := range v.Anomalies {
			if a.Breaks(consistency.ReadUncommitted) {
				names = append(names, a.Name)
			}
		}
		want := map[bool]consistency.Validity{true: consistency.Valid, false: consistency.Invalid}[c.anomaly == ""]
		if v.Weaker[consistency.ReadUncommitted] != want || strings.Join(names, ", ") != c.anomaly || v.Weaker[consistency.ReadCommitted] != consistency.Invalid {
			t.Errorf("%s: %v, broken by %q", c.name, v.Weaker, names)
		}
	}
}
