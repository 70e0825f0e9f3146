// Package linearizable checks whether the operations on each key are linearizable (Herlihy & Wing 1990).
//
// A [Datatype] is a sequential specification: it defines how an object behaves when its operations run one at a time.
// The fields Name, Ops, Init and Apply are enough to check histories. Package workloads contains the built-in datatypes
// and an example of a custom datatype.
//
// # How a key is checked
//
//   - Fast algorithms decide most counters, as well as registers, lists and queues in which each value is written only
//     once. A general search decides everything else. Package linear implements the algorithms and the search.
//   - If a linearization is found, it is replayed to verify it.
//   - If no linearization exists, the history is shrunk to a counterexample: a minimal set of operations that is not
//     linearizable either. Porcupine then rechecks the counterexample. If porcupine finds a linearization, the key is
//     reported as unknown instead of invalid.
//   - The counterexample gets an explanation and an anomaly name, either from [Vocabulary] or from the datatype.
//   - For a register, list or set that is not linearizable, an audit finds and classifies every anomalous operation. For
//     other datatypes, the only operations known to be anomalous are those marked in a counterexample.
//   - The verdict reports whether the history satisfies each weaker guarantee that linearizability includes, with a
//     finding for each guarantee that is broken. Sequential consistency is checked across all keys together.
//
// Keys are checked independently and in parallel, because linearizability is a local property: a history is linearizable
// if and only if the subhistory of each key is. If the check exceeds its time or memory limit, the remaining keys are
// reported as unknown. The verdict is also unknown if no operation observed any state, as in a history without reads.
//
// # Weaker guarantees
//
// For sequential and causal consistency, a process is a session, so a client that loses its session must continue as a new process.
// Read-your-writes and monotonic reads are checked for each key in real time, so a sequentially consistent history can break them. A
// failed write that takes effect breaks the guarantee of definite errors, but not sequential consistency.
//
// Causal consistency means causal convergence: the writes have one order that is consistent with causality, and each read returns the
// latest write that causally precedes it. Repeated values and deletes can leave it undecided.
//
// In a queue, a duplicate does not break durability, so that guarantee tests at-least-once delivery. Each indeterminate dequeue excuses
// one missing element, because it may have removed that element.
package linearizable
