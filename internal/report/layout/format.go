package layout

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Span formats a length of time, given in milliseconds.
func Span(ms float64) string { return prose.HowLong(Duration(ms)) }

// TimeAt formats a time, given in milliseconds since the start of the load.
func TimeAt(ms float64) string { return prose.At(Duration(ms)) }

// Percent formats a share of the time or of the answers that may be missing.
func Percent(share *float64) string {
	if share == nil {
		return "–"
	}
	return prose.Percent(*share)
}

// Milliseconds converts a duration to the unit of harness.Results.
func Milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// Duration converts milliseconds to a duration.
func Duration(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

// Coordinate formats a coordinate with at most one decimal.
func Coordinate(v float64) string {
	return strings.TrimSuffix(strconv.FormatFloat(v, 'f', 1, 64), ".0")
}

// RoundStep rounds x up to 1, 2 or 5 times a power of ten.
func RoundStep(x float64) float64 {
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

// PercentRoundedUp formats a positive fraction with two significant digits, so that a bound still holds.
func PercentRoundedUp(fraction float64) string {
	percent := 100 * max(fraction, 1e-9)
	decimals := max(1-math.Floor(math.Log10(percent)), 0)
	scale := math.Pow(10, decimals)
	return strconv.FormatFloat(math.Ceil(percent*scale)/scale, 'f', -1, 64) + "%"
}

// OrZero returns 0 for nil.
func OrZero(share *float64) float64 {
	if share == nil {
		return 0
	}
	return *share
}
