package nemesis_test

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestWhatIsRecordedIsTiedToEvents(t *testing.T) {
	const ms = time.Millisecond
	struck := func(lane int, fault string, from, to time.Duration, nodes ...string) history.Strike {
		return history.Strike{Lane: lane, Fault: fault, PlannedAt: from, PlannedFor: to - from, Began: from,
			Start: from + 10*ms, Heal: to, End: to + 10*ms, State: history.Healed, Nodes: nodes}
	}
	mixed := struck(0, "partition:mixed", 9000*ms, 9500*ms, "n3")
	mixed.Effects.Shape = "one"
	late := struck(0, "pause:one", 12000*ms, 12500*ms, "n3")
	late.State, late.Start = history.Planned, 0
	strikes := []history.Strike{
		struck(0, "kill:one", 2000*ms, 5000*ms, "n1"),      // the leader, by chance
		struck(0, "partition:one", 7000*ms, 8000*ms, "n2"), // a follower, long after everything else
		mixed, // the leader again
		late,  // never came
		struck(1, "pause:n2", 2500*ms, 2700*ms, "n2"),        // soon after the kill
		struck(1, "slow:one:50ms", 3300*ms, 4000*ms, "n3"),   // soon after a change of leader
		struck(1, "slow:one:50ms", 8010*ms, 8500*ms, "n3"),   // soon after the end of a partition
		struck(1, "kill:minority", 10000*ms, 11000*ms, "n3"), // soon after nothing
	}
	events := []harness.Event{
		{At: -time.Second, Kind: harness.NodeLeads, Node: "n1"}, {At: 3000 * ms, Kind: harness.NodeLeads, Node: "n3"},
	}
	want := []struct{ fault, when string }{
		{"kill:leader", ""}, {"partition:one", ""}, {"partition:leader", "490ms after slow:leader:50ms ends"},
		{"pause:one", ""},
		{"pause:n2", "490ms after kill:leader starts"}, {"slow:leader:50ms", "300ms after leader changes"},
		{"slow:leader:50ms", "0s after partition:one ends"}, {"kill:minority", "490ms after partition:leader ends"},
	}
	for i, line := range nemesis.Recorded(nemesis.All(), nil, strikes, events) {
		if line.Fault != want[i].fault || line.When != want[i].when || line.At != strikes[i].PlannedAt {
			t.Errorf("strike %d: %+v, expected %+v", i, line, want[i])
		}
	}
	// of two changes of leader, the first would count
	events = append(events, harness.Event{At: 3100 * ms, Kind: harness.NodeLeads, Node: "n3"})
	if line := nemesis.Recorded(nemesis.All(), nil, strikes, events)[5]; line.When != "" {
		t.Errorf("tied to the wrong change of leader: %+v", line)
	}
}
