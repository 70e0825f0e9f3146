package recovery

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

const (
	healed   = 10 * time.Second
	interval = time.Second / 30
)

var browse = Stream{Node: "api", F: "browse"}

// load returns 30 requests per second, which succeed quickly unless a function changes them.
func load(until time.Duration, change func(*history.Pair)) Period {
	var ops []history.Pair
	for at := time.Duration(0); at < until; at += interval {
		op := history.Pair{Node: browse.Node, F: browse.F, Outcome: history.OK, Call: at, Return: at + 10*time.Millisecond, Form: "200 object .items .items.top .next?"}
		change(&op)
		ops = append(ops, op)
	}
	return Between(ops, 0, until)
}

func normOf(all Period) Norm { return NormOf(all.Between(0, 5*time.Second), []Stream{browse}, false) }

func assessEnd(all Period) Assessment { return normOf(all).Assess(all.Between(healed, all.To)) }

func TestFishersTestHasItsKnownValues(t *testing.T) {
	for _, c := range []struct {
		sample, usual share
		want          float64
	}{
		{share{3, 4}, share{1, 4}, 17.0 / 70},
		{share{4, 4}, share{0, 4}, 1.0 / 70},
		{share{0, 100}, share{5, 100}, 1},
	} {
		if got := c.sample.chanceGiven(c.usual); math.Abs(got-c.want) > 1e-9 {
			t.Errorf("%v given %v: got %g, want %g", c.sample, c.usual, got, c.want)
		}
	}
}

func TestAConstantRateOfErrorsIsNoDifference(t *testing.T) {
	for _, rate := range []float64{0.01, 0.05, 0.2, 0.6} {
		for seed := range uint64(25) {
			rng := rand.New(rand.NewPCG(seed, 1))
			all := load(140*time.Second, func(op *history.Pair) {
				if rng.Float64() < rate {
					op.Outcome = history.Fail
				}
			})
			if a := assessEnd(all); len(a.Lasting) > 0 {
				t.Errorf("rate %g, seed %d: %d of %d", rate, seed, len(a.Lasting[0].Deviant), len(a.Lasting[0].Samples))
			}
		}
	}
}

func TestRandomErrorsAfterAFaultRarelyPassByLuck(t *testing.T) {
	const seeds = 20
	lucky := 0
	for seed := range uint64(seeds) {
		rng := rand.New(rand.NewPCG(seed, 2))
		all := load(140*time.Second, func(op *history.Pair) {
			if op.Call > healed && rng.IntN(8) == 0 {
				op.Outcome = history.Fail
			}
		})
		if a := assessEnd(all); !a.HasOutage() {
			t.Errorf("seed %d: no outage", seed)
		}

		norm := normOf(all)
		for to := healed; to < healed+30*time.Second; to += 250 * time.Millisecond {
			if norm.Assess(all.Between(healed, to)).IsUsual {
				lucky++
				break
			}
		}
	}
	if lucky > 1 {
		t.Errorf("%d of %d runs looked usual at some time", lucky, seeds)
	}
}

func TestRareErrorsAreASlightDifferenceOnlyWhileTheyPersist(t *testing.T) {
	for until, persists := range map[time.Duration]bool{time.Hour: true, 50 * time.Second: false} {
		a := assessEnd(load(70*time.Second, func(op *history.Pair) {
			if op.Call > healed && op.Call < until && op.Call/interval%32 == 0 {
				op.Outcome = history.Fail
			}
		}))
		if len(a.Lasting) > 0 || len(a.Slight) > 0 != persists {
			t.Errorf("errors until %s: %d lasting and %d slight differences", until, len(a.Lasting), len(a.Slight))
		}
	}
}

func TestForms(t *testing.T) {
	for form, want := range map[string]formChange{
		"200 object .items .items.top .next":                sameForm,
		"200 object .items .items.top":                      sameForm,
		"200 object .items .items.top .next? .stale":        minorChange,
		"200 object .items? .next?":                         otherForm,
		"200 object .items .items.top .next? .errors error": otherForm,
		"202 object .items .items.top .next?":               otherForm,
		"200 object .items .items.new .items.top":           sameForm,
		"200 object .items .items.top? .next?":              minorChange,
		"200 object .items .next?":                          minorChange,
		"200 /maintenance markup":                           otherForm,
	} {
		a := assessEnd(load(time.Minute, func(op *history.Pair) {
			if op.Call > healed {
				op.Form = form
			}
		}))
		got := sameForm
		if len(a.Lasting) > 0 {
			got = map[bool]formChange{true: minorChange, false: otherForm}[a.Lasting[0].MayBeByDesign]
		}
		if got != want || a.IsUsual != (want == sameForm) {
			t.Errorf("%s: got change %d, want %d", form, got, want)
		}
	}
}

func TestFurtherFieldsDoNotMatterInAResponseThatThePlanMatches(t *testing.T) {
	for form, isUsual := range map[string]bool{"200 object .healthy .last_error .version matched": true, "200 object .healthy matched": false} {
		a := assessEnd(load(time.Minute, func(op *history.Pair) {
			op.Form = "200 object .healthy .version matched"
			if op.Call > healed {
				op.Form = form
			}
		}))
		if a.IsUsual != isUsual {
			t.Errorf("%s: usual: %t", form, a.IsUsual)
		}
	}
}

func TestALatencyThatGrowsWithTheDataIsUsual(t *testing.T) {
	all := load(3*time.Minute, func(op *history.Pair) { op.Return += op.Call / 200 })
	norm := normOf(all)
	last := all.Between(2*time.Minute, all.To)
	if a := norm.Assess(last); len(a.Lasting) != 1 || a.Lasting[0].Aspect != Latency {
		t.Errorf("against the baseline alone: %+v", a.Lasting)
	}
	if a := norm.DriftingTo(all.Between(90*time.Second, 100*time.Second)).Assess(last); !a.IsUsual {
		t.Error("it differs from the previous recovery")
	}
}

func TestTraffic(t *testing.T) {
	for name, c := range map[string]struct {
		before, after   []int64 // repeated
		isResponses     bool
		wantsDifference bool
	}{
		"steady":              {before: []int64{900, 1100}, after: []int64{500}},
		"stops":               {before: []int64{900, 1100}, after: []int64{20}, wantsDifference: true},
		"multiplies":          {before: []int64{900, 1100}, after: []int64{20_000}, wantsDifference: true},
		"responses that grow": {before: []int64{900, 1100}, after: []int64{20_000}, isResponses: true},
		"a periodic job":      {before: []int64{5000, 0, 0}, after: []int64{0}},
		"in batches":          {before: []int64{1000}, after: []int64{0, 0, 0, 4000}},
	} {
		all := load(140*time.Second, func(*history.Pair) {})
		bytes := slices.Concat(slices.Repeat(c.before, 10)[:10], slices.Repeat(c.after, 130)[:130])
		all.Links = []Link{{Route: Route{"api", "cache"}, CarriesRequests: !c.isResponses, Bytes: bytes}}
		if a := assessEnd(all); len(a.Lasting) > 0 != c.wantsDifference || a.IsUsual == c.wantsDifference {
			t.Errorf("%s: %+v", name, a)
		}
	}
}

func TestTrafficMayMoveToAnAlternative(t *testing.T) {
	east, west := Route{"api", "geo-east"}, Route{"api", "geo-west"}
	for takenOver, isUsual := range map[int64]bool{1000: true, 100: false} {
		all := load(140*time.Second, func(*history.Pair) {})
		levels := func(before, after int64) []int64 {
			return append(slices.Repeat([]int64{before}, 10), slices.Repeat([]int64{after}, 130)...)
		}
		all.Links = []Link{
			{Route: east, Alternatives: []Route{west}, Bytes: levels(1000, 0)},
			{Route: west, Alternatives: []Route{east}, Bytes: levels(0, takenOver)},
		}
		all.Links = all.Between(0, 5*time.Second).SteadyLinks()
		if a := assessEnd(all); a.IsUsual != isUsual {
			t.Errorf("%d bytes to the alternative: %+v", takenOver, a)
		}
	}
}

func TestALoadThatHasJustResumedShowsNothingLasting(t *testing.T) {
	all := load(5*time.Minute, func(op *history.Pair) {
		if op.Call > time.Minute {
			op.Outcome = history.Fail
		}
	})
	all.Ops = slices.DeleteFunc(all.Ops, func(op history.Pair) bool { return op.Call > 20*time.Second && op.Call < all.To-3*time.Second })
	if a := assessEnd(all); a.IsUsual || len(a.Lasting) > 0 {
		t.Errorf("usual: %t, lasting: %d", a.IsUsual, len(a.Lasting))
	}
}
