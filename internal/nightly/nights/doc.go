// Package nights schedules the tests of an unattended nightly run and interprets their results.
//
// A [Cell] is a test that is repeated with successive seeds: one combination of target, workload, faults and settings. Each
// run is stored as a line in the nightly history (see [Read] and [Append]). Using only that history, a [Queue] chooses the
// next run, and [Judge] determines what has changed in the latest nightly run.
//
// Each outcome of a run has an [Identity], which does not depend on the sentences of a report. A known failure therefore stays known when
// a later release rewords its message. Only a crash without a message is identified by how the process ended, such as "exit code 1".
//
// # When a failure is fixed
//
// A night reports a [Fix] once, if the failure did not occur, and one of these conditions holds:
//
//   - So many runs have lacked it that chance is an unlikely explanation.
//   - All of its repeated seeds have passed in simulation, and the server has changed.
//
// An unrelated commit can change the timing of a simulation, so that the seeds of a rare bug pass. The bug is then reported as fixed, and
// later as returned. Accepting it in the plan avoids those failed nights.
package nights
