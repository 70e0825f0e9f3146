package harness

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

// attempt is a call as a server sees it. The fault of [fakeTest] lasts from 3 s to 5 s, and the load ends at 10 s.
type attempt struct {
	Call
	node string
	at   time.Duration
}

func (a attempt) isAfterHeal() bool { return a.at > 5*sec }

// reaction is how long a server takes to respond, and its error.
type reaction struct {
	delay time.Duration
	err   error
}

var (
	serves  = reaction{}
	refuses = reaction{err: NotApplied(errors.New("no leader"))}
	hangs   = reaction{delay: time.Hour}
)

func (r reaction) when(condition bool) reaction {
	if condition {
		return r
	}
	return serves
}

// recoveryTest returns a test that reads and writes k0 to k2. Each key has one final read, on one node.
func recoveryTest(t *testing.T, react func(attempt) reaction) Test {
	test := fakeTest(t)
	test.Rate = 60
	test.Workload.Kinds = []string{"read", "write"}
	var began time.Time
	test.Workload.New = func(Load) (Generator, Generator) {
		began = time.Now()
		final := &again{left: map[int][]Call{}}
		for worker := range 3 {
			final.left[worker] = []Call{{F: "read", Key: fmt.Sprint("k", worker)}}
		}
		return threeKeys{}, final
	}
	test.Workload.Invoke = func(ctx context.Context, client Client, call Call) (Result, error) {
		r := react(attempt{call, client.(fakeClient).node.name, time.Since(began)})
		if !Wait(ctx, r.delay) {
			return Result{}, ctx.Err()
		}
		if r.err != nil {
			return Result{}, r.err
		}
		return client.(fakeClient).call(ctx)
	}
	return test
}

type threeKeys struct{}

func (threeKeys) Next(ask Ask) (Call, bool) {
	return Call{F: []string{"read", "write"}[ask.Rand.IntN(2)], Key: fmt.Sprint("k", ask.Rand.IntN(3))}, true
}

func TestRecoveryIsTested(t *testing.T) {
	primaryOf := func(a attempt) string {
		if a.isAfterHeal() {
			return "n3"
		}
		return "n1"
	}
	readOnly := func(a attempt) reaction { return refuses.when(a.isAfterHeal() && a.F == "write") }
	downUntil := func(end time.Duration) func(attempt) reaction {
		return func(a attempt) reaction { return refuses.when(a.isAfterHeal() && a.at < end) }
	}
	withEvent := func(e Event) func(*Test) {
		return func(test *Test) { test.Target = eventful{fakeTarget{}, sec, []Event{e}} }
	}

	for name, c := range map[string]struct {
		react  func(attempt) reaction
		change func(*Test)
		want   Validity
		says   string
	}{
		"read-only": {react: readOnly, want: Invalid, says: "failed (no leader)"},
		"down":      {react: downUntil(time.Hour), want: Invalid, says: "writes still failed"},
		"slow":      {react: downUntil(35 * sec), want: Valid},
		"down after the load": {
			react: func(a attempt) reaction { return hangs.when(a.at > 10*sec && a.F == "write") },
			want:  Invalid, says: "timed out",
		},
		"one node is stuck": {
			react: func(a attempt) reaction { return refuses.when(a.isAfterHeal() && a.node == "n3") },
			want:  Invalid, says: "n3 still served no writes",
		},
		"slower than the timeout": {
			react: func(a attempt) reaction { return reaction{delay: 3 * sec}.when(a.isAfterHeal()) },
			want:  Valid,
		},
		"the primary becomes a replica": {
			react: func(a attempt) reaction { return refuses.when(a.F == "write" && a.node != primaryOf(a)) },
			want:  Valid,
		},
		"the former primary hangs": {
			react: func(a attempt) reaction {
				if a.isAfterHeal() && a.node == "n1" && a.F == "write" {
					return hangs
				}
				return refuses.when(a.F == "write" && a.node != primaryOf(a))
			},
			want: Invalid, says: "n1 still served no writes",
		},
		"no time to see what replicas do": {
			react:  func(a attempt) reaction { return refuses.when(a.F == "write" && a.node != primaryOf(a)) },
			change: func(test *Test) { test.Nemesis = []Nemesis{script{{At: 1, For: sec, Fault: fakeFault{node: "n2"}}}} },
			want:   Unknown, says: "the first fault came too early",
		},
		"one key is unreadable": {
			react: func(a attempt) reaction {
				return reaction{err: errors.New("corrupt record")}.when(a.isAfterHeal() && a.Key == "k1")
			},
			want: Invalid, says: "key k1 still could not be read",
		},
		"a key that was never written is unreadable": {
			react: func(a attempt) reaction { return refuses.when(a.Key == "k1") },
			want:  Valid,
		},
		"only one node can read a key": {
			react: func(a attempt) reaction { return refuses.when(a.Key == "k0" && a.node != "n3") },
			want:  Valid,
		},
		"malformed responses": {
			react: func(a attempt) reaction { return reaction{err: ErrMalformed}.when(a.at > 10*sec && a.F == "write") },
			want:  Unknown, says: "the client could not parse the result",
		},
		"read-only without a fault": {react: readOnly, change: func(test *Test) { test.Nemesis = nil }, want: Unknown, says: "at the end of the run"},
		"required without a fault": {
			react: downUntil(0),
			change: func(test *Test) {
				test.Nemesis = nil
				test.Require.Guarantees = []Guarantee{Recovers}
			},
			want: Unknown, says: "no fault was injected",
		},
		"an overloaded host": {react: readOnly, change: withEvent(Event{Kind: Stalled, For: 3 * sec}), want: Unknown, says: "the host was overloaded"},
		"killed by another":  {react: readOnly, change: withEvent(Event{Kind: NodeKilled, Node: "n2"}), want: Unknown, says: "other than capsize"},
	} {
		t.Run(name, func(t *testing.T) {
			test := recoveryTest(t, c.react)
			if c.change != nil {
				c.change(&test)
			}
			res, err := inBubble(t, test)
			if err != nil || res.Verdict != c.want || !strings.Contains(res.Reason, c.says) {
				t.Fatalf("%s: %s, error %v", res.Verdict, res.Reason, err)
			}

			stored, err := Open(res.Dir)
			if again := Judge(t.Context(), stored, test.Workload.Checker, Budget{}); err != nil || again.Reason != res.Reason {
				t.Errorf("from disk: %s, error %v", again.Reason, err)
			}
			for _, p := range stored.History.Pairs {
				if p.F == "write" && (p.Call > test.TimeLimit) != p.Recovery {
					t.Fatalf("exactly the writes after the load must be marked: %+v", p)
				}
			}
		})
	}
}

// n3 has a backlog at the end of the load. It applies the writes of all nodes slowly, and responds only when it has caught up.
func TestTheTestOfRecoveryDoesNotOverloadASlowNode(t *testing.T) {
	const applyTime = 30 * ms
	var mu sync.Mutex
	var caughtUpAt time.Duration
	test := recoveryTest(t, func(a attempt) reaction {
		mu.Lock()
		defer mu.Unlock()
		if a.F != "write" || a.at < 10*sec {
			return serves
		}
		caughtUpAt = max(caughtUpAt, a.at, 13*sec) + applyTime
		return reaction{delay: caughtUpAt - a.at}.when(a.node == "n3")
	})
	test.Concurrency = 12
	if res, err := inBubble(t, test); err != nil || res.Verdict != Valid {
		t.Errorf("%s: %s, error %v", res.Verdict, res.Reason, err)
	}
}

func TestKeysThatTheFinalReadsDoNotGetToAreReported(t *testing.T) {
	test := recoveryTest(t, func(a attempt) reaction { return reaction{delay: sec / 2}.when(a.at > 10*sec) })
	load := test.Workload.New
	test.Workload.New = func(l Load) (Generator, Generator) {
		calls, _ := load(l)
		final := &again{left: map[int][]Call{}}
		for i := range 1000 {
			final.left[0] = append(final.left[0], Call{F: "read", Key: fmt.Sprint("k", 999-i)})
		}
		return calls, final
	}
	res, err := inBubble(t, test)
	if err != nil || res.Verdict != Unknown || !strings.Contains(res.Reason, "too slow to get to 3 keys") {
		t.Errorf("%s: %s, error %v", res.Verdict, res.Reason, err)
	}
}

// twoKindsOfRead turns half of the calls of threeKeys into a "contains".
type twoKindsOfRead struct{ threeKeys }

func (g twoKindsOfRead) Next(ask Ask) (Call, bool) {
	call, more := g.threeKeys.Next(ask)
	if ask.Rand.IntN(2) == 0 {
		call.F = "contains"
	}
	return call, more
}

func TestTheTestOfRecoveryWaitsForEachKindOfOperation(t *testing.T) {
	for downUntil, want := range map[time.Duration]Validity{35 * sec: Valid, time.Hour: Invalid} {
		test := recoveryTest(t, func(a attempt) reaction {
			return refuses.when(a.F == "contains" && a.isAfterHeal() && a.at < downUntil)
		})
		test.Workload.Kinds = append(test.Workload.Kinds, "contains")
		generators := test.Workload.New
		test.Workload.New = func(load Load) (Generator, Generator) {
			_, final := generators(load)
			return twoKindsOfRead{}, final
		}

		res, err := inBubble(t, test)
		if err != nil || res.Verdict != want || strings.Contains(res.Reason, "contains operations still failed") != (want == Invalid) {
			t.Errorf("down until %v: %s: %s, error %v", downUntil, res.Verdict, res.Reason, err)
		}
	}
}
