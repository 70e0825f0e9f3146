package harness

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

func TestPower(t *testing.T) {
	outcomes := map[string]Planted{
		consistency.StaleRead: Found, consistency.Duplicate: Missed, consistency.LostWrite: Unseen, consistency.Reordered: Impossible, "other": NotPlanted,
	}
	tried := map[string]int{}
	verdict := Verdict{Plant: func(int) (all []Violation) {
		for kind, outcome := range outcomes {
			all = append(all, Violation{Kind: kind, Try: func() Planted { tried[kind]++; return outcome }})
		}
		return all
	}}
	var h history.History
	for i := range 5000 {
		call(&h, "look", "n1", time.Duration(i)*time.Millisecond, time.Duration(i+1)*time.Millisecond, history.OK)
	}
	struckBetween(&h, time.Second, 2*time.Second)
	power, want := verdict.Power(t.Context(), h), map[string]float64{consistency.StaleRead: 1, consistency.Duplicate: 0, consistency.LostWrite: 0}
	if !maps.Equal(power.InFaults, want) {
		t.Errorf("in faults %v would have been noticed, expected %v", power.InFaults, want)
	}
	if want[consistency.Reordered] = 0; !maps.Equal(power.Noticed, want) {
		t.Errorf("%v would have been noticed, expected %v", power.Noticed, want)
	}
	if a := power.Advice; len(a) != 3 || !strings.Contains(a[consistency.Duplicate], "more keys") || !strings.Contains(a[consistency.LostWrite], "fewer keys") {
		t.Errorf("advice: %q", a)
	}
	most := map[string]int{consistency.StaleRead: 100, consistency.Duplicate: 100, consistency.LostWrite: 100, consistency.Reordered: 1000, "other": 1000}
	if !maps.Equal(tried, most) {
		t.Errorf("tried %v, expected %v", tried, most)
	}
}
