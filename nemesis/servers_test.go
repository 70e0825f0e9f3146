package nemesis_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// builtServer is a harness.Builder that is never built or started.
type builtServer struct {
	harness.Target
	about harness.About
}

func (s builtServer) About() harness.About { return s.about }

func (builtServer) Build(context.Context, string, func(string)) (harness.Servers, error) {
	return nil, nil
}

// searchedLanes returns the strikes of every lane that the search plans for a server in 200 seeds.
func searchedLanes(about harness.About) (lanes [][]harness.Strike) {
	for seed := range uint64(200) {
		test := nemesis.Search(harness.Test{Target: builtServer{about: about}, Seed: seed})
		for i, lane := range test.Nemesis {
			lanes = append(lanes, lane.Plan(rand.New(rand.NewPCG(seed, uint64(i))), test.TimeLimit))
		}
	}
	return lanes
}

func TestSearchGivesAServerOnlyTheFaultsThatSuitIt(t *testing.T) {
	type reconfigurable interface {
		harness.Cluster
		harness.Members
	}
	withMembers := func(string) harness.Prototype { return harness.Prototype{Cluster: struct{ reconfigurable }{}} }

	for name, c := range map[string]struct {
		about   harness.About
		without []string
	}{
		"no description":      {harness.About{}, []string{"leave"}},
		"membership changes":  {harness.About{Prototype: withMembers}, nil},
		"power loss excluded": {harness.About{Prototype: withMembers, Exclusions: []harness.Exclusion{{Fault: "unplug"}}}, []string{"unplug"}},
	} {
		strikes := slices.Concat(searchedLanes(c.about)...)
		for _, kind := range []string{"kill", "unplug", "stall", "clock", "leave"} {
			got := slices.ContainsFunc(strikes, func(s harness.Strike) bool { return strings.HasPrefix(s.Fault.Name(), kind+":") })
			if want := !slices.Contains(c.without, kind); got != want {
				t.Errorf("%s: the search injects %s: %t, want %t", name, kind, got, want)
			}
		}
	}
}

func TestSearchWaitsForAnElectionAfterItCrashesTheLeader(t *testing.T) {
	const failover = 3 * time.Second
	soonest := map[string]time.Duration{} // from the start of a fault to the next in its lane
	for _, lane := range searchedLanes(harness.About{Failover: failover}) {
		for i := 1; i < len(lane); i++ {
			name := lane[i-1].Fault.Name()
			if gap := lane[i].At - lane[i-1].At; soonest[name] == 0 || gap < soonest[name] {
				soonest[name] = gap
			}
		}
	}

	for name, waits := range map[string]bool{
		"kill:leader-or-one": true, "kill:leader-or-one:@any": true, "kill:all": true, "unplug:majority": true,
		"kill:one": false, "unplug:one:@any": false, "pause:leader-or-one": false,
	} {
		if gap := soonest[name]; gap == 0 || (gap >= failover) != waits {
			t.Errorf("a fault follows %s after %v; want to wait for the failover of %v: %t", name, gap, failover, waits)
		}
	}
}
