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
// # The steps of a run
//
// [Run] takes a [Test] and performs these steps (run.go):
//
//  1. Start. A [Target] starts a [Cluster] of [Node]s (cluster.go).
//  2. Load. Workers take operations from the [Workload]'s [Generator] and send them through a [Client] (load.go). Every
//     invocation and completion is written to history.jsonl as it happens.
//  3. Faults. During the load, each [Fault] is injected and healed at the times that its [Nemesis] planned (lanes.go), and
//     each step is written to faults.jsonl. Other events, such as elections and crashes, go to events.jsonl (events.go).
//  4. Final reads. After all faults have healed and the cluster has recovered, every key is read again. If the system
//     must converge, the final reads are repeated until all nodes agree (converges.go).
//  5. Verdict. The files are read back from disk, [Judge] computes the verdict from them, and the result is written to
//     results.json.
//  6. Report. Package report renders the contents of the run directory.
//
// Because the verdict depends only on the files, `capsize check` can recheck a run later and get the same result.
// Package internal/investigate replays a simulated run for `capsize why`, `capsize debug` and `capsize repro --futures`.
//
// # How the verdict is computed
//
// [Judge] (judge.go) first collects the findings:
//
//   - The workload's [Checker] looks for anomalies in the history. If the history does not record the full order of its
//     operations, partial_order.go keeps only the anomalies that hold in every possible order.
//   - exclusion.go marks the findings that are explained by a fault that the target's promises do not cover.
//   - crashes.go reports nodes that exited unexpectedly or logged a failure.
//   - consensus.go reports two leaders in one term, and replicated logs that diverge.
//   - recovery.go reports a system that stays unavailable after the last fault has healed.
//
// It then determines whether the run could have found a violation:
//
//   - coverage.go checks that enough operations succeeded, on every node and until the end of the run.
//   - idle.go checks that the planned faults took effect.
//   - power.go measures detection power by planting violations in copies of the history.
//   - busy.go and fulldisk.go recognize an overloaded host and a full disk, which are not the system's fault.
//
// Finally, availability.go measures availability and recovery time, and decide.go combines all results into the verdict.
//
// # Where to add things
//
// Add a system under test to package targets, a fault to nemesis, a datatype to workloads, and a checking algorithm to
// checkers. Package harness imports none of these packages. If a fault needs a new capability from a node or a cluster, add
// an optional interface to optional.go, next to [Killer] and [Network].
//
// # Rules
//
//   - An error means that the harness failed. A [Verdict] describes the system under test.
//   - The zero value is always safe. For example, a verdict that was never set is [Unknown].
//   - A client error that wraps [ErrNotApplied] means that the operation had no effect. After any other error, the
//     outcome is indeterminate.
//   - Every call into a target, a fault or a checker has a deadline. A call that ignores its deadline is abandoned, and a
//     panic is converted to an error.
//   - The seed determines the operations and the fault schedule.
package harness
