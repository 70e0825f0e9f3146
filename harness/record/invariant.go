package record

import (
	"cmp"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// InvariantFailure shows that a harness.Invariant did not hold. It has either the rows of a query or the exit code of a command.
type InvariantFailure struct {
	Node string `json:"node"`

	Columns  []string   `json:"columns,omitempty"`
	Rows     [][]string `json:"rows,omitempty"` // the first ones
	RowCount int        `json:"row_count,omitempty"`

	ExitCode    int    `json:"exit_code,omitempty"`
	Output      string `json:"output,omitempty"`       // its last lines
	OutputLines int    `json:"output_lines,omitempty"` // in all; if it is 0, the harness counts those of Output
}

// InvariantResult is what the evaluation of a harness.Invariant showed.
type InvariantResult struct {
	Name    string               `json:"name"`
	Text    string               `json:"text"`
	Verdict consistency.Validity `json:"verdict"`
	// Reason says why the verdict is Unknown, in words that can follow the name. It is "" if the run ended before a decision.
	Reason string `json:"reason,omitempty"`
	// Failure is that of the last evaluation, or one that a restart may have erased, or nil.
	Failure *InvariantFailure `json:"failure,omitempty"`
	// Waited is the time from the end of the load to the last evaluation. Between faults, it counts from when the load was stopped for that.
	Waited           time.Duration `json:"waited_ns,omitempty"`
	FailedBeforeLoad bool          `json:"failed_before_load,omitempty"`

	// These times are relative to [RunInfo].Origin. Each is 0 if there was none, and in the records of earlier releases.

	// PassedAt is when it last passed after the start of the load.
	PassedAt time.Duration `json:"passed_at_ns,omitempty"`
	// FailedAt is when the failure that made it Invalid was first seen.
	FailedAt time.Duration `json:"failed_at_ns,omitempty"`
	// RecoveredAt is when it passed after its longest failure without load, if that was a late recovery.
	RecoveredAt time.Duration `json:"recovered_at_ns,omitempty"`
}

// String describes the result in a sentence without a full stop.
func (r InvariantResult) String() string {
	subject := `the check "` + r.Name + `" `
	switch {
	case r.Verdict == consistency.Valid:
		return subject + "passed"
	case r.Verdict != consistency.Invalid:
		return subject + cmp.Or(r.Reason, "was not decided, because the run ended early")
	case r.Failure == nil:
		return subject + "failed"
	case r.Failure.RowCount > 0:
		return fmt.Sprintf("%sfailed with %s on %s", subject, prose.Counted(r.Failure.RowCount, "row"), r.Failure.Node)
	}
	return fmt.Sprintf("%sfailed with exit code %d on %s", subject, r.Failure.ExitCode, r.Failure.Node)
}
