package harness

import "time"

// RecoveryUnderLoad says how the recovery of an [Application] was tested. Times are relative to [RunInfo].Origin.
type RecoveryUnderLoad struct {
	// Timeout is how soon after a heal the application had to recover.
	Timeout time.Duration `json:"timeout_ns"`
	// ShowsWork is true if the workload's reads show which writes have been applied.
	ShowsWork bool `json:"shows_work,omitempty"`
	// Relieved is when the load was reduced to one request at a time, because the application had not recovered. It is 0 otherwise.
	Relieved time.Duration `json:"relieved_ns,omitempty"`
	// Resumed is when the load resumed after that, to show whether the application can sustain it without a fault. It is 0 if it did not.
	Resumed time.Duration `json:"resumed_ns,omitempty"`
}
