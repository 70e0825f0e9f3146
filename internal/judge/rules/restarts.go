package rules

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

var restartedServices = &Rule{
	ID:    "restarted-service",
	Stage: Screen,
	Only:  applications,
	Doc: "A service that its restart policy starts again may exit with code 0 at any time. It may exit with an error if a fault was the " +
		"cause, because many services reconnect in that way by design. Exits with the same error are judged together. They are crashes " +
		"if one occurs in the control, or in a process that has lived through neither a fault of a dependency nor a pause of its own. " +
		"Without a control, one of them must also have come during the outage. The rule excuses neither a data race nor a failed " +
		"assertion, and nothing at all if the plan promises or requires stays-up.",
	Remedy:    remedy.Textf("to forbid such exits, use %s", remedy.Set("require", string(consistency.StaysUp))),
	Condition: &Condition{Stored: "a fault was the cause of each exit", Cause: cause.UnmetRule, Advice: InDetail},
	Apply: func(p *Pass) {
		var excused []facts.Restarts
		for _, r := range p.Restarts() {
			if r.IsClean || r.MayBeProvoked() {
				excused = append(excused, r)
			}
			describeRestarts(p, r)
		}
		p.Discount(func(e record.Event) bool {
			return slices.ContainsFunc(excused, func(r facts.Restarts) bool { return r.Has(e) })
		})
	},
}

func describeRestarts(p *Pass, r facts.Restarts) {
	exited := r.Service + " exited " + prose.Counted(len(r.Exits), "time")
	switch {
	case r.IsClean:
		p.Note("%s with code 0, and its restart policy started it again; %s", exited, p.Advise("%s", p.rule.Remedy))
	case r.InControl != nil:
		p.Note("no fault is the cause: under the same load without faults, %s crashed in the same way at %s", r.Service, prose.At(r.InControl.At))
	case r.Unprovoked != nil && len(r.Faults) > 0:
		p.Note("no fault is the cause: at %s, %s crashed in the same way although no dependency had failed since its start",
			prose.At(r.Unprovoked.At), r.Unprovoked.Node)
	case r.Unprovoked != nil:
	case !r.DuringOutage && !p.HasControl():
		p.Doubt("%s with an error, but only after the outage of %s had ended; %s", exited, prose.And(r.Faults), runControl)
	default:
		p.Note("%s after %s, and its restart policy started it again; %s", exited, prose.And(r.Faults), p.Advise("%s", p.rule.Remedy))
	}
}
