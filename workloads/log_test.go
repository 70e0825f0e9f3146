package workloads_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

const logLoadTime = 4 * time.Second

// logServer is a user's server of logs in memory, and its own cluster. Its zero value is correct, with offsets from 0.
type logServer struct {
	first, gap int64 // the first offset, and the unused offsets after each record
	// fail may return an error instead of an operation.
	fail func(c *logClient, f string) error
	// hides reports whether a subscription passes over a record.
	hides func(c *logClient, record [2]int64) bool
	// end may decide how some transactions end: how many of their records are kept, and what the client is told.
	end   func(records int) (kept int, err error)
	group consumerGroup

	mu            sync.Mutex
	nodes         []harness.Node
	started       time.Time
	logs          map[string][][2]int64
	subscriptions int
}

func (s *logServer) Name() string               { return "logs" }
func (s *logServer) About() harness.About       { return harness.About{Command: "./logs"} }
func (s *logServer) Stop(context.Context) error { return nil }
func (s *logServer) Nodes() []harness.Node      { return s.nodes }

func (s *logServer) Start(_ context.Context, env harness.Env) (harness.Cluster, error) {
	s.started = time.Now()
	s.logs = map[string][][2]int64{}
	for _, name := range []string{"n1", "n2", "n3"}[:env.Nodes] {
		s.nodes = append(s.nodes, logNode{s, name})
	}
	return s, nil
}

// loadEnded may be true slightly early, by the time that the contract check took.
func (s *logServer) loadEnded() bool { return time.Since(s.started) >= logLoadTime }

type logNode struct {
	server *logServer
	name   string
}

func (n logNode) Name() string                                 { return n.name }
func (n logNode) Dial(context.Context) (harness.Client, error) { return &logClient{logNode: n}, nil }

type logClient struct {
	logNode
	key          string
	from, next   int64
	subscription int // its number among all those of the server
	isMember     bool
}

func (*logClient) Close() error { return nil }

// serve runs an operation under the server's lock, unless it is to fail.
func (c *logClient) serve(f string, operation func()) error {
	time.Sleep(10 * time.Millisecond)
	if c.server.fail != nil {
		if err := c.server.fail(c, f); err != nil {
			return err
		}
	}
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	operation()
	return nil
}

func (c *logClient) AppendRecord(_ context.Context, key string, value int64) (offset int64, err error) {
	s := c.server
	err = c.serve(logs.Append, func() {
		offset = s.first + int64(len(s.logs[key]))*(1+s.gap)
		s.logs[key] = append(s.logs[key], [2]int64{offset, value})
	})
	return offset, err
}

func (c *logClient) DeleteRecord(ctx context.Context, key string, value int64) (int64, error) {
	return c.AppendRecord(ctx, key, -value)
}

func (c *logClient) Subscribe(_ context.Context, key string, from int64) (int64, error) {
	return from, c.serve(logs.Subscribe, func() {
		c.server.subscriptions++
		*c = logClient{logNode: c.logNode, key: key, from: from, next: from, subscription: c.server.subscriptions}
	})
}

func (c *logClient) Poll(_ context.Context, limit int) (records [][2]int64, err error) {
	err = c.serve(logs.Poll, func() {
		for _, r := range c.server.logs[c.key] {
			if r[0] >= c.next && len(records) < limit && (c.server.hides == nil || !c.server.hides(c, r)) {
				records = append(records, r)
				c.next = r[0] + 1
			}
		}
	})
	return records, err
}

func tryLog(t *testing.T, s *logServer, test harness.Test) (res harness.Results, err error) {
	t.Helper()
	test.Target = s
	test.TimeLimit = max(test.TimeLimit, logLoadTime)
	test.Out = t.TempDir()
	if test.Nodes == 0 {
		test.Nodes = 3
	}
	if test.Workload.Name == "" {
		test.Workload = workloads.Watch()
	}
	synctest.Test(t, func(t *testing.T) { res, err = harness.Run(t.Context(), test) })
	return res, err
}

func runLog(t *testing.T, s *logServer, test harness.Test, want harness.Validity) harness.Results {
	t.Helper()
	res, err := tryLog(t, s, test)
	if err != nil || res.Verdict != want {
		t.Fatalf("want %s, got %s: %s (%v)", want, res.Verdict, res.Reason, err)
	}
	return res
}

func TestCorrectLogsAreValid(t *testing.T) {
	for name, c := range map[string]struct {
		server *logServer
		test   harness.Test
	}{
		"log":              {&logServer{first: 1}, harness.Test{Workload: workloads.Log(), Rate: 300}},
		"offsets from 0":   {&logServer{}, harness.Test{Nodes: 1}},
		"timestamps":       {&logServer{first: 3e15, gap: 1e6}, harness.Test{Rate: 300}},
		"more keys":        {&logServer{first: 1}, harness.Test{Keys: 40, Rate: 300}},
		"one node, slowly": {&logServer{first: 1}, harness.Test{Nodes: 1, Concurrency: 4, Rate: 5, TimeLimit: time.Minute}},
		"a follower":       {&logServer{first: 1, fail: follower}, harness.Test{Rate: 300}},
	} {
		t.Run(name, func(t *testing.T) { runLog(t, c.server, c.test, harness.Valid) })
	}
}

func follower(c *logClient, f string) error {
	if c.name == "n2" && f == logs.Append {
		return harness.NotApplied(errors.New("not the leader"))
	}
	return nil
}

func TestTooFewClientsAreRefused(t *testing.T) {
	_, err := tryLog(t, &logServer{}, harness.Test{Concurrency: 11})
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "at least 4 clients per node (12 in total)") {
		t.Errorf("got %v", err)
	}
}

func TestEachWorkerKeepsItsRole(t *testing.T) {
	res := runLog(t, &logServer{first: 3e15, gap: 1e6}, harness.Test{Nodes: 1, Rate: 120, TimeLimit: 10 * time.Second}, harness.Valid)
	count := map[int]map[string]int{}
	var head int64
	var deleted []int64
	ahead := 0
	for _, p := range res.Recorded.History.Pairs {
		if !p.InLoad() {
			break
		}
		if count[p.Process] == nil {
			count[p.Process] = map[string]int{}
		}
		count[p.Process][p.F]++
		switch p.F {
		case logs.Append:
			head = p.Output.(int64)
		case logs.Delete:
			deleted = append(deleted, p.Input.(int64))
		case logs.Subscribe:
			if records := (p.Input.(int64) - head) / 1e6; records > 60 && records < 180 { // 60 are written per second
				ahead++
			}
		}
	}

	for worker, calls := range count {
		isSubscriber := worker >= 1 && worker <= 3
		writes := calls[logs.Append] + calls[logs.Delete]
		if isSubscriber != (writes == 0) || isSubscriber != (calls[logs.Poll] > 0) || !isSubscriber && writes < 190 {
			t.Errorf("worker %d made the calls %v", worker, calls)
		}
	}
	if count[1][logs.Subscribe] != 1 || count[2][logs.Subscribe] < 50 || ahead < 3 {
		t.Errorf("%d subscriptions were about two seconds ahead; the calls are %v", ahead, count)
	}
	if len(deleted) < 250 || !slices.IsSorted(deleted) {
		t.Errorf("the oldest values are not deleted first: %v", deleted)
	}
}

func TestSubscribersResumeAfterErrorsAndHungCalls(t *testing.T) {
	s := &logServer{first: 1, fail: func(c *logClient, f string) error {
		switch age := time.Since(c.server.started); {
		case f == logs.Poll && age > time.Second && age < 1200*time.Millisecond:
			time.Sleep(time.Second) // beyond its deadline, so that it is abandoned
			return context.DeadlineExceeded
		case age > 3*time.Second && age < 3300*time.Millisecond:
			return errors.New("connection reset")
		}
		return nil
	}}
	res := runLog(t, s, harness.Test{Nodes: 1, OpTimeout: 100 * time.Millisecond}, harness.Valid)

	const tailer = 1
	next, hung := int64(1), 0
	for _, p := range res.Recorded.History.Pairs {
		if p.Final || p.Process%res.Recorded.Info.Concurrency != tailer {
			continue
		}
		if p.Outcome == history.Info {
			hung++
		}
		if p.F == logs.Subscribe && p.Input != next {
			t.Errorf("it resumed at %v instead of %d", p.Input, next)
		}
		if records, _ := p.Output.([]any); len(records) > 0 {
			next = records[len(records)-1].([]int64)[0] + 1
		}
	}
	if hung != 1 || next < int64(len(s.logs["k0"]))-30 {
		t.Errorf("with %d indeterminate calls, it got to offset %d of %d", hung, next, len(s.logs["k0"]))
	}
}

func TestTheFinalReadsFindWhatTheLoadCannot(t *testing.T) {
	var lose sync.Once
	for name, s := range map[string]*logServer{
		"a hole in the replica that serves every third subscription": {hides: func(c *logClient, r [2]int64) bool {
			return c.server.loadEnded() && c.subscription%3 == 0 && r[0] == 100
		}},
		"a hole in a follower": {fail: follower, hides: func(c *logClient, r [2]int64) bool {
			return c.server.loadEnded() && c.name == "n2" && r[0] == 100
		}},
		"a lost end": {fail: func(c *logClient, _ string) error {
			if s := c.server; s.loadEnded() {
				lose.Do(func() {
					s.mu.Lock()
					defer s.mu.Unlock()
					s.logs["k0"] = s.logs["k0"][:len(s.logs["k0"])-5]
					s.first += 5
				})
			}
			return nil
		}},
	} {
		t.Run(name, func(t *testing.T) { runLog(t, s, harness.Test{Rate: 300}, harness.Invalid) })
	}
}

func TestALogThatStallsIsUnknown(t *testing.T) {
	s := &logServer{first: 1, hides: func(_ *logClient, r [2]int64) bool { return r[0] > 100 }}
	res := runLog(t, s, harness.Test{Rate: 300}, harness.Unknown)
	if last := res.Recorded.History.Pairs[len(res.Recorded.History.Pairs)-1]; last.Return > logLoadTime+12*time.Second {
		t.Errorf("the final reads went on until %s", last.Return)
	}
}

func TestFinalReadersDoNotFloodAServerThatRejectsEverything(t *testing.T) {
	s := &logServer{first: 1, fail: func(c *logClient, _ string) error {
		if c.server.loadEnded() {
			return harness.NotApplied(errors.New("no such log"))
		}
		return nil
	}}
	res := runLog(t, s, harness.Test{Nodes: 1, Rate: 100}, harness.Unknown)
	const perClientAndSecond = 5
	info, h := res.Recorded.Info, res.Recorded.History
	final := slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool { return !p.Final })
	if seconds := (h.Duration() - info.FinalStart).Seconds(); float64(len(final)) > perClientAndSecond*float64(info.Concurrency)*seconds {
		t.Errorf("the final reads made %d calls in %.0f s", len(final), seconds)
	}
}

func TestALateLogIsValid(t *testing.T) {
	s := &logServer{first: 1, hides: func(c *logClient, r [2]int64) bool {
		return r[0] > 100 && time.Since(c.server.started) < logLoadTime+5*time.Second
	}}
	runLog(t, s, harness.Test{Rate: 300}, harness.Valid)
}

func TestASubscriptionThatStartsAfterItsOffsetBreaksTheContract(t *testing.T) {
	_, err := tryLog(t, &logServer{first: 1, hides: func(c *logClient, r [2]int64) bool { return r[0] == c.from }}, harness.Test{})
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "did not start a subscription with the record") {
		t.Errorf("got %v", err)
	}
}

func TestLongLogsGetFewerFinalReaders(t *testing.T) {
	for writes, want := range map[int]int{0: 0, 1000: 15, 100_000: 5, 600_000: 1} {
		calls, final := workloads.Log().New(harness.Load{Nodes: []string{"n1", "n2", "n3"}, Workers: 18})
		for i, call := range take(t, workerZero{calls}, 1, writes) {
			calls.(harness.Observer).Observe(0, call, history.Op{Type: history.OK, Value: int64(i)})
		}
		readers := map[int]bool{}
		for worker := range 18 {
			if _, reads := final.Next(harness.Ask{Worker: worker}); reads {
				readers[worker] = true
			}
		}
		if len(readers) != want {
			t.Errorf("%d records are read by the workers %v, want %d", writes, slices.Sorted(maps.Keys(readers)), want)
		}
	}
}

// workerZero makes every call that of the first worker.
type workerZero struct{ harness.Generator }

func (w workerZero) Next(ask harness.Ask) (harness.Call, bool) {
	ask.Worker = 0
	return w.Generator.Next(ask)
}

func TestASubscriberPausesIfAFullPollRepeatsItself(t *testing.T) {
	calls, _ := workloads.Log().New(harness.Load{Nodes: []string{"n1"}, Workers: 4})
	const tailer = 1
	answer := func(result any) harness.Call {
		call, _ := calls.Next(harness.Ask{Worker: tailer})
		calls.(harness.Observer).Observe(tailer, call, history.Op{Type: history.OK, Value: result})
		return call
	}
	var page []any
	for offset := range int64(1000) {
		page = append(page, []int64{offset + 1, offset + 1})
	}

	answer(int64(1)) // the subscription
	answer(page)
	if afterNew, afterRepeat := answer(page), answer(page); afterNew.Pause != 0 || afterRepeat.Pause == 0 {
		t.Errorf("it paused for %s after new records, and for %s after the same ones", afterNew.Pause, afterRepeat.Pause)
	}
}
