package recovery

import (
	"math"

	"github.com/capsize-dev/capsize/harness/history"
)

const (
	// LargeShare is the part of the requests that must have got worse for a difference to count.
	LargeShare = 0.05
	// Significance is the probability below which such a difference is not put down to chance.
	Significance = 0.005
)

// share is how many of some samples had a property.
type share struct{ count, of int }

func shareOf(samples Samples, has func(*history.Pair) bool) share {
	s := share{of: len(samples)}
	for _, op := range samples {
		if has(op) {
			s.count++
		}
	}
	return s
}

func (s share) fraction() float64 { return float64(s.count) / float64(max(s.of, 1)) }

// isMost reports whether more than half of the samples have the property, and more than a stray one or two.
func (s share) isMost() bool { return 2*s.count > s.of && 2*s.count >= enoughSamples }

// hintsAtMore reports whether the share is above the usual one by more than two standard errors and a percent. With few samples and a
// usual share of 0, a single one is a hint.
func (s share) hintsAtMore(usual share) bool {
	p := usual.fraction()
	n := float64(s.of)
	variance := n * p * (1 - p) * (1 + n/float64(max(usual.of, 1)))
	return float64(s.count) > n*p+2*math.Sqrt(variance)+n/100
}

// isClearlyAbove reports whether the share is above the usual one by a large and significant amount. A few usual samples can make nothing
// significant, but they do show that the property was not the rule.
func (s share) isClearlyAbove(usual share) bool {
	isLarge := s.fraction() >= usual.fraction()+LargeShare
	return isLarge && (usual.count == 0 && s.isMost() || s.chanceGiven(usual) < Significance)
}

// chanceGiven is the one-sided p-value of Fisher's exact test: the probability that so few of all the marked samples are among the usual
// ones, if both come from the same population.
func (s share) chanceGiven(usual share) (p float64) {
	marked := s.count + usual.count
	all := s.of + usual.of
	for k := max(0, marked-s.of); k <= usual.count; k++ {
		p += math.Exp(logChoose(usual.of, k) + logChoose(s.of, marked-k) - logChoose(all, marked))
	}
	return p
}

func logChoose(n, k int) float64 { return logFactorial(n) - logFactorial(k) - logFactorial(n-k) }

func logFactorial(n int) float64 {
	value, _ := math.Lgamma(float64(n + 1))
	return value
}
