package harness

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
)

// ledger is the state that the invariant of a [ledgerTest] looks at.
type ledger struct {
	mu          sync.Mutex
	lastCall    time.Time
	brokenUntil time.Time
	hasJobs     bool // each call is pending for a moment
}

const forGood = 1000 * time.Hour

func (l *ledger) breakFor(d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.brokenUntil = time.Now().Add(d)
}

func (l *ledger) noteCall() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastCall = time.Now()
}

func (l *ledger) evaluate(context.Context, Cluster) (*InvariantFailure, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Now().Before(l.brokenUntil) || l.hasJobs && time.Since(l.lastCall) < 400*time.Millisecond {
		return &InvariantFailure{Node: "db", ExitCode: 1, Output: "unbalanced"}, nil
	}
	return nil, nil
}

// ledgerFault breaks a ledger for a time after its heal. A restart that breaks nothing erases the evidence.
type ledgerFault struct {
	fakeFault
	name     string
	ledger   *ledger
	breaks   time.Duration
	restarts bool
}

func (f ledgerFault) Name() string { return f.name }

func (f ledgerFault) Inject(ctx context.Context, cluster Cluster, rng *rand.Rand) (Injection, error) {
	injection, err := f.fakeFault.Inject(ctx, cluster, rng)
	injection.Effects = history.Effects{Restarts: f.restarts}
	heal := injection.Heal
	injection.Heal = func(ctx context.Context) error {
		if f.breaks > 0 || f.restarts {
			f.ledger.breakFor(f.breaks)
		}
		return heal(ctx)
	}
	return injection, err
}

type targetWithRule struct {
	Target
	rule     Invariant
	failover time.Duration
}

func (t targetWithRule) About() About {
	about := AboutOf(t.Target)
	about.Invariants = []Invariant{t.rule}
	about.Failover = t.failover
	return about
}

type ledgerCase struct {
	faults               []ledgerFault
	hasJobs, keepsTimes  bool
	isBrokenByLoad       bool
	isSimulated          bool
	failover             time.Duration
	verdict              Validity
	says                 string
	blamed               []int
	injected, maxSeconds int // of the faults, and until the last evaluation
}

func ledgerTest(t *testing.T, c ledgerCase, isApplication bool) Test {
	test := fakeTest(t)
	test.Rate = 20
	node := "n2"
	if isApplication {
		test = modelTest(t, &modelApplication{respond: respondsAlways})
		test.Rate = 10
		test.Concurrency = 20
		node = "db"
	}
	test.TimeLimit = 2 * time.Hour
	if c.keepsTimes {
		test.TimeLimit = time.Duration(10*len(c.faults)+10) * sec
	}
	if c.isSimulated {
		test.Runtime = VirtualRuntime
	}

	l := &ledger{hasJobs: c.hasJobs}
	invoke := test.Workload.Invoke
	test.Workload.Invoke = func(ctx context.Context, client Client, call Call) (Result, error) {
		l.noteCall()
		if c.isBrokenByLoad {
			l.breakFor(forGood)
		}
		return invoke(ctx, client, call)
	}
	test.Target = targetWithRule{test.Target, Invariant{Name: "rule", Evaluate: l.evaluate}, c.failover}

	var strikes script
	for i, fault := range c.faults {
		fault.fakeFault = fakeFault{node: node}
		fault.ledger = l
		strike := Strike{For: 2 * sec, Fault: fault, Paced: !c.keepsTimes}
		if c.keepsTimes {
			strike.At = time.Duration(10*i+10) * sec
		}
		strikes = append(strikes, strike)
	}
	test.Nemesis = []Nemesis{strikes}
	return test
}

func TestInvariantsAreEvaluatedBetweenFaults(t *testing.T) {
	harmless := ledgerFault{name: "harmless"}
	restart := ledgerFault{name: "restart", restarts: true}
	breaks := func(d time.Duration) ledgerFault { return ledgerFault{name: "culprit", breaks: d} }
	erased := []ledgerFault{harmless, breaks(forGood), restart}
	lasting := []ledgerFault{harmless, breaks(forGood), harmless}
	fiveMinutes := []ledgerFault{breaks(5 * time.Minute), harmless}

	for name, c := range map[string]ledgerCase{
		"holds":        {faults: []ledgerFault{harmless, restart}, verdict: Valid, injected: 2, maxSeconds: 50},
		"pending work": {faults: []ledgerFault{harmless, restart}, hasJobs: true, verdict: Valid, injected: 2, maxSeconds: 65},
		"erased later": {faults: erased, verdict: Invalid, says: "first failed after culprit", blamed: []int{1}, injected: 2, maxSeconds: 140},
		"broken beside pending work": {
			faults: erased, hasJobs: true, verdict: Invalid, says: "first failed after culprit", blamed: []int{1}, injected: 2, maxSeconds: 150,
		},
		"repaired, and then broken": {
			faults: []ledgerFault{breaks(20 * sec), breaks(forGood)}, verdict: Invalid, blamed: []int{1}, injected: 2, maxSeconds: 170,
		},
		"without a fault": {faults: erased, isBrokenByLoad: true, verdict: Invalid, says: "before any fault was injected", maxSeconds: 130},

		"a slow timer": {faults: fiveMinutes, verdict: Invalid, says: "if a slower timer", blamed: []int{0}, injected: 1, maxSeconds: 140},
		"a slow timer with a failover": {
			faults: fiveMinutes, failover: 5 * time.Minute, verdict: Valid, says: "recovered late: it passed 5 min", injected: 2, maxSeconds: 450,
		},
		"a slow timer in simulation": {
			faults: []ledgerFault{breaks(15 * time.Minute)}, isSimulated: true, verdict: Valid, says: "after culprit healed", injected: 1, maxSeconds: 1100,
		},
		"a timer after every fault": {
			faults: slices.Repeat([]ledgerFault{breaks(time.Minute)}, 8), verdict: Valid, says: "recovered late", injected: 8, maxSeconds: 340,
		},

		"own times: broken": {
			faults: lasting, keepsTimes: true, verdict: Invalid, says: "first failed after culprit", blamed: []int{1}, injected: 3, maxSeconds: 165,
		},
		"own times: erased": {faults: erased, keepsTimes: true, verdict: Unknown, says: "until the restart by restart", injected: 3, maxSeconds: 75},
		"own times: repaired without a restart": {
			faults: []ledgerFault{breaks(12 * sec), harmless, restart}, keepsTimes: true, verdict: Valid, injected: 3, maxSeconds: 75,
		},
		"own times: pending work": {
			faults: []ledgerFault{restart, restart}, keepsTimes: true, hasJobs: true, verdict: Valid, injected: 2, maxSeconds: 65,
		},
		"own times: broken beside pending work": {
			faults: lasting, keepsTimes: true, hasJobs: true, verdict: Invalid, says: "under load", injected: 3, maxSeconds: 165,
		},
	} {
		for _, isApplication := range []bool{true, false} {
			t.Run(fmt.Sprint(name, "/application=", isApplication), func(t *testing.T) {
				test := ledgerTest(t, c, isApplication)
				res, err := inBubble(t, test)
				if err != nil {
					t.Fatal(err)
				}
				c.compare(t, res)

				stored, err := Open(res.Dir)
				if again := Judge(t.Context(), stored, test.Workload.Checker, Budget{}); err != nil || again.Reason != res.Reason {
					t.Errorf("from disk: %s, error %v", again.Reason, err)
				}
			})
		}
	}
}

func (c ledgerCase) compare(t *testing.T, res Results) {
	said := res.Reason + strings.Join(res.Notes, "\n")
	var blamed []int
	for _, f := range res.Findings {
		said += f.Explanation
		blamed = append(blamed, f.Faults...)
	}
	if res.Verdict != c.verdict || !strings.Contains(said, c.says) || !slices.Equal(blamed, c.blamed) || len(res.Findings) > 1 ||
		c.injected > 0 && strings.Contains(said, "never took effect") {
		t.Errorf("verdict %s, faults %v: %s", res.Verdict, blamed, said)
	}
	if c.verdict == Valid && strings.Contains(said, "recovered late") != (c.says != "") {
		t.Errorf("notes %q", res.Notes)
	}

	injected := 0
	for _, s := range res.Recorded.History.Strikes {
		if !s.Struck() {
			continue
		}
		injected++
		if c.keepsTimes && s.Began != s.PlannedAt {
			t.Errorf("fault %d began at %s instead of %s", s.ID, s.Began, s.PlannedAt)
		}
		isJustBefore := func(p history.Pair) bool { return p.Call < s.Began && p.Call > s.Began-sec }
		if !slices.ContainsFunc(res.Recorded.History.Pairs, isJustBefore) {
			t.Errorf("fault %d hit an idle system", s.ID)
		}
	}
	result := res.Invariants[0]
	end := max(result.PassedAt, result.FailedAt+result.Waited)
	if injected != c.injected || end > time.Duration(c.maxSeconds)*sec {
		t.Errorf("%d faults were injected, and the run took %s", injected, end)
	}
}

func TestAnInvariantGetsTheAcknowledgedValues(t *testing.T) {
	outcomes := []error{nil, ErrPending, ErrNotApplied, errModelDown}
	for name, c := range map[string]struct {
		text    string
		respond func(context.Context, modelRequest) error
		verdict Validity
	}{
		"by its name":       {"{acknowledged:add}", respondsAlways, Valid},
		"with its datatype": {"{acknowledged:set.add}", respondsAlways, Valid},
		"of each outcome": {"{acknowledged:add}", func(_ context.Context, r modelRequest) error {
			if value, isWrite := r.Value.(int64); isWrite && value < 40 {
				return outcomes[value%4]
			}
			return nil
		}, Valid},
		"none": {"{acknowledged:add}", failsIf(errModelDown, func(r modelRequest) bool { return r.F == "add" }), Unknown},
	} {
		t.Run(name, func(t *testing.T) {
			var got string
			test := modelTest(t, &modelApplication{respond: c.respond})
			test.Target = targetWithRule{Target: test.Target, rule: Invariant{Name: "rule", Text: c.text,
				Evaluate: func(ctx context.Context, _ Cluster) (*InvariantFailure, error) {
					got = invariant.Expand(ctx, c.text, func(values []int64) string { return invariant.Join(slices.Sorted(slices.Values(values)), " ") })
					return nil, nil
				}}}
			res, err := inBubble(t, test)
			if err != nil {
				t.Fatal(err)
			}

			var want []int64
			for _, p := range res.Recorded.History.Pairs {
				if p.F == "add" && (p.Outcome == history.OK || p.Pending) {
					want = append(want, p.Input.(int64))
				}
			}
			slices.Sort(want)
			if result := res.Invariants[0]; result.Verdict != c.verdict || result.Text != c.text || got != invariant.Join(want, " ") {
				t.Errorf("%+v got %s, want %v", result, got, want)
			}
		})
	}
}

func TestAnUnknownCallInAnInvariantIsRefused(t *testing.T) {
	test := modelTest(t, &modelApplication{respond: respondsAlways})
	test.Target = targetWithRule{Target: test.Target, rule: Invariant{Name: "rule", Text: "echo {acknowledged:read}"}}
	if _, err := Plan(test); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "expected one of: add)") {
		t.Errorf("error %v", err)
	}
}
