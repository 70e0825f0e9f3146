package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file has the excuses for a failure to recover. Each makes the run inconclusive instead.

var repeatWithoutFault = remedy.Textf("to test recovery, repeat the run without that fault")

// excuseLapses withdraws each failure to recover for which a function returns a reason.
func excuseLapses(p *Pass, reasonFor func(Claim) string) {
	for _, c := range p.Standing() {
		if c.Lapse == nil {
			continue
		}
		if reason := reasonFor(c); reason != "" {
			p.Excuse(c, Withdrawn, reason)
		}
	}
}

var outageAfterForeignKill = &Rule{
	ID:    "outage-after-foreign-kill",
	Stage: Excuse,
	Doc: "The system is not blamed for a failure to recover if something other than capsize killed one of its processes, or if capsize's " +
		"own clients failed, as when they ran out of file descriptors.",
	Remedy: noForeignKills.Remedy,
	Apply: func(p *Pass) {
		if len(p.EventsOf(record.ClientFailed)) > 0 {
			excuseLapses(p, func(Claim) string { return "capsize's own clients failed" })
		}
		if foreignKills(p) != "" {
			excuseLapses(p, func(Claim) string { return "a process was killed by something other than capsize" })
		}
	},
}

var outageAfterWipe = &Rule{
	ID:     "outage-after-wipe",
	Stage:  Excuse,
	Doc:    "The system is not blamed for a failure to recover after a fault has erased the disks of a majority of its nodes.",
	Remedy: repeatWithoutFault,
	Apply: func(p *Pass) {
		if len(facts.MajorityWipes(p.Record)) > 0 {
			excuseLapses(p, func(Claim) string { return "the disks of a majority of the nodes were wiped" })
		}
	},
}

var outageOnFullDisk = &Rule{
	ID:     "outage-on-full-disk",
	Stage:  Excuse,
	Doc:    "The system is not blamed for a failure to recover if a node ran out of disk space although no fault filled its disk.",
	Remedy: writeLess,
	Apply: func(p *Pass) {
		excuseLapses(p, func(Claim) string { return fullDisks(p.Record) })
	},
}

var outageAfterDamage = &Rule{
	ID:    "outage-after-damage",
	Stage: Excuse,
	Doc: "The system is not blamed for a failure to recover if it may depend on a node whose files were damaged. It shows that it does " +
		"not by acknowledging a write while that node is stopped.",
	Remedy: repeatWithoutFault,
	Apply: func(p *Pass) {
		excuseLapses(p, func(Claim) string { return indispensable(p.Damage(), p.Record) })
	},
}

// indispensable says why the system may be unable to recover without its damaged nodes, or returns "". Not every system can fail
// over, so it must have shown that: by acknowledging a write while they were stopped.
func indispensable(d facts.Damage, rec facts.Record) string {
	for _, s := range d {
		wroteMeanwhile := func(p history.Pair) bool {
			return p.Outcome == history.OK && !p.OnlyReads() && p.Call >= s.Start && p.Return <= s.Heal
		}
		if !slices.ContainsFunc(rec.History.Pairs, wroteMeanwhile) {
			return fmt.Sprintf("%s was damaged, and the system may depend on that node", prose.And(s.Damaged))
		}
	}
	return ""
}

var outageNeedingOperator = &Rule{
	ID:    "outage-needing-operator",
	Stage: Excuse,
	Doc: "The system is not blamed for a failure to recover if its vendor documents that it needs an operator after losing a majority, " +
		"and the faults have hit a majority of the nodes. The faults need not overlap, but those before a default " +
		"fault do not count, because that one waited until every node served again.",
	Remedy: remedy.Textf("to test recovery, aim all faults at the same minority of the nodes"),
	Apply: func(p *Pass) {
		excuseLapses(p, func(Claim) string { return needsOperator(p.Record) })
	},
}

// needsOperator says why the system may be waiting for an operator, or returns "". The faults need not overlap, because a node that
// was restarted may not have rejoined when the next one fails.
func needsOperator(rec facts.Record) string {
	isOneLane := !slices.ContainsFunc(rec.History.Strikes, func(s history.Strike) bool { return s.Lane > 0 })
	var affected []string
	for _, s := range rec.History.Strikes {
		if s.Struck() && s.Paced && isOneLane {
			affected = nil
		}
		if s.Struck() {
			affected = append(affected, s.Nodes...)
		}
	}
	if rec.Info.ManualRecovery == "" || !facts.IsMajority(affected, rec.Info) {
		return ""
	}
	return "the faults hit a majority of the nodes, after which the system may need an operator (" + rec.Info.ManualRecovery + ")"
}

var outageWithUnreliableTiming = &Rule{
	ID:    "outage-with-unreliable-timing",
	Stage: Excuse,
	Doc: fmt.Sprintf("The system is not blamed for a failure to recover if the run's timing is unreliable: capsize itself stalled, clients got "+
		"responses for less than %s of the time before the first fault, or a thread waited for a time of a skewed clock.",
		prose.Percent(facts.HardlyServed)),
	Remedy: UnloadHost,
	Apply: func(p *Pass) {
		excuseLapses(p, func(Claim) string { return p.Metrics.UnreliableTiming })
	},
}

var onlyCopyDamaged = &Rule{
	ID:     "only-copy-damaged",
	Stage:  Excuse,
	Doc:    "The system is not blamed for an unreadable key after files were damaged, because the key's only copy may have been among them.",
	Remedy: repeatWithoutFault,
	Apply: func(p *Pass) {
		excuseLapses(p, func(c Claim) string {
			if d := p.Damage(); c.Rule == unreadableKey && len(d) > 0 {
				return "its only copy may have been on " + d.Subject()
			}
			return ""
		})
	},
}

var weakEvidenceOfOutage = &Rule{
	ID:     "weak-evidence-of-outage",
	Stage:  Excuse,
	Doc:    "The system is not blamed for a failure to recover if the rule that detected it calls the evidence too weak.",
	Remedy: remedy.Textf("remove the stated doubt, and repeat the run"),
	Apply: func(p *Pass) {
		excuseLapses(p, func(c Claim) string { return c.Lapse.Doubt })
	},
}

var outageWithoutHeal = &Rule{
	ID:     "outage-without-heal",
	Stage:  Excuse,
	Doc:    "An outage is not a failure to recover if no fault was injected, or if a fault was never healed.",
	Remedy: remedy.Textf("find out from the nodes' logs why the system stopped serving"),
	Apply: func(p *Pass) {
		if _, isHealed := facts.LastHeal(p.History); isHealed {
			return
		}
		for _, c := range p.Standing() {
			if c.Lapse != nil {
				p.Excuse(c, Withdrawn, "") // the summary already names no fault
			}
		}
	},
}
