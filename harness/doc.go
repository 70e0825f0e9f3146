// Package harness tests whether a distributed system keeps its consistency promises while nodes and networks fail. It starts a cluster, runs
// concurrent clients against it while injecting faults, records every operation, and checks the recorded history.
//
//	results, err := harness.Run(context.Background(), harness.Test{
//		Target:    target,
//		Runtime:   harness.VirtualRuntime,
//		Workload:  workloads.Register(),
//		Nemesis:   []harness.Nemesis{nemesis.Every(2*time.Second, nemesis.Partition(nemesis.Majority))},
//		Rate:      200,
//		TimeLimit: 3 * time.Second,
//		Out:       out,
//	})
//
// This partitions a simulated target, such as one of raft.Targets(), and stores the run in the directory out. results.Verdict says whether
// the system kept its promises. An error means that the harness failed. Package harness/harnesstest has the whole example.
//
// # Contracts
//
// A [Test] combines four parts, each of which users can implement:
//
//   - A [Target] starts a [Cluster] of [Node]s. Package targets has the built-in systems.
//   - A [Workload] generates operations, and sends them through a [Client]. Package workloads has one for each datatype.
//   - A [Fault] is one kind of failure, which a [Nemesis] schedules. Package nemesis has the built-in faults.
//   - A [Checker] finds the anomalies in a history. Package checkers has the algorithms.
//
// This package imports none of those packages. The contracts are in the files api_*.go. If a fault needs a new capability from a node or a
// cluster, add an optional interface to api_capabilities.go, next to [Killer] and [Network].
//
// # Related packages
//
//   - [consistency] defines checkers and the guarantees that they check.
//   - [record] defines the parts of the files that a run stores. This package has aliases for the names that a target,
//     a fault or a checker needs from both.
//   - harness/history defines recorded operations and the file formats for histories.
//   - harness/plans converts plan files to tests.
//   - harness/gen provides the generators that workloads are built from.
//   - harness/harnesstest runs tests from `go test`, and provides conformance tests for targets, faults and checkers.
//
// # Executing a run
//
// [Run] performs these steps (run_steps.go):
//
//  1. Start. The target starts the cluster (run_cluster.go).
//  2. Load. Workers take operations from the workload's [Generator] and send them (run_load.go). Every invocation and completion is
//     written to history.jsonl as it happens.
//  3. Faults. During the load, each fault is injected and healed at the planned times (run_lanes.go). Each step is written to
//     faults.jsonl, with the fault's effects. Elections, crashes and other events go to events.jsonl (run_events.go).
//     The target's invariants are evaluated between the faults (run_invariant_faults.go).
//     With a [Scenario], its steps make the operations and inject the faults instead (run_scenario.go).
//  4. Final reads. After all faults have healed and the cluster has recovered, every key is read again. If the system must converge, the
//     final reads are repeated until all nodes agree (run_finalreads.go).
//  5. Verdict. [Open] reads the files back, and [Judge] computes the [Results], which are written to results.json (run_finish.go).
//
// The verdict depends only on those files, so `capsize check` can recheck a run later. Package internal/judge describes its stages.
//
// # Deadlines after the load
//
// Counted from the end of the load, the faults must be healed after 15 s, the cluster must have recovered after 28 s, the last final
// read begins after 35 s, and the cluster is stopped after 45 s. The last three deadlines grow by twice [About].Failover. The recovery also
// gets twice the cluster's start time, and 5 more minutes in simulation. A step that ends late postpones the steps after it, and the
// deadlines begin again after a restart that a fault needs.
//
// An [Application] has longer deadlines. It must recover from each fault under load, within 60 s or more if it was slow to start, plus
// twice About.Failover. With 60 s, a lasting outage keeps its full load for 130 s. The load is then reduced to one request at a time,
// and the run waits for about six minutes in all, to tell a timer from a lasting failure. The final reads wait two minutes for missing
// writes, and three more while writes are still arriving.
//
// # What callers may rely on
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
