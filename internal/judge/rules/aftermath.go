package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about what capsize examines after the faults, beside the clients' responses.

var notAsBefore = &Rule{
	ID:    "not-as-before",
	Stage: Detect,
	After: []*Rule{lastingOutage, stuckReplica, failureUnderLoad},
	Doc: fmt.Sprintf("After the faults, your own system must be as it was, even where its clients do not notice. Each "+
		"member must be ready again. A role that had one leader must have exactly one: two nodes must not each name "+
		"only themselves. An admin command that succeeded twice on one node must succeed again on some node. The "+
		"evidence is too weak if the difference was seen for less than %s.", prose.HowLong(facts.MinOutage)),
	Remedy:    readLogsAfterHeal,
	Condition: caughtUp,
	Apply: func(p *Pass) {
		relapses := p.Info.Aftermath.Relapses
		// An outage explains the rest, and its own finding says more.
		if len(relapses) == 0 || slices.ContainsFunc(p.Claims, func(c Claim) bool { return c.Lapse != nil }) {
			return
		}
		r := relapses[0]
		f := record.Finding{
			Name: noRecovery, Count: len(relapses), Log: r.Log, Summary: r.Subject + " " + howLate(p.Record, r.To),
			Explanation: fmt.Sprintf("%s. From %s to %s, that did not return.",
				prose.UpperFirst(r.Before), prose.At(r.From), prose.At(r.To)),
		}
		if r.Error != "" {
			f.Summary += ": " + r.Error
		}
		lapse := Lapse{Replica: r.Node}
		if r.To-r.From < facts.MinOutage {
			lapse.Doubt = "that was seen for only " + prose.HowLong(r.To-r.From)
		}
		p.FindLapse(f, lapse)
	},
}

// Untested begins a note about something that a run without findings has left out.
const Untested = "untested: "

var unreachedSituations = &Rule{
	ID:    "unreached-situation",
	Stage: Remark,
	Doc: "The default faults put a replicated system through these situations: " + prose.And(situationNames()) + ". " +
		"If the cluster names no leader, each node has the leader's turn. A valid verdict names each situation that " +
		"the run did not reach.",
	Remedy:       remedy.Textf("leave the %s open, and use a runtime that has every fault", remedy.Set("time-limit")),
	OfRandomLoad: true,
	Apply: func(p *Pass) {
		if p.Outcome.Verdict != consistency.Valid || !hasStandardFaults(p.History) {
			return
		}
		if names := p.UnreachedSituations(); len(names) > 0 {
			p.Note("%s%s", Untested, prose.And(names))
		}
	},
}

func situationNames() (names []string) {
	for _, s := range facts.Situations {
		names = append(names, s.Name)
	}
	return names
}

var replicaTurns = &Rule{
	ID:    "replica-turns",
	Stage: Remark,
	Doc: "If a cluster has one leader, reads may show only that node's data. After the final reads, capsize " +
		"therefore makes each other replica the leader, by cutting off its rivals, and reads every key again. It " +
		"does so after the default faults, and after any fault of your own system. A valid verdict names the " +
		"replicas that had no turn, and a finding from a turn gets a note.",
	Remedy: remedy.Textf("use %s, where the turns always have enough time",
		remedy.Set("runtime", record.VirtualRuntime)),
	Apply: func(p *Pass) {
		after := p.Info.Aftermath
		if len(after.Unexamined) > 0 && p.Outcome.Verdict == consistency.Valid {
			p.Note("%sthe data of %s, because %s", Untested, prose.And(after.Unexamined), after.WhyUnexamined)
		}
		if found := p.Outcome.Confirmed; len(found) > 0 && after.TurnsFrom > 0 && found[0].At >= after.TurnsFrom {
			p.Note("from %s on, capsize cut off nodes to make each replica the leader, and to "+
				"read its copy of the data",
				prose.At(after.TurnsFrom))
		}
	},
}

var changedAddress = &Rule{
	ID:    "changed-address",
	Stage: Remark,
	Doc: "If a system did not recover from move, the report says that the address changed. It names the nodes that " +
		"had reached the old address, and never reached the new one.",
	Remedy: remedy.Textf("resolve the name again for each new connection; " +
		"nginx needs a resolver and a variable in proxy_pass"),
	Apply: func(p *Pass) {
		at := slices.IndexFunc(p.Outcome.Confirmed, func(f record.Finding) bool {
			return f.Guarantee == consistency.Recovers
		})
		if at < 0 {
			return
		}
		suspects := suspectsOfLapse(p.Outcome.Confirmed[at], p.History.Strikes)
		if len(suspects) == 0 || !suspects[len(suspects)-1].Effects.Moves {
			return
		}
		text := "the address of " + prose.And(suspects[len(suspects)-1].Nodes) + " changed"
		if kept := p.Info.Aftermath.KeptOldAddress; len(kept) > 0 {
			text += ", and " + prose.And(kept) + " kept the old one"
		}
		p.Recommend("%s; %s", text, p.rule.Remedy)
	},
}

// suspectsOfLapse returns the faults that a failure to recover names, or else all of them, in their order.
func suspectsOfLapse(f record.Finding, strikes []history.Strike) []history.Strike {
	return slices.DeleteFunc(injectedBefore(facts.Never, strikes), func(s history.Strike) bool {
		return len(f.Faults) > 0 && !slices.Contains(f.Faults, s.ID)
	})
}
