package nemesis

import (
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// hunt makes each leader fail soon after it was elected, mostly until there is another one. So the logs of the nodes end differently, and
// each of them leads again before the others have agreed.
type hunt struct{}

func (hunt) Plan(rng *rand.Rand, span time.Duration) (strikes []harness.Strike) {
	// From before the first message of the leader until after it has sent its old entries.
	within := []time.Duration{300 * time.Microsecond, 3 * time.Millisecond, 30 * time.Millisecond}
	soon := func() harness.Trigger {
		return harness.Trigger{After: time.Duration(rng.Int64N(int64(draw(rng, within)))), Who: "leader", What: "changes"}
	}
	faults := hunting
	if rng.IntN(3) > 0 {
		faults = faults[:1] // what it keeps in memory matters, too
	}

	// A strike may wait 3 s for an election, and a slow cluster then needs as long again to serve enough operations.
	const strikeCount = 15
	lasts := span / 28
	for i := range time.Duration(strikeCount) {
		at := (i + 1) * lasts
		s := harness.Strike{At: at, For: lasts, Until: soon(), Fault: draw(rng, faults), Optional: true}
		if len(strikes) > 0 { // the first leader was elected before the load
			s.When = soon()
		}
		strikes = append(strikes, s)
	}
	return strikes
}
