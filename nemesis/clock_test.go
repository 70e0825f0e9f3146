package nemesis

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestShiftsOfAClock(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for text, want := range map[string]harness.ClockShift{"+30s": {Offset: 30 * time.Second}, "-1h": {Offset: -time.Hour}, "+10%": {Drift: 0.1}} {
		s, err := parseSkew(text)
		if name := (clock{"one", s}).Name(); err != nil || s.draw(rng) != want || name != "clock:one:"+text {
			t.Errorf("%s is %s, %+v, %v", text, name, s, err)
		}
	}
	for _, text := range []string{"30", "+0s", "soon", "200%", "NaN%", "+999999h"} {
		if _, err := parseSkew(text); err == nil {
			t.Errorf("%s is taken for a shift", text)
		}
	}
	var low, high time.Duration
	for range 100 {
		offset := skew{upTo: time.Second}.draw(rng).Offset
		low, high = min(low, offset), max(high, offset)
	}
	if low < -time.Second || low >= 0 || high <= 0 || high > time.Second {
		t.Errorf("up to a second either way is from %v to %v", low, high)
	}
}
