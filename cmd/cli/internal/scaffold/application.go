package scaffold

import (
	"context"
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compose/starterplan"
	"github.com/capsize-dev/capsize/internal/series/console"
)

// starterOf returns nil unless the project of a plan without requests has an application. It starts the project only if that is trusted.
func (pr Project) starterOf(ctx context.Context, p plans.Plan, file string) *starterplan.Plan {
	starter := pr.Runner.StarterPlan(p)
	if starter == nil || (plans.Role{Plan: p}).Speaks() {
		return nil
	}
	if pr.Gate.AdmitPlan(p, file) != nil {
		pr.printFact("? ", "the plan has no requests yet, so a run uses the application's health checks and GET /")
		return starter
	}

	inspected, err := pr.Runner.Prepare(ctx, p)
	if err != nil {
		fmt.Fprintln(pr.Stdout, pr.ErrorText("? ", err, console.Width(pr.Stdout)))
		return starter
	}
	if starter = pr.Runner.StarterPlan(inspected); starter != nil {
		for _, call := range starter.Calls {
			_, request, _ := strings.Cut(call, "=")
			pr.printFact("✓ ", request+" succeeds")
		}
	}
	return starter
}

// saveWithStarter is savePlan for an application. It adds the examples to a new plan, and only the calls to one that the user may have
// edited.
func (pr Project) saveWithStarter(existing, p plans.Plan, starter starterplan.Plan) error {
	if existing.File != "" {
		p.Calls = starter.Calls
		return pr.savePlan(existing, p, false)
	}

	text, _, err := withKeys([]byte(planHead), existing, p)
	if err != nil {
		return err
	}
	text = append(text, starter.Text()...)
	if _, err := pr.writeNew(plans.DefaultFile, text); err != nil {
		return err
	}
	fmt.Fprintln(pr.Stdout, starterplan.Indented(strings.TrimPrefix(string(text), planHead)))
	return nil
}
