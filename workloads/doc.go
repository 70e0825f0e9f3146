// Package workloads defines what clients do to a cluster and which results are correct. It has one file for each
// datatype that capsize can test:
//
//   - [Register]: read, write and compare-and-set single values.
//   - [RegisterOnce]: like Register, but each register is written once, which exposes every lost write.
//   - [RegisterDeletes]: registers are written once and deleted later, which exposes deleted values that return.
//   - [Append]: append to lists and read them.
//   - [Set]: add elements to sets and read whole sets, especially after the last heal.
//   - [MemberSet]: add, remove and look up individual set elements.
//   - [Queue] and [UnorderedQueue]: enqueue and dequeue values.
//   - [Lock] and [FencedLock]: acquire and release locks, without and with fencing tokens.
//   - [Lease]: acquire locks that expire.
//   - [Counter]: increment counters and read them.
//   - [ListAppend] and [RWRegister]: run transactions over several lists or registers.
//   - [Bank]: transfer money between accounts and read all balances.
//   - [LongFork]: write each key once and read the keys in groups.
//   - [GSet], [GCounter] and [Broadcast]: add to one eventually consistent object, as in Maelstrom.
//   - [UniqueIDs]: generate IDs.
//   - [Log] and [Watch]: append to ordered logs and subscribe to them, without and with deletes.
//   - [Requests]: send only the named requests of an application.
//
// # Adding a datatype
//
// A new datatype needs one file in this package and one line in all.go. If you define it in your own module, pass both
// its workload and its model to cli.Main. The file queue.go is a good example. From top to bottom, a file contains:
//
//   - The client interface, with one to three methods. A target's client only has to implement these methods; it does
//     not need to import this package.
//   - The workload, which generates operations and invokes them on a client.
//   - The linearizable.Datatype, a sequential specification of the operations. The specification alone is enough to
//     check histories, as the example shows. Its optional functions shorten counterexamples and name the anomalies.
//
// If a client method returns an error that wraps harness.ErrNotApplied, the operation definitely had no effect. Any other
// error makes the operation indeterminate. A read that returns an error is always recorded as failed, because reads have
// no effect.
//
// # Design rules
//
// Workloads follow these rules so that their histories are conclusive and quick to check:
//
//   - Written values are unique within a run, or each key is written only once, so every read identifies the write that
//     it observed.
//   - Only a few keys are in use at a time, so operations on a key are concurrent. A key is retired after at most a few
//     hundred operations. This keeps each key cheap to check, and limits how long an indeterminate operation matters.
//   - The n-th operation of a run depends only on the seed (and, for locks, on the worker that invokes it).
//   - The final reads cover every key of the run. The most recent keys are read from every node. Older keys are read
//     from as many nodes as a limit on the total number of reads allows.
//
// [Log] and [Watch] are exceptions: they keep their keys, so that subscriptions outlast faults, and they learn offsets from responses.
//
// A workload is a struct, so you can replace any of its fields:
//
//	w := workloads.Set()
//	w.Checker = myChecker
package workloads
