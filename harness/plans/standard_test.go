package plans_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/workloads"
)

func TestTheStandardFaultsAreTheDefaultIfTheyFit(t *testing.T) {
	parts := plans.Parts{Targets: raft.Targets(), Workloads: workloads.All(), Faults: nemesis.All()}
	const standard, own = nemesis.StandardName, "partition,pause,kill"
	for text, c := range map[string]struct {
		faults, usual string // a rerun command names the faults if these differ
		isPaced       bool
	}{
		"":                                  {standard, standard, true},
		"time_limit: 10m":                   {standard, standard, true},
		"time_limit: 10s":                   {own, own, false},
		"time_limit: 30s":                   {standard, standard, true},
		"interval: 2s":                      {own, own, false},
		"nemesis: " + own:                   {own, standard, false},
		"nemesis: standard\ntime_limit: 9s": {standard, own, true},
		"nemesis: standard\ninterval: 2s":   {standard, own, false},
	} {
		given, err := plans.Parse([]byte("target: raft\n"+text), "the plan")
		if err != nil {
			t.Fatal(err)
		}
		test, complete, usual, err := parts.Resolve(given)
		if err != nil {
			t.Fatal(err)
		}
		if _, isPaced := test.Nemesis[0].(nemesis.Standard); complete.Nemesis != c.faults || usual.Nemesis != c.usual || isPaced != c.isPaced {
			t.Errorf("%q: the faults are %q as a %T, and usually %q", text, complete.Nemesis, test.Nemesis[0], usual.Nemesis)
		}
		if _, again, _, _ := parts.Resolve(complete); string(again.Text()) != string(complete.Text()) {
			t.Errorf("%q: the complete plan changes to\n%s", text, again.Text())
		}
	}
}

func TestShrinkingBeginsWithTheTimesThatPacedFaultsHad(t *testing.T) {
	const s = time.Second
	paced := nemesis.Line{For: time.Minute, Fault: "kill:one", Paced: true}
	p := plans.Plan{Nodes: 3, Concurrency: "3", TimeLimit: time.Hour, Schedule: []nemesis.Line{paced, paced, paced}}
	res := harness.Results{Faults: []record.FaultResult{{ID: 0, StartMS: 2000, EndMS: new(6000.0)}, {ID: 1, StartMS: 20_000, EndMS: new(25_000.0)}}}

	hasObservedTimes := func(smaller plans.Smaller) bool {
		lines := smaller.Plan.Schedule
		return len(lines) == 2 && !lines[1].Paced && lines[1].At-lines[0].At == 18*s && lines[1].For == 5*s && smaller.Plan.TimeLimit <= 27*s
	}
	if candidates := p.Boldest(res); !slices.ContainsFunc(candidates, hasObservedTimes) {
		t.Errorf("got %+v", candidates)
	}
}

func TestAnApplicationIsShrunkFromItsInjectedFaultsAndKeepsItsBaseline(t *testing.T) {
	const s = time.Second
	p := plans.Plan{Nodes: 1, Concurrency: "166", TimeLimit: time.Hour, Require: "durable,browse survives worker"}
	for _, fault := range []string{"pause:db", "kill:api", "kill:worker", "kill:db"} {
		p.Schedule = append(p.Schedule, nemesis.Line{For: time.Minute, Fault: fault, Paced: true})
	}
	res := harness.Results{
		Spread:   &record.FailureSpread{},
		Findings: []harness.Finding{{Name: "stalled work", At: 26 * s}},
		Faults: []record.FaultResult{
			{ID: 0, StartMS: 5000, EndMS: new(17_000.0)}, {ID: 1, StartMS: 20_000, EndMS: new(25_000.0)},
			{ID: 2, StartMS: 90_000, EndMS: new(95_000.0)}, {ID: 3},
		},
	}

	var got []string
	for _, c := range p.Boldest(res) {
		got = append(got, fmt.Sprintf("%s; from %s on; %s", c.Size(), c.Schedule[0].At, c.Require))
	}
	want := []string{"1 fault, 1 node, 166 clients, 12 s; from 5s on; durable", "2 faults, 1 node, 166 clients, 27 s; from 5s on; durable"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
