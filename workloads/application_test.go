package workloads_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/workloads"
)

type (
	option  = func(*harness.Test, *harness.About)
	serving = func() (harness.Result, error)
)

// Request fails for the name "broken".
func (serverClient) Request(_ context.Context, name string, _ int64) error {
	time.Sleep(time.Millisecond)
	if name == "broken" {
		return errors.New("500")
	}
	return nil
}

var shopRequests = []harness.Request{{Name: "browse"}, {Name: "order", Writes: true}}

func application(requests ...harness.Request) option {
	return func(test *harness.Test, about *harness.About) {
		about.Application = &harness.Application{Requests: requests}
		test.Rate = 30
		test.TimeLimit = 10 * time.Second
		test.Without = []string{"cas"}
	}
}

func promising(promises ...harness.Guarantee) option {
	return func(_ *harness.Test, about *harness.About) { about.Promises = promises }
}

func failingFast(test *harness.Test, _ *harness.About) { test.FailFast = true }
func unprobed(test *harness.Test, _ *harness.About)    { test.NoContract = true }
func simulated(test *harness.Test, _ *harness.About)   { test.Runtime = harness.VirtualRuntime }

// expect checks the verdict, and that the reason or a note has a text.
func (run contractRun) expect(t *testing.T, verdict harness.Validity, text string) {
	t.Helper()
	if run.err != nil || run.Verdict != verdict || !strings.Contains(run.Reason, text) && !run.notes(text) {
		t.Errorf("%s is %s (%s) with the notes %q, want %s with %q (%v)", run.Workload, run.Verdict, run.Reason, run.Notes, verdict, text, run.err)
	}
}

// outage is a fault that only sets a flag. Like a power loss, it needs an earlier write.
type outage struct{ isActive atomic.Bool }

func (*outage) Name() string                   { return "outage" }
func (*outage) Supports(harness.Cluster) error { return nil }

func (o *outage) Inject(context.Context, harness.Cluster, *rand.Rand) (harness.Injection, error) {
	o.isActive.Store(true)
	return harness.Injection{
		Prerequisites: history.Prerequisites{EarlierWrite: true, ConcurrentWrite: true},
		Evidence:      func(context.Context) (harness.Evidence, error) { return harness.Evidence{TookEffect: true}, nil },
		Heal: func(context.Context) error {
			o.isActive.Store(false)
			return nil
		},
	}, nil
}

func (o *outage) schedule(test *harness.Test, _ *harness.About) {
	test.Schedule = [][]harness.Strike{{{At: 3 * time.Second, For: 2 * time.Second, Fault: o}}}
}

func TestNamedRequestsAloneClaimNothingAboutData(t *testing.T) {
	w := workloads.Requests()
	runAgainst(t, w, correct, application(shopRequests[0]), new(outage).schedule).expect(t, harness.Valid, "data in the responses was not checked")
	runAgainst(t, w, correct, application(shopRequests...), promising(harness.Durable)).expect(t, harness.Valid, "durable was not checked")

	run := runAgainst(t, w, correct, application(shopRequests[0], harness.Request{Name: "broken"}))
	run.expect(t, harness.Unknown, "broken")
	if run.Ops.Info > 0 {
		t.Errorf("%d read-only requests were indeterminate", run.Ops.Info)
	}
}

func TestNamedRequestsMixWithEveryWorkload(t *testing.T) {
	for _, w := range testtier.QuickSample(3, withContracts()) {
		run := runAgainst(t, w, correct, application(shopRequests...), failingFast)
		run.expect(t, harness.Valid, "")

		even := run.Ops.Total / len(run.Kinds)
		if n := run.Kinds["order"].OK; n < even/2 || n > 3*even/2 {
			t.Errorf("%s: %d of %d operations were orders", w.Name, n, run.Ops.Total)
		}
		if a := run.Accounting; a.Checked+a.Failed+a.Indeterminate != run.Ops.Total {
			t.Errorf("%s: %d operations are accounted for as %+v", w.Name, run.Ops.Total, a)
		}
	}
}

func TestAnApplicationGetsNoValueTwice(t *testing.T) {
	testtier.Slow(t)
	for _, w := range withPlainWrites() {
		var sent sync.Map
		var writes atomic.Int64
		send := func(value int64) {
			if _, again := sent.LoadOrStore(value, true); again {
				t.Errorf("%s sent %d twice", w.Name, value)
			}
		}
		slowToStart := func(_ context.Context, _ string, call harness.Call, serve serving) (harness.Result, error) {
			for _, value := range written(call) {
				send(value)
				if writes.Add(1) <= 4 {
					return harness.Result{}, errors.New("503")
				}
			}
			return serve()
		}
		run := runAgainst(t, w, slowToStart, application(shopRequests...))
		run.expect(t, harness.Valid, "")
		for _, p := range run.Recorded.History.Pairs {
			if p.Key == "" {
				send(p.Input.(int64))
			}
		}
	}
}

// worker returns a server that acknowledges each write at once, and applies it after each of the delays for its value.
func worker(delays func(value int64) []time.Duration) behavior {
	return func(_ context.Context, _ string, call harness.Call, serve serving) (harness.Result, error) {
		value, isWrite := call.Value.(int64)
		if !isWrite {
			return serve()
		}
		for _, delay := range delays(value) {
			time.AfterFunc(delay, func() { _, _ = serve() })
		}
		return harness.Result{}, nil
	}
}

// lateExcept returns a worker that applies writes out of order within two seconds, except for one write, which has these delays.
func lateExcept(delays ...time.Duration) behavior {
	return worker(func(value int64) []time.Duration {
		if value == 20 {
			return delays
		}
		return []time.Duration{time.Second + time.Duration(value%3)*400*time.Millisecond}
	})
}

func TestExactlyOnceAllowsOnlyDelays(t *testing.T) {
	testtier.Slow(t)
	for _, w := range []harness.Workload{workloads.Append(), workloads.Counter(), workloads.Queue(), workloads.UnorderedQueue()} {
		once := promising(harness.ExactlyOnce)
		runAgainst(t, w, lateExcept(100*time.Second), application(), once).expect(t, harness.Valid, "the promises allow that")
		runAgainst(t, w, lateExcept(), application(), once).expect(t, harness.Invalid, "exactly-once")
		runAgainst(t, w, lateExcept(0, time.Second), application(), once).expect(t, harness.Invalid, "exactly-once")
	}
}

func TestADuplicateIsNeverOnlyANote(t *testing.T) {
	runAgainst(t, workloads.Append(), lateExcept(0, 0), application(), promising(harness.Durable)).expect(t, harness.Allowed, "twice")
}

func TestASimulationSeesLateDuplicates(t *testing.T) {
	run := runAgainst(t, workloads.Append(), lateExcept(0, 110*time.Second), application(), promising(harness.ExactlyOnce), simulated)
	run.expect(t, harness.Invalid, "twice")
}

// deferring is a server that responds with 202.
type deferring struct{ *server }

func (d deferring) Start(_ context.Context, env harness.Env) (harness.Cluster, error) {
	env.Event(harness.Event{Kind: harness.WritesDeferred, Text: "202 Accepted"})
	return d, nil
}

func TestOnlyDeferredWritesMayBeStaleByDefault(t *testing.T) {
	testtier.Slow(t)
	accepted := func(test *harness.Test, _ *harness.About) { test.Target = deferring{test.Target.(*server)} }
	w := workloads.Append()
	runAgainst(t, w, lateExcept(0), application()).expect(t, harness.Invalid, "--promises exactly-once,converges")
	runAgainst(t, w, lateExcept(0), application(), accepted, failingFast).expect(t, harness.Valid, "202 Accepted")
	runAgainst(t, w, lateExcept(0), application(), accepted, promising(harness.Linearizable)).expect(t, harness.Invalid, "linearizable")

	run := runAgainst(t, w, lateExcept(0, 0), application(), accepted, failingFast)
	run.expect(t, harness.Invalid, "twice")
	if !run.Recorded.Info.StoppedAtViolation {
		t.Error("the duplicate did not stop the load")
	}
}

func TestReadsSeeTheLateWritesOfShortLivedKeys(t *testing.T) {
	run := runAgainst(t, workloads.Set(), lateExcept(0), application(), promising(harness.Durable), unprobed)
	run.expect(t, harness.Valid, "stale")

	var seen []int64
	for _, p := range slices.Backward(run.Recorded.History.Pairs) {
		if elements, isRead := p.Output.([]int64); isRead && !p.Final {
			seen = append(seen, elements...)
		}
		if value, isWrite := p.Input.(int64); isWrite && p.Call < 3*time.Second && !slices.Contains(seen, value) {
			t.Errorf("no read of the load returned %d", value)
		}
	}
}

// paginated returns a server whose reads have only the latest elements. It loses one value.
func paginated(size int, lost int64) behavior {
	return func(_ context.Context, _ string, call harness.Call, serve serving) (harness.Result, error) {
		if call.Value == lost {
			return harness.Result{}, nil
		}
		result, err := serve()
		if elements, isRead := result.Value.([]int64); isRead {
			result.Value = elements[max(0, len(elements)-size):]
		}
		return result, err
	}
}

func TestPaginationIsNoLoss(t *testing.T) {
	w := workloads.Append()
	runAgainst(t, w, paginated(5, 0), application()).expect(t, harness.Valid, "paginated: they stopped at 5 of")
	runAgainst(t, w, paginated(25, 0), application()).expect(t, harness.Valid, "paginated: they stopped at 25 of")
	runAgainst(t, w, paginated(5, 0), application(), unprobed, failingFast).expect(t, harness.Unknown, "all stop at 5 elements")
}

func TestPaginationHidesNoLoss(t *testing.T) {
	testtier.Slow(t)
	w := workloads.Append()
	runAgainst(t, w, paginated(5, 20), application()).expect(t, harness.Invalid, "lost")
	runAgainst(t, w, paginated(100, 20), application(), unprobed).expect(t, harness.Invalid, "lost")

	var writes atomic.Int64
	lossy := worker(func(int64) []time.Duration { return make([]time.Duration, writes.Add(1)%2) })
	run := runAgainst(t, w, lossy, application())
	run.expect(t, harness.Invalid, "lost")
	if run.notes("paginated") {
		t.Errorf("the loss of every other write was taken for pagination: %q", run.Notes)
	}
}

func TestAHungWriteGetsARivalAfterItsLockHasExpired(t *testing.T) {
	const page, expiry = 10, 10 * time.Second
	o := new(outage)
	pausing := func(ctx context.Context, node string, call harness.Call, serve serving) (harness.Result, error) {
		if node == "n1" && o.isActive.Load() {
			<-ctx.Done()
			return harness.Result{}, ctx.Err()
		}
		return paginated(page, 0)(ctx, node, call, serve)
	}
	twoPauses := func(test *harness.Test, _ *harness.About) {
		test.Schedule = [][]harness.Strike{{{At: 3 * time.Second, For: 12 * time.Second, Fault: o}, {At: 17 * time.Second, For: 12 * time.Second, Fault: o}}}
		test.TimeLimit = 30 * time.Second
		test.OpTimeout = time.Second
		test.Concurrency = 60
	}
	run := runAgainst(t, workloads.Set(), pausing, application(), twoPauses)
	run.expect(t, harness.Valid, "paginated")

	h := run.Recorded.History
	for _, pause := range h.Strikes {
		first := slices.IndexFunc(h.Pairs, func(p history.Pair) bool { return p.Stores() && p.Outcome == history.Info && p.Call >= pause.Began })
		hung := h.Pairs[first]
		isRival := func(p history.Pair) bool {
			return p.Stores() && p.Key == hung.Key && p.Outcome == history.OK && p.Call > hung.Call+expiry && p.Return < pause.End
		}
		if !slices.ContainsFunc(h.Pairs, isRival) {
			t.Errorf("the write to %s at %s had no rival", hung.Key, hung.Call)
		}
	}
}

// cached returns a server that misses the invalidations during an outage. Only the nodes with a prefix use the cache.
func cached(o *outage, lifetime time.Duration, prefix string) behavior {
	type entry struct {
		result harness.Result
		expiry time.Time
	}
	var mu sync.Mutex
	cache := map[string]entry{}
	return func(_ context.Context, node string, call harness.Call, serve serving) (harness.Result, error) {
		mu.Lock()
		defer mu.Unlock()
		result, err := serve()
		switch {
		case o.isActive.Load():
		case call.F != "read":
			delete(cache, call.Key)
		case !strings.HasPrefix(node, prefix):
		case time.Now().Before(cache[call.Key].expiry):
			result = cache[call.Key].result
		case result.Value != nil:
			cache[call.Key] = entry{harness.Result{Value: result.Value}, time.Now().Add(lifetime)}
		}
		return result, err
	}
}

// single is a server with one node.
type single struct{ *server }

func (s single) Nodes() []harness.Node                                       { return s.server.Nodes()[:1] }
func (s single) Start(context.Context, harness.Env) (harness.Cluster, error) { return s, nil }

func TestAStaleCacheEntryMustExpire(t *testing.T) {
	testtier.Slow(t)
	oneNode := func(test *harness.Test, _ *harness.About) { test.Target = single{test.Target.(*server)} }
	w := workloads.Register()
	o := new(outage)
	for _, g := range []harness.Guarantee{harness.Durable, harness.Converges} {
		run := runAgainst(t, w, cached(o, time.Hour, "n"), application(), promising(g), o.schedule, oneNode)
		run.expect(t, harness.Invalid, string(g))
		run.expect(t, harness.Invalid, "a cache entry")
		runAgainst(t, w, cached(o, time.Minute, "n"), application(), promising(g), o.schedule, oneNode).expect(t, harness.Valid, "stale")
	}

	// Another node has the write, so it is not lost. The staleness is not temporary either.
	runAgainst(t, w, cached(o, time.Hour, "n2"), application(), promising(harness.Durable), o.schedule).expect(t, harness.Allowed, "stale")
	runAgainst(t, w, cached(o, time.Hour, "n2"), application(), promising(harness.Converges), o.schedule).expect(t, harness.Invalid, "converges")
}

// limitingFinalReads returns a server that rejects all requests for a time from the first final read, and the option that it needs.
func limitingFinalReads(length time.Duration) (behavior, option) {
	var isFinal atomic.Bool
	watch := func(test *harness.Test, _ *harness.About) {
		test.Watch = func(s harness.Status) { isFinal.Store(s.Phase == harness.PhaseFinal) }
	}

	began := sync.OnceValue(time.Now)
	server := func(_ context.Context, _ string, _ harness.Call, serve serving) (harness.Result, error) {
		if isFinal.Load() && time.Since(began()) < length {
			return harness.Result{}, harness.ErrRateLimited
		}
		return serve()
	}
	return server, watch
}

func TestRateLimitedFinalReadsAreNoUnreadableKey(t *testing.T) {
	testtier.Slow(t)
	server, watch := limitingFinalReads(time.Minute)
	runAgainst(t, workloads.Set(), server, application(), unprobed, new(outage).schedule, watch).expect(t, harness.Valid, "")

	server, watch = limitingFinalReads(time.Hour)
	runAgainst(t, workloads.Set(), server, application(), unprobed, new(outage).schedule, watch).expect(t, harness.Unknown, "kept the final reads")
}

func TestAKeyWithoutItsSetupIsNotRead(t *testing.T) {
	withoutK0 := func(_ context.Context, _ string, call harness.Call, serve serving) (harness.Result, error) {
		if call.Key == "k0" {
			return harness.Result{}, harness.ErrNotApplied
		}
		return serve()
	}
	run := runAgainst(t, workloads.Set(), withoutK0, application(), unprobed, new(outage).schedule)
	run.expect(t, harness.Valid, "")
	if slices.ContainsFunc(run.Recorded.History.Pairs, func(p history.Pair) bool { return p.Final && p.Key == "k0" }) {
		t.Error("the final reads tried k0")
	}
}
