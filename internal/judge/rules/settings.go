package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

var riskySettings = &Rule{
	ID:    "risky-setting",
	Stage: Remark,
	Doc: "Each datastore of a Compose project reports the settings that decide what it can lose, and when it stops. " +
		"If such a value can cause a finding or a long outage of the run, the report says what to change. A setting " +
		"about syncing counts only if a power loss or a crash explains the example of the finding. Any other risky " +
		"value gets a note, unless it is that of an application's dependency, which may be only a cache.",
	Remedy: remedy.Textf("change the setting, and repeat the run"),
	Apply: func(p *Pass) {
		for _, e := range p.EventsOf(record.SettingSeen) {
			s := e.Setting
			if s == nil || s.Risk == nil {
				continue
			}
			clause := fmt.Sprintf("with %s, %s", s, s.Risk.Effect)
			isDependency := p.Info.Application != nil && !p.Info.Roles.Serves(e.Node)
			if isDependency {
				clause = fmt.Sprintf("with %s in %s, %s", s, p.Info.Roles.Of(e.Node).Name, s.Risk.Effect)
			}
			if slices.ContainsFunc(s.Risk.Harms, func(h hazard.Harm) bool { return shows(p, h, s.Risk.Operations) }) {
				p.Recommend("%s; %s", clause, s.Risk.Change)
			} else if !isDependency {
				p.Note("%s", clause)
			}
		}
	},
}

// shows reports whether a run has suffered a harm. The operations limit an outage.
func shows(p *Pass, harm hazard.Harm, operations []string) bool {
	if harm == hazard.Outage {
		isMeant := func(o record.LongOutage) bool { return len(operations) == 0 || slices.Contains(operations, o.F) }
		return p.Metrics.LongOutage != nil && (isMeant(*p.Metrics.LongOutage) || slices.ContainsFunc(p.Metrics.OtherLongOutages, isMeant))
	}

	powerLosses := facts.ExcludedBy(consistency.Exclusion{Fault: "unplug"}, p.Record)
	crashes := slices.Concat(powerLosses, facts.ExcludedBy(consistency.Exclusion{Fault: "kill"}, p.Record))
	blackouts := slices.DeleteFunc(slices.Clone(powerLosses), func(l facts.Loss) bool { return !facts.IsMajority(l.Strike.Nodes, p.Info) })
	return slices.ContainsFunc(p.Outcome.Confirmed, func(f record.Finding) bool {
		isLoss := mayFollowFromLoss(&f) && f.Breaks([]consistency.Guarantee{consistency.Durable}) != "" && !f.Erased
		switch harm {
		case hazard.DirtyRead:
			return f.Name == dirtyRead
		case hazard.LossInPowerLoss:
			return isLoss && explainsExample(p, powerLosses, f)
		case hazard.LossInCrash:
			return isLoss && explainsExample(p, crashes, f)
		case hazard.LossInFailover:
			return isLoss && !explainsExample(p, blackouts, f)
		}
		return false
	})
}
