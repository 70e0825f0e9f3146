package compare

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// searchOf returns the search of a product's setting.
func searchOf(product string, isCandidate bool) *swarmSearch {
	return &swarmSearch{row: &comparefile.Row{Product: product, Search: &comparereport.Search{}}, isCandidate: isCandidate}
}

// spend performs runs that pass, one at a time, and returns how many each search has had. A search without a cost is refuted at once.
func spend(total time.Duration, searches []*swarmSearch, costs ...time.Duration) (runs []int) {
	for s := nextSearch(searches, total); s != nil; s = nextSearch(searches, total) {
		cost := costs[slices.Index(searches, s)]
		s.started++
		s.ended++
		s.spent += cost
		s.isOver = cost == 0
		s.row.Search.Passed = append(s.row.Search.Passed, uint64(s.ended))
	}
	return slice.Map(searches, func(s *swarmSearch) int { return s.ended })
}

func TestSearchesShareTheBudgetEqually(t *testing.T) {
	all := []*swarmSearch{searchOf("quick", false), searchOf("slow", false), searchOf("endless", false), searchOf("refuted", false)}
	if got := spend(320*time.Second, all, time.Second, 20*time.Second, time.Hour, 0); !slices.Equal(got, []int{120, 6, 1, 1}) {
		t.Errorf("the searches had %v runs", got)
	}
}

func TestTheBudgetGoesToTheRecommendationsFirst(t *testing.T) {
	const run = 10 * time.Second
	for total, want := range map[time.Duration][]int{20 * run: {18, 1, 1}, 32 * run: {30, 1, 1}, 50 * run: {30, 10, 10}} {
		cheapest, safer, tooSlow := searchOf("kv", true), searchOf("kv", true), searchOf("sql", false)
		if got := spend(total, []*swarmSearch{cheapest, safer, tooSlow}, run, run, run); !slices.Equal(got, want) {
			t.Errorf("in %v, the searches had %v runs, want %v", total, got, want)
		}
	}

	refuted, safer, tooSlow := searchOf("kv", true), searchOf("kv", true), searchOf("sql", false)
	if got := spend(31*run, []*swarmSearch{refuted, safer, tooSlow}, 0, run, run); !slices.Equal(got, []int{1, 30, 1}) {
		t.Errorf("after a refutation, the searches had %v runs", got)
	}
}

func TestASearchSimulatesTheImageThatWasCompared(t *testing.T) {
	for _, name := range []string{"redis", "postgres/patroni-sync"} {
		_, trials := trialsOf(t, name, Options{})
		s := trials[0].setup
		target := &comparereport.Compared{Versions: map[string]string{
			pin.KeyPrefix + s.about.Image: "mirror/own:1 sha256:1", pin.KeyPrefix + "companion": "other sha256:2",
		}}
		if got := comparedImage(s, target); got != "mirror/own:1" {
			t.Errorf("%s: the search simulates %q", name, got)
		}

		s.plan.Runtime = harness.NativeRuntime
		if got := comparedImage(s, target); got != "" {
			t.Errorf("%s: an installed server is searched as %q", name, got)
		}
	}
}

func TestASearchKeepsTheConfigurationOfItsRow(t *testing.T) {
	m, trials := trialsOf(t, "etcd,snapshot-count=7", Options{Use: useNamed("sessions"), Conditions: plans.Plan{Require: "recovery=5s"}})
	series, err := m.runner.Series(m.swarmPlan(trials[0].setup))
	if err != nil {
		t.Fatal(err)
	}
	for n := range 20 {
		run, err := m.runner.Resolve(series.Nth(n))
		if err != nil {
			t.Fatal(err)
		}
		p := run.Plan
		isSame := p.Target == "etcd,snapshot-count=7" && p.Nodes == 3 && p.Workload == DefaultWorkload && p.Tuning == "journal=ordered"
		if !isSame || !p.IsSwarm() || p.Runtime != harness.VirtualRuntime || p.Require != "read-your-writes,durable" {
			t.Fatalf("run %d:\n%s", n, p.Text())
		}
	}
}

func TestASearchCountsNoRunOfAnotherVersionOrThatFailed(t *testing.T) {
	otherVersion := harness.Results{
		Verdict: harness.Invalid, Findings: []harness.Finding{{Guarantee: harness.Durable, Promised: true}},
		Recorded: &harness.Recorded{Info: harness.RunInfo{Versions: map[string]string{"server": "redis 7.0.15"}}},
	}
	job := pool.Job{Plan: plans.Plan{Seed: new(uint64(4))}}
	for want, result := range map[string]pool.Result{
		"the simulator runs redis 7.0.15, but the comparison is of redis 8.0.2": {Job: job, Results: otherVersion},
		"seed 4 failed: n1 did not start":                                       {Job: job, Err: errors.New("n1 did not start")},
	} {
		s := &swarmSearch{row: &comparefile.Row{Search: &comparereport.Search{}}, version: "redis 8.0.2"}
		if s.add(result) || !s.isOver || s.row.Search.Runs() > 0 || !strings.Contains(s.row.Search.Stopped, want) {
			t.Errorf("got %+v, want %q", s.row.Search, want)
		}
	}
}

func TestASearchKeepsTheViolationOfARunThatFailedLater(t *testing.T) {
	s := &swarmSearch{row: &comparefile.Row{Search: &comparereport.Search{}}}
	s.series.Plan.Seed = new(uint64(4))
	results := harness.Results{
		Seed: 4, Verdict: harness.Invalid, Error: "n1 did not stop", Findings: []harness.Finding{{Guarantee: harness.Durable, Promised: true}},
	}
	isKept := s.add(pool.Result{Job: pool.Job{Plan: s.series.Plan}, Dir: "run", Results: results})
	if !isKept || len(s.row.Search.Violated) != 1 || len(s.row.Runs) != 1 {
		t.Errorf("kept: %t, search: %+v", isKept, s.row.Search)
	}
}
