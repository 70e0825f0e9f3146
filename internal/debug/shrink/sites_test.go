package shrink

import (
	"context"
	"fmt"
	"hash/fnv"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
)

// actsAt returns the sites at which a fault of the fake system acts. A line's seed says how many sites it selects.
func actsAt(line nemesis.Line) []string {
	base, sites := faultname.SplitSites(line.Fault)
	if !faultname.Seeded(line.Fault) {
		return sites
	}
	if !faultname.IsStall(base) {
		return []string{"wal/wal.go:812"}
	}

	sites = nil
	for i := range line.Seed {
		sites = append(sites, fmt.Sprintf("kv/kv.go:%d", i+1))
	}
	return sites
}

// siteSearch returns a search for a bug that needs a kill and faults at all the given sites. One in five seeds triggers it. The plan has
// 30 faults, and one of them stalls at selected sites.
func siteSearch(t *testing.T, selected uint64, needed ...string) (*fakeSystem, Config) {
	system := newFakeSystem(t, 1, func(p plans.Plan) bool {
		var sites []string
		kills := false
		for _, line := range p.Schedule {
			sites = append(sites, actsAt(line)...)
			base := faultname.WithoutSites(line.Fault)
			kills = kills || base == "kill:one"
		}

		schedule := fnv.New32()
		fmt.Fprint(schedule, sites)
		missing := slices.ContainsFunc(needed, func(site string) bool { return !slices.Contains(sites, site) })
		return kills && !missing && (*p.Seed+uint64(schedule.Sum32()))%5 == 0
	})

	config := system.config(t.TempDir())
	config.Plan.Runtime = harness.VirtualRuntime
	config.Plan.Schedule = []nemesis.Line{{At: time.Second, For: 20 * time.Second, Fault: "stall:all:50ms", Lane: 1, Seed: selected}}
	for i := range 29 {
		fault := []string{"partition:one", "kill:one:@any", "stall:one"}[i%3]
		at := time.Duration(i+1) * 400 * time.Millisecond
		config.Plan.Schedule = append(config.Plan.Schedule, nemesis.Line{At: at, For: 100 * time.Millisecond, Fault: fault, Seed: 3})
	}

	config.RunBatch = func(ctx context.Context, out string, next func() (pool.Job, bool), done func(pool.Result)) error {
		return system.runBatch(ctx, out, next, func(r pool.Result) {
			lanes, err := nemesis.ScheduleOf(nemesis.All(), r.Plan.Schedule)
			if err != nil {
				t.Fatal(err)
			}
			for id, strike := range slices.Concat(lanes...) {
				f := record.FaultResult{ID: id, Fault: strike.Fault.Name(), Sites: map[string]int{}}
				for _, site := range actsAt(nemesis.Line{Fault: f.Fault, Seed: strike.Seed}) {
					f.Sites[site]++
				}
				r.Results.Faults = append(r.Results.Faults, f)
			}
			done(r)
		})
	}
	return system, config
}

func TestKeepsOnlyTheSitesThatTheViolationNeeds(t *testing.T) {
	testtier.Slow(t)
	stall := func(name string) Site { return Site{name, []string{"stall:all:50ms"}, seedsPerPlan} }
	for name, test := range map[string]struct {
		selected uint64
		want     []Site
		faults   int
	}{
		"no site":               {60, nil, 1},
		"one stall":             {60, []Site{stall("kv/kv.go:37")}, 2},
		"two stalls":            {60, []Site{stall("kv/kv.go:9"), stall("kv/kv.go:52")}, 2},
		"more than a name fits": {100, []Site{stall("kv/kv.go:90")}, 2},
		"the site of a kill":    {60, []Site{{"wal/wal.go:812", []string{"kill:one"}, seedsPerPlan}}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			var needed []string
			for _, site := range test.want {
				needed = append(needed, site.Name)
			}
			system, config := siteSearch(t, test.selected, needed...)

			// The sites should be known long before the search is complete.
			runsToSites := 0
			config.OnTested = func(c plans.Smaller, _ stats.Rate, accepted bool) {
				if accepted && runsToSites == 0 && slices.Equal(sitesOf(c.Plan), needed) {
					runsToSites = system.runs
				}
			}

			result := mustRun(t, config)
			if !reflect.DeepEqual(result.Sites, test.want) || !slices.Equal(sitesOf(result.Plan), needed) ||
				len(result.Plan.Schedule) != test.faults {
				t.Errorf("got the sites %+v in the schedule %+v", result.Sites, result.Plan.Schedule)
			}
			if runsToSites == 0 || runsToSites > 400 {
				t.Errorf("finding the sites took %d of %d runs", runsToSites, system.runs)
			}
			t.Logf("finding the sites took %d of %d runs", runsToSites, system.runs)

			if again := mustRun(t, config); again.Runs > 0 || !reflect.DeepEqual(again.Sites, test.want) {
				t.Errorf("repeating the search executed %d more runs, and found %+v", again.Runs, again.Sites)
			}
		})
	}
}

func TestUntestedSitesAreNotNeeded(t *testing.T) {
	_, config := siteSearch(t, 60, "kv/kv.go:37")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	config.OnTested = func(c plans.Smaller, _ stats.Rate, accepted bool) {
		if accepted && len(sitesOf(c.Plan)) > 1 {
			interrupt()
		}
	}

	result, err := Run(ctx, config)
	if err != nil || len(result.Sites) != 60 || slices.ContainsFunc(result.Sites, func(s Site) bool { return s.RunsWithout > 0 }) {
		t.Errorf("got %+v, %v", result.Sites, err)
	}
}

func TestIdleStallsAreRemovedAtOnce(t *testing.T) {
	p := plans.Plan{Schedule: []nemesis.Line{
		{Fault: "stall:n3", Lane: 1}, {Fault: "stall:n1"}, {Fault: "stall:n2", At: time.Second}, {Fault: "kill:one:@any", Lane: 2},
	}}
	got := withoutIdleStalls(p, map[int][]string{1: {"a.go:1"}})
	if len(got) != 1 || !slices.Equal(got[0].Schedule, p.Schedule[2:]) {
		t.Errorf("got %+v", got)
	}
}

func TestTriggersFollowARenamedFault(t *testing.T) {
	p := plans.Plan{Schedule: []nemesis.Line{
		{Fault: "stall:all:@a.go:1@b.go:2"},
		{Fault: "kill:one", Lane: 1, When: "5ms after stall:all:@a.go:1@b.go:2 starts"},
	}}
	if got := withoutSites(p, part{0, 1}).Schedule[1].When; got != "5ms after stall:all:@b.go:2 starts" {
		t.Errorf("without one site, the trigger is %q", got)
	}
	if got := withoutSites(p, part{0, 2}).Schedule; len(got) != 1 || got[0].When != "" {
		t.Errorf("without any sites, the schedule is %+v", got)
	}
}
