package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/padding"
)

func recordedOf(t *testing.T, res Results) Recorded {
	t.Helper()
	rec, err := Open(res.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return rec
}

func TestAProcessEndsWithAnInfoOrTheLoad(t *testing.T) {
	test := fakeTest(t)
	test.Nemesis = nil
	test.Target = fakeTarget{answer: func(ctx context.Context, _ string, n int) (Result, error) {
		switch {
		case n%50 == 7:
			return Result{}, errors.New("timeout")
		case n%50 == 9:
			return Result{}, fmt.Errorf("%w: rejected", ErrNotApplied)
		}
		return okAfter(ctx, 5*time.Millisecond)
	}}
	res, err := inBubble(t, test)
	if err != nil {
		t.Fatal(err)
	}
	rec := recordedOf(t, res)
	ended := map[int]bool{}
	last := map[int]history.Pair{} // of each worker
	for _, p := range rec.History.Pairs {
		worker := p.Process % test.Concurrency
		if ended[p.Process] {
			t.Fatalf("process %d goes on after an info", p.Process)
		}
		before, known := last[worker]
		goesOn := before.Outcome != history.Info && before.Final == p.Final && before.Recovery == p.Recovery // on the same connection
		if known && (p.Process == before.Process) != goesOn {
			t.Fatalf("worker %d went from process %d to %d: %+v, %+v", worker, before.Process, p.Process, before, p)
		}
		last[worker], ended[p.Process] = p, p.Outcome == history.Info
		if want := fmt.Sprintf("n%d", worker+1); p.Node != want {
			t.Fatalf("worker %d calls %s, expected %s", worker, p.Node, want)
		}
	}
	if res.Ops.Info < 50 || res.Ops.Fail < 50 {
		t.Errorf("%+v", res.Ops)
	}
	if !last[0].Final {
		t.Error("there were no final reads")
	}
}

// dialless is a target whose first node refuses connections for five seconds.
type dialless struct{ fakeTarget }

type dialNode struct {
	Node
	until time.Time
}

func (n dialNode) Dial(ctx context.Context) (Client, error) {
	if time.Now().Before(n.until) {
		return nil, errors.New("connection refused")
	}
	return n.Node.Dial(ctx)
}

func (d dialless) Start(ctx context.Context, env Env) (Cluster, error) {
	c, err := d.fakeTarget.Start(ctx, env)
	if err != nil {
		return nil, err
	}
	nodes := c.(*fakeCluster).nodes
	nodes[0] = dialNode{nodes[0], time.Now().Add(5 * time.Second)}
	return c, nil
}

func TestADialThatFailsHasSentNothing(t *testing.T) {
	test := fakeTest(t)
	test.Nemesis, test.Target = nil, dialless{}
	res, err := inBubble(t, test)
	if err != nil || res.Ops.Info != 0 || res.Ops.Fail == 0 {
		t.Fatalf("%+v, %v", res.Ops, err)
	}
	// between failed calls the worker pauses for 5 to 25 ms
	if res.Ops.Fail < 200 || res.Ops.Fail > 1000 {
		t.Errorf("%d refusals in 5 s", res.Ops.Fail)
	}
	for _, p := range recordedOf(t, res).History.Pairs {
		if p.Outcome == history.Fail && (!strings.Contains(p.Error, "dial n1") || p.Node != "n1") {
			t.Fatalf("%+v", p)
		}
	}
}

func TestAnAnswerThatTheConditionDoesNotHoldCostsNothing(t *testing.T) {
	counts := map[bool]int{}
	for _, met := range []bool{true, false} {
		test := fakeTest(t)
		test.Nemesis = nil
		test.Target = fakeTarget{answer: func(ctx context.Context, _ string, _ int) (Result, error) {
			_, _ = okAfter(ctx, 5*time.Millisecond)
			if met {
				return Result{}, nil
			}
			return Result{}, ErrConditionFailed
		}}
		res, err := inBubble(t, test)
		if err != nil {
			t.Fatal(err)
		}
		counts[met] = res.Ops.OK + res.Ops.ConditionFailed
	}
	if counts[false] < counts[true]-10 {
		t.Errorf("%d answers where the condition held, %d where it did not", counts[true], counts[false])
	}
}

// counting draws a random number for each call and remembers it.
type counting struct{ drawn []uint64 }

func (c *counting) Next(ask Ask) (Call, bool) {
	c.drawn = append(c.drawn, ask.Rand.Uint64())
	return Call{F: "look", Key: "k"}, true
}

func TestTimetables(t *testing.T) {
	var calls *counting // of the last run
	run := func(seed uint64, answer func(node string, at time.Duration) time.Duration) (history.History, int) {
		test := fakeTest(t)
		calls = &counting{}
		test.Workload.New = func(Load) (Generator, Generator) { return calls, nil }
		test.Nemesis, test.Seed, test.Rate, test.OpTimeout = nil, seed, 300, 3*time.Second
		origin := sync.OnceValue(time.Now)
		test.Target = fakeTarget{answer: func(ctx context.Context, node string, _ int) (Result, error) {
			return okAfter(ctx, answer(node, time.Since(origin())))
		}}
		res, err := inBubble(t, test)
		if err != nil {
			t.Fatal(err)
		}
		h := recordedOf(t, res).History
		h.Pairs = slices.DeleteFunc(h.Pairs, func(p history.Pair) bool { return p.Recovery })
		return h, res.NotMade
	}
	starts := func(h history.History, node string) (all []time.Duration) {
		for _, p := range h.Pairs {
			if p.Node == node {
				all = append(all, p.Call)
			}
		}
		return all
	}
	quick := func(string, time.Duration) time.Duration { return 4 * time.Millisecond } // within half an interval of 10 ms
	uneven := func(_ string, at time.Duration) time.Duration { return at % (4 * time.Millisecond) }
	stalled := func(node string, at time.Duration) time.Duration {
		if node == "n1" && at > 4*time.Second && at < 5*time.Second {
			return 2 * time.Second
		}
		return 4 * time.Millisecond
	}
	all, none := run(1, quick)
	drawn := calls.drawn
	if n := len(all.Pairs); none != 0 || n < 2995 || n > 3000 {
		t.Errorf("%d calls made in 10 s at 300 a second, %d not made", n, none)
	}
	again, _ := run(1, uneven)
	other, _ := run(2, quick)
	if !slices.Equal(starts(all, "n1"), starts(again, "n1")) || slices.Equal(starts(all, "n1"), starts(other, "n1")) {
		t.Error("the timetable is not fixed by the seed")
	}
	slow, missed := run(1, stalled)
	if !slices.Equal(drawn[:len(calls.drawn)], calls.drawn) {
		t.Error("the calls are not fixed by the seed")
	}
	if made := len(slow.Pairs); missed < 195 || missed > 205 || made+missed != len(all.Pairs) {
		t.Errorf("a client waited for 2 s: %d calls made and %d not made, of %d", made, missed, len(all.Pairs))
	}
	for _, node := range []string{"n2", "n3"} {
		if !slices.Equal(starts(all, node), starts(slow, node)) {
			t.Errorf("%s got other calls because n1 did not answer", node)
		}
	}
}

func TestTheLoadEndsWhenTheLastCallMayBegin(t *testing.T) {
	test := fakeTest(t)
	test.OpTimeout = 30 * time.Second
	test.Nemesis = []Nemesis{script{{At: 3 * time.Second, For: 2 * time.Second, Fault: fakeFault{node: "n2"}},
		{At: 8 * time.Second, For: time.Minute, Fault: fakeFault{node: "n3"}}}}
	test.Target = fakeTarget{answer: func(ctx context.Context, _ string, n int) (Result, error) {
		if n == 3000 {
			return okAfter(ctx, 20*time.Second) // the last answer comes long after
		}
		return okAfter(ctx, 5*time.Millisecond)
	}}
	res, err := inBubble(t, test)
	if err != nil || res.Verdict != Valid {
		t.Errorf("%s (%s), error %v", res.Verdict, res.Reason, err)
	}
	rec := recordedOf(t, res)
	if rec.Info.LoadEnd != test.TimeLimit || rec.Info.FinalStart < 10*time.Second {
		t.Errorf("load until %s, final reads from %s", rec.Info.LoadEnd, rec.Info.FinalStart)
	}
}

func TestFailFastFindsOnlyWhatIsThere(t *testing.T) {
	for _, lies := range []bool{true, false} {
		test := fakeTest(t)
		test.FailFast, test.TimeLimit, test.Nemesis = true, 20*time.Second, nil
		looks, most := 0, 0
		test.Workload = fakeWorkload(func(h history.History) Verdict {
			looks, most = looks+1, max(most, len(h.Pairs))
			if lies && h.Duration() > 4*time.Second {
				return Verdict{Validity: Invalid, Anomalies: []Anomaly{{Name: "late", Witness: h.Pairs[:1]}}}
			}
			return alwaysValid(h)
		})
		res, err := inBubble(t, test)
		if err != nil || (res.Verdict == Invalid) != lies {
			t.Errorf("lies %t: %s, error %v", lies, res.Verdict, err)
		}
		if rec := recordedOf(t, res); lies != (rec.Info.LoadEnd < 6*time.Second) || lies != (rec.Info.FinalStart == 0) {
			t.Errorf("lies %t: load until %s, final reads from %s", lies, rec.Info.LoadEnd, rec.Info.FinalStart)
		}
		if !lies && looks < 19 {
			t.Errorf("looked %d times in 20 s", looks)
		}
	}
}

// TestFailFastRests: a slow checker runs a quarter of the time at most.
func TestFailFastRests(t *testing.T) {
	test := fakeTest(t)
	test.FailFast, test.TimeLimit, test.Nemesis = true, 60*time.Second, nil
	looks := 0
	test.Workload = fakeWorkload(func(h history.History) Verdict {
		looks++
		time.Sleep(3 * time.Second)
		return alwaysValid(h)
	})
	if _, err := inBubble(t, test); err != nil {
		t.Error(err)
	}
	if looks < 4 || looks > 7 {
		t.Errorf("a checker that takes 3 s ran %d times in 60 s", looks)
	}
}

func TestFailFastLooksAgainAtKeysThatWereUsed(t *testing.T) {
	var h history.History
	for i, key := range []string{"a", "b", "a", "c"} {
		call(&h, "read", "n1", time.Duration(i)*time.Second, time.Duration(i+1)*time.Second, history.OK).Key = key
	}
	h.Pairs[1].End = 7 // b returned last
	h.Pairs[3].End = -1
	keys := func(from int) string { return strings.Join(only(h, usedSince(h, from)).Keys(), "") }
	for from, want := range map[int]string{0: "abc", 4: "abc", 6: "bc", 7: "b", 8: ""} {
		if got := keys(from); got != want {
			t.Errorf("since line %d: %q, expected %q", from, got, want)
		}
	}
}

func TestPreviewTellsOfAWrongAnswerAndStopsNothing(t *testing.T) {
	for _, lies := range []bool{true, false} {
		test := fakeTest(t)
		test.Preview, test.TimeLimit = true, 20*time.Second
		looks, faults, since := 0, 0, time.Duration(0)
		test.Workload = fakeWorkload(func(h history.History) Verdict {
			if looks++; looks == 4 {
				faults = len(h.Strikes)
			}
			if lies && h.Duration() > 4*time.Second {
				return Verdict{Validity: Invalid, Anomalies: []Anomaly{{Name: "late", Witness: h.Pairs[:1]}}}
			}
			return alwaysValid(h)
		})
		test.Watch = func(s Status) {
			if s.Found && since == 0 && s.Phase == PhaseLoad {
				since = s.Elapsed
			}
		}
		res, err := inBubble(t, test)
		if err != nil || recordedOf(t, res).Info.LoadEnd != test.TimeLimit || lies != (since > 4*time.Second) || since > 6*time.Second {
			t.Errorf("lies %t: told after %s of %.0f ms, error %v", lies, since, res.DurationMS, err)
		}
		if lies != (looks < 8) || faults == 0 { // a lock may be refused for long while a fault is on
			t.Errorf("lies %t: it looked %d times, and knew of %d faults", lies, looks, faults)
		}
	}
}

func TestASubstitutedValueIsQuotedOnce(t *testing.T) {
	test := fakeTest(t)
	test.Target = fakeTarget{answer: func(ctx context.Context, _ string, _ int) (Result, error) {
		padding.Substitute(ctx, "1\x00", -1)
		return okAfter(ctx, 5*time.Millisecond)
	}}
	res, err := inBubble(t, test)
	if notes := strings.Join(res.Notes, "\n"); err != nil || strings.Count(notes, `"1\x00"; the history has -1`) != 1 {
		t.Errorf("the notes are %q: %v", res.Notes, err)
	}
}
