// Package clock skews the wall clock of other processes without changing the host's clock.
//
// Programs read the time through functions in the vDSO, which Linux maps into every process. This package copies a patch into the
// unused end of a process's copy of the vDSO, and redirects those functions to the patch (vdso.go). The patch calls the original
// function, and adds an offset and a drift when the caller reads the wall clock. The process is stopped only once, to install the
// patch (trace.go). Forked processes inherit the patch, and the package polls for programs that start later (shifter.go).
//
// The skew does not affect the kernel, the monotonic clock, file timestamps, or programs that make the system call directly.
//
// This package is compiled into cmd/capsize-node, so it imports no other capsize package.
package clock

import "time"

// Shift has the fields of harness.ClockShift.
type Shift struct {
	Offset time.Duration
	Drift  float64
}
