// Package linearizable checks whether the operations on each key are linearizable (Herlihy & Wing 1990).
//
// A [Datatype] is a sequential specification: it says what an object does when its operations run one at a time. Name,
// Ops, Init and Apply are enough to check histories. The datatypes of capsize are in package workloads, which also has
// an example of another one.
//
// # How a key is checked
//
//   - Registers, lists and queues whose values are each written once are decided by a fast algorithm, and most
//     counters. Everything else is decided by a search. All of these are in package linear.
//   - An order that proves a key linearizable is replayed.
//   - If there is no such order, the history is shrunk to a counterexample: as few operations as possible that have no
//     order either. Porcupine checks it again: if it finds an order, the key is unknown instead of invalid.
//   - The counterexample gets a name from [Vocabulary], or from the datatype, and an explanation.
//   - Of a register, list or set that is not linearizable, an audit finds every operation that was wrong, and says how.
//     Of other datatypes only the operation is known that is marked in the counterexample.
//   - The verdict says of each guarantee that linearizable includes whether the history has it. If not, a finding
//     proves it. Sequential consistency is decided for all keys together.
//
// Keys are checked independently and in parallel, because a history is linearizable if and only if each key is. A check
// that takes too much time or memory is unknown for the keys that are left. So is a history in which no operation
// returned anything, such as one without reads.
package linearizable
