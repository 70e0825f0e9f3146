// Package capsize is the root of a test harness for distributed systems. capsize starts a cluster, runs concurrent clients, injects
// faults, records every operation, and checks that history against the guarantees that the system promises.
//
// The command is cmd/capsize, and its manual is in the directory docs. Programs import the packages that this overview lists.
//
// # Running a test
//
// A test combines a target (the system), a workload (the operations and their specification) and a nemesis (the schedule of faults).
//
//   - [github.com/capsize-dev/capsize/harness/harnesstest] runs a test or a plan file from "go test". Start there.
//   - [github.com/capsize-dev/capsize/harness] runs a test from any program, and defines the interfaces of all its parts.
//   - [github.com/capsize-dev/capsize/harness/plans] converts plan files to tests.
//
// An error means that the harness failed. What the system under test did wrong is a finding in the results.
//
// # The parts of a test
//
//   - [github.com/capsize-dev/capsize/targets] lists the built-in systems, and describes the runtimes in which nodes run: local
//     processes, Linux namespaces, containers and deterministic simulation.
//   - [github.com/capsize-dev/capsize/workloads] has the workloads, each with the interface that a client must implement.
//   - [github.com/capsize-dev/capsize/nemesis] has the faults and their schedules.
//   - [github.com/capsize-dev/capsize/checkers] describes the algorithms that check histories.
//
// # Reading results
//
// [github.com/capsize-dev/capsize/harness/history] reads and writes histories, including Jepsen's, and
// [github.com/capsize-dev/capsize/harness/record] defines the other files of a run.
//
// # Extending the command
//
// [github.com/capsize-dev/capsize/cmd/cli] is the whole command line. Call it from your own main function to add targets, workloads
// and faults, as docs/extend.md shows.
package capsize
