package harness_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

func damageTest(t *testing.T, workload harness.Workload, r reaction) harness.Test {
	return harness.Test{
		Target: &fragileStore{reaction: r, promises: []harness.Guarantee{workload.Checker.Guarantee()}}, Workload: workload,
		Nodes: 3, Concurrency: 12, Rate: 100, TimeLimit: 3 * time.Second, OpTimeout: time.Second, Seed: 1, Out: t.TempDir(),
		Schedule: [][]harness.Strike{{{At: time.Second, For: 500 * time.Millisecond, Fault: nemesis.Flip("n1", "")}}},
	}
}

// wantVerdict runs a test in virtual time, and checks that the stored run gets the same verdict.
func wantVerdict(t *testing.T, test harness.Test, want harness.Validity) (res harness.Results) {
	t.Helper()
	var err error
	synctest.Test(t, func(*testing.T) { res, err = harness.Run(context.Background(), test) })
	if err != nil || res.Verdict != want {
		t.Fatalf("got %s (%s), want %s; error %v", res.Verdict, res.Reason, want, err)
	}
	rec, err := harness.Open(res.Dir)
	if again := harness.Judge(t.Context(), rec, test.Workload.Checker, harness.Budget{}); err != nil || again.Verdict != want {
		t.Fatalf("the stored run is %s (%s); error %v", again.Verdict, again.Reason, err)
	}
	return res
}

func TestOnlyDamageThatSpreadsIsAViolation(t *testing.T) {
	verdicts := map[reaction]harness.Validity{
		repairs: harness.Valid, exits: harness.Valid,
		lies: harness.Allowed, forwards: harness.Allowed, rebels: harness.Allowed,
		spreads: harness.Invalid, exitsBesideABug: harness.Invalid,
	}
	for _, workload := range testtier.QuickSample(3, []harness.Workload{workloads.Set(), workloads.Register(), workloads.Log()}) {
		for r, want := range verdicts {
			t.Run(workload.Name+"/"+string(r), func(t *testing.T) {
				test := damageTest(t, workload, r)
				if workload.Name == workloads.Register().Name {
					test.Keys = 40 // so that some registers are not overwritten after the damage
				}
				res := wantVerdict(t, test, want)
				if want == harness.Valid {
					return
				}
				f := res.Findings[0]
				if (f.Guarantee == harness.DetectsDamage) != (want == harness.Allowed) || !strings.Contains(f.Explanation, "byte 2 in db") {
					t.Errorf("the first finding breaks %s: %s", f.Guarantee, f.Explanation)
				}
			})
		}
	}
}

func TestElementsThatEveryNodeLostAreNotBlamedOnTheDamagedOne(t *testing.T) {
	testtier.System(t)
	for r, want := range map[reaction]harness.Validity{repairs: harness.Valid, spreads: harness.Invalid} {
		test := damageTest(t, workloads.UnorderedQueue(), r)
		test.Target.(*fragileStore).promises = []harness.Guarantee{harness.Durable}
		wantVerdict(t, test, want)
	}
}

func TestConvergenceDoesNotWaitForADamagedNode(t *testing.T) {
	for r, want := range map[reaction]harness.Validity{exits: harness.Valid, lies: harness.Allowed, spreads: harness.Invalid} {
		t.Run(string(r), func(t *testing.T) {
			test := damageTest(t, workloads.Set(), r)
			test.Target.(*fragileStore).promises = []harness.Guarantee{harness.Converges}
			wantVerdict(t, test, want)
		})
	}
}

func TestDetectsDamageCountsWherePromisedOrRequired(t *testing.T) {
	detects := []harness.Guarantee{harness.DetectsDamage}
	promised := damageTest(t, workloads.Set(), lies)
	promised.Target.(*fragileStore).promises = append(detects, harness.Linearizable)
	wantVerdict(t, promised, harness.Invalid)

	for r, want := range map[reaction]harness.Validity{
		lies: harness.Invalid, exits: harness.Valid, repairs: harness.Valid, spreads: harness.Unknown,
	} {
		required := damageTest(t, workloads.Set(), r)
		required.Target.(*fragileStore).promises = []harness.Guarantee{harness.Nothing}
		required.Require.Guarantees = detects
		if res := wantVerdict(t, required, want); res.Met()[string(harness.DetectsDamage)] != want {
			t.Errorf("%s: the requirements are %v", r, res.Met())
		}
	}

	undamaged := damageTest(t, workloads.Set(), lies)
	undamaged.Schedule[0][0].Fault = nemesis.Kill("n1")
	undamaged.Require.Guarantees = detects
	if res := wantVerdict(t, undamaged, harness.Unknown); !strings.Contains(res.Reason, "no file was damaged") {
		t.Error(res.Reason)
	}
}

func TestFailFastWaitsForTheFinalReadsAfterDamage(t *testing.T) {
	test := damageTest(t, workloads.Set(), forwards)
	test.FailFast = true
	wantVerdict(t, test, harness.Allowed)
}

func TestUnavailabilityThatDamageExplainsIsNoFinding(t *testing.T) {
	primary := damageTest(t, workloads.Set(), exitsAsPrimary)
	primary.TimeLimit = 15 * time.Second
	if res := wantVerdict(t, primary, harness.Unknown); !strings.Contains(res.Reason, "may depend on that node") {
		t.Error(res.Reason)
	}
	wedged := damageTest(t, workloads.Set(), exitsAndWedges)
	wedged.TimeLimit = 15 * time.Second
	if res := wantVerdict(t, wedged, harness.Invalid); res.Findings[0].Guarantee != harness.Recovers {
		t.Error(res.Reason)
	}

	alone := damageTest(t, workloads.Set(), exits)
	alone.Require.Available = 0.99
	res := wantVerdict(t, alone, harness.Valid)
	if len(res.Missed) > 0 || !slices.ContainsFunc(res.Notes, func(note string) bool { return strings.Contains(note, "n1 exited") }) {
		t.Errorf("missed %v, with the notes %q", res.Missed, res.Notes)
	}

	second := damageTest(t, workloads.Set(), exits)
	second.Require.Available = 0.99
	second.Schedule[0] = append(second.Schedule[0], harness.Strike{At: 2 * time.Second, For: time.Second, Fault: nemesis.Kill("n2")})
	if res := wantVerdict(t, second, harness.Unknown); len(res.Missed) > 0 || !strings.Contains(res.Reason, "together affected a majority") {
		t.Errorf("missed %v: %s", res.Missed, res.Reason)
	}
}

func TestAnyRoutedResponseMayComeFromTheDamagedNode(t *testing.T) {
	for r, want := range map[reaction]harness.Validity{repairs: harness.Valid, forwards: harness.Allowed, spreads: harness.Invalid} {
		t.Run(string(r), func(t *testing.T) {
			test := damageTest(t, workloads.Set(), r)
			test.Target.(*fragileStore).routed = true
			res := wantVerdict(t, test, want)
			if want == harness.Valid {
				return
			}
			if got := res.Findings[0].Explanation; !strings.Contains(got, "the responses that may have come from the damaged node n1") {
				t.Errorf("the explanation claims to know which responses came from n1: %s", got)
			}
		})
	}
}
