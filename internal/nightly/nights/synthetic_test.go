package nights

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// search has the outcomes of a simulated swarm. Its other runs passed.
type search struct {
	target   string
	runs     int
	outcomes []some
}

// searches are those of docs/evidence/nights.md.
var searches = []search{
	{"etcd", 150, []some{
		times(1, "?few-operations"),
		times(1, "crash:no WAL:main", "no recovery"),
	}},
	{"nats-kv", 150, []some{
		times(2, "aborted read", "phantom read"),
		times(1, "aborted read"),
	}},
	{"nats-kv@2.10.17", 100, []some{
		times(21, "?no-recovery"),
		times(14, "no recovery"),
		times(3, "lost write"),
		times(2, "?few-operations"),
		times(2, "lost write", "lost update"),
		times(2, "lost write", "incompatible orders", "non-monotonic read"),
		times(1, "lost write", "reordered", "non-monotonic read"),
		times(1, "lost update"),
		times(1, "non-monotonic read"),
	}},
	{"raft", 500, []some{
		times(3, "?few-operations"),
		times(2, "?low-power"),
	}},
	{"redis", 30, []some{
		times(5, "crash:bad AOF:main"),
		times(1, "?low-power"),
		times(1, "crash:bad AOF:main", "no recovery"),
	}},
	{"zookeeper", 30, []some{
		times(2, "lost write", "incompatible orders", "missed own write", "non-monotonic read"),
		times(1, "lost write", "missed own write", "non-monotonic read"),
	}},
}

// runsPerNight is the number of runs that each target has in a synthetic night.
const runsPerNight = 300

// draw returns a night of a search. The runs with the outcome called more are five times as frequent as they were.
func (s search) draw(rng *rand.Rand, night int, more string, extra ...some) []Run {
	drawn := make([]some, len(s.outcomes))
	for range runsPerNight {
		at := rng.IntN(s.runs)
		for i, o := range s.outcomes {
			if slices.Contains(o.names, more) {
				o.runs *= 5
			}
			if at -= o.runs; at < 0 {
				drawn[i] = times(drawn[i].runs+1, o.names...)
				break
			}
		}
	}
	return with(nightOf(night, runsPerNight, append(extra, drawn...)...), func(r *Run) { r.Cell, r.Target = s.target, s.target })
}

// rateOf returns the fraction of the runs that have an outcome.
func (s search) rateOf(name string) float64 {
	hits := 0
	for _, o := range s.outcomes {
		if slices.Contains(o.names, name) {
			hits += o.runs
		}
	}
	return float64(hits) / float64(s.runs)
}

// TestSyntheticNights follows teams that test all targets each night for four weeks. From the second week on, it judges each night as it
// was drawn, with one run that has a new crash, and with one outcome five times as frequent.
func TestSyntheticNights(t *testing.T) {
	testtier.Slow(t)
	const firstWeek, nightsPerTeam = 7, 20
	rng := rand.New(rand.NewPCG(1, 0))
	var unchanged, newCrash stats.Rate
	fivefold := map[string]*stats.Rate{"below 1%": {}, "1% to 3%": {}, "above 3%": {}}

	for range testtier.Sweep(2, 50) {
		var history []Run
		for night := range firstWeek + nightsPerTeam {
			tonight := make([][]Run, len(searches))
			for i, s := range searches {
				tonight[i] = s.draw(rng, night, "")
			}
			isRed := func(target int, runs []Run) bool {
				changed := slices.Clone(tonight)
				changed[target] = runs
				return judge(State{Name: nameOf(night)}, slices.Concat(history, slices.Concat(changed...))).Exit != exitcode.Valid
			}

			if night >= firstWeek {
				i := rng.IntN(len(searches))
				s := searches[i]
				unchanged.Add(isRed(i, tonight[i]))
				newCrash.Add(isRed(i, s.draw(rng, night, "", times(1, "crash:a new message:main"))))

				more := s.outcomes[rng.IntN(len(s.outcomes))].names[0]
				fivefold[bandOf(s.rateOf(more))].Add(isRed(i, s.draw(rng, night, more)))
			}
			history = append(history, Shorten(slices.Concat(tonight...), "")...)
		}
	}

	t.Logf("red without a change: %s\nwith a new crash: %s\nwith a fivefold rate, by the usual rate: %v", unchanged, newCrash, fivefold)
	if unchanged.Fraction() >= testtier.Sweep(0.06, 0.02) || newCrash.Hits < newCrash.Runs || fivefold["above 3%"].Fraction() < 0.95 {
		t.Error("too many nights are red without a change, or too few with one")
	}
}

func bandOf(rate float64) string {
	switch {
	case rate < 0.01:
		return "below 1%"
	case rate <= 0.03:
		return "1% to 3%"
	}
	return "above 3%"
}

// TestSyntheticReturnOfAFixedBug adds a bug to one target, which occurs in a team's first week, is absent for three, and then returns in 1% of
// the runs. The server's version does not change, so only the rates can show the fix.
func TestSyntheticReturnOfAFixedBug(t *testing.T) {
	testtier.Slow(t)
	const fixedAt, returnsAt, nightsPerTeam = 7, 28, 33
	rng := rand.New(rand.NewPCG(2, 0))
	var unchanged, returned stats.Rate

	for team := range testtier.Sweep(2, 60) {
		var history []Run
		hasReturned := false
		for night := range nightsPerTeam {
			percent := 0
			if night < fixedAt {
				percent = []int{1, 3, 10}[team%3]
			} else if night >= returnsAt {
				percent = 1
			}
			bug := times(0, "duplicate")
			for range runsPerNight {
				if rng.IntN(100) < percent {
					bug.runs++
				}
			}
			tonight := searches[0].draw(rng, night, "", bug)
			for _, s := range searches[1:] {
				tonight = append(tonight, s.draw(rng, night, "")...)
			}

			if night >= fixedAt {
				n := judge(State{Name: nameOf(night)}, slices.Concat(history, tonight))
				if bug.runs > 0 && !hasReturned {
					hasReturned = true
					returned.Add(n.Exit == exitcode.Violation && slices.ContainsFunc(n.New, func(f Failure) bool { return f.Identity == "duplicate" }))
				} else {
					unchanged.Add(n.Exit != exitcode.Valid)
				}
			}
			history = append(history, Shorten(tonight, "")...)
		}
	}

	t.Logf("red without a change: %s\nin the first night that has the bug again: %s", unchanged, returned)
	if unchanged.Fraction() > testtier.Sweep(0.06, 0.02) || returned.Fraction() < 1 {
		t.Error("too many nights are red without a change, or a return is not")
	}
}
