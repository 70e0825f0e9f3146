package nemesis_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// swarm returns the strikes of all lanes for a seed.
func swarm(seed uint64, span time.Duration) (all []harness.Strike) {
	for lane, n := range nemesis.Swarm() {
		all = append(all, n.Plan(rand.New(rand.NewPCG(seed, uint64(lane))), span)...)
	}
	return all
}

func TestEverySeedOfASwarmHasFaultsOfItsOwn(t *testing.T) {
	const span = 10 * time.Second
	characters := map[string]bool{}
	for seed := range uint64(200) {
		strikes := swarm(seed, span)
		if len(strikes) == 0 || !reflect.DeepEqual(strikes, swarm(seed, span)) {
			t.Fatalf("seed %d: %d strikes, or others the next time", seed, len(strikes))
		}
		var kinds []string
		for _, s := range strikes {
			if _, err := nemesis.Parse(nemesis.All(), s.Fault.Name()); err != nil {
				t.Fatal(err)
			}
			if s.At <= 0 || s.At >= span*8/10 || s.For <= 0 || !s.Optional {
				t.Fatalf("seed %d: %+v", seed, s)
			}
			kinds = append(kinds, s.Fault.Name())
		}
		slices.Sort(kinds)
		characters[strings.Join(slices.Compact(kinds), " ")] = true
	}
	if len(characters) < 100 {
		t.Errorf("200 seeds have only %d sets of faults", len(characters))
	}
}

func TestASwarmStrikesInAShortLoad(t *testing.T) {
	for seed := range uint64(100) {
		if len(swarm(seed, 100*time.Millisecond)) == 0 {
			t.Errorf("seed %d has no strike", seed)
		}
	}
}

func TestASwarmStandsAlone(t *testing.T) {
	lanes, err := nemesis.ParsePlan(nemesis.All(), "swarm", 0, 0)
	if err != nil || !reflect.DeepEqual(lanes, nemesis.Swarm()) {
		t.Errorf("swarm is read as %v, %v", lanes, err)
	}
	if _, err := nemesis.ParsePlan(nemesis.All(), "swarm,kill", 0, 0); err == nil || !strings.Contains(err.Error(), "cannot be combined with other faults") {
		t.Errorf("swarm,kill: %v", err)
	}
	if _, err := nemesis.ParsePlan(nemesis.All(), "swarm", time.Second, 0); err == nil {
		t.Error("a swarm takes an interval")
	}
}

func TestSearchDrawsWhatIsLeftOpen(t *testing.T) {
	open := harness.Test{Target: nothing{}, Seed: 7}
	drawn := nemesis.Search(open)
	if len(drawn.Nemesis) == 0 || drawn.Nodes < 3 || drawn.Rate == 0 || drawn.TimeLimit == 0 || !reflect.DeepEqual(drawn, nemesis.Search(open)) {
		t.Errorf("drawn: %+v", drawn)
	}
	tuned := map[string]bool{}
	for open.Seed = range uint64(100) {
		drawn = nemesis.Search(open)
		tuned[drawn.Tuning.String()] = true
		for _, lane := range drawn.Nemesis {
			free := time.Duration(0)
			for _, s := range lane.Plan(rand.New(rand.NewPCG(open.Seed, 0)), drawn.TimeLimit) {
				if s.At < free {
					t.Errorf("seed %d: %s strikes at %v, before the last fault ends", open.Seed, s.Fault.Name(), s.At)
				}
				free = s.At + s.For
			}
		}
	}
	if len(tuned) < 5 {
		t.Errorf("100 seeds have only the settings %v", tuned)
	}
	said := harness.Test{
		Target: nothing{}, Nemesis: []harness.Nemesis{}, Nodes: 7, Concurrency: 2, Rate: 1, TimeLimit: 1, Tuning: harness.Tuning{},
	}
	if drawn := nemesis.Search(said); !reflect.DeepEqual(drawn, said) {
		t.Errorf("%+v became %+v", said, drawn)
	}
}

// nothing is a target that is never started.
type nothing struct{ harness.Target }
