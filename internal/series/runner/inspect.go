package runner

import (
	"cmp"
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compose/starterplan"
)

// inspect returns the plan of a Compose project with what its servers say about themselves, and tells the user. A command inspects each
// project once, however many workloads and faults it runs.
func (r *Runner) inspect(ctx context.Context, p plans.Plan) (plans.Plan, error) {
	if !p.IsCompose() {
		return p, nil
	}
	server := fmt.Sprint(string(p.Server().Text()), p.AllowsTests())
	if found, isKnown := r.inspections[server]; isKnown {
		return found.ApplyTo(p), nil
	}

	var shown harness.Test
	stop := r.Display.FollowBuild(&shown)
	found, err := r.Parts.Inspect(ctx, p, func(detail string) {
		if shown.Watch != nil {
			shown.Watch(harness.Status{Phase: harness.PhaseBuild, PhaseDetail: detail})
		}
	})
	stop()
	if err != nil {
		return p, cmp.Or(ctx.Err(), err)
	}

	if r.inspections == nil {
		r.inspections = map[string]plans.Inspection{}
	}
	r.inspections[server] = found
	if len(found.Summary) > 0 {
		r.Display.Summarize(plans.Command(p.Compose).String(), found.Summary)
	}
	return found.ApplyTo(p), nil
}

// StarterPlan returns nil unless a plan is that of an application's Compose project.
func (r *Runner) StarterPlan(p plans.Plan) *starterplan.Plan {
	target, _ := r.Parts.TargetOf(p) // a run reports the error
	if source, isProject := target.(starterplan.Source); isProject {
		return source.StarterPlan()
	}
	return nil
}
