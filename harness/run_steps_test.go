package harness

import (
	"context"
	"errors"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
)

func fakeTest(t *testing.T) Test {
	return Test{
		Target: fakeTarget{}, Workload: fakeWorkload(alwaysValid), Nodes: 3, Concurrency: 3,
		TimeLimit: 10 * time.Second,
		OpTimeout: time.Second, Seed: 1, Out: t.TempDir(),
		Nemesis: []Nemesis{script{{At: 3 * time.Second, For: 2 * time.Second, Fault: fakeFault{node: "n2"}}}},
	}
}

// inBubble runs a test on a fake clock (testing/synctest).
func inBubble(t *testing.T, test Test) (res Results, err error) {
	t.Helper()
	synctest.Test(t, func(*testing.T) { res, err = Run(context.Background(), test) })
	return res, err
}

func TestARunThatDidEverythingIsValid(t *testing.T) {
	stops := 0
	test := fakeTest(t)
	test.Target = fakeTarget{stops: &stops}
	res, err := inBubble(t, test)
	if err != nil || res.Verdict != Valid {
		t.Fatalf("verdict %s (%s), error %v", res.Verdict, res.Reason, err)
	}
	if stops != 1 {
		t.Errorf("the cluster was stopped %d times", stops)
	}
	if len(res.Faults) != 1 || !res.Faults[0].TookEffect || res.Faults[0].OpsOverlapping == 0 ||
		res.Faults[0].EndMS == nil {
		t.Errorf("faults: %+v", res.Faults)
	}
	var saved Results
	if err := (store.Folder{Dir: res.Dir}).ReadJSON(store.ResultsFile, &saved); err != nil || saved.Verdict != Valid {
		t.Errorf("results.json: %v, %v", saved.Verdict, err)
	}
}

func TestJudgingTheFolderAgainAgrees(t *testing.T) {
	test := fakeTest(t)
	res, err := inBubble(t, test)
	if err != nil {
		t.Fatal(err)
	}
	rec, err := Open(res.Dir)
	if err != nil {
		t.Fatal(err)
	}
	again := Judge(context.Background(), rec, test.Workload.Checker, Budget{})
	if again.Verdict != res.Verdict || again.Reason != res.Reason || again.Ops != res.Ops ||
		again.Bounded != res.Bounded {
		t.Errorf("the run said %s (%s), judging it again %s (%s)", res.Verdict, res.Reason, again.Verdict, again.Reason)
	}
}

// lookReads declares that the operation of the fake workload is a read.
type lookReads struct{ Checker }

func (lookReads) Accesses() history.Accesses { return history.Accesses{"look": history.Reads} }

func TestARunRecordsWhatItsOperationsDo(t *testing.T) {
	test := fakeTest(t)
	undeclared := test.Workload.Checker
	test.Workload.Checker = lookReads{undeclared}
	res, err := inBubble(t, test)
	if err != nil {
		t.Fatal(err)
	}
	rec, err := Open(res.Dir)
	if err != nil || !rec.History.Pairs[0].OnlyReads() {
		t.Fatalf("the stored run has the accesses %v (%v)", rec.Info.Accesses, err)
	}

	for _, res := range []Results{res, Judge(t.Context(), rec, undeclared, Budget{})} {
		if f := res.Faults[0]; f.NoAnswerReads == (record.Sides{}) || f.NoAnswerWrites != (record.Sides{}) {
			t.Errorf("the operations were not measured as reads: %+v", f)
		}
	}
}

func TestARunThatProvesNothingIsUnknown(t *testing.T) {
	never := func(ctx context.Context, _ string, _ int) (Result, error) { return Result{}, ErrNotApplied }
	for name, c := range map[string]struct {
		change func(*Test)
		say    string
	}{
		"nothing succeeded": {func(test *Test) { test.Target = fakeTarget{answer: never} },
			"the cluster was barely available before the first fault, or the host was overloaded (clients got no response for 100% of the time)"},
		"a fault without effect": {func(test *Test) { test.Nemesis = lane(fakeFault{node: "n2", noEffect: true}) },
			`refuse:n2 (evidence: "asked it")`},
		"a fault that broke": {func(test *Test) {
			test.Nemesis = lane(fakeFault{injectErr: errors.New("no hands")})
		}, "no hands"},
		"nobody to hurt": {func(test *Test) { test.Nemesis = lane(fakeFault{injectErr: ErrNoCandidate}) },
			ErrNoCandidate.Error()},
		"it never recovered": {func(test *Test) { test.Target = fakeTarget{settle: errors.New("still behind")} },
			"the cluster did not recover in time"},
		"it dies without a fault": {func(test *Test) {
			test.Nemesis = nil
			test.Target = fakeTarget{answer: func(ctx context.Context, node string, n int) (Result, error) {
				if n > 8*3*200 { // each of three workers makes 200 calls a second
					return never(ctx, node, n)
				}
				return okAfter(ctx, 5*time.Millisecond)
			}}
		}, "writes still failed at the end of the run"},
		"the checker is undecided": {func(test *Test) {
			test.Workload = fakeWorkload(func(history.History) Verdict { return Verdict{Reason: "out of time"} })
		}, "out of time"},
		"the checker panics": {func(test *Test) {
			test.Workload = fakeWorkload(func(history.History) Verdict { panic("ouch") })
		}, "ouch"},
		"a node never serves": {func(test *Test) {
			test.Nemesis = []Nemesis{script{{At: time.Nanosecond, For: time.Minute, Fault: fakeFault{node: "n2"}}}}
		}, "no operation succeeded on n2"},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			c.change(&test)
			res, err := inBubble(t, test)
			if err != nil || res.Verdict != Unknown || !strings.Contains(res.Reason, c.say) {
				t.Errorf("verdict %s, reason %q (expected unknown, %q), error %v", res.Verdict, res.Reason, c.say, err)
			}
		})
	}
}

func TestANoteSaysWhyTheClusterDidNotRecover(t *testing.T) {
	test := fakeTest(t)
	test.Target = fakeTarget{settle: errors.New("n2 is behind\nits log")}
	res, err := inBubble(t, test)
	if notes := strings.Join(res.Notes, "\n"); err != nil || !strings.Contains(notes, "n2 is behind") || strings.Contains(notes, "its log") {
		t.Errorf("got the notes %q and the error %v, want the first line of the cause", notes, err)
	}
}

func lane(f Fault) []Nemesis {
	return []Nemesis{script{{At: 3 * time.Second, For: 2 * time.Second, Fault: f}}}
}

func TestAViolationOutranksEverything(t *testing.T) {
	test := fakeTest(t)
	test.Nemesis = lane(fakeFault{node: "n2", noEffect: true, healErr: errors.New("stuck")})
	test.Workload = fakeWorkload(func(h history.History) Verdict {
		return Verdict{Validity: Invalid, Weaker: map[Guarantee]Validity{Sequential: Valid},
			Anomalies: []Anomaly{{Name: "stale read", Key: "k0", Summary: "1 of 2 reads was stale",
				Explanation: "It was stale.", Witness: h.Pairs[:2], Impossible: h.Pairs[1].Index}}}
	})
	res, err := inBubble(t, test)
	if res.Verdict != Invalid || !strings.HasPrefix(res.Reason, "1 of 2 reads was stale") {
		t.Errorf("verdict %s (%s)", res.Verdict, res.Reason)
	}
	if res.Checks[0].Weaker[Sequential] != Valid {
		t.Errorf("the weaker guarantees are lost: %+v", res.Checks[0])
	}
	if err == nil || !strings.Contains(err.Error(), "stuck") {
		t.Errorf("the heal that failed was not reported: %v", err)
	}
	if len(res.Findings) != 1 || len(res.Findings[0].Ops) != 2 {
		t.Errorf("findings: %+v", res.Findings)
	}
}

func TestInvalidWithoutProofIsNoVerdict(t *testing.T) {
	test := fakeTest(t)
	test.Workload = fakeWorkload(func(history.History) Verdict { return Verdict{Validity: Invalid} })
	if res, _ := inBubble(t, test); res.Verdict != Unknown {
		t.Errorf("verdict %s", res.Verdict)
	}
}

func TestWhatCannotBeIsRefusedBeforeTheFirstCall(t *testing.T) {
	test := fakeTest(t)
	test.Nemesis = lane(fakeFault{refuse: errors.New("its nodes have no feet")})
	res, err := inBubble(t, test)
	if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "no feet") || res.Ops.Total != 0 {
		t.Errorf("%d ops, error %v", res.Ops.Total, err)
	}
	lane := []Strike{{At: time.Second, For: time.Second, Fault: test.Nemesis[0].Plan(nil, 0)[0].Fault, Optional: true}}
	test.Nemesis, test.Schedule = nil, [][]Strike{lane}
	res, err = inBubble(t, test)
	if err != nil || len(res.Faults) != 1 || !strings.Contains(res.Faults[0].Detail, "no feet") || res.Faults[0].TookEffect {
		t.Errorf("a strike that may be left out: %+v, error %v", res.Faults, err)
	}
	test = fakeTest(t)
	test.Workload.Accepts = func(Client) error { return errors.New("it cannot swim") }
	if _, err := inBubble(t, test); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "swim") {
		t.Errorf("error %v", err)
	}
	for _, rate := range []float64{-1, 1e-9, 1e9, math.Inf(1)} {
		test = fakeTest(t)
		test.Rate = rate
		if _, err := inBubble(t, test); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "rate") {
			t.Errorf("rate %v: error %v", rate, err)
		}
	}
}

func TestATargetThatDoesNotStartIsAnError(t *testing.T) {
	test := fakeTest(t)
	test.Target = fakeTarget{startErr: errors.New("port taken")}
	res, err := inBubble(t, test)
	if err == nil || res.Verdict != Error || !strings.Contains(res.Error, "port taken") {
		t.Errorf("verdict %s, results error %q, error %v", res.Verdict, res.Error, err)
	}
	var info RunInfo
	if err := (store.Folder{Dir: res.Dir}).ReadJSON(store.RunFile, &info); err != nil || info.Status != "error" {
		t.Errorf("run.json: %q, %v", info.Status, err)
	}
}

func TestAnInterruptedRunHealsAndIsJudged(t *testing.T) {
	test := fakeTest(t)
	test.Nemesis = []Nemesis{script{{At: 2 * time.Second, For: time.Hour, Fault: fakeFault{node: "n2"}}}}
	var res Results
	synctest.Test(t, func(*testing.T) {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		res, _ = Run(ctx, test)
	})
	if !res.Interrupted || len(res.Faults) != 1 || res.Faults[0].State != string(history.Healed) {
		t.Errorf("interrupted %t, faults %+v", res.Interrupted, res.Faults)
	}
	if res.Ops.OK == 0 || res.Verdict == Valid {
		t.Errorf("%d ok, verdict %s: without final reads it cannot be valid", res.Ops.OK, res.Verdict)
	}
}

func TestACallThatIgnoresItsDeadlineIsAbandoned(t *testing.T) {
	test := fakeTest(t)
	test.Target = fakeTarget{answer: func(ctx context.Context, _ string, n int) (Result, error) {
		if n == 100 {
			time.Sleep(5 * time.Second) // ignores ctx
			return Result{Value: int64(666)}, nil
		}
		return okAfter(ctx, 5*time.Millisecond)
	}}
	res, err := inBubble(t, test)
	if err != nil || res.Ops.Hung != 1 {
		t.Fatalf("%d hung, error %v", res.Ops.Hung, err)
	}
	rec, err := Open(res.Dir)
	if err != nil {
		t.Fatal(err)
	}
	hung := slices.IndexFunc(rec.History.Pairs, func(p history.Pair) bool { return p.Hung })
	p := rec.History.Pairs[hung]
	if p.Outcome != history.Info || p.Return-p.Call < test.OpTimeout {
		t.Errorf("the hung call: %+v", p)
	}
	later := slices.ContainsFunc(rec.History.Pairs[hung+1:],
		func(q history.Pair) bool { return q.Process == p.Process })
	next := slices.ContainsFunc(rec.History.Pairs[hung+1:],
		func(q history.Pair) bool { return q.Process == p.Process+test.Concurrency })
	if later || !next {
		t.Errorf("after an info process %d goes on: %t; its successor works: %t", p.Process, later, next)
	}
}

func TestFailFastStopsAtTheFirstViolation(t *testing.T) {
	test := fakeTest(t)
	test.FailFast, test.TimeLimit, test.Nemesis = true, time.Hour, nil
	test.Workload = fakeWorkload(func(h history.History) Verdict {
		for _, p := range h.Pairs {
			if p.Call > 5*time.Second {
				return Verdict{Validity: Invalid, Anomalies: []Anomaly{{Name: "late", Witness: []history.Pair{p}}}}
			}
		}
		return alwaysValid(h)
	})
	res, err := inBubble(t, test)
	if err != nil || res.Verdict != Invalid || res.DurationMS > 8000 {
		t.Errorf("verdict %s after %.0f ms, error %v", res.Verdict, res.DurationMS, err)
	}
}

func TestTheSameSeedPlansTheSame(t *testing.T) {
	plan := func(seed uint64) []uint64 {
		test := fakeTest(t)
		test.Seed = seed
		lanes, err := planLanes(test)
		if err != nil {
			t.Fatal(err)
		}
		var seeds []uint64
		for _, s := range lanes[0] {
			seeds = append(seeds, s.Seed)
		}
		return seeds
	}
	if !slices.Equal(plan(1), plan(1)) || slices.Equal(plan(1), plan(2)) {
		t.Error("strikes are not fixed by the seed")
	}
}

func TestAFullDiskEndsTheRunAndKeepsWhatWasWritten(t *testing.T) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("needs /dev/full, which every Linux has")
	}
	test := fakeTest(t)
	test.TimeLimit = time.Hour
	test.Target = diskFiller{fakeTarget{}, store.HistoryFile}
	res, err := inBubble(t, test)
	if err == nil || !strings.Contains(err.Error(), "no space left") {
		t.Errorf("error %v", err)
	}
	if res.Verdict != Error || res.Error == "" {
		t.Errorf("verdict %s, error %q", res.Verdict, res.Error)
	}
}

// diskFiller replaces a file of the run with a device that is full.
type diskFiller struct {
	fakeTarget
	file string
}

func (d diskFiller) Start(ctx context.Context, env Env) (Cluster, error) {
	dir, err := env.NodeDir("n1")
	if err != nil {
		return nil, err
	}
	if err := os.Symlink("/dev/full", strings.TrimSuffix(dir, "/nodes/n1")+"/"+d.file); err != nil {
		return nil, err
	}
	return d.fakeTarget.Start(ctx, env)
}

// promising is a target that promises what it lists.
type promising struct {
	fakeTarget
	list []Guarantee
}

func (p promising) About() About { return About{Promises: p.list} }

func TestTheVerdictIsAboutPromisesAndNeeds(t *testing.T) {
	stale := fakeWorkload(func(h history.History) Verdict {
		return Verdict{Validity: Invalid, Reason: "stale read on 1 key",
			Anomalies: []Anomaly{{Name: "stale read", Key: "k0", Witness: h.Pairs[:1]}}}
	})
	for _, c := range []struct {
		promises, needs []Guarantee
		want            Validity
	}{
		{nil, nil, Invalid}, // nothing stated means the strongest guarantee of the workload
		{[]Guarantee{Nothing}, nil, Allowed},
		{[]Guarantee{Nothing}, []Guarantee{Linearizable}, Invalid},
		{[]Guarantee{Nothing}, []Guarantee{Nothing}, Allowed},
	} {
		test := fakeTest(t)
		test.Workload, test.Target, test.Require.Guarantees = stale, promising{list: c.promises}, c.needs
		res, err := inBubble(t, test)
		if err != nil || res.Verdict != c.want || len(res.Findings) != 1 {
			t.Errorf("promised %s, required %s: verdict %s (%s), %d findings, error %v", c.promises, c.needs, res.Verdict,
				res.Reason, len(res.Findings), err)
		}
	}
}

func TestRunsThatWouldTakeAllMemoryAreRefused(t *testing.T) {
	for _, change := range []func(*Test){
		func(t *Test) { t.Keys = 1_000_000_000_000 },
		func(t *Test) { t.Nodes = 1_000_000_000 },
		func(t *Test) { t.Concurrency = 1_000_000_000 },
	} {
		test := fakeTest(t)
		change(&test)
		res, err := Run(t.Context(), test)
		if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "at most") || res.Dir != "" {
			t.Errorf("%d keys, %d nodes, %d clients: %v", test.Keys, test.Nodes, test.Concurrency, err)
		}
	}
}

func TestUnknownGuaranteesAreRefused(t *testing.T) {
	for _, c := range []struct{ promise, need, say string }{
		{"linearisable", "", `did you mean "linearizable"?`},
		{"", "durabel", `did you mean "durable"?`},
		{"", "snapshot-isolation", `workload "fake" cannot check snapshot-isolation`},
	} {
		test := fakeTest(t)
		if c.promise != "" {
			test.Target = promising{list: []Guarantee{Guarantee(c.promise)}}
		}
		if c.need != "" {
			test.Require.Guarantees = []Guarantee{Guarantee(c.need)}
		}
		res, err := Run(t.Context(), test)
		if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), c.say) || res.Dir != "" {
			t.Errorf("%q promised, %q required: %v, folder %q", c.promise, c.need, err, res.Dir)
		}
	}
}

func TestASlowFirstDialFailsNoRun(t *testing.T) {
	for dials, fails := range map[time.Duration]bool{2 * time.Second: false, time.Hour: true} {
		test := fakeTest(t)
		test.Target, test.OpTimeout = fakeTarget{dials: dials}, time.Second
		test.Workload.Accepts = func(Client) error { return nil }
		if _, err := inBubble(t, test); (err != nil) != fails {
			t.Errorf("with a dial of %s: %v", dials, err)
		}
	}
}
