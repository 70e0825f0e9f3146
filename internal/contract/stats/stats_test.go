package stats

import (
	"math/rand/v2"
	"testing"
)

// The expected intervals come from R's binom.test.
func TestRateHasAnExactInterval(t *testing.T) {
	for rate, want := range map[Rate]string{
		{7, 50}:     "7 of 50 runs (6–27%)",
		{0, 20}:     "0 of 20 runs (0–17%)",
		{20, 20}:    "20 of 20 runs (83–100%)",
		{1, 1}:      "1 of 1 run (2–100%)",
		{0, 0}:      "0 of 0 runs (0–100%)",
		{500, 1000}: "500 of 1,000 runs (47–53%)",
		{19, 20}:    "19 of 20 runs (75–99.9%)",
	} {
		if got := rate.String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestRunsToRuleOut(t *testing.T) {
	for rate, want := range map[Rate]int{{7, 50}: 20, {1, 2}: 5, {20, 20}: 1, {1, 1}: 5, {1, 100}: 299} {
		if got := rate.RunsToRuleOut(); got != want {
			t.Errorf("%v: got %d runs, want %d", rate, got, want)
		}
	}
}

func TestSequentialTestIsAccurateAndShort(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, c := range []struct {
		expected, actual float64
		want             bool
		maxAverageRuns   float64
	}{
		{0.95, 0.95, true, 9},
		{0.95, 0.5, false, 6},
		{0.95, 0, false, 2},
		{0.3, 0.3, true, 70},
		{0.3, 0.95, true, 9},
		{0.3, 0, false, 25},
	} {
		const trials = 1000
		var correct, runs int
		for range trials {
			test := SequentialTest{Expected: c.expected}
			got, decided := test.Result()
			for !decided {
				if test.RunsToAccept() < 1 {
					t.Fatalf("%+v is undecided but needs no more runs", test)
				}
				test.Add(rng.Float64() < c.actual)
				got, decided = test.Result()
			}
			if got == c.want {
				correct++
			}
			runs += test.Runs
		}

		average := float64(runs) / trials
		if correct < trials*9/10 || average > c.maxAverageRuns {
			t.Errorf("expected rate %v, actual rate %v: correct in %d of %d trials, after %.1f runs on average",
				c.expected, c.actual, correct, trials, average)
		}
	}
}

func TestExceeds(t *testing.T) {
	// The comments have the one-sided p-values of Fisher's exact test.
	for _, c := range []struct {
		rate, other Rate
		want        bool
	}{
		{Rate{4, 4}, Rate{0, 4}, true},     // 1/70
		{Rate{3, 4}, Rate{0, 4}, false},    // 1/14
		{Rate{4, 10}, Rate{0, 10}, true},   // 0.043
		{Rate{3, 10}, Rate{0, 10}, false},  // 0.105
		{Rate{10, 10}, Rate{5, 10}, true},  // 0.016
		{Rate{0, 10}, Rate{10, 10}, false}, // 1
		{Rate{10, 10}, Rate{}, false},
		{Rate{}, Rate{0, 20}, false},
	} {
		if got := c.rate.Exceeds(c.other); got != c.want {
			t.Errorf("%+v exceeds %+v: %v", c.rate, c.other, got)
		}
	}
}
