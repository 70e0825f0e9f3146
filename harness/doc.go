// Package harness tests whether a distributed system keeps its consistency promises while nodes and networks fail. It
// starts a cluster, lets clients use it while faults are injected, records every operation, and judges the record.
//
// # Packages
//
//   - harness: a run from start to verdict, and the interfaces that systems, workloads, faults and checkers implement
//   - harness/history: the recorded operations, and the file formats they are read from and written to
//   - harness/store: the folder of a run
//   - harness/report: the reports, for the terminal and as HTML, Markdown and JUnit
//   - harness/nights: what many unattended runs test, and which of their failures are new
//   - harness/gen: generators of calls, to build workloads from
//   - harness/virtualtime: runs in virtual time, which their seed repeats exactly
//   - harness/harnesstest: runs as Go tests, and conformance tests for targets, faults and checkers
//
// # How a run flows
//
// [Run] takes a [Test] and goes through these steps (run.go):
//
//  1. Start: a [Target] starts a [Cluster] of [Node]s (cluster.go).
//  2. Load: workers take calls from the [Generator] of the [Workload] and make them through a [Client] (load.go). Each
//     invocation and each completion is written to history.jsonl as it happens.
//  3. Faults: during the load, each [Fault] is injected and healed when its [Nemesis] planned it (lanes.go). Every step
//     is written to faults.jsonl. What else happens to the nodes is written to events.jsonl (events.go).
//  4. Final reads: when all faults are healed and the cluster has recovered, every key is read once more. If the
//     nodes must come to agree, that is repeated until they do (converges.go).
//  5. Verdict: the files are read back from disk, and [Judge] decides from them alone. The [Checker] of the workload
//     looks for violations, crashes.go for nodes that ended by themselves, power.go and coverage.go ask whether the run
//     could have found any, and decide.go combines them. The outcome is written to results.json.
//  6. Report: package report renders what is in the folder.
//
// Because the verdict depends only on files, `capsize check` can judge a run again and comes to the same result.
//
// # Where to add things
//
// A system goes into targets, a fault into nemesis, a datatype into workloads, an algorithm into checkers. Package
// harness imports none of them. To support a fault that needs something new of a node or a cluster, add an optional
// interface to optional.go, beside [Killer] and [Network].
//
// # Rules
//
//   - An error means that the harness failed. A [Verdict] means something about the system under test.
//   - The zero value is the safe answer: a verdict that was never set is [Unknown].
//   - An error that wraps [ErrNotApplied] means that the call had no effect. After any other error it may have had one.
//   - Every call into a target, a fault or a checker has a deadline. If it ignores the deadline, it is abandoned. If it
//     panics, that is an error.
//   - The seed determines the calls and the schedule of faults.
package harness
