package record

import (
	"fmt"
	"time"
)

// Step is what became of one step of a scenario.
type Step struct {
	Text  string    `json:"text"`
	State StepState `json:"state"`
	// At and End are relative to [RunInfo].Origin. A fault without a duration ends here when it is in effect. A
	// repeated operation begins with its last attempt.
	At  time.Duration `json:"at_ns,omitempty"`
	End time.Duration `json:"end_ns,omitempty"`
	// Nodes are those that the step chose or acted on.
	Nodes []string `json:"nodes,omitempty"`
	// Outcome is the result in a few words, or why the step did not happen.
	Outcome string `json:"outcome,omitempty"`
	// Process is that of the step's last operation in the history. It is 0 for other steps.
	Process int `json:"process,omitempty"`
}

// StepState says how far a [Step] got.
type StepState string

// The states of a step.
const (
	StepNotReached StepState = "not reached"
	StepDone       StepState = "done"
	StepUnexpected StepState = "unexpected" // it was done, and its outcome did not match its pattern
	StepFailed     StepState = "failed"     // it did not happen as written
)

// Numbered returns how messages refer to the step at an index.
func (s Step) Numbered(index int) string { return fmt.Sprintf("step %d (%s)", index+1, s.Text) }

// IsScenario reports whether the run followed the steps of a scenario, instead of a random load.
func (info *RunInfo) IsScenario() bool { return len(info.Steps) > 0 }
