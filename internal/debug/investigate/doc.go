// Package investigate replays a simulated run to find out why it failed.
//
// A [Request] asks for one of five things, and [Serve] carries it out: an explanation of a violation (capsize why),
// a replay under a debugger (capsize debug), a copy of the nodes' files (capsize files), futures that test a fix
// (capsize repro --futures), or a replay with more environment variables. Both are plain data, so that the command line
// can pass a request to the Go test that has created a run.
//
// An explanation comes from experiments. Each one is a full replay with a [replay.Order] that leaves the past unchanged:
//
//   - violation.go chooses the violation, by default that of the headline. That needs no replay.
//   - horizon.go decides how early the experiments can end.
//   - faults.go omits one fault at a time, first in one replay each, or for a failed recovery all but the last.
//   - moment.go bisects over time for the moment from which the futures fail.
//   - messages.go withholds each connection's messages, and bisects over those of a connection that matters.
//   - diagram.go selects what the run's page draws.
//
// Samples stop as soon as they have decided a question, regardless of the order in which concurrent replays finish. The same run and options
// therefore give the same explanation, unless a check or the whole analysis runs out of time.
//
// # Limits of an explanation
//
//   - The samples are small, and the significance level of 5% is not corrected for the number of experiments.
//   - Faults that began after the violation are omitted from every experiment, although they may cause another violation of its kind.
//   - If either of two messages is enough to cause the violation, neither is needed. The same applies if the sender retries a message.
//   - The decisive moment is when a random choice was made. The effect of that choice may come later.
//   - The requests of clients and the operations of disks are never tested.
package investigate
