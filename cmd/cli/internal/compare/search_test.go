package compare

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli/internal/comparefile"
	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
)

func TestSearchesShareTheBudgetEqually(t *testing.T) {
	quick, slow, endless, refuted := &swarmSearch{}, &swarmSearch{}, &swarmSearch{}, &swarmSearch{}
	all := []*swarmSearch{quick, slow, endless, refuted}
	cost := map[*swarmSearch]time.Duration{quick: time.Second, slow: 20 * time.Second, endless: time.Hour, refuted: 10 * time.Second}
	for s := nextSearch(all, 310*time.Second); s != nil; s = nextSearch(all, 310*time.Second) {
		s.started++
		s.ended++
		s.spent += cost[s]
		s.isOver = s == refuted
	}
	if quick.ended != 100 || slow.ended != 5 || endless.ended != 1 || refuted.ended != 1 {
		t.Errorf("the searches had %d, %d, %d and %d runs", quick.ended, slow.ended, endless.ended, refuted.ended)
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
		s := &swarmSearch{row: &comparefile.Row{Search: &report.Search{}}, version: "redis 8.0.2"}
		if s.add(result) || !s.isOver || s.row.Search.Runs() > 0 || !strings.Contains(s.row.Search.Stopped, want) {
			t.Errorf("got %+v, want %q", s.row.Search, want)
		}
	}
}

func TestASearchKeepsTheViolationOfARunThatFailedLater(t *testing.T) {
	s := &swarmSearch{row: &comparefile.Row{Search: &report.Search{}}}
	s.series.Plan.Seed = new(uint64(4))
	results := harness.Results{
		Seed: 4, Verdict: harness.Invalid, Error: "n1 did not stop", Findings: []harness.Finding{{Guarantee: harness.Durable, Promised: true}},
	}
	isKept := s.add(pool.Result{Job: pool.Job{Plan: s.series.Plan}, Dir: "run", Results: results})
	if !isKept || len(s.row.Search.Violated) != 1 || len(s.row.Runs) != 1 {
		t.Errorf("kept: %t, search: %+v", isKept, s.row.Search)
	}
}
