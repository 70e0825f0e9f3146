// Package nights schedules the tests of an unattended nightly run and interprets their results.
//
// A [Cell] is a test that is repeated with successive seeds: one combination of target, workload, faults and settings. Each
// run is stored as a line in the nightly history (see [Read] and [Append]). Using only that history, a [Queue] chooses the
// next run, and [Judge] determines what has changed in the latest nightly run.
//
// Each outcome of a run has an [Identity], which does not depend on the sentences of a report. A known failure therefore stays known when
// a later release rewords its message. Only a crash without a message is identified by how the process ended, such as "exit code 1".
package nights
