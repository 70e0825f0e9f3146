package facts

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestFaultsWithoutEffectAreNamed(t *testing.T) {
	h := history.History{Strikes: []history.Strike{
		{Fault: "pause:one", State: history.Healed}, {Fault: "pause:one", State: history.Skipped},
		{Fault: "clock:one", State: history.Planned},
	}}
	want := "pause:one (it was not injected), clock:one (the load ended before the fault was due)"
	if names := ListIdle(Of(Record{History: h}).Idle().All); names != want {
		t.Errorf("%q", names)
	}
}
