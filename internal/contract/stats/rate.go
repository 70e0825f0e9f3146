// Package stats estimates how often a violation recurs.
//
// A [Rate] counts the runs that reproduced a violation and gives a confidence interval. A [SequentialTest] decides, with
// as few runs as possible, whether a rate is about as high as expected.
package stats

import (
	"fmt"
	"math"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// errorRate is the accepted probability of a wrong conclusion. It corresponds to 95% confidence.
const errorRate = 0.05

// Rate counts how many runs reproduced a violation.
type Rate struct {
	Hits int `json:"hits"` // runs that reproduced the violation
	Runs int `json:"runs"` // all runs, including the hits
}

// Add counts one run.
func (r *Rate) Add(hit bool) {
	r.Runs++
	if hit {
		r.Hits++
	}
}

// String formats the rate with its confidence interval, as in "7 of 50 runs (6–27%)".
func (r Rate) String() string {
	low, high := r.Interval()
	return fmt.Sprintf("%s of %s (%s–%s)", prose.Number(r.Hits), prose.Counted(r.Runs, "run"),
		strings.TrimSuffix(prose.Percent(low), "%"), prose.Percent(high))
}

// Fraction returns the observed fraction of hits, or 0 if there are no runs.
func (r Rate) Fraction() float64 {
	return float64(r.Hits) / float64(max(r.Runs, 1))
}

// Estimate returns the probability of a hit. Unlike Fraction, it is never 0 or 1, because a few runs cannot prove either.
func (r Rate) Estimate() float64 {
	return (float64(r.Hits) + 0.5) / float64(r.Runs+1)
}

// Interval returns the exact (Clopper–Pearson) 95% confidence interval for the probability of a hit.
func (r Rate) Interval() (low, high float64) {
	const tail = errorRate / 2
	if r.Hits > 0 {
		low = bisect(func(p float64) bool { return 1-binomialCDF(r.Hits-1, r.Runs, p) < tail })
	}

	high = 1
	if r.Hits < r.Runs {
		high = bisect(func(p float64) bool { return binomialCDF(r.Hits, r.Runs, p) > tail })
	}
	return low, high
}

// UpperBound returns the probability of a hit that is not exceeded, with 95% confidence.
func (r Rate) UpperBound() float64 {
	if r.Hits >= r.Runs {
		return 1
	}
	return bisect(func(p float64) bool { return binomialCDF(r.Hits, r.Runs, p) > errorRate })
}

// RunsToRuleOut returns how many consecutive runs must pass to show, with 95% confidence, that a violation with this
// rate is gone. The rate must have at least one hit.
func (r Rate) RunsToRuleOut() int {
	// A violation that recurred in every run so far may still skip a run, so assume one miss.
	if r.Hits == r.Runs {
		r.Runs++
	}
	return int(math.Ceil(math.Log(errorRate) / math.Log1p(-r.Fraction())))
}

// Exceeds reports whether the rate is higher than another one with 95% confidence, by Fisher's exact test.
func (r Rate) Exceeds(other Rate) bool {
	return r.ChanceAgainst(other) < errorRate-1e-9 // rounding must not decide a tie
}

// ChanceAgainst returns the probability that at least r.Hits of all hits are among the runs of r, if both rates are equal. That is Fisher's
// exact test, one-sided.
func (r Rate) ChanceAgainst(other Rate) float64 {
	hits := r.Hits + other.Hits
	runs := r.Runs + other.Runs

	chance := 0.0
	for own := max(r.Hits, hits-other.Runs); own <= min(hits, r.Runs); own++ {
		chance += math.Exp(LogChoose(r.Runs, own) + LogChoose(other.Runs, hits-own) - LogChoose(runs, hits))
	}
	return min(chance, 1)
}

// LogChoose returns the logarithm of the binomial coefficient.
func LogChoose(n, k int) float64 { return logFactorial(n) - logFactorial(k) - logFactorial(n-k) }

func logFactorial(n int) float64 {
	value, _ := math.Lgamma(float64(n) + 1)
	return value
}

// bisect returns the largest probability for which holds is true. holds must be true below that value and false above it.
func bisect(holds func(p float64) bool) float64 {
	low := 0.0
	high := 1.0
	for range 50 {
		middle := (low + high) / 2
		if holds(middle) {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}

// binomialCDF returns the probability of at most k hits in n runs, if each run hits with probability p. p must be
// strictly between 0 and 1.
func binomialCDF(k, n int, p float64) float64 {
	sum := 0.0
	for i := range k + 1 {
		// Logarithms keep the binomial coefficient from overflowing.
		sum += math.Exp(LogChoose(n, i) + float64(i)*math.Log(p) + float64(n-i)*math.Log1p(-p))
	}
	return sum
}
