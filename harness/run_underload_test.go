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
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/contract/responses"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// modelApplication is an application of two replicas and a database, whose responses a function decides.
type modelApplication struct {
	roleTarget
	respond func(context.Context, modelRequest) error
	applies func(at time.Duration) bool // whether the worker runs; nil means always

	mu      sync.Mutex
	started time.Time
	queued  []Call
	applied map[string][]int64
}

type modelRequest struct {
	Call
	node string
	at   time.Duration
}

func (m *modelApplication) About() About {
	return About{Roles: shopRoles, Application: &Application{Dependencies: []string{"db"}}}
}

func (m *modelApplication) Start(ctx context.Context, env Env) (Cluster, error) {
	m.started = time.Now()
	m.applied = map[string][]int64{}
	return m.roleTarget.Start(ctx, env)
}

func (m *modelApplication) invoke(ctx context.Context, client Client, call Call) (Result, error) {
	node := client.(fakeClient).node
	if _, err := (fakeClient{&fakeNode{node.cluster, "db"}}).call(ctx); err != nil {
		return Result{}, err
	}
	at := time.Since(m.started)
	if err := m.respond(ctx, modelRequest{call, node.name, at}); err != nil {
		return Result{}, err
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	if call.F == "add" {
		m.queued = append(m.queued, call)
		return Result{}, nil
	}
	if m.applies == nil || m.applies(at) {
		for _, write := range m.queued {
			m.applied[write.Key] = append(m.applied[write.Key], write.Value.(int64))
		}
		m.queued = nil
	}
	return Result{Value: append([]int64{}, m.applied[call.Key]...)}, nil
}

type modelCalls struct{ count int64 }

func (g *modelCalls) Next(ask Ask) (Call, bool) {
	g.count++
	key := fmt.Sprint("k", g.count/20)
	if ask.Rand.IntN(2) == 0 {
		return Call{F: "read", Key: key}, true
	}
	return Call{F: "add", Key: key, Value: g.count}, true
}

// modelHeal is a time during the first fault of a [modelTest], shortly before its heal.
const modelHeal = 15 * sec

func modelTest(t *testing.T, m *modelApplication) Test {
	m.roleTarget = roleTarget{t: t, roles: shopRoles}
	workload := fakeWorkload(alwaysValid)
	workload.Datatype = "set"
	workload.Kinds = []string{"add", "read"}
	workload.New = func(Load) (Generator, Generator) { return &modelCalls{}, nil }
	workload.Invoke = m.invoke
	outage := Strike{For: 12 * sec, Fault: fakeFault{node: "db"}, Paced: true}
	return Test{
		Target: m, Workload: workload, Rate: 20, Concurrency: 120, TimeLimit: 10 * time.Minute, Seed: 1, Out: t.TempDir(),
		Nemesis: []Nemesis{script{outage, outage}},
	}
}

var errModelDown = errors.New("503 Service Unavailable")

func failsIf(err error, applies func(modelRequest) bool) func(context.Context, modelRequest) error {
	return func(_ context.Context, r modelRequest) error {
		if applies(r) {
			return err
		}
		return nil
	}
}

func slowIf(applies func(modelRequest) bool) func(context.Context, modelRequest) error {
	return func(ctx context.Context, r modelRequest) error {
		if applies(r) {
			Wait(ctx, sec)
		}
		return nil
	}
}

func respondsAlways(context.Context, modelRequest) error { return nil }

// queueAfterFault serves one request at a time, with a backlog from the first fault. cost says how long a request takes.
func queueAfterFault(cost func(backlog time.Duration) time.Duration) func(context.Context, modelRequest) error {
	var mu sync.Mutex
	free := modelHeal + 15*sec
	return func(ctx context.Context, r modelRequest) error {
		if r.at < modelHeal {
			return nil
		}
		mu.Lock()
		backlog := max(free-r.at, 0)
		free = r.at + backlog + cost(backlog)
		mu.Unlock()
		Wait(ctx, backlog)
		return ctx.Err()
	}
}

func retriesWhenSlow(backlog time.Duration) time.Duration {
	if backlog > sec {
		return 80 * time.Millisecond
	}
	return 20 * time.Millisecond
}

func TestRecoveryUnderLoad(t *testing.T) {
	isLate := func(r modelRequest) bool { return r.at > modelHeal }
	takes := func(d time.Duration) func(time.Duration) time.Duration {
		return func(time.Duration) time.Duration { return d }
	}

	for name, c := range map[string]struct {
		respond func(context.Context, modelRequest) error
		applies func(time.Duration) bool
		verdict Validity
		finding string
		says    string
		// continues is true if the second fault is injected although the run is not valid.
		continues bool
	}{
		"healthy":               {respond: respondsAlways, verdict: Valid},
		"a backlog that drains": {respond: queueAfterFault(takes(30 * time.Millisecond)), verdict: Valid},
		"a slow reconnect": {
			respond: failsIf(errModelDown, func(r modelRequest) bool { return isLate(r) && r.at < 70*sec }), verdict: Valid,
		},
		"occasional errors": {
			respond: failsIf(errModelDown, func(r modelRequest) bool { return r.at.Microseconds()%19 == 0 }), verdict: Valid,
		},
		"a rate limit": {
			respond: failsIf(ErrRateLimited, func(r modelRequest) bool { return r.F == "add" && r.at.Microseconds()%3 > 0 }),
			verdict: Valid, says: "a rate limit rejected",
		},
		"a rate limit that begins with the fault": {
			respond: failsIf(ErrRateLimited, func(r modelRequest) bool { return isLate(r) && r.F == "add" && r.at.Microseconds()%3 > 0 }),
			verdict: Unknown, says: "run the control", continues: true,
		},
		"one request in eight fails": {
			respond: failsIf(errModelDown, func(r modelRequest) bool { return isLate(r) && r.at.Microseconds()%8 == 0 }),
			verdict: Invalid, finding: "no recovery", says: "recovered only in part",
		},
		"a slow timer": {
			respond: failsIf(errModelDown, func(r modelRequest) bool { return isLate(r) && r.at < modelHeal+106*sec }),
			verdict: Invalid, finding: "late recovery", says: "recovered only 1 min 44 s after", continues: true,
		},
		"a timer that outlasts the load": {
			respond: failsIf(errModelDown, func(r modelRequest) bool { return isLate(r) && r.at < modelHeal+302*sec }),
			verdict: Invalid, finding: "late recovery", says: "recovered only 5 min after",
		},
		"stays slow": {respond: slowIf(isLate), verdict: Invalid, finding: "lasting slowdown", says: "took about 1.0 s", continues: true},
		"a cold cache": {
			respond: slowIf(func(r modelRequest) bool { return isLate(r) && r.at < 100*sec }), verdict: Valid, says: "the recovery was complete only",
		},
		"a periodic job": {respond: slowIf(func(r modelRequest) bool { return r.at%(20*sec) > 12*sec }), verdict: Valid},
		"another form": {
			respond: func(ctx context.Context, r modelRequest) error {
				form := map[bool]responses.Form{false: "200 object .data", true: "200 object .data? .errors error"}[isLate(r)]
				responses.Report(ctx, responses.Summary{Form: form})
				return nil
			},
			verdict: Invalid, finding: "changed responses", says: "{data (empty), errors} with an error instead of 200 {data}", continues: true,
		},
		"stays down": {respond: failsIf(errModelDown, isLate), verdict: Invalid, finding: "no recovery", says: "503"},
		"one request on one node stays down": {
			respond: failsIf(errModelDown, func(r modelRequest) bool { return isLate(r) && r.node == "app2" && r.F == "read" }),
			verdict: Invalid, finding: "no recovery", says: "read requests to app2",
		},
		"a retry storm":         {respond: queueAfterFault(retriesWhenSlow), verdict: Invalid, finding: "no recovery under load"},
		"too slow for the rate": {respond: queueAfterFault(takes(80 * time.Millisecond)), verdict: Unknown, says: "without a fault either"},
		"work that stays pending": {
			respond: failsIf(ErrPending, func(r modelRequest) bool { return isLate(r) && r.F == "add" }), verdict: Invalid, finding: "stalled work",
		},
		"writes that stay invisible": {
			respond: respondsAlways, applies: func(at time.Duration) bool { return at < modelHeal }, verdict: Invalid, finding: "stalled work",
		},
		"a request that never works": {
			respond: failsIf(errModelDown, func(r modelRequest) bool { return r.F == "add" }), verdict: Unknown, says: "even without a fault",
		},
	} {
		t.Run(name, func(t *testing.T) {
			res, err := inBubble(t, modelTest(t, &modelApplication{respond: c.respond, applies: c.applies}))
			if text := res.Reason + strings.Join(res.Notes, "\n"); err != nil || res.Verdict != c.verdict || !strings.Contains(text, c.says) {
				t.Fatalf("%s: %s, notes %q, error %v", res.Verdict, res.Reason, res.Notes, err)
			}
			if res.NotMade > 0 {
				t.Errorf("%d requests did not arrive", res.NotMade)
			}
			if second := res.Recorded.History.Strikes[1]; second.Struck() != (c.verdict == Valid || c.continues) {
				t.Errorf("the second fault is %s", second.State)
			}
			if c.finding == "" {
				return
			}
			if f := res.Findings[0]; len(res.Findings) != 1 || f.Name != c.finding || !slices.Equal(f.Faults, []int{0}) || len(f.Ops) == 0 {
				t.Errorf("findings: %+v", res.Findings)
			}
		})
	}
}

func TestAnInterruptedExperimentAccusesNobody(t *testing.T) {
	storm, err := inBubble(t, modelTest(t, &modelApplication{respond: queueAfterFault(retriesWhenSlow)}))
	if err != nil || storm.Verdict != Invalid {
		t.Fatalf("%s: %s, error %v", storm.Verdict, storm.Reason, err)
	}

	test := storm.Recorded.Info.UnderLoad
	for name, c := range map[string]struct{ resumed, end time.Duration }{
		"without the load":       {end: test.Relieved + sec},
		"with the restored load": {resumed: test.Resumed, end: test.Resumed + 10*sec},
	} {
		rec := *storm.Recorded
		rec.Info.UnderLoad.Resumed = c.resumed
		rec.Info.ExtendedUntil = c.end
		res := judged(t, rec)
		doubts := saidBy(t, "failure-under-load", rec)
		if len(res.Findings) > 0 || len(doubts) != 1 || !strings.Contains(doubts[0], "the run ended before") || !strings.Contains(res.Reason, "the run ended before") {
			t.Errorf("%s: findings %+v, coverage %+v", name, res.Findings, res.Coverage)
		}
	}
}

func TestAScheduleKeepsItsTimesInAnApplication(t *testing.T) {
	for name, c := range map[string]struct {
		cured, second time.Duration
		want          Validity
	}{
		"a later fault cures a long stall":    {cured: 90 * sec, second: 90 * sec, want: Invalid},
		"the next fault leaves too little":    {cured: 30 * sec, second: 30 * sec, want: Valid},
		"the stall outlasts the time limit":   {cured: facts.Never, second: 30 * sec, want: Invalid},
		"the recovery follows the time limit": {cured: 60 * sec, second: 30 * sec, want: Valid},
	} {
		applies := func(at time.Duration) bool { return at < modelHeal || at > c.cured }
		test := modelTest(t, &modelApplication{respond: respondsAlways, applies: applies})
		fault := fakeFault{node: "db"}
		test.Nemesis = []Nemesis{script{{At: 5 * sec, For: 12 * sec, Fault: fault}, {At: c.second, For: sec, Fault: fault}}}
		test.TimeLimit = c.second + 5*sec

		res, err := inBubble(t, test)
		if err != nil || res.Verdict != c.want {
			t.Fatalf("%s: %s: %s, error %v", name, res.Verdict, res.Reason, err)
		}
		if began, end := res.Recorded.History.Strikes[1].Began, res.Recorded.Info.LoadEnd; began != c.second || end != test.TimeLimit {
			t.Errorf("%s: the second fault began at %s, and the load ended at %s", name, began, end)
		}
	}
}

func TestSlowRecoveriesDoNotUseUpTheTimeOfARound(t *testing.T) {
	const round = 2 * (12*sec + pacing.RoundAllowance)
	for limit, wantsSecond := range map[time.Duration]bool{round: true, round - sec: false} {
		test := modelTest(t, &modelApplication{respond: failsIf(errModelDown, func(r modelRequest) bool { return r.at > modelHeal && r.at < 76*sec })})
		second := Strike{For: 12 * sec, Fault: fakeFault{node: "db"}, Paced: true, At: round + 5*sec}
		test.Nemesis = []Nemesis{script{test.Nemesis[0].(script)[0], second}}
		test.TimeLimit = limit

		res, err := inBubble(t, test)
		if err != nil || res.Recorded.History.Strikes[1].Struck() != wantsSecond {
			t.Errorf("with a limit of %s, the second fault is %s; error %v", limit, res.Recorded.History.Strikes[1].State, err)
		}
	}
}

func TestAHealthyApplicationHasFewConnections(t *testing.T) {
	test := modelTest(t, &modelApplication{respond: respondsAlways})
	test.Nemesis = nil
	test.TimeLimit = 10 * sec
	res, err := inBubble(t, test)
	if err != nil {
		t.Fatal(err)
	}
	processes := map[int]bool{}
	for _, p := range res.Recorded.History.Pairs {
		processes[p.Process] = true
	}
	if len(processes) != 2 || res.Ops.OK < 199 || res.Ops.OK > 200 {
		t.Errorf("%d clients made %d requests", len(processes), res.Ops.OK)
	}
}

// crashFault has the name of a fault that restarts its node.
type crashFault struct{ fakeFault }

func (crashFault) Name() string { return "kill:db" }

func TestALongCrashFindsTheApplicationIdle(t *testing.T) {
	test := modelTest(t, &modelApplication{respond: queueAfterFault(func(time.Duration) time.Duration { return 30 * time.Millisecond })})
	crash := crashFault{fakeFault{node: "db"}}
	test.Nemesis = []Nemesis{script{{For: 11 * sec, Fault: crash, Paced: true}, {For: 12 * sec, Fault: crash, Paced: true}}}
	res, err := inBubble(t, test)
	if err != nil || res.Verdict != Valid || res.NotMade > 0 {
		t.Fatalf("%s: %s, %d requests skipped, error %v", res.Verdict, res.Reason, res.NotMade, err)
	}

	h := res.Recorded.History
	for i, wantsLull := range []bool{false, true} {
		began := h.Strikes[i].Began
		isRecent := func(p history.Pair) bool { return p.Call > began-lull && p.Call < began }
		if slices.ContainsFunc(h.Pairs, isRecent) == wantsLull {
			t.Errorf("fault %d: a lull is wanted: %t", i, wantsLull)
		}
		if slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return p.Call < began-2*sec && p.Return > began }) {
			t.Errorf("fault %d began before the backlog had drained", i)
		}
	}
}

func TestAnExtendedOutageKeepsItsLengthAtALowRate(t *testing.T) {
	const outage = 150 * sec
	for name, c := range map[string]struct {
		delay   time.Duration // of the recovery
		verdict Validity
		says    string
	}{
		"at once":            {0, Valid, ""},
		"within its length":  {100 * sec, Valid, "exponential backoff"},
		"beyond that length": {200 * sec, Invalid, "recovered only 3 min"},
	} {
		t.Run(name, func(t *testing.T) {
			isDown := func(r modelRequest) bool { return r.at > modelHeal && r.at < pacing.Baseline+outage+c.delay }
			test := modelTest(t, &modelApplication{respond: failsIf(errModelDown, isDown)})
			test.Nemesis = []Nemesis{script{{For: outage, Fault: fakeFault{node: "db"}, Paced: true}}}
			res, err := inBubble(t, test)
			if text := res.Reason + strings.Join(res.Notes, "\n"); err != nil || res.Verdict != c.verdict || !strings.Contains(text, c.says) {
				t.Fatalf("%s: %s, notes %q, error %v", res.Verdict, res.Reason, res.Notes, err)
			}

			strike := res.Recorded.History.Strikes[0]
			lateCalls := 0
			for _, p := range res.Recorded.History.Pairs {
				if p.Call > strike.End-time.Minute && p.Call < strike.End {
					lateCalls++
				}
			}
			if strike.End-strike.Start < outage || lateCalls == 0 || lateCalls > int(time.Minute/outageInterval) {
				t.Errorf("the outage lasted %s, and its last minute had %d calls", strike.End-strike.Start, lateCalls)
			}
		})
	}
}
