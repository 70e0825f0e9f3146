// Package clock shifts the wall clock of other processes, and not that of the machine.
//
// Programs ask for the time with functions of the vDSO, which Linux puts into every process. This package copies some
// code into the unused end of a process's own copy, and makes those functions jump there (vdso.go). The code calls the
// old function, and adds an offset and a drift if the wall clock was asked for. Only that first change stops the
// process (trace.go). A fork inherits it, and programs that start later are looked for all the time (shifter.go).
//
// The kernel keeps the right time. So do the monotonic clock, the times of files, and programs that make the system
// call themselves. The package is a part of cmd/capsize-node, so it imports nothing else of capsize.
package clock

import "time"

// Shift has the fields of harness.ClockShift.
type Shift struct {
	Offset time.Duration
	Drift  float64
}
