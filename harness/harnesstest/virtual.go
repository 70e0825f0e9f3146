package harnesstest

import (
	"cmp"
	"encoding/json"
	"flag"
	"os"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/nemesis"
)

// RunSeeds runs a test in virtual time with so many seeds, from test.Seed on, several at once. It fails t with the
// first seed whose run is not valid, as [Run] does. That seed repeats the run exactly, as long as the test binary is
// the same. With -capsize.seed, there is only that one run.
//
// What the test leaves open is drawn from the seed, so that each run searches in another place: the faults, if Nemesis
// and Schedule are nil, the number of nodes, the rate of the calls, and how slow disks and links are. An empty Nemesis
// means no faults. A run may be too weak to find anything, as long as most runs have a verdict. Any other
// inconclusive or failed run fails t, but the search continues, because a later seed may show a violation.
//
// Each run has a process of its own, in which the test binary runs t alone. Of the variables of the environment, it has
// only those that test.Env names. The run begins when t calls RunSeeds or Run, where t ends in that process; so t can
// call them only once. Package targets/virtual has a simulated network and disk for the nodes, and says what does not
// work in virtual time.
func RunSeeds(t testing.TB, seeds int, test harness.Test) harness.Results {
	t.Helper()
	return search{seeds: seeds, open: nemesis.Search}.run(t, test)
}

// Search is [RunSeeds] for a bug that must be found: it does not fail t if a run is not valid.
func Search(t testing.TB, seeds int, test harness.Test) harness.Results {
	t.Helper()
	_, all := search{seeds: seeds, open: nemesis.Search}.find(t, test, new(bool))
	found := all.Kept()[0]
	if found.Err != nil {
		t.Fatalf("the run failed, so there is no verdict on the system under test: %v", found.Err)
	}
	return found.Results
}

// search makes runs with one seed after the other, until one finds something.
type search struct {
	seeds  int
	within time.Duration                   // no more runs begin then; 0 means that there is time for all
	open   func(harness.Test) harness.Test // draws from the seed of a test what it leaves open
	plan   plans.Plan                      // from which the test was resolved, if any
}

// asItIs draws nothing.
func asItIs(test harness.Test) harness.Test { return test }

// run fails t unless all runs are good, except for a few that were too weak to find anything.
func (s search) run(t testing.TB, test harness.Test) harness.Results {
	t.Helper()
	red := false
	test, all := s.find(t, test, &red)
	logReportError(t, all.Write())
	shown := all.Kept()[0]
	tell(t, test, shown.Results, shown.Err, &red)
	return shown.Results
}

// maxFailedStarts is the number of runs after which a search gives up if all of them have failed.
const maxFailedStarts = 3

// isOver reports whether a search has found something, or cannot run at all. A single failed run must not hide what later seeds show.
func isOver(all *seriesreport.Runs) bool {
	found := all.Count(exitcode.Violation) + all.Count(exitcode.Allowed) + all.Count(exitcode.TooSlow)
	completed := all.Count(exitcode.Valid) + all.Count(exitcode.Unknown)
	return found > 0 || completed == 0 && all.Count(exitcode.Environment) >= maxFailedStarts
}

// find returns the runs, and the test of the run that says most about the system.
func (s search) find(t testing.TB, test harness.Test, red *bool) (harness.Test, *seriesreport.Runs) {
	t.Helper()
	test.Runtime = harness.VirtualRuntime
	s.recordVirtual(t, test)
	digest, err := compose.DigestOf(s.plan)
	if err != nil {
		t.Fatalf("%v", err)
	}
	repro := test.Repro
	complete(t, &test, red)
	if *seedFlag != "" {
		s.seeds = 1
	}
	test.Servers, _ = harness.Build(t.Context(), test) // before the time limit begins; if it fails, so does the first run
	withSeed := func(seed uint64) harness.Test {
		one := test
		one.Seed = seed
		one = s.open(one)
		one.Repro = cmp.Or(repro, again(t, one))
		return one
	}
	serveInvestigation(t, withSeed(test.Seed), digest)

	var lock sync.Mutex
	var workers sync.WaitGroup
	began, all := time.Now(), seriesreport.Runs{Virtual: true}
	more := func() bool {
		return all.Wanted < max(s.seeds, 1) && !isOver(&all) && (s.within == 0 || time.Since(began) < s.within || all.Wanted == 0)
	}
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			lock.Lock()
			defer lock.Unlock()
			for more() {
				one := withSeed(test.Seed + uint64(all.Wanted))
				all.Wanted++
				lock.Unlock()
				results, err := runVirtual(t, one, digest)
				if err != nil && results.Verdict != harness.Invalid {
					results.Verdict = harness.Error
				}
				lock.Lock()
				needless := all.Add(seriesreport.Run{Seed: one.Seed, Results: results, Exit: layout.OutcomeOf(results).Exit, Err: err})
				_ = os.RemoveAll(needless.Results.Dir)
			}
		})
	}
	workers.Wait()
	kept := all.Kept()
	for _, run := range kept[1:] {
		_ = os.RemoveAll(run.Results.Dir)
	}
	all.Target = cmp.Or(kept[0].Results.Target, "a test that cannot run")
	t.Log(all.String())
	return withSeed(kept[0].Seed), &all
}

// flags is what a process that runs one test in virtual time is told by its standard input. Its command line is the
// same for all seeds.
type flags struct {
	Seed      uint64
	TimeLimit time.Duration
	Compose   compose.Digest `json:",omitzero"` // of the project that the parent has loaded
}

// runVirtual runs a test in virtual time, in another process of this test binary that runs t alone.
func runVirtual(t testing.TB, test harness.Test, digest compose.Digest) (harness.Results, error) {
	return virtualtime.Run(t.Context(), test, childOf(t, test, digest))
}

// childOf says how to start the process that records a test.
func childOf(t testing.TB, test harness.Test, digest compose.Digest) virtualtime.Child {
	input, _ := json.Marshal(flags{test.Seed, test.TimeLimit, digest}) // numbers and texts can always be encoded
	return virtualtime.Child{Args: []string{"-test.run=" + investigate.TestPattern(t.Name())}, Input: input}
}

var investigateFlag = flag.String(investigate.RequestFlag, "", "used by the commands capsize why, debug and repro to replay a run of this test")

// serveInvestigation replays a stored run of the test if the command line has started this process for that. Then t ends here.
func serveInvestigation(t testing.TB, test harness.Test, digest compose.Digest) {
	if *investigateFlag == "" {
		return
	}

	test.Log = nil
	if err := investigate.ServeDelegated(t.Context(), *investigateFlag, investigate.Subject{Test: test, Child: childOf(t, test, digest)}); err != nil {
		t.Fatal(err)
	}

	// The binary would print PASS, which the user could mistake for a verdict.
	if discard, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0); err == nil {
		os.Stdout = discard
	}
	t.SkipNow()
}

// recordVirtual records the test if this process was started for that. Then t ends here.
func (s search) recordVirtual(t testing.TB, test harness.Test) {
	if !virtualtime.IsChild() || test.Runtime != harness.VirtualRuntime {
		return
	}
	var f flags
	if err := json.NewDecoder(os.Stdin).Decode(&f); err != nil {
		t.Fatal(err)
	}
	if err := f.Compose.Verify(s.plan); err != nil {
		t.Fatalf("%v", err)
	}
	test.Seed, test.TimeLimit = f.Seed, f.TimeLimit
	bubble, _ := t.(*testing.T)
	if bubble == nil {
		bubble = new(testing.T)
	}
	virtualtime.Record(bubble, s.open(test))
	t.SkipNow()
}
