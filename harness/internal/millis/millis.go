// Package millis converts between durations and the milliseconds in which results are stored.
package millis

import "time"

// Of returns a duration in milliseconds, to the microsecond.
func Of(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// Duration is the inverse of [Of].
func Duration(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }
