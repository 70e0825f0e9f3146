// Package history records the operations and faults of a run, and reads histories from files. Every verdict is computed
// from the history alone.
//
// # Files
//
// A run appends to two files, one line at a time:
//
//   - history.jsonl contains two lines per operation: its invocation and its completion. Each line is an [Op], written
//     by a [Recorder].
//   - faults.jsonl contains one line for every change in a fault's state. Each line is a [Strike], written by a
//     [FaultRecorder].
//
// The following two lines record one operation. [Op] describes the fields.
//
//	{"i":412,"t":18234512,"p":3,"type":"invoke","f":"cas","k":"x","v":[3,5],"node":"n2"}
//	{"i":415,"t":19001187,"p":3,"type":"ok","f":"cas","k":"x","v":[3,5],"node":"n2","rev":77}
//
// If the recording process is killed, the last line may be incomplete. Readers ignore an incomplete last line.
//
// # Reading and writing
//
// [Read] returns a [History], in which each [Pair] holds the invocation and completion of one operation. It accepts
// files from capsize and from other tools (see [Formats]), and lists everything that it guessed or ignored in
// History.Notes.
//
// Read also interprets values (see [ReadOptions.Literal]). For example, it extracts keys from [key value] pairs, takes
// a written value from the write's response, and treats a numeric string as a number. A guess never discards a part
// of a value. If Read cannot interpret an operation without doing so, it sets [History.Unclear], and the history is not
// checked. [ReadJSONL] does not interpret values. [Write] writes a history as JSON Lines or EDN.
//
// A file may contain one line per operation instead of two. The reader then uses the start and end times on each line,
// if present, and always preserves the order of operations within a process. History.Order reports how much is known
// about the order between processes.
//
// In any JSON or EDN file, a field may use either its Jepsen name (index, time, process, key, value, error) or the
// corresponding short name (i, t, p, k, v, err). The number 12.0 is read as 12, and the index, time and process may be
// strings. A file is rejected if an operation lacks a required field, or if its value might be in an unknown field.
//
// Files are treated as untrusted input. An operation is limited to 64 MB, a value is limited to 64 levels of nesting,
// and reading uses little more memory than the history itself. An invalid file produces a [*ParseError] that gives the
// file name, line and column, and says what was expected there.
//
// This package verifies that invocations and completions match. It does not check the history for consistency.
package history
