package harness_test

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

func TestAPowerLossExcusesNothingIfAReplicaInSyncStaysUp(t *testing.T) {
	const at = 10 * time.Second
	report := func(node, inSync string) harness.Event {
		return harness.Event{Kind: harness.ReplicasInSync, At: at, Node: node, InSync: inSync}
	}
	other := func(fault string, began time.Duration, nodes []string, sides ...[]string) []history.Strike {
		return []history.Strike{{
			ID: 2, Fault: fault, Effects: history.InferEffects(fault), State: history.Healed,
			Began: began, Start: began, End: began + time.Second, Nodes: nodes, Sides: sides,
		}}
	}
	n1, n2, controller := []string{"n1"}, []string{"n2"}, []string{"c1"}
	bothInSync := []harness.Event{report("n1", "n2,n3")}

	for name, c := range map[string]struct {
		unplugged   []string
		events      []harness.Event
		others      []history.Strike
		isViolation bool
	}{
		"a follower is in sync":      {n1, []harness.Event{report("n1", "n2")}, nil, true},
		"the node was the only one":  {n1, []harness.Event{report("n1", "")}, nil, false},
		"the node did not respond":   {n1, nil, nil, false},
		"two nodes agree":            {[]string{"n1", "n2"}, []harness.Event{report("n1", "n2,n3"), report("n2", "n1,n3")}, nil, true},
		"one of two is out of date":  {[]string{"n1", "n2"}, []harness.Event{report("n1", "n2"), report("n2", "n1,n3")}, nil, false},
		"the follower is hit too":    {n1, []harness.Event{report("n1", "n2")}, other("kill", at+2*time.Second, n2), false},
		"only one follower is hit":   {n1, []harness.Event{report("n1", "n2,n3")}, other("kill", at, n2), true},
		"it is hit after a failover": {n1, []harness.Event{report("n1", "n2")}, other("kill", at+time.Minute, n2), true},
		"the network is partitioned": {n1, []harness.Event{report("n1", "n2")}, other("partition", at, []string{"n3"}, []string{"n3"}, []string{"n1", "n2"}), false},
		"the follower crashes":       {n1, []harness.Event{report("n1", "n2"), {Kind: harness.NodeKilled, At: at, Node: "n2"}}, nil, false},

		"the node's own exit":           {n1, append(bothInSync, harness.Event{Kind: harness.NodeKilled, At: at, Node: "n1"}), nil, true},
		"one follower is paused":        {n1, bothInSync, other("pause", at, n2), true},
		"one follower loses packets":    {n1, bothInSync, other("loss", at, n2), false},
		"one follower has latency":      {n1, bothInSync, other("slow", at, n2), false},
		"latency after a failover":      {n1, bothInSync, other("slow", at+time.Minute, n2), true},
		"a controller is paused":        {n1, bothInSync, other("pause", at, controller), false},
		"a controller crashes":          {n1, append(bothInSync, harness.Event{Kind: harness.NodeCrashed, At: at, Node: "c1"}), nil, false},
		"a controller was paused first": {n1, bothInSync, other("pause", at-5*time.Second, controller), true},
	} {
		h := timeline(t, "1 write a 1; 10 unplug:one; 99 final a null")
		h.Strikes[0].Nodes = c.unplugged
		h.Strikes = append(h.Strikes, c.others...)
		expectPowerLossVerdict(t, name, h, c.events, c.isViolation)
	}
}

// With --fail-fast, a history is checked while the node is still off.
func TestAPowerLossNeedNotBeHealedToExcuseNothing(t *testing.T) {
	events := []harness.Event{{Kind: harness.ReplicasInSync, At: 10 * time.Second, Node: "n1", InSync: "n2"}}
	h := timeline(t, "1 write a 1; 10 unplug:one; 99 final a null")
	h.Strikes[0].State = history.Injected
	h.Strikes[0].End = 0
	expectPowerLossVerdict(t, "the follower stays up", h, events, true)

	events = append(events, harness.Event{Kind: harness.NodeCrashed, At: time.Minute, Node: "n2"})
	expectPowerLossVerdict(t, "the follower crashes much later", h, events, false)
}

// expectPowerLossVerdict checks a history with a lost write, for a target whose promises exclude a power loss.
func expectPowerLossVerdict(t *testing.T, name string, h history.History, events []harness.Event, isViolation bool) {
	t.Helper()
	info := harness.RunInfo{
		Target: "db", Status: "done", Nodes: []string{"n1", "n2", "n3", "c1"},
		Promises: []harness.Guarantee{harness.Durable}, Exclusions: []harness.Exclusion{{Fault: "unplug"}},
	}

	res := harness.Judge(t.Context(), harness.Recorded{Info: info, History: h, Events: events}, workloads.Register().Checker, harness.Budget{})
	var loss *harness.Finding
	for i, f := range res.Findings {
		if f.Name == consistency.LostWrite {
			loss = &res.Findings[i]
		}
	}
	if loss == nil || loss.Promised != isViolation || (loss.Excluded == nil) != isViolation {
		t.Errorf("%s: %s (%s), with the loss %+v", name, res.Verdict, res.Reason, loss)
	}
	if got := res.IsPromised(harness.Durable); got != isViolation {
		t.Errorf("%s: IsPromised is %t", name, got)
	}
}
