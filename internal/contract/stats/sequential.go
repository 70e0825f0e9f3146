package stats

import "math"

// MaxExpected is the highest probability that a [SequentialTest] assumes. If it assumed 1, a single miss would end the test.
const MaxExpected = 0.95

const (
	// lowerRateFactor times the expected rate is the alternative hypothesis: a rate that is clearly lower.
	lowerRateFactor = 0.6
	// decisiveOdds is the likelihood ratio that ends a test. Odds of 19 to 1 correspond to an error rate of 5%.
	decisiveOdds = 19
	// baseRunLimit divided by the square of the expected rate is the number of runs after which a test gives up.
	baseRunLimit = 18
)

// SequentialTest is a sequential probability ratio test. It decides whether a violation recurs about as often as
// expected or clearly less often. Add runs one at a time until [SequentialTest.Result] reports a decision.
type SequentialTest struct {
	Rate             // the runs so far
	Expected float64 // the probability of a hit to compare with
}

// Result reports whether the rate is as high as expected, and whether there are enough runs to decide that.
func (t SequentialTest) Result() (asExpected, decided bool) {
	logOdds := t.logOdds()
	if math.Abs(logOdds) >= math.Log(decisiveOdds) {
		return logOdds > 0, true
	}

	// A rate between the two hypotheses could keep the test running forever, so it eventually counts as too low.
	runLimit := baseRunLimit / (t.Expected * t.Expected)
	return false, float64(t.Runs) >= runLimit
}

// RunsToAccept returns how many more runs, all of them hits, would show that the rate is as expected. It is at least 1.
func (t SequentialTest) RunsToAccept() int {
	hit, _ := t.weights()
	missing := math.Log(decisiveOdds) - t.logOdds()
	return max(1, int(math.Ceil(missing/hit)))
}

// logOdds returns the logarithm of the likelihood ratio in favor of the expected rate.
func (t SequentialTest) logOdds() float64 {
	hit, miss := t.weights()
	return float64(t.Hits)*hit + float64(t.Runs-t.Hits)*miss
}

// weights returns how much one hit and one miss add to logOdds.
func (t SequentialTest) weights() (hit, miss float64) {
	p := min(t.Expected, MaxExpected)
	hit = math.Log(1 / lowerRateFactor)
	miss = math.Log((1 - p) / (1 - lowerRateFactor*p))
	return hit, miss
}
