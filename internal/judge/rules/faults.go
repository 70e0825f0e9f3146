package rules

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about whether the faults tested anything.

var strengthenFault = remedy.Textf("make the fault longer or more severe, or run %s to see whether the host supports it", cmdline.New("doctor"))

var someFaultWorked = &Rule{
	ID:    "some-fault-worked",
	Stage: Require,
	Only:  runs,
	Doc: "If faults were planned, at least one must have taken effect while an operation was in progress, and have met its prerequisites, " +
		"such as an earlier acknowledged write.",
	Remedy:       strengthenFault,
	OfRandomLoad: true,
	Condition:    &Condition{Stored: "a fault took effect", Cause: cause.IdleFault},
	Apply: func(p *Pass) {
		switch idle := p.Idle(); {
		case len(p.History.Strikes) == 0:
		case idle.Effective == 0:
			p.Doubt("no fault took effect: %s", facts.ListIdle(idle.All))
		default:
			p.Met("%s took effect", prose.Counted(idle.Effective, "fault"))
		}
	},
}

var everyFaultWorked = &Rule{
	ID:    "every-fault-worked",
	Stage: Require,
	Only:  runs,
	Doc: "Each fault that you or the target chose, and that was due within the time limit, must have taken effect at least once. This does " +
		"not apply to the faults of a swarm, or to an application's default faults that were injected.",
	Remedy:       strengthenFault,
	OfRandomLoad: true,
	Condition:    &Condition{Stored: "every fault took effect", Weight: Sensitivity, Cause: cause.IdleFault},
	Apply: func(p *Pass) {
		// If none took effect at all, the rule some-fault-worked says so.
		if idle := p.Idle(); len(idle.Due) > 0 && idle.Effective > 0 {
			p.Doubt("a fault never took effect: %s", facts.ListIdle(idle.Due))
		}
	},
}

var idleOptionalFaults = &Rule{
	ID:    "idle-fault",
	Stage: Remark,
	Doc: "A note names each other fault that never took effect. A valid verdict is marked as incomplete if you or the target chose that " +
		"fault, as when it was scheduled after the time limit.",
	Remedy:       remedy.Textf("use a longer %s, or make the fault longer or more severe", remedy.Set("time-limit")),
	OfRandomLoad: true,
	Apply: func(p *Pass) {
		for _, f := range p.Idle().Optional {
			if f.Tried || !p.Info.StoppedAtViolation {
				p.Note("a fault never took effect: %s", f)
			}
		}
	},
}

// StateOnDisk is the stored name of the condition that the server kept its state where disk faults act.
const StateOnDisk = "the disk faults could reach the system's state"

var moveStateToDisk = remedy.Textf("make sure that the server's files are in its own data directory, because disk faults act only there")

var faultsOutOfReach = &Rule{
	ID:    "state-out-of-reach",
	Stage: Screen,
	Doc: "A disk fault has had no effect if the server keeps files outside its data directory. A power loss does reach files in memory. " +
		"It reaches a shared volume only in a run in which all nodes that share the volume lost power together, and a wipe never " +
		"reaches such a volume.",
	Remedy: moveStateToDisk,
	Apply: func(p *Pass) {
		for i, s := range p.History.Strikes {
			e, isOutOfReach := facts.StateOutOfReach(s, p.Record)
			if !isOutOfReach {
				continue
			}
			discount := func(h history.History) history.History {
				h.Strikes = slices.Clone(h.Strikes)
				h.Strikes[i].TookEffect = false
				h.Strikes[i].Evidence = e.Text
				return h
			}
			p.Hide(discount, "%s at %s does not count: %s", s.Fault, prose.At(s.Start), e.Text)
		}
	},
}

var stateOnDisk = &Rule{
	ID:        "state-on-disk",
	Stage:     Require,
	Only:      runs,
	Doc:       "A fault that must take effect must be able to reach the system's state. No longer or repeated run can make up for that.",
	Remedy:    moveStateToDisk,
	Condition: &Condition{Stored: StateOnDisk, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		for _, s := range p.History.Strikes {
			e, isOutOfReach := facts.StateOutOfReach(s, p.Record)
			if isOutOfReach && slices.ContainsFunc(p.Idle().Due, func(f facts.IdleFault) bool { return f.Name == s.Fault }) {
				p.Doubt("%s may not have reached the system's state: %s", s.Fault, e.Text)
				return
			}
		}
	},
}

func hasStandardFaults(h history.History) bool {
	return slices.ContainsFunc(h.Strikes, func(s history.Strike) bool { return s.Paced })
}

var sparedPowerLoss = &Rule{
	ID:    "spared-power-loss",
	Stage: Remark,
	Doc: "The default faults leave out a power loss of all nodes if the cluster may then need an operator. Only that fault shows a cluster " +
		"that never syncs, so a run without findings gets a note.",
	Remedy: remedy.Textf("to test that, use %s", remedy.Set("nemesis", "unplug:all")),
	Apply: func(p *Pass) {
		if p.Info.ManualRecovery == "" || p.IsUnfinished() || len(p.Standing()) > 0 || !hasStandardFaults(p.History) {
			return
		}
		hitsAll := func(s history.Strike) bool { return s.Effects.LosesUnsynced && len(s.Nodes) == len(p.Info.Nodes) }
		if !slices.ContainsFunc(p.History.Strikes, hitsAll) {
			p.Note("the nodes never lost power together, because the cluster may then need an operator; %s", p.Advise("%s", p.rule.Remedy))
		}
	},
}

var untestedFailover = &Rule{
	ID:    "untested-failover",
	Stage: Remark,
	Only:  histories,
	Doc: "If faults on a minority stopped the other nodes' writes, and none lasted until they resumed, no failover was tested. The " +
		"verdict stays, because a system need not have a failover. A run with a finding, a long outage or unreliable timing gets no " +
		"such note.",
	Remedy:       remedy.Textf("if the system can fail over, use a longer %s", remedy.Set("fault-duration")),
	OfRandomLoad: true,
	Apply: func(p *Pass) {
		m := p.Metrics
		if m.Failover.Stalls > 0 && len(p.Outcome.Confirmed) == 0 && m.UnreliableTiming == "" && m.LongOutage == nil {
			p.Note("no failover was tested: during %s of up to %s, the other nodes' writes did not resume; %s",
				prose.Counted(m.Failover.Stalls, "fault"), prose.HowLong(m.Failover.Longest), p.Advise("%s", p.rule.Remedy))
		}
	},
}
