// Package history records what clients and faults did in a run, and reads histories from files. Every verdict is based
// on such a history alone.
//
// # Files
//
// During a run, two files are written line by line:
//
//   - history.jsonl has two lines for each operation, its invocation and its completion. Each is an [Op], written by a
//     [Recorder].
//   - faults.jsonl has a line for each change of a fault's state. Each is a [Strike], written by a [FaultRecorder].
//
// An operation looks like this; docs/files.md describes the fields:
//
//	{"i":412,"t":18234512,"p":3,"type":"invoke","f":"cas","k":"x","v":[3,5],"node":"n2"}
//	{"i":415,"t":19001187,"p":3,"type":"ok","f":"cas","k":"x","v":[3,5],"node":"n2","rev":77}
//
// If the process is killed, the last line may be incomplete. Readers ignore it.
//
// # Reading and writing
//
// [Read] returns a [History], in which each [Pair] is one operation with its invocation and completion. It reads the
// files of capsize and those of others (see [Formats]). If it had to guess or to leave something out, History.Notes
// says so. It also interprets values: keys in them, answers that say what was written, text that stands for a number
// (see [ReadOptions.Literal]). A history with an operation that it did not understand is [History.Unclear], and is not
// judged. [ReadJSONL] takes every value as it is. [Write] writes a history as JSON lines or as EDN.
//
// A file may have one line for each operation instead of two. Start and end times on that line are used, and the order
// of each process always is. What the file does not say about the order between processes shows in History.Order.
//
// In JSON and EDN of any origin, a field may have its name in Jepsen's files or the short one above: index, time,
// process, key, value and error are i, t, p, k, v and err. 12.0 is the number 12, and the index, the time and the
// process may be text. A file is refused if an operation lacks a field that it needs, or if its value may be in a field
// that is not understood.
//
// Files may come from anywhere, so reading is bounded: an operation can have 64 MB, a value can be nested 64 levels
// deep, and not much more memory is used than the history needs. An invalid file gives a [*ParseError] with the name,
// line and column, and with what was expected there.
//
// The package checks only that invocations and completions match, not that the history makes sense.
package history
