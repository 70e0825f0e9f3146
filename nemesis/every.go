package nemesis

import (
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// The default times of a [Rotation].
const (
	DefaultInterval = 5 * time.Second
	DefaultOn       = 3 * time.Second
)

// Rotation injects one fault after another in random order. It injects every fault once before it repeats any.
type Rotation struct {
	// Interval is the time from the start of one fault to the start of the next, varied by up to 30 percent. 0 means
	// DefaultInterval.
	Interval time.Duration
	// On is how long a fault lasts, varied by up to 30 percent. 0 means three fifths of Interval, or DefaultOn if that
	// is 0 too. A fault always ends before the next one starts.
	On     time.Duration
	Faults []harness.Fault
}

// Every returns a nemesis that injects one of the faults about every interval.
func Every(interval time.Duration, faults ...harness.Fault) Rotation {
	return Rotation{Interval: interval, Faults: faults}
}

// times returns the interval and the duration of a fault, with defaults and within limits.
func (r Rotation) times() (interval, on time.Duration) {
	const shortest, longest = 10 * time.Millisecond, 1000 * time.Hour
	switch interval, on = r.Interval, r.On; {
	case interval <= 0 && on <= 0:
		interval, on = DefaultInterval, DefaultOn
	case interval <= 0:
		on = min(on, longest)
		interval = max(DefaultInterval, on*5/3)
	case on <= 0:
		interval = min(interval, longest)
		on = interval * 3 / 5
	}
	interval = min(max(interval, shortest), longest)
	return interval, min(max(on, shortest/2), longest)
}

// Plan leaves time without faults at both ends of the load. The time before the first fault, between a half and a whole
// interval, is the baseline for comparison. The time after the last fault, about half an interval, shows the recovery.
//
// Every fault is planned at least once. If the load is too short for that, the faults come sooner than Interval and may be
// shorter than On.
func (r Rotation) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	interval, on := r.times()
	if len(r.Faults) == 0 || span <= 0 {
		return nil
	}
	at := min(interval/2+time.Duration(rng.Int64N(int64(interval/2))), span*3/10)
	end := span - min(span/10, interval/2)

	var strikes []harness.Strike
	var round []int
	for at < end {
		gap := jittered(rng, interval)
		last := min(jittered(rng, on), gap*9/10)
		if left := end - at; left < last {
			if len(strikes) > 0 && left < last/2 {
				break
			}
			last = left
		}
		if len(round) == 0 {
			round = rng.Perm(len(r.Faults))
		}
		strikes = append(strikes, harness.Strike{At: at, For: last, Fault: r.Faults[round[0]]})
		round = round[1:]
		at += gap
	}

	if len(strikes) < len(r.Faults) {
		return r.oneRound(rng, end)
	}
	return strikes
}

// oneRound plans each fault once, evenly spaced so that the last one is over before end.
func (r Rotation) oneRound(rng *rand.Rand, end time.Duration) []harness.Strike {
	_, on := r.times()
	// Half an interval before the first fault is the baseline. An interval needs at least 2 ns, for a fault and a gap.
	interval := max(2*end/time.Duration(2*len(r.Faults)+1), 2)
	longest := interval * 7 / 10

	strikes := make([]harness.Strike, len(r.Faults))
	for i, fault := range rng.Perm(len(r.Faults)) {
		strikes[i] = harness.Strike{
			At:    (interval-1)/2 + time.Duration(i)*interval,
			For:   min(jittered(rng, on), longest),
			Fault: r.Faults[fault],
		}
	}
	return strikes
}

// jittered returns a random duration between 70 and 130 percent of d.
func jittered(rng *rand.Rand, d time.Duration) time.Duration {
	return d*7/10 + time.Duration(rng.Int64N(int64(d*6/10)+1))
}
