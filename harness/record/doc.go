// Package record defines the parts of the files in a run's directory.
//
// [RunInfo] is run.json, and an [Event] is a line of events.jsonl. A [Finding], a [Check], a [FaultResult] and a [CoverageRule] are parts
// of results.json. Package history defines the operations and the faults.
//
// A JSON key that ends in _ns or _ms is a duration, or a time since the start of the load. Times during the startup are negative.
//
// The JSON keys of these types never change their meaning. Package harness reads and writes the files, and has aliases for these names.
package record
