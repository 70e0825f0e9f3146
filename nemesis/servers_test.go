package nemesis_test

import (
	"context"
	"math/rand/v2"
	"reflect"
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
	type simulated interface {
		harness.Node
		harness.DiskForgetter
		harness.Staller
		harness.ClockShifter
	}
	withMembers := func(string) harness.Prototype {
		return harness.Prototype{Cluster: struct{ reconfigurable }{}, Node: struct{ simulated }{}}
	}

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

// featuresOf returns the kinds of fault that the search plans for each of 400 seeds, and its tuning parameters.
func featuresOf(given harness.Test) (tests []harness.Test, features []map[string]bool) {
	for given.Seed = range uint64(400) {
		test := nemesis.Search(given)
		has := map[string]bool{}
		for i, lane := range test.Nemesis {
			for _, s := range lane.Plan(rand.New(rand.NewPCG(test.Seed, uint64(i))), test.TimeLimit) {
				kind, _, _ := strings.Cut(s.Fault.Name(), ":")
				has[kind] = true
			}
		}
		for name := range test.Tuning {
			has[name] = true
		}
		has["single node"] = test.Nodes == 1
		has["heavy load"] = test.Rate*test.TimeLimit.Seconds() > 10_000
		tests = append(tests, test)
		features = append(features, has)
	}
	return tests, features
}

// replicated describes a server that has every feature of the search.
func replicated() harness.About {
	return harness.About{
		Quorum:        true,
		AdminCommands: []string{"compact"},
		Settings:      []harness.Setting{{Name: "snapshots", Values: []string{"10"}, AnyRuntime: true}},
	}
}

func TestSearchUsesEachFeatureOfAServerInSomeRuns(t *testing.T) {
	all := []string{"admin", "interrupt", "flip", "truncate", "hang", "clients", "snapshots", "single node", "heavy load", harness.SlowLinks}
	withoutKill := replicated()
	withoutKill.Exclusions = []harness.Exclusion{{Fault: "kill"}, {Fault: "flip"}}
	upgraded := replicated()
	upgraded.Upgrades = []harness.Upgrade{{From: "1", To: "2"}}
	ownServer := []string{"admin", "interrupt", "snapshots", "single node"}

	for name, c := range map[string]struct {
		about   harness.About
		given   harness.Test
		without []string
	}{
		"simulated":       {replicated(), harness.Test{}, nil},
		"native":          {replicated(), harness.Test{Runtime: harness.NativeRuntime}, []string{harness.SlowLinks}},
		"two nodes":       {replicated(), harness.Test{Nodes: 2}, []string{"single node", "flip", "truncate"}},
		"upgrade":         {upgraded, harness.Test{}, []string{"flip", "truncate"}},
		"excluded faults": {withoutKill, harness.Test{}, []string{"interrupt", "flip"}},
		"no description":  {harness.About{}, harness.Test{}, append(ownServer, "flip", "truncate")},
		"detects damage":  {harness.About{Promises: []harness.Guarantee{harness.DetectsDamage}}, harness.Test{}, ownServer},
	} {
		c.given.Target = builtServer{about: c.about}
		_, runs := featuresOf(c.given)
		for _, feature := range all {
			lacking := slices.DeleteFunc(slices.Clone(runs), func(has map[string]bool) bool { return has[feature] })
			if unused := len(lacking) == len(runs); unused != slices.Contains(c.without, feature) || len(lacking) < len(runs)/5 {
				t.Errorf("%s: %d of %d runs lack %s", name, len(lacking), len(runs), feature)
			}
		}
	}
}

func TestSearchGivesASingleNodeNoCommandThatNeedsPeers(t *testing.T) {
	about := replicated()
	about.AdminCommands = []string{"compact", "step-down"}
	about.NeedsPeers = []string{"step-down"}

	for nodes, want := range map[int]bool{1: false, 3: true} {
		got := false
		tests, _ := featuresOf(harness.Test{Target: builtServer{about: about}, Nodes: nodes})
		for _, test := range tests {
			for _, lane := range test.Nemesis {
				strikes := lane.Plan(rand.New(rand.NewPCG(test.Seed, 0)), test.TimeLimit)
				got = got || slices.ContainsFunc(strikes, func(s harness.Strike) bool { return strings.Contains(s.Fault.Name(), "step-down") })
			}
		}
		if got != want {
			t.Errorf("with %d nodes, the search uses the command: %t, want %t", nodes, got, want)
		}
	}
}

func TestSearchDamagesFilesOnlyWhileNoOtherNodeCanFallBehind(t *testing.T) {
	tests, runs := featuresOf(harness.Test{Target: builtServer{about: replicated()}})
	for i, has := range runs {
		if !has["flip"] && !has["truncate"] {
			continue
		}
		if len(tests[i].Nemesis) != 1 || tests[i].Nodes < 3 {
			t.Errorf("seed %d damages files with %d lanes on %d nodes", i, len(tests[i].Nemesis), tests[i].Nodes)
		}
		for _, kind := range []string{"leave", "wipe", "unplug", "partition", "kill", "interrupt"} {
			if has[kind] {
				t.Errorf("seed %d combines damage with %s", i, kind)
			}
		}
	}
}

func TestSearchWipesOneNodeOnceWhereThePromisesCoverIt(t *testing.T) {
	covered := replicated()
	covered.SurvivesDiskLoss = "https://example.com/durability"
	excluded := covered
	excluded.Exclusions = []harness.Exclusion{{Fault: "wipe"}}

	for name, about := range map[string]harness.About{"covered": covered, "excluded": excluded, "not promised": replicated()} {
		tests, _ := featuresOf(harness.Test{Target: builtServer{about: about}})
		wiped := 0
		for _, test := range tests {
			wipes := slices.DeleteFunc(strikesOf(test), func(s harness.Strike) bool { return !strings.HasPrefix(s.Fault.Name(), "wipe") })
			if len(wipes) > 1 || len(wipes) == 1 && (wipes[0].Fault.Name() != "wipe:one" || test.Nodes < 3) {
				t.Errorf("%s: seed %d has the wipes %v on %d nodes", name, test.Seed, wipes, test.Nodes)
			}
			wiped += len(wipes)
		}
		if (wiped > 0) != (name == "covered") {
			t.Errorf("%s: %d runs have a wipe", name, wiped)
		}
	}
}

func strikesOf(test harness.Test) (strikes []harness.Strike) {
	for i, lane := range test.Nemesis {
		strikes = append(strikes, lane.Plan(rand.New(rand.NewPCG(test.Seed, uint64(i))), test.TimeLimit)...)
	}
	return strikes
}

func TestSearchAimsAtEventsButNotDuringDamageOrReconfigurations(t *testing.T) {
	type reconfigurable interface {
		harness.Cluster
		harness.Members
	}
	about := replicated()
	about.Prototype = func(string) harness.Prototype {
		return harness.Prototype{Cluster: struct{ reconfigurable }{}, Node: struct{ harness.Node }{}}
	}

	for _, about := range []harness.About{about, replicated()} {
		tests, runs := featuresOf(harness.Test{Target: builtServer{about: about}})
		aimed := 0
		for i, test := range tests {
			if !slices.ContainsFunc(strikesOf(test), func(s harness.Strike) bool { return s.When.Who == "node" }) {
				continue
			}
			aimed++
			if runs[i]["leave"] || runs[i]["flip"] || runs[i]["truncate"] {
				t.Errorf("seed %d has a fault at an event beside %v", test.Seed, runs[i])
			}
		}
		if aimed < len(tests)/4 || aimed > len(tests)*3/4 {
			t.Errorf("%d of %d runs have a fault at an event", aimed, len(tests))
		}
	}
}

func TestSearchRestartsTheOthersInBothWaysWhileANodeIsAway(t *testing.T) {
	strikes := slices.Concat(searchedLanes(replicated())...)
	for _, name := range []string{"kill:n2+n3", "stop:n2+n3"} {
		if !slices.ContainsFunc(strikes, func(s harness.Strike) bool { return s.Fault.Name() == name }) {
			t.Errorf("the search never injects %s", name)
		}
	}
}

// A plan is first completed with what the seed draws, and gets its lanes from a second search.
func TestSearchDrawsTheSameLanesForACompletedTest(t *testing.T) {
	tests, _ := featuresOf(harness.Test{Target: builtServer{about: replicated()}})
	for _, test := range tests {
		completed := test
		completed.Nemesis = nil
		if again := nemesis.Search(completed); !reflect.DeepEqual(again, test) {
			t.Fatalf("seed %d drew %+v, and then %+v", test.Seed, test.Nemesis, again.Nemesis)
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

func TestSearchHasNoHeavyLoadForAServerWithoutSnapshots(t *testing.T) {
	for _, noSnapshots := range []bool{false, true} {
		_, features := featuresOf(harness.Test{Target: builtServer{about: harness.About{NoSnapshots: noSnapshots}}})
		hasHeavyLoad := slices.ContainsFunc(features, func(has map[string]bool) bool { return has["heavy load"] })
		if hasHeavyLoad == noSnapshots {
			t.Errorf("with NoSnapshots: %t, a run has a heavy load: %t", noSnapshots, hasHeavyLoad)
		}
	}
}
