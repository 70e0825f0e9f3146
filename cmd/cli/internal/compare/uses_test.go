package compare

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli/internal/runnertest"
	"github.com/capsize-dev/capsize/harness/plans"
)

func TestRequireAddsToAUse(t *testing.T) {
	for _, c := range []struct{ use, require, want string }{
		{"sessions", "", "read-your-writes,durable"},
		{"sessions", "available=50%", "read-your-writes,durable,available=50%"},
		{"sessions", "durable, linearizable,nothing", "read-your-writes,durable,linearizable"},
		{"", "durable", "durable"},
	} {
		_, trials := trialsOf(t, "raft", Options{Use: useNamed(c.use), Conditions: plans.Plan{Require: c.require}})
		if got := trials[0].plan.Require; got != c.want {
			t.Errorf("--for %q --require %q requires %q, want %q", c.use, c.require, got, c.want)
		}
	}
}

// Each further run must be accepted, and require the guarantees of the use but no performance.
func TestFurtherRunsOfAUse(t *testing.T) {
	const locks, money = "exclusive,fencing,expires", "snapshot-isolation,durable"
	for use, want := range map[string][]string{
		"locks": {"maximum load: " + locks, "a leader restart: " + locks, "power loss: " + locks, "clock skew: " + locks},
		"money": {"maximum load: " + money, "a leader restart: " + money, "power loss: " + money},
	} {
		m, trials := trialsOf(t, "postgres/sync", Options{Use: useNamed(use), Conditions: plans.Plan{Require: "recovery=5s"}})
		var got []string
		for _, trial := range trials[1:] {
			if _, err := m.runner.Resolve(trial.plan); err != nil {
				t.Errorf("%s, with %s: %v", use, trial.kind, err)
			}
			got = append(got, string(trial.kind)+": "+trial.plan.Require)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", use, got, want)
		}
	}
}

func TestThePlanOfLocksHasAShortRestart(t *testing.T) {
	all, err := runnertest.New(t).Parts.ReadMany([]string{"../../../../results/plans/locks.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range all {
		if p.Target == "postgres/sync" && p.Nemesis == "kill:leader" && p.FaultDuration == shortRestart {
			return
		}
	}
	t.Errorf("none of its %d tests restarts PostgreSQL for %v", len(all), shortRestart)
}
