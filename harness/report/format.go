package report

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// span formats a length of time, given in milliseconds.
func span(ms float64) string { return harness.HowLong(duration(ms)) }

// timeAt formats a time, given in milliseconds since the start of the load.
func timeAt(ms float64) string { return harness.At(duration(ms)) }

// percent formats a share of the time or of the answers that may be missing.
func percent(share *float64) string {
	if share == nil {
		return "–"
	}
	return harness.Percent(*share)
}

// milliseconds converts a duration to the unit of harness.Results, and duration converts it back.
func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
func duration(ms float64) time.Duration    { return time.Duration(ms * float64(time.Millisecond)) }

// num formats a coordinate with at most one decimal.
func num(v float64) string { return strings.TrimSuffix(strconv.FormatFloat(v, 'f', 1, 64), ".0") }

// roundStep rounds x up to 1, 2 or 5 times a power of ten.
func roundStep(x float64) float64 {
	if x <= 0 {
		return 1
	}
	power := math.Pow(10, math.Floor(math.Log10(x)))
	for _, m := range []float64{1, 2, 5} {
		if m*power >= x*(1-1e-9) {
			return m * power
		}
	}
	return 10 * power
}
