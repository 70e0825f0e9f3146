// Package gen provides generators of operations, and functions that combine generators.
//
// A [harness.Generator] returns a worker's next operation, or reports that no operations remain. [Func] creates a generator
// from a function, [Of] from a list of operations, and [Repeat] from a single operation. [Mix] picks one of several
// generators at random for each operation, and [Seq] uses several generators in sequence. [Limit] stops a generator after
// a fixed number of operations. [Each] gives every worker a separate generator.
//
//	gen.Mix(gen.Weight(4, reads), writes)                          // four reads for every write
//	gen.Seq(gen.Limit(100, writes), gen.Limit(100, reads))         // writes first, then reads
//
// These generators take all their randomness from [harness.Ask], so a run's operations depend only on its seed. Most
// generators are stateful, so create them in the New function of a [harness.Workload], which is called once per run.
package gen
