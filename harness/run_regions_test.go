package harness

import (
	"context"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

func TestParseRegions(t *testing.T) {
	for text, nodes := range map[string]int{"": 0, "2+2+1:70ms": 5, "1+1:1.5ms": 2, "3+3:400ms": 6} {
		r, err := record.ParseRegions(text)
		if err != nil || r.String() != text || r.Nodes() != nodes {
			t.Errorf("%q: got %q with %d nodes, and the error %v", text, r, r.Nodes(), err)
		}
	}
	for text, want := range map[string]string{
		"2+1": "a colon", "3:70ms": "at least 2 regions", "2,1:70ms": "not a number", "2++1:70ms": "not a number", "2+0:70ms": "at least 1 node",
		"2+1:70": "with a unit", "2+1:0s": "from 1ms", "2+1:1s": "to 400ms", "9223372036854775807+1:70ms": "at most 1000",
	} {
		if _, err := record.ParseRegions(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestRegionResultsCoverTheTimeBeforeTheFirstFault(t *testing.T) {
	const ms = time.Millisecond
	op := func(f string, outcome history.Type, call, latency time.Duration) history.Pair {
		return history.Pair{Node: "n3", F: f, Outcome: outcome, Call: call, Due: call, Return: call + latency}
	}
	rec := Recorded{
		Info:   RunInfo{Nodes: []string{"n1", "n2", "n3"}, Regions: Regions{Sizes: []int{2, 1}, RoundTrip: 70 * ms}, LoadEnd: time.Minute},
		Events: []Event{{At: -2, Kind: NodeLeads, Node: "n3"}, {At: -1, Kind: NodeLeads, Node: "n2"}, {At: 1500 * ms, Kind: NodeLeads, Node: "n3"}},
	}
	rec.History.Strikes = []history.Strike{{State: history.Healed, Began: time.Second, Start: time.Second}}
	rec.History.Pairs = []history.Pair{
		op("read", history.OK, 0, 300*ms), // it connects
		op("read", history.OK, 300*ms, 70*ms),
		op("write", history.OK, 400*ms, 140*ms),
		op("write", history.Fail, 600*ms, 200*ms),
		op("write", history.OK, 900*ms, 500*ms), // it overlaps the fault
	}
	want := []record.RegionResult{
		{Name: "r1", Nodes: []string{"n1", "n2"}, Leader: true},
		{Name: "r2", Nodes: []string{"n3"}, Reads: Latency{P50: 70, P99: 70, Max: 70}, Writes: Latency{P50: 140, P99: 140, Max: 140}},
	}
	if got := facts.RegionResults(rec.facts()); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}

	rec.History.Strikes = nil
	if got := facts.RegionResults(rec.facts()); got[0].Leader || got[1].Leader || got[1].Writes.Max != 500 {
		t.Errorf("without faults, the last write and the change of leader should count: %+v", got)
	}
}

// countingShaper has the same counters on every link that was ever shaped.
type countingShaper struct {
	Shaper
	shapings map[Link]Shaping
	delayed  int64
}

func (c *countingShaper) Shape(_ context.Context, links []Link, s Shaping) error {
	for _, l := range links {
		c.shapings[l] = s
	}
	return nil
}

func (c *countingShaper) Unshape(ctx context.Context, links []Link) error {
	return c.Shape(ctx, links, Shaping{})
}

func (c *countingShaper) Traffic(context.Context) (map[Link]Traffic, error) {
	all := map[Link]Traffic{}
	for l := range c.shapings {
		all[l] = Traffic{Delayed: c.delayed}
	}
	return all, nil
}

func TestFaultsNeitherRemoveNorCountTheRegionDelay(t *testing.T) {
	near := Link{"n1", "n2"}
	distant := Link{"n1", "n3"}
	network := &countingShaper{shapings: map[Link]Shaping{}, delayed: 100}
	s := newRegionShaper(network, Regions{Sizes: []int{2, 1}, RoundTrip: 10}, []string{"n1", "n2", "n3"})

	err := s.Shape(t.Context(), []Link{near, distant}, Shaping{Delay: 20, Loss: 0.5})
	if err != nil || network.shapings[near].Delay != 20 || network.shapings[distant] != (Shaping{Delay: 25, Loss: 0.5}) {
		t.Errorf("during the fault: %v, %v", network.shapings, err)
	}
	network.delayed += 7

	err = s.Unshape(t.Context(), []Link{near, distant})
	if err != nil || network.shapings[near] != (Shaping{}) || network.shapings[distant] != (Shaping{Delay: 5}) {
		t.Errorf("after the fault: %v, %v", network.shapings, err)
	}
	network.delayed += 100

	if traffic, _ := s.Traffic(t.Context()); traffic[distant].Delayed != 7 {
		t.Errorf("faults see %d delayed bytes, want 7", traffic[distant].Delayed)
	}
}
