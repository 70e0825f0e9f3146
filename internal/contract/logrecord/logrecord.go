// Package logrecord has what the workloads of logs and their clients must agree on.
package logrecord

import "math"

// Progress is the value that makes a polled record a progress notification. No client writes it.
const Progress = math.MinInt64

// The operations for which a server may have to prepare more than its logs.
const (
	AppendAll = "append-all"
	Commit    = "commit"
)
