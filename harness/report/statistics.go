package report

import (
	"math"
	"slices"
)

// alike reports whether the means of two samples differ by no more than their noise and the slack explain.
func alike(a, b []float64, slack float64) bool {
	if len(a) < 2 || len(b) < 2 {
		return false
	}
	noise := math.Sqrt(variance(a)/float64(len(a)) + variance(b)/float64(len(b)))
	return math.Abs(mean(a)-mean(b)) <= 2*noise+slack
}

func variance(values []float64) float64 {
	m, sum := mean(values), 0.0
	for _, v := range values {
		sum += (v - m) * (v - m)
	}
	return sum / float64(len(values)-1)
}

func mean(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum / float64(max(len(values), 1))
}

func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[len(values)/2]
}

// value returns 0 for nil.
func value(share *float64) float64 {
	if share == nil {
		return 0
	}
	return *share
}
