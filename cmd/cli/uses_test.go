package cli

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/report"
)

func TestRequireAddsToAUse(t *testing.T) {
	for _, c := range []struct{ use, require, want string }{
		{"sessions", "", "read-your-writes,durable"},
		{"sessions", "available=50%", "read-your-writes,durable,available=50%"},
		{"sessions", "durable, linearizable,nothing", "read-your-writes,durable,linearizable"},
		{"", "durable", "durable"},
	} {
		a, m := &app{catalogue: everything()}, usualComparison
		m.use.name, m.require = c.use, c.require
		if _, _, err := a.settle([]string{"raft"}, &m); err != nil || m.require != c.want {
			t.Errorf("--for %q --require %q requires %q, want %q (%v)", c.use, c.require, m.require, c.want, err)
		}
	}
}

// Each further run must be accepted, and require exactly the guarantees that its workload can check.
func TestFurtherRunsOfAUse(t *testing.T) {
	const locks = "exclusive,fencing,expires"
	for use, want := range map[string][]string{
		"locks": {"maximum load: " + locks, "power loss: ", "clock skew: " + locks, "a leader restart: " + locks},
		"money": {"maximum load: snapshot-isolation,durable", "power loss: durable"},
	} {
		a, m := &app{catalogue: everything()}, usualComparison
		m.use.name, m.require, m.runtime = use, "recovery=5s", "containers"
		if _, _, err := a.settle([]string{"postgres/sync"}, &m); err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, trial := range a.furtherTrials(m, &report.Compared{Target: "postgres/sync"}) {
			if _, _, err := a.resolve(trial.Plan); err != nil {
				t.Errorf("%s, with %s: %v", use, trial.kind, err)
			}
			got = append(got, string(trial.kind)+": "+trial.Plan.Require)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", use, got, want)
		}
	}
}

func TestThePlanOfLocksHasAShortRestart(t *testing.T) {
	a := &app{catalogue: everything()}
	all, err := a.parts().ReadMany([]string{"../../results/plans/locks.yaml"})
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
