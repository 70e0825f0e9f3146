// This file converts between durations and the milliseconds in which results are stored.

package latency

import "time"

// Millis returns a duration in milliseconds, to the microsecond.
func Millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// FromMillis is the inverse of [Of].
func FromMillis(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }
