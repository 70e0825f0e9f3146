package runreport

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/host/store"
)

func TestAnEarlierSwarmIsRepeatedFromItsPlan(t *testing.T) {
	res := harness.Results{Dir: t.TempDir(), Repro: "capsize run raft --nemesis swarm --seed 2"}
	earlier := harness.RunInfo{Nemesis: faultname.Swarm}
	if got := againCommand(res, earlier); got != res.Repro {
		t.Errorf("without a plan: %s", got)
	}

	if err := (store.Folder{Dir: res.Dir}).WriteFile(store.ReproFile, []byte("target: raft\n")); err != nil {
		t.Fatal(err)
	}
	if got, want := againCommand(res, earlier), PlanCommand(res.Dir, earlier).String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for name, info := range map[string]harness.RunInfo{
		"a present swarm": {Nemesis: faultname.Swarm, SwarmVersion: faultname.SwarmVersion},
		"other faults":    {Nemesis: "kill"},
		"a Go test":       {Nemesis: faultname.Swarm, GoTest: "example TestStore"},
	} {
		if got := againCommand(res, info); got != res.Repro {
			t.Errorf("%s: %s", name, got)
		}
	}
}
