// Package harness tests whether a distributed system keeps its consistency promises while nodes and networks fail. It
// starts a cluster, runs concurrent clients against it while injecting faults, records every operation, and checks the
// recorded history.
//
// # Packages
//
//   - harness runs a test from start to verdict, and defines the interfaces for targets, workloads, faults and checkers.
//   - harness/history defines recorded operations and the file formats for histories.
//   - harness/store manages run directories.
//   - harness/report renders reports for the terminal and as HTML, Markdown and JUnit.
//   - harness/plans reads plan files and converts plans to tests.
//   - harness/nights schedules the tests of a nightly run, and separates new failures from known failures.
//   - harness/gen provides the operation generators that workloads are built from.
//   - harness/advice defines errors that tell the user what to do next.
//   - harness/virtualtime runs a test in deterministic simulation, where a seed reproduces a run exactly.
//   - harness/harnesstest runs tests from `go test`, and provides conformance tests for targets, faults and checkers.
//
// # The three jobs
//
// The prefix of a file's name says which job it belongs to. References run in one direction, and a test in internal/tidy keeps it so.
//
//   - api_*.go has the contracts that users implement, such as [Target], [Workload], [Fault] and [Checker], with the types in them and
//     helpers for implementing them. It refers to nothing else.
//   - check_*.go turns a record into a verdict. It refers to api, and knows nothing about how a run is executed.
//   - run_*.go executes a [Test], and refers to both.
//
// # Executing a run
//
// [Run] performs these steps (run_steps.go):
//
//  1. Start. A [Target] starts a [Cluster] of [Node]s (run_cluster.go).
//  2. Load. Workers take operations from the [Workload]'s [Generator] and send them through a [Client] (run_load.go). Every
//     invocation and completion is written to history.jsonl as it happens.
//  3. Faults. During the load, each [Fault] is injected and healed at the times that its [Nemesis] planned (run_lanes.go). Each step
//     is written to faults.jsonl, with the fault's effects. Elections, crashes and other events go to events.jsonl (run_events.go).
//  4. Final reads. After all faults have healed and the cluster has recovered, every key is read again. If the system
//     must converge, the final reads are repeated until all nodes agree (run_finalreads.go).
//  5. Verdict. The files are read back from disk and checked, and the result is written to results.json (run_finish.go).
//  6. Report. Package report renders the contents of the run directory.
//
// Package internal/investigate replays a simulated run for `capsize why`, `capsize debug` and `capsize repro --futures`.
//
// # Checking a record
//
// [Open] reads a run directory (check_record.go), and translates the records of earlier releases (check_earlier.go). The verdict
// depends only on those files, so `capsize check` can recheck a run later. The body of [Judge] (check_judge.go) lists the steps:
//
//  1. It counts the operations and the faults (check_count.go), and checks that enough operations succeeded, on every node and until
//     the end of the run (check_coverage.go).
//  2. The workload's [Checker] looks for anomalies. Those that depend on an order that was not recorded are dropped
//     (check_partial_order.go). Those that a permitted loss (check_losses.go) or a damaged node (check_damage.go) explains are marked.
//  3. It adds the nodes that exited or logged a failure (check_crashes.go), two leaders in one term, and replicated logs that diverge
//     (check_consensus.go).
//  4. It measures availability (check_availability.go), recognizes an overloaded host (check_timing.go), and reports a system that
//     stays unavailable after the last fault (check_recovery.go).
//  5. It checks that the planned faults took effect (check_idle.go), and measures detection power by planting violations in copies of
//     the history (check_power.go).
//  6. It combines all of that into the verdict (check_decide.go).
//
// # Where to add things
//
// Add a system under test to package targets, a fault to nemesis, a datatype to workloads, and a checking algorithm to
// checkers. Package harness imports none of these packages. If a fault needs a new capability from a node or a cluster, add
// an optional interface to api_capabilities.go, next to [Killer] and [Network].
//
// # Rules
//
//   - An error means that the harness failed. A [Verdict] describes the system under test.
//   - The zero value is always safe. For example, a verdict that was never set is [Unknown].
//   - A client error that wraps [ErrNotApplied] means that the operation had no effect. After any other error, the
//     outcome is indeterminate.
//   - Every call into a target, a fault or a checker has a deadline. A call that ignores its deadline is abandoned, and a
//     panic is converted to an error.
//   - Verdicts and reports depend on the effects that a fault declares in its [Injection], and not on its name.
//   - The seed determines the operations and the fault schedule.
package harness
