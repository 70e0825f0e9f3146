package raft

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/virtual"
	"github.com/capsize-dev/capsize/workloads"
)

// simulatedRate is how many calls a second the clients of a simulated run make together. More would only cost time.
const simulatedRate = 200

// simulate runs a test in a bubble, with the recommended faults of its target unless it has others.
func simulate(t *testing.T, test harness.Test, faults string) harness.Results {
	t.Helper()
	about := test.Target.(harness.Describer).About().Recommended
	if faults == "" {
		faults = about.Nemesis
	}
	lanes, err := nemesis.ParsePlan(nemesis.All(), faults, about.Interval, about.Duration)
	if err != nil {
		t.Fatal(err)
	}
	if test.Workload.Name == "" {
		test.Workload = workload(t, about.Workload)
	}
	if about.Concurrency == "4n" {
		test.Concurrency = 4 * virtual.DefaultNodes
	}
	test.Runtime, test.Out, test.Nemesis, test.Keys = harness.VirtualRuntime, t.TempDir(), lanes, about.Keys
	test.Rate = simulatedRate
	var results harness.Results
	synctest.Test(t, func(t *testing.T) {
		if results, err = harness.Run(t.Context(), test); err != nil {
			t.Errorf("%s, seed %d: %v", test.Target.Name(), test.Seed, err)
		}
	})
	return results
}

func workload(t *testing.T, name string) harness.Workload {
	t.Helper()
	w, err := workloads.ByName(name)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// named returns a target by its name.
func named(t *testing.T, name string) harness.Target {
	t.Helper()
	all := Targets()
	at := slices.IndexFunc(all, func(t harness.Target) bool { return t.Name() == name })
	if at < 0 {
		t.Fatalf("there is no target %q", name)
	}
	return all[at]
}

func TestSimulatedTargetKit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { harnesstest.TestTarget(t, virtual.InProcess("raft", Targets()[0])) })
}

// Every kind of fault takes effect on a simulated cluster, and the sound service survives it.
func TestSimulatedRunsAreValid(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for i, run := range []struct{ workload, faults string }{
		{"register", "partition:leader,pause:one,kill:all,partition:bridge"},
		{"append", "refuse,stop:all,leave:minority,fill:leader"},
		{"set", "clients:leader,swizzle,hang:leader,loss:all:20%"},
		{"bank", "flap:leader:300ms + kill:all,stop:leader"},
		{"list-append", "throttle,partition:one-way,wipe:one,reset:all"},
		{"queue", "pause:all,leave:leader,kill:minority,hang:all"},
	} {
		r := simulate(t, harness.Test{
			Target: Targets()[0], Workload: workload(t, run.workload), Seed: uint64(i), TimeLimit: 25 * time.Second,
		}, run.faults)
		if r.Verdict != harness.Valid || r.Ops.OK < 1000 || len(r.Faults) < 4 {
			t.Errorf("%s with %s: %s (%s), %d ok, %d faults", run.workload, run.faults, r.Verdict, r.Reason, r.Ops.OK, len(r.Faults))
		}
		for _, f := range r.Faults {
			if !f.TookEffect && f.State != string(history.Skipped) {
				t.Errorf("%s: %s %s", f.Fault, f.Evidence, f.Error)
			}
		}
	}
}

// A night reports a bug once, and not again for another seed. So the worst finding of each run must be of the same kind.
func TestRunsOfOneBugShareAFingerprint(t *testing.T) {
	testtier.Nightly(t)
	for _, bug := range []string{"lease", "double-apply", "local-reads"} {
		t.Run(bug, func(t *testing.T) {
			t.Parallel()
			found, runs := map[nights.Fingerprint]int{}, 0
			for seed := range uint64(20) {
				r := simulate(t, harness.Test{Target: named(t, "raft/"+bug), Seed: seed, TimeLimit: 10 * time.Second}, "")
				if r.Verdict == harness.Invalid {
					found[nights.FingerprintOf(r, "")]++
					runs++
				}
			}
			if len(found) != 1 || runs < 10 {
				t.Errorf("%d of 20 runs found the bug, with %d fingerprints: %v", runs, len(found), found)
			}
		})
	}
}

// A run with FailFast ends within seconds of the first violation: two seconds earlier nothing was wrong.
func TestFailFastStopsSoon(t *testing.T) {
	runs := []struct{ bug, workload, faults string }{
		{"lost-append", "append", "none"}, {"torn-cas", "register", "none"}, {"local-reads", "set", "partition:one"},
		{"split-brain", "list-append", "partition:majority"}, {"split-brain", "rw-register", "partition:majority"},
	}
	for _, run := range testtier.QuickSample(3, runs) {
		w := workload(t, run.workload)
		r := simulate(t, harness.Test{
			Target: named(t, "raft/"+run.bug), Workload: w, Seed: 1, TimeLimit: time.Minute, FailFast: true,
		}, run.faults)
		if r.Verdict != harness.Invalid || r.Recorded == nil {
			t.Errorf("%s of %s: %s (%s)", w.Name, run.bug, r.Verdict, r.Reason)
			continue
		}
		end := r.Recorded.Info.LoadEnd
		if end >= time.Minute {
			t.Errorf("%s of %s: it did not stop", w.Name, run.bug)
		}
		v, err := w.Checker.Check(t.Context(), until(r.Recorded.History, end-2*time.Second))
		if err != nil || v.Validity == harness.Invalid {
			t.Errorf("%s of %s: two seconds before the end, at %s: %s, %v", w.Name, run.bug, end, v.Reason, err)
		}
	}
}

// A sound run with FailFast goes on to its end, whatever fails.
func TestFailFastGoesOn(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates long runs")
	}
	const limit = 12 * time.Second
	for _, name := range testtier.QuickSample(5, []string{"set", "list-append", "rw-register", "long-fork", "bank"}) {
		r := simulate(t, harness.Test{
			Target: Targets()[0], Workload: workload(t, name), Seed: 1, TimeLimit: limit, FailFast: true,
		}, "partition:majority,kill:one")
		if r.Verdict != harness.Valid || r.Recorded.Info.LoadEnd < limit {
			t.Errorf("%s: %s (%s) after %s", name, r.Verdict, r.Reason, r.Recorded.Info.LoadEnd)
		}
	}
}

// until is what was known of a history at a time.
func until(h history.History, at time.Duration) history.History {
	var then history.History
	for _, p := range h.Pairs {
		if p.Call > at {
			continue
		}
		if p.End >= 0 && p.Return > at {
			p.End, p.Return, p.Outcome, p.Output = -1, 0, history.Info, nil
		}
		then.Pairs = append(then.Pairs, p)
	}
	return then
}

// A member that joined again is still that one when it only loses its disk.
func TestAMemberThatJoinedAgainCanBeWiped(t *testing.T) {
	testtier.Slow(t)
	test := harness.Test{Target: named(t, "raft"), Nodes: 3, Seed: 1, TimeLimit: 30 * time.Second}
	if r := simulate(t, test, "leave:n3,wipe:n3"); r.Verdict != harness.Valid || len(r.Faults) < 3 { // so one wipe comes after a leave
		t.Errorf("%s (%s) after %d faults", r.Verdict, r.Reason, len(r.Faults))
	}
}

func TestANewMemberCanJoinAsALearner(t *testing.T) {
	test := harness.Test{Target: named(t, "raft"), Nodes: 3, Seed: 1, TimeLimit: 15 * time.Second}
	test.Tuning = harness.Tuning{joinsSetting.Name: "learner"}
	r := simulate(t, test, "leave:n3")
	if r.Verdict != harness.Valid {
		t.Errorf("%s (%s)", r.Verdict, r.Reason)
	}

	var logs []byte
	for _, node := range []string{"n1", "n2"} {
		log, err := os.ReadFile(filepath.Join(r.Dir, "nodes", node, "node.log"))
		if err != nil {
			t.Fatal(err)
		}
		logs = append(logs, log...)
	}
	for _, change := range []string{"AddNonvoter", "AddVoter"} {
		if !bytes.Contains(logs, []byte("command="+change+` server-id="n3+1"`)) {
			t.Errorf("no leader has logged %s:\n%s", change, logs)
		}
	}
}
