package plans

import (
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestShrinkingStartsWithTheEventsThatOccurred(t *testing.T) {
	line := func(at time.Duration, when string) nemesis.Line {
		return nemesis.Line{At: at * time.Second, When: when, For: time.Second, Fault: "kill:one"}
	}
	p := Plan{Runtime: harness.VirtualRuntime, TimeLimit: 20 * time.Second, Nodes: 3, Concurrency: "3", Schedule: []nemesis.Line{
		line(5, "0s after node logs a rare line"), line(7, "0s after node renames"), line(9, "0s after node reaches a rare site"),
	}}
	res := harness.Results{Findings: []harness.Finding{{}}, Faults: []record.FaultResult{
		{ID: 0, Fault: "kill:one", State: "healed", StartMS: 1000, Event: "n2 logs sending snapshot"},
		{ID: 1, Fault: "kill:one", State: "healed", StartMS: 3000, Event: "n1 renames 17.tmp to 17.snap"},
		{ID: 2, Fault: "kill:one", State: "healed", StartMS: 12000},
	}}

	want := []nemesis.Line{line(1, "0s after node logs sending snapshot"), line(3, "0s after node renames"), line(9, "")}
	candidates := p.Boldest(res)
	if got := candidates[len(candidates)-1].Schedule; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
