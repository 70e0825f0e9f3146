package cli

import (
	"slices"
	"testing"
)

func TestRequireAddsToAUse(t *testing.T) {
	for _, c := range []struct{ use, require, want string }{
		{"sessions", "", "read-your-writes,durable"},
		{"sessions", "available=50%", "read-your-writes,durable,available=50%"},
		{"sessions", "durable, linearizable,nothing", "read-your-writes,durable,linearizable"},
		{"", "durable", "durable"},
	} {
		_, trials := trialsOf(t, "raft --for="+c.use, "--require", c.require)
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
		a, trials := trialsOf(t, "postgres/sync --require recovery=5s --for "+use)
		var got []string
		for _, trial := range trials[1:] {
			if _, _, err := resolve(a, trial.plan); err != nil {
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
	a := &app{catalogue: everything()}
	all, err := a.runner().Parts.ReadMany([]string{"../../results/plans/locks.yaml"})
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
