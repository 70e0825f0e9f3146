package nemesis

import (
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// The lanes for a project's own tests have only the faults that such tests expect: partitions, delays and pauses.
var testStyles = []serverStyle{
	{
		faults: []harness.Fault{Partition(Mixed), Partition(Mixed), Partition(One), Partition(LeaderOrOne), Partition(OneWay)},
		kinds:  2, durations: []float64{0.4, 1, 1.5, 4}, gaps: []float64{0.2, 0.6, 2},
	}, {
		faults: []harness.Fault{Slow(One, 20*time.Millisecond), Slow(One, 0), Slow(LeaderOrOne, 0), Slow(One, time.Second)},
		kinds:  2, durations: []float64{0.5, 2, 4}, gaps: []float64{0.3, 1},
	}, {
		faults: []harness.Fault{Pause(One), Pause(One), Pause(LeaderOrOne)},
		kinds:  2, durations: []float64{0.1, 0.4, 1, 1.5, 4}, gaps: []float64{0.2, 0.6, 2},
	},
}

// drawForTests keeps the recommended length of a run, because a driver may need all of it.
func (r *serverRun) drawForTests() harness.Test {
	recommended := r.about.Recommended
	r.drawn.TimeLimit = recommended.TimeLimit
	r.drawn.OpTimeout = recommended.OpTimeout
	r.drawn.Rate = recommended.Rate * draw(r.rng, []float64{0.5, 1, 3})
	r.drawn.Tuning = harness.DrawTuning(r.rng, harness.SettingsIn(r.given.Target, r.runtime), false)

	always := r.rng.IntN(len(testStyles))
	for i, style := range testStyles {
		if i == always || r.rng.IntN(3) > 0 {
			r.addLane(style)
		}
	}
	return r.drawn
}
