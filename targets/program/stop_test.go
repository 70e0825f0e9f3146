package program

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
)

func TestTheStopSignalOfAPlan(t *testing.T) {
	for _, c := range []struct {
		program, given, want string
		refused              bool
	}{
		{"./kv", "", "", false}, {"./kv", "quit", "SIGQUIT", false}, {"./kv", "SIGKILL", "", true},
		{"/opt/bin/postgres", "", "SIGINT", false}, {"postgres", "SIGTERM", "SIGTERM", false},
	} {
		got, err := stopSignalOf(plans.Plan{Run: plans.Command{c.program}, StopSignal: c.given})
		if got != c.want || (err != nil) != c.refused {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}
