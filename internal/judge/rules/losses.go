package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about faults that may lose acknowledged writes without the system being to blame.

var wipedMajority = &Rule{
	ID:        "wiped-majority",
	Stage:     Excuse,
	OfHistory: true,
	After:     []*Rule{laggingQueues},
	Doc: "No system can survive a fault that erases the disks of a majority of its nodes, or of the nodes of one role. Nodes whose files " +
		"were damaged before that fault healed count too. An anomaly that such a fault explains breaks neither a promise nor a requirement.",
	Remedy: remedy.Textf("to test durability, wipe only a minority of the nodes"),
	Apply: func(p *Pass) {
		wiped := facts.MajorityWipes(p.Record)
		if len(wiped) == 0 {
			return
		}
		const excuse = "the disks of a majority of the nodes were wiped"
		for _, c := range p.Standing() {
			if !mayFollowFromLoss(&c.Finding) {
				continue
			}
			unexplained := wiped.Unexplained(&c.Finding, p.Screened, p.CheckOperations)
			switch {
			case len(unexplained) == 0:
				p.Excuse(c, Erased, excuse)
			case c.Breaks(p.Guarantees()) != "":
				uphold(p, c, unexplained, excuse+", but that fault")
			}
		}
	},
}

var excludedFaults = &Rule{
	ID:        "excluded-fault",
	Stage:     Excuse,
	OfHistory: true,
	After:     []*Rule{wipedMajority},
	Doc: "A vendor may document that a kind of fault loses acknowledged writes. An anomaly breaks no promise if such faults explain all " +
		"of its instances, but it still breaks what you require. A power loss is not excluded if a replica that was in sync stayed up. " +
		"One that is known to have discarded nothing counts as a kill. Neither is excluded if every node is set to sync a write before " +
		"it acknowledges it. On a single node, neither explains the loss of an element that was read after the restart.",
	Remedy: remedy.Textf("to treat the loss as a violation, use %s", remedy.Set("require", string(consistency.Durable))),
	Apply: func(p *Pass) {
		for _, c := range p.Standing() {
			if mayFollowFromLoss(&c.Finding) && !c.Erased && c.Breaks(p.Promises) != "" {
				excuseByExclusions(p, c)
			}
		}
	},
}

// excuseByExclusions excuses a finding that the excluded faults explain together. Each of them may have lost different writes.
func excuseByExclusions(p *Pass, c Claim) {
	injected := slices.DeleteFunc(slices.Clone(p.Info.Exclusions), func(e consistency.Exclusion) bool { return len(facts.ExcludedBy(e, p.Record)) == 0 })
	if len(injected) == 0 {
		return
	}

	all := facts.MajorityWipes(p.Record)
	var names []string
	for _, e := range injected {
		all = append(all, facts.ExcludedBy(e, p.Record)...)
		names = append(names, e.String())
	}
	excuse := fmt.Sprintf("the promises of %s do not cover %s", p.Info.Target, strings.Join(names, " or "))
	if unexplained := all.Unexplained(&c.Finding, p.Screened, p.CheckOperations); len(unexplained) > 0 {
		subject := "that fault"
		if len(injected) > 1 {
			subject = "those faults"
		}
		uphold(p, c, unexplained, excuse+", but "+subject)
		return
	}

	// A report names one exclusion, below the example, so the two should match.
	matches := func(e consistency.Exclusion) bool {
		return explainsExample(p, facts.ExcludedBy(e, p.Record), c.Finding)
	}
	c.Excluded = &injected[max(slices.IndexFunc(injected, matches), 0)]
	p.Excuse(c, Excluded, excuse)
}

// explainsExample reports whether some losses explain the operations that a report shows for a finding.
func explainsExample(p *Pass, losses facts.Losses, f record.Finding) bool {
	f.Proofs = nil
	f.Wrong = nil
	return len(losses) > 0 && len(losses.Unexplained(&f, p.Screened, p.CheckOperations)) == 0
}

// uphold notes that an excuse does not apply to some operations, and makes one of them the example, which must prove the violation. The
// excuse ends with the subject of "cannot explain".
func uphold(p *Pass, c Claim, unexplained []int, excuse string) {
	isUnexplained := func(proof consistency.Proof) bool { return slices.Contains(unexplained, proof.Wrong) }
	if at := slices.IndexFunc(c.Proofs, isUnexplained); at >= 0 {
		c.Finding = c.WithExample(c.Proofs[at], p.Screened, nil)
	}
	reason := fmt.Sprintf("%s cannot explain %s (the first is at index %d)", excuse, prose.Counted(len(unexplained), "anomalous operation"), unexplained[0])
	p.Excuse(c, Upheld, reason)
	p.Note("%s: %s", c.Name, reason)
}

// mayFollowFromLoss reports whether a loss of writes can cause this kind of finding. It cannot crash a node.
func mayFollowFromLoss(f *record.Finding) bool {
	return f.Guarantee != "" && !facts.IsOperational(f.Guarantee) && len(f.Ops) > 0
}
