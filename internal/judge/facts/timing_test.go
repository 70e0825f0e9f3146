package facts

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
)

func TestOnlyARealRunBlamesTheHost(t *testing.T) {
	for runtime, want := range map[string]bool{record.NativeRuntime: true, record.VirtualRuntime: false} {
		reason := tooBusy(Record{Info: record.RunInfo{Runtime: runtime}}, new(0.95))
		if !strings.Contains(reason, "barely available") || strings.Contains(reason, "overloaded") != want {
			t.Errorf("in the %s runtime: %q", runtime, reason)
		}
	}
}

// An overloaded host stalls many times, which needs only one note.
func TestStandingStillOftenIsOneNote(t *testing.T) {
	still := func(at, length time.Duration) record.Event {
		return record.Event{Kind: record.Stalled, At: at, For: length}
	}
	got := Stalls([]record.Event{still(2*time.Second, time.Second), {Kind: record.NodeLeads}, still(9*time.Second, 5*time.Second)})
	if want := "capsize stalled 2 times, for up to 5 s; the first stall ended at 2.000 s"; got != want {
		t.Errorf("%q", got)
	}
}
