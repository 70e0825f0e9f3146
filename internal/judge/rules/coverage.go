package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file has the conditions that a run did what it was to do. An imported history was to do nothing.

// EnoughOK is how many operations of a kind must have succeeded for that kind to count as tested.
const EnoughOK = 5

var enoughOperations = &Rule{
	ID:    "enough-operations",
	Stage: Require,
	Only:  clientRuns,
	Doc: fmt.Sprintf("Each type of operation must succeed at least %d times, in the load or in the final reads.",
		EnoughOK),
	Remedy:       remedy.Textf("look at the errors of the operation; if it is only slow, use a longer %s", remedy.Set("time-limit")),
	OfRandomLoad: true,
	Condition:    &Condition{Stored: "every type of operation succeeded often enough", Cause: cause.FewOperations},
	Apply: func(p *Pass) {
		pairs := p.Intact().History.Pairs
		successes := map[string]int{}
		for i := range pairs {
			if op := &pairs[i]; op.Outcome == history.OK && !op.Recovery {
				successes[op.F]++
			}
		}

		var enough, few []string
		for _, kind := range p.Info.Kinds {
			if n := successes[kind]; n >= EnoughOK {
				enough = append(enough, fmt.Sprintf("%s succeeded %s times", kind, prose.Number(n)))
			} else {
				few = append(few, fmt.Sprintf("%s succeeded %s", kind, prose.Counted(n, "time")))
			}
		}
		switch {
		case len(pairs) == 0:
			p.Doubt("no operation was invoked")
		case len(few) > 0:
			p.Doubt("too few operations succeeded: %s, but each type of operation must succeed at least %d times", strings.Join(few, " and "), EnoughOK)
		default:
			p.Met("%s", cmp.Or(strings.Join(enough, ", "), prose.Counted(len(pairs), "operation")))
		}
	},
}

var everyNodeServed = &Rule{
	ID:           "every-node-served",
	Stage:        Require,
	Only:         clientRuns,
	Doc:          "At least one operation of the load must succeed on each node that has clients, unless its files were damaged.",
	Remedy:       remedy.Textf("look at that node's errors and log, and use a %s of at least one client for each node", remedy.Set("concurrency")),
	OfRandomLoad: true,
	Condition:    &Condition{Stored: "every node served requests", Cause: cause.SilentNode},
	Apply: func(p *Pass) {
		hasServed := map[string]bool{}
		for i := range p.History.Pairs {
			if op := &p.History.Pairs[i]; op.Outcome == history.OK && !op.Recovery && !op.Final {
				hasServed[op.Node] = true
			}
		}

		info := p.Intact().Info
		serving := info.ServingNodes()
		if silent := slices.DeleteFunc(slices.Clone(serving), func(node string) bool { return hasServed[node] }); len(silent) > 0 {
			p.Doubt("no operation succeeded %s", facts.EndpointOf(info, prose.Listed(silent, 9)).On())
			return
		}
		nodes := prose.SomeOf(len(serving), len(serving), "node")
		if len(serving) < len(info.Nodes) {
			nodes += " with clients"
		}
		p.MetIf(len(serving) > 0, "operations succeeded on %s", nodes)
	},
}

// ClientsOnAllMembers is the stored name of the condition that the plan gives every member of the cluster clients.
const ClientsOnAllMembers = "clients used every member of the cluster"

var membersUsed = &Rule{
	ID:        "members-used",
	Stage:     Require,
	Doc:       "Every node that runs the server under test must have clients.",
	Remedy:    remedy.Textf(`replace the roles with "compose: FILE", or make those roles one role with several nodes`),
	Condition: &Condition{Stored: ClientsOnAllMembers, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		if events := p.EventsOf(record.MembersUnused); len(events) > 0 {
			p.Doubt("%s", events[0].Text)
		}
	},
}

// enoughDelayed is the fraction of the traffic between regions that must have been delayed. It is below 1 because a packet in flight may
// be in only one of the two counters.
const enoughDelayed = 0.9

var regionsDelayed = &Rule{
	ID:    "regions-delayed",
	Stage: Require,
	Only:  runs,
	Doc: fmt.Sprintf("If the nodes are in regions, traffic between the regions must have been measured, and at least %s of it must have been "+
		"delayed.",
		prose.Percent(enoughDelayed)),
	Remedy:    remedy.Textf("run %s to see whether the host can delay traffic", cmdline.New("doctor")),
	Condition: &Condition{Stored: "the traffic between the regions was delayed", Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		switch info := &p.Info; {
		case len(info.Regions.Sizes) == 0:
		case info.RegionBytes <= 0:
			p.Doubt("no traffic between the regions was measured, so there is no evidence that the delay took effect")
		default:
			fraction := float64(info.RegionBytesDelayed) / float64(info.RegionBytes)
			p.MetIf(fraction >= enoughDelayed, "%s of the traffic between the regions (%s) was delayed", prose.Percent(fraction), prose.Size(info.RegionBytes))
		}
	},
}

var everyStepDone = &Rule{
	ID:        "every-step-done",
	Stage:     Require,
	Doc:       "capsize must have been able to do every step of the test, such as asking the replicas whether they have caught up.",
	Remedy:    remedy.Textf("fix the error that the reason quotes, and repeat the run"),
	Condition: &Condition{Stored: "every step of the test was done", Weight: Sensitivity, Cause: cause.UnmetRule, Advice: AfterLoad},
	Apply: func(p *Pass) {
		for _, e := range p.EventsOf(record.StepOmitted) {
			p.Doubt("%s", e.Text)
		}
	},
}

var incompleteUpgrade = &Rule{
	ID:     "incomplete-upgrade",
	Stage:  Remark,
	Doc:    "A note names the nodes that were to be upgraded, but still ran the old version at the end.",
	Remedy: remedy.Textf("use a longer %s", remedy.Set("time-limit")),
	Apply: func(p *Pass) {
		var left []string
		for _, u := range facts.Upgrades(p.Record) {
			if u.AtMS == nil {
				left = append(left, u.Node)
			}
		}
		if len(left) > 0 {
			p.Note("the upgrade was incomplete: %s still ran the old version at the end", prose.And(left))
		}
	},
}

var noticedEvents = &Rule{
	ID:     "noticed-events",
	Stage:  Remark,
	Doc:    "Anything else that a target, a fault or capsize noticed during the run becomes a note.",
	Remedy: remedy.Textf("look for the event in events.jsonl"),
	Apply: func(p *Pass) {
		for _, e := range p.Events {
			switch {
			case e.Kind != record.Noticed:
			case e.At < 0:
				p.Note("%s", e.Text)
			default:
				p.Note("at %s: %s", prose.At(e.At), e.Text)
			}
			if e.AdviceParts != nil {
				p.Advise("%s", *e.AdviceParts)
			}
		}
	},
}
