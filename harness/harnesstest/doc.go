// Package harnesstest runs capsize from `go test`. It runs complete consistency tests, and provides conformance tests for
// the targets, faults and checkers that you write.
//
// # Runs
//
// [Run] needs only a target and a workload. All other fields have defaults:
//
//	func TestSurvivesPartitions(t *testing.T) {
//		harnesstest.Run(t, harness.Test{
//			Target:   mydb.Target{},
//			Workload: workloads.Register(),
//			Nemesis:  []harness.Nemesis{nemesis.Every(5*time.Second, nemesis.Partition(nemesis.Minority))},
//		})
//	}
//
// If the nodes are processes or containers, the test package needs a TestMain that calls local.Main. These runtimes
// re-execute the test binary, and in each child process local.Main either runs a node or cleans up after a killed test:
//
//	func TestMain(m *testing.M) {
//		local.Main(targets.Services()) // to add your service: services["mydb"] = mydb.Serve
//		os.Exit(m.Run())
//	}
//
// The test fails if the run finds a violation or is inconclusive. With -count=N, the test runs with N different seeds.
// Importing this package adds two flags to the test binary, which apply to every run:
//
//	-capsize.seed N    use seed N
//	-capsize.time D    run the load for duration D
//
// [RunPlan] runs a plan file. `capsize export RUN --to gotest` generates a regression test that calls RunPlan and fails
// until the bug is fixed.
//
// [RunSeeds] is like Run, but tries many seeds in deterministic simulation, where a run takes a fraction of a second and
// a seed reproduces its run exactly. Package targets/virtual/quorum is a complete example.
//
// # Conformance tests
//
// Run the conformance tests before you first use a new target, fault or checker. Each failure quotes the rule that was broken.
//
//   - [TestTarget] starts clusters and tests them, including every optional interface that they implement.
//   - [TestFault] injects a fault into a cluster and checks that the fault takes effect, provides evidence, and heals.
//   - [TestChecker] runs a checker on histories with known verdicts.
//
// These functions call neither t.Run nor t.Parallel, so you can test a simulated target inside a testing/synctest bubble.
// TestTarget also detects leaked goroutines. It identifies its goroutines by a profiler label, so goroutines from tests that
// run in parallel are not reported as leaks.
package harnesstest
