package compare

import (
	"context"
	"fmt"
	"reflect"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// runFollowUps repeats the partition of each setting whose results so far leave a question open.
func (m *comparison) runFollowUps(ctx context.Context, setups []*setup) error {
	soFar, err := m.targetsSoFar()
	if err != nil {
		return err
	}

	var trials []*trial
	for _, s := range setups {
		if s.hasChosenFaults {
			continue
		}
		if soFar[s.name].NeedsIdleAfterHeal() && s.lacks(comparereport.IdleAfterHeal) && m.comparesReplicas(s) {
			trials = append(trials, s.planFurther(comparereport.IdleAfterHeal, s.endingAtHeal()))
		}
		if !soFar[s.name].NeedsVendorTimeouts() || !s.lacks(comparereport.VendorTimeouts) {
			continue
		}
		vendor, differs, err := m.vendorSetup(s)
		if err != nil {
			return err
		}
		if differs {
			trials = append(trials, vendor.planFurther(comparereport.VendorTimeouts, vendor.plan))
		}
	}
	if len(trials) == 0 {
		return nil
	}

	fmt.Fprintf(m.runner.Display.Log(), "starting %s\n", prose.Counted(len(trials), "follow-up run"))
	if err := m.runTrials(ctx, trials); err != nil || ctx.Err() != nil {
		return err
	}
	return m.repeatInconclusive(ctx, trials)
}

// lacks reports whether no run of a kind has had a verdict.
func (s *setup) lacks(kind comparereport.Trial) bool {
	_, withVerdict := s.row.Count(kind)
	return withVerdict == 0
}

// comparesReplicas reports whether the workload has data on which replicas can agree, unlike a queue or a lock.
func (m *comparison) comparesReplicas(s *setup) bool {
	workload, _ := m.runner.Parts.Workload(s.plan.Workload) // it was resolved before
	return consistency.Convergence(workload.Checker) != nil
}

// endingAtHeal returns the setup's plan without the load after the last fault. Replicas that still receive writes never agree.
func (s *setup) endingAtHeal() plans.Plan {
	p := s.plan
	p.Require = guaranteesIn(p.Require)
	last := p.Schedule[len(p.Schedule)-1]
	p.TimeLimit = last.At + last.For
	return p
}

// vendorSetup returns a setup with the vendor's timeouts, and with a partition that is long enough for them. It does not differ if the user
// has chosen all timeouts.
func (m *comparison) vendorSetup(s *setup) (vendor *setup, differs bool, err error) {
	vendor = new(*s)
	p := &vendor.plan
	m.restoreTimeouts(p)
	if p.Target == s.plan.Target && reflect.DeepEqual(p.Roles, s.plan.Roles) {
		return nil, false, nil
	}

	target, err := m.runner.Parts.TargetOf(*p)
	if err != nil {
		return nil, false, err
	}
	vendor.about = harness.AboutOf(target)
	p.Require = guaranteesIn(p.Require)
	p.Schedule = nil
	p.TimeLimit = 0
	return vendor, true, m.scheduleFaults(vendor)
}
