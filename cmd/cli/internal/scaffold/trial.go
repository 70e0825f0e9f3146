package scaffold

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// tryPlan makes a short run of a plan. If the plan names neither a runtime nor an image, it gets simulation, unless the run works only with
// real processes.
func (pr Project) tryPlan(ctx context.Context, p plans.Plan) (plans.Plan, error) {
	if p.Runtime != "" || p.Image != "" || p.IsCompose() {
		return p, pr.trial(ctx, p)
	}

	simulated := p
	simulated.Runtime = harness.VirtualRuntime
	notSimulated := pr.trial(ctx, simulated)
	if notSimulated == nil || ctx.Err() != nil {
		return simulated, nil
	}
	if err := pr.trial(ctx, p); err != nil {
		return p, err
	}
	why, _, _ := strings.Cut(pr.Render(remedy.Describe(notSimulated)), "\n")
	pr.printFact("? ", "it cannot be simulated: "+why)
	return p, nil
}

// trial runs a plan briefly and without faults, and prints the result if the run has reached a verdict.
func (pr Project) trial(ctx context.Context, p plans.Plan) error {
	out, err := subprocess.TempDir("capsize-trial-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(out) }()

	brief := plans.Plan{Nemesis: "none", TimeLimit: 2 * time.Second, Rate: 100, Seed: new(uint64(1)), Runtime: p.Runtime}.Under(p)
	brief.Require, brief.UpgradeTo, brief.UpgradeFrom = "", "", ""
	quiet := runner.Runner{Parts: pr.Runner.Parts, Display: buildsOnly{pr.Runner.Display}}
	run, err := quiet.Resolve(brief)
	if err != nil {
		return err
	}
	res, err := quiet.Run(ctx, run, out)

	switch {
	case res.Verdict == harness.Invalid && res.Ops.OK > 0:
	case err != nil:
		return err
	case len(res.Unsimulated) > 0:
		return errors.New(res.Unsimulated[0].Text)
	case res.Divergence != "":
		return errors.New("its runs are not deterministic")
	case !res.CouldShowViolation():
		return errors.New("a run without faults was inconclusive: " + runreport.Brief(res))
	}

	text := "the plan runs with real processes"
	if p.Runtime == harness.VirtualRuntime {
		text = "the plan runs in simulation"
	}
	if len(res.Findings) > 0 {
		text += fmt.Sprintf(", and has found an anomaly even without faults: %s", runreport.Brief(res))
	}
	pr.printFact("✓ ", text)
	return nil
}

// buildsOnly is a display that shows builds, which may take a minute, but not the short runs that follow them.
type buildsOnly struct{ runner.Display }

func (buildsOnly) FollowRun(ctx context.Context, _ *harness.Test) (context.Context, func()) {
	return ctx, func() {}
}
