package harness_test

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

func TestAPowerLossExcusesNothingIfAReplicaInSyncStaysUp(t *testing.T) {
	const at = 10 * time.Second
	report := func(node, inSync string) harness.Event {
		return harness.Event{Kind: harness.ReplicasInSync, At: at, Node: node, InSync: inSync}
	}
	other := func(began time.Duration, nodes []string, sides ...[]string) []history.Strike {
		return []history.Strike{{ID: 2, Fault: "other", State: history.Healed, Began: began, Start: began, End: began + time.Second, Nodes: nodes, Sides: sides}}
	}
	n1, n2 := []string{"n1"}, []string{"n2"}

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
		"the follower is hit too":    {n1, []harness.Event{report("n1", "n2")}, other(at+2*time.Second, n2), false},
		"only one follower is hit":   {n1, []harness.Event{report("n1", "n2,n3")}, other(at, n2), true},
		"it is hit after a failover": {n1, []harness.Event{report("n1", "n2")}, other(at+time.Minute, n2), true},
		"the network is partitioned": {n1, []harness.Event{report("n1", "n2")}, other(at, []string{"n3"}, []string{"n3"}, []string{"n1", "n2"}), false},
		"the follower crashes":       {n1, []harness.Event{report("n1", "n2"), {Kind: harness.NodeKilled, At: at, Node: "n2"}}, nil, false},
	} {
		h := timeline(t, "1 write a 1; 10 unplug:one; 99 final a null")
		h.Strikes[0].Nodes = c.unplugged
		h.Strikes = append(h.Strikes, c.others...)
		info := harness.RunInfo{
			Target: "db", Status: "done", Nodes: []string{"n1", "n2", "n3"},
			Promises: []harness.Guarantee{harness.Durable}, Exclusions: []harness.Exclusion{{Fault: "unplug"}},
		}

		res := harness.Judge(t.Context(), harness.Recorded{Info: info, History: h, Events: c.events}, workloads.Register().Checker, harness.Budget{})
		var loss *harness.Finding
		for i, f := range res.Findings {
			if f.Name == harness.LostWrite {
				loss = &res.Findings[i]
			}
		}
		if loss == nil || loss.Promised != c.isViolation || (loss.Excluded == nil) != c.isViolation {
			t.Errorf("%s: %s (%s), with the loss %+v", name, res.Verdict, res.Reason, loss)
		}
	}
}
