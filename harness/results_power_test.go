package harness

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestPower(t *testing.T) {
	outcomes := map[string]Planted{
		StaleRead: Found, Duplicate: Missed, LostWrite: Unseen, Reordered: Impossible, "other": NotPlanted,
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
	power, want := verdict.Power(t.Context(), h), map[string]float64{StaleRead: 1, Duplicate: 0, LostWrite: 0}
	if !maps.Equal(power.InFaults, want) {
		t.Errorf("in faults %v would have been noticed, expected %v", power.InFaults, want)
	}
	if want[Reordered] = 0; !maps.Equal(power.Noticed, want) {
		t.Errorf("%v would have been noticed, expected %v", power.Noticed, want)
	}
	if a := power.Advice; len(a) != 3 || !strings.Contains(a[Duplicate], "more keys") || !strings.Contains(a[LostWrite], "fewer keys") {
		t.Errorf("advice: %q", a)
	}
	most := map[string]int{StaleRead: 100, Duplicate: 100, LostWrite: 100, Reordered: 1000, "other": 1000}
	if !maps.Equal(tried, most) {
		t.Errorf("tried %v, expected %v", tried, most)
	}
}
