package raft

import (
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// Each kind of fault gets one run, which injects its examples one after another. A new kind is included by itself.
func TestNoFaultGetsTheCorrectTargetAccused(t *testing.T) {
	for _, kind := range testtier.QuickSample(3, nemesis.All()) {
		t.Run(kind.Name, func(t *testing.T) {
			faults := supportedExamples(kind)
			if len(faults) == 0 {
				t.Log("the simulated target does not support this fault") // no skip, which would mean a missing prerequisite
				return
			}
			res := harnesstest.Search(t, 1, testUnder(t, Targets()[0], faults))

			if res.Verdict == harness.Invalid || res.Verdict == harness.Error {
				t.Errorf("%s: %s", res.Verdict, res.Reason)
			}
			wasHealed := func(f record.FaultResult) bool { return f.State == string(history.Healed) }
			if res.Ops.OK == 0 || !slices.ContainsFunc(res.Faults, wasHealed) {
				t.Errorf("the run tested nothing: %d operations succeeded, and the faults were %+v", res.Ops.OK, res.Faults)
			}
		})
	}
}

func TestAWipeDoesNotHideAPlantedBug(t *testing.T) {
	isolate := nemesis.Partition(nemesis.One)
	wipe := nemesis.Wipe(nemesis.AllNodes)
	for name, faults := range map[string][]harness.Fault{"before": {isolate, wipe}, "after": {wipe, isolate, isolate}} {
		t.Run(name, func(t *testing.T) {
			test := testUnder(t, named(t, "raft/local-reads"), faults)
			if res := harnesstest.Search(t, 3, test); res.Verdict != harness.Invalid {
				t.Errorf("%s: %s", res.Verdict, res.Reason)
			}
		})
	}
}

func TestFailFastContinuesAfterAPermittedLoss(t *testing.T) {
	test := testUnder(t, Targets()[0], []harness.Fault{nemesis.Wipe(nemesis.AllNodes)})
	test.Workload = workloads.Append() // every later read lacks the erased elements
	test.TimeLimit = 6 * time.Second
	test.FailFast = true

	res := harnesstest.Search(t, 1, test)
	if len(res.Findings) == 0 || res.Verdict == harness.Invalid || res.Recorded.Info.StoppedAtViolation {
		t.Errorf("%s (%s); stopped early: %t", res.Verdict, res.Reason, res.Recorded.Info.StoppedAtViolation)
	}
}

// supportedExamples returns the examples of a kind that the simulated target supports, and the fault on all nodes if there is one.
func supportedExamples(kind nemesis.Kind) []harness.Fault {
	names := kind.Examples
	if all := kind.Name + ":all"; !slices.Contains(names, all) {
		names = append(slices.Clone(names), all)
	}

	about := harness.AboutOf(Targets()[0])
	prototype := about.Prototype(harness.VirtualRuntime)
	var faults []harness.Fault
	for _, name := range names {
		fault, err := nemesis.Parse(nemesis.All(), name)
		if err == nil && nemesis.CheckTarget(fault, about) == nil && nemesis.CheckPrototype(fault, prototype) == nil {
			faults = append(faults, fault)
		}
	}
	return faults
}

// testUnder returns a test with a light load, which injects the faults in turn.
func testUnder(t *testing.T, target harness.Target, faults []harness.Fault) harness.Test {
	const interval = 1500 * time.Millisecond
	var lane []harness.Strike
	for i, fault := range faults {
		lane = append(lane, harness.Strike{At: time.Duration(i)*interval + interval/3, For: interval / 2, Fault: fault, Optional: true})
	}
	return harness.Test{
		Target: target, Workload: workloads.Register(), Nodes: 5, Rate: 50, Keys: 2, OpTimeout: time.Second, Tuning: harness.Tuning{},
		Schedule: [][]harness.Strike{lane}, TimeLimit: time.Duration(len(faults)+1) * interval, Out: t.TempDir(),
	}
}
