package harness

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// diskFault is a fakeFault with effects.
type diskFault struct {
	fakeFault
	effects history.Effects
}

func (f diskFault) Inject(ctx context.Context, cluster Cluster, rng *rand.Rand) (Injection, error) {
	injection, err := f.fakeFault.Inject(ctx, cluster, rng)
	injection.Effects = f.effects
	return injection, err
}

func TestAFaultCountsOnlyIfItCouldReachTheState(t *testing.T) {
	const files = "n3 writes /tmp/journal"
	inTemp := Event{Kind: StateOutsideDisk, Node: "n3", Text: files}
	inMemory := Event{Kind: StateOutsideDisk, Node: "n3", Text: files, InMemory: true}
	sharedBy := func(nodes string) Event {
		return Event{Kind: StateOutsideDisk, Node: "n3", Text: files, SharedBy: nodes}
	}
	powerLoss := history.Effects{LosesUnsynced: true}

	for name, c := range map[string]struct {
		effects  history.Effects
		event    Event
		roles    Roles
		optional bool
		counts   bool
	}{
		"the state is on the disk":      {effects: powerLoss, counts: true},
		"power loss":                    {effects: powerLoss, event: inTemp},
		"full disk":                     {effects: history.Effects{FillsDisks: true}, event: inTemp},
		"hanging disk":                  {effects: history.Effects{BlocksDisks: true}, event: inTemp},
		"I/O errors":                    {effects: history.Effects{FailsDisks: true}, event: inTemp},
		"damage":                        {effects: history.Effects{Damages: true}, event: inTemp},
		"wipe":                          {effects: history.Effects{ErasesDisks: true}, event: inTemp, counts: true},
		"no disk fault":                 {event: inTemp, counts: true},
		"power loss and shared memory":  {effects: powerLoss, event: inMemory, counts: true},
		"a failed fsync, shared memory": {effects: history.Effects{LosesUnsynced: true, FailsDisks: true}, event: inMemory},
		"an optional fault":             {effects: powerLoss, event: inTemp, optional: true},
		"all sharers lose power":        {effects: powerLoss, event: sharedBy("n1"), counts: true},
		"a sharer keeps its power":      {effects: powerLoss, event: sharedBy("n1,n2")},
		"wipe and a shared volume":      {effects: history.Effects{ErasesDisks: true}, event: sharedBy("n1")},
		"EIO and a shared volume":       {effects: history.Effects{LosesUnsynced: true, FailsDisks: true}, event: sharedBy("n1")},
		"another role": {
			effects: powerLoss, event: inTemp, counts: true,
			roles: Roles{{Name: "db", Nodes: []string{"n1", "n2"}, ServesClients: true}, {Name: "proxy", Nodes: []string{"n3"}}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			fault := diskFault{fakeFault{node: "n1"}, c.effects}
			test := fakeTest(t)
			test.Nemesis = append(lane(fakeFault{node: "n2"}), script{{At: time.Second, For: time.Second, Fault: fault, Optional: c.optional}})
			res, err := inBubble(t, test)
			if err != nil {
				t.Fatal(err)
			}

			rec := *res.Recorded
			rec.Events = append(rec.Events, c.event)
			rec.Info.Roles = c.roles
			res = Judge(t.Context(), rec, test.Workload.Checker, test.Budget)

			i := slices.IndexFunc(res.Faults, func(f record.FaultResult) bool { return f.Fault == fault.Name() })
			if res.Faults[i].TookEffect != c.counts {
				t.Errorf("took effect: %v, want %v", res.Faults[i].TookEffect, c.counts)
			}
			switch {
			case c.counts || c.optional:
				if res.Verdict != Valid || strings.Contains(strings.Join(res.Notes, " "), files) != c.optional {
					t.Errorf("%s: %s, notes %q", res.Verdict, res.Reason, res.Notes)
				}
			case res.Verdict != Unknown || !strings.Contains(res.Reason, "may not have reached the system's state: "+files):
				t.Errorf("%s: %s", res.Verdict, res.Reason)
			}
		})
	}
}
