package harness

import (
	"context"
	"time"
)

// Invariant is a rule of the system's own, which must hold once its work has settled after the load. Plans and reports call it a check.
type Invariant struct {
	Name string
	Text string // the query or the command, for reports
	// Evaluate returns nil if the rule holds now, and an error if it cannot tell. It is called before the load and repeatedly after it,
	// so it must not change the system.
	Evaluate func(context.Context, Cluster) (*InvariantFailure, error)
}

// InvariantFailure shows that an [Invariant] did not hold. It has either the rows of a query or the exit code of a command.
type InvariantFailure struct {
	Node string `json:"node"`

	Columns  []string   `json:"columns,omitempty"`
	Rows     [][]string `json:"rows,omitempty"` // the first ones
	RowCount int        `json:"row_count,omitempty"`

	ExitCode    int    `json:"exit_code,omitempty"`
	Output      string `json:"output,omitempty"`       // its last lines
	OutputLines int    `json:"output_lines,omitempty"` // in all; the harness counts them
}

// InvariantResult is what the evaluation of an [Invariant] showed.
type InvariantResult struct {
	Name    string   `json:"name"`
	Text    string   `json:"text"`
	Verdict Validity `json:"verdict"`
	// Reason says why the verdict is Unknown, in words that can follow the name. It is "" if the run ended before a decision.
	Reason string `json:"reason,omitempty"`
	// Failure is that of the last evaluation, or nil.
	Failure *InvariantFailure `json:"failure,omitempty"`
	// Waited is the time from the end of the load to the last evaluation.
	Waited           time.Duration `json:"waited_ns,omitempty"`
	FailedBeforeLoad bool          `json:"failed_before_load,omitempty"`
}
