package harness

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestOnlyAReplicaThatIsStuckHasFailedToRecover(t *testing.T) {
	// The fault hits n2, the load ends at 10 s, and the wait for the replicas ends at 38 s.
	test := recoveryTest(t, func(attempt) reaction { return serves })
	test.Nemesis = []Nemesis{script{{At: 3 * sec, For: 2 * sec, Fault: fakeFault{node: "n2"}}}}
	test.Target = lazyTarget{isStuck: true}
	run, err := inBubble(t, test)
	if err != nil || len(run.Findings) != 1 || run.Findings[0].Name != "no recovery" || run.Findings[0].Guarantee != Recovers {
		t.Fatalf("%s: %s, findings %+v, error %v", run.Verdict, run.Reason, run.Findings, err)
	}

	type record struct {
		info  *RunInfo
		fault *history.Strike
		lag   *Event
		again *Event // after the test of recovery
	}
	waited := func(total, unchanged time.Duration) func(record) {
		return func(r record) {
			r.lag.At = 10*sec + total
			r.lag.For = unchanged
			r.again.For = 0
		}
	}
	const mayBeSlow = "n2 may still have been catching up"
	for name, c := range map[string]struct {
		change func(record)
		want   Validity
		says   string
	}{
		"stuck":                     {func(record) {}, Invalid, "after the last fault healed: " + lagText},
		"stuck after some progress": {waited(300*sec, 200*sec), Invalid, "n2 had not caught up"},
		"slow":                      {waited(300*sec, sec), Unknown, mayBeSlow},
		"backing off":               {waited(300*sec, 100*sec), Unknown, mayBeSlow},
		"a short wait":              {waited(14*sec, 14*sec), Unknown, mayBeSlow},
		"a long failover time":      {func(r record) { r.info.ExpectedFailover = 20 * sec }, Unknown, mayBeSlow},
		"stopped late by an error": {func(r record) {
			waited(300*sec, sec)(r)
			r.again.Log = "error 1236"
		}, Invalid, "n2 had not caught up"},
		"restarted after an error": {func(r record) {
			waited(20*sec, sec)(r)
			r.lag.Log = "error 1236"
		}, Unknown, mayBeSlow},
		"a long fault": {func(r record) {
			r.fault.End = 40 * sec
			r.lag.At = 67 * sec
		}, Unknown, mayBeSlow},
		"behind only during the load": {func(r record) {
			r.lag.At = 8 * sec
			r.again.At = 9 * sec
		}, Unknown, "did not recover in time"},
		"later unready for another cause": {func(r record) { r.again.Kind = Noticed }, Unknown, "did not recover in time"},
		"later another replica is behind": {func(r record) { r.again.Node = "n3" }, Unknown, "n3 may still have been catching up"},
		"caught up":                       {func(r record) { r.info.Recovered = true }, Valid, ""},
		"damaged":                         {func(r record) { r.fault.Damaged = []string{"n2"} }, Unknown, "damaged"},
		"wiped":                           {func(r record) { r.fault.Effects.ErasesDisks = true }, Unknown, "the disk of n2 was wiped"},
		"another node was wiped": {func(r record) {
			r.fault.Effects.ErasesDisks = true
			r.lag.Node = "n3"
			r.again.Node = "n3"
		}, Invalid, "n3 had not caught up"},
		"an excluded fault": {func(r record) {
			r.fault.Effects.LosesUnsynced = true
			r.info.Exclusions = []Exclusion{{Fault: "unplug"}}
		}, Unknown, "do not cover"},
	} {
		rec, err := Open(run.Dir)
		rec.Events = slices.DeleteFunc(rec.Events, func(e Event) bool { return e.Kind != NodeLags })
		if err != nil || len(rec.Events) != 2 {
			t.Fatalf("events %+v, error %v", rec.Events, err)
		}
		c.change(record{&rec.Info, &rec.History.Strikes[0], &rec.Events[0], &rec.Events[1]})
		if res := Judge(t.Context(), rec, test.Workload.Checker, Budget{}); res.Verdict != c.want || !strings.Contains(res.Reason, c.says) {
			t.Errorf("%s: %s: %s", name, res.Verdict, res.Reason)
		}
	}
}

// lazyTarget is a [fakeTarget] whose replicas catch up only when another operation arrives.
type lazyTarget struct {
	fakeTarget
	isStuck bool // not even then
}

const lagText = "n2 is at 3, but n1 is at 9"

func (t lazyTarget) Start(ctx context.Context, env Env) (Cluster, error) {
	cluster, err := t.fakeTarget.Start(ctx, env)
	if err != nil {
		return nil, err
	}
	return &lazyCluster{fakeCluster: cluster.(*fakeCluster), record: env.Event, isStuck: t.isStuck}, nil
}

type lazyCluster struct {
	*fakeCluster
	record      func(Event)
	isStuck     bool
	callsInLoad int
}

func (c *lazyCluster) Recovered(ctx context.Context) error {
	c.callsInLoad = cmp.Or(c.callsInLoad, c.calls)
	if c.calls > c.callsInLoad && !c.isStuck {
		return nil
	}
	began := time.Now()
	<-ctx.Done()
	c.record(Event{Kind: NodeLags, Node: "n2", Text: lagText, For: time.Since(began)})
	return ctx.Err()
}

func TestAReplicaThatTheNextWriteWakesHasRecovered(t *testing.T) {
	test := recoveryTest(t, func(attempt) reaction { return serves })
	test.Nemesis = []Nemesis{script{{At: 3 * sec, For: 2 * sec, Fault: fakeFault{node: "n2"}}}}
	test.Target = lazyTarget{}
	if res, err := inBubble(t, test); err != nil || res.Verdict != Valid {
		t.Errorf("%s: %s, error %v", res.Verdict, res.Reason, err)
	}
}
