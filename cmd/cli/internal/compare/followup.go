package compare

import (
	"context"
	"reflect"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report"
)

// runWithVendorTimeouts repeats the partition of each setting that could be recommended, if capsize has shortened its timeouts. A reader
// who does not copy those timeouts gets this outage.
func (m *comparison) runWithVendorTimeouts(ctx context.Context, setups []*setup) error {
	soFar, err := m.targetsSoFar()
	if err != nil {
		return err
	}

	var trials []*trial
	for _, s := range setups {
		_, withVerdict := s.row.Count(report.VendorTimeouts)
		if s.hasChosenFaults || withVerdict > 0 || !soFar[s.name].NeedsVendorTimeouts() {
			continue
		}
		vendor, differs, err := m.vendorSetup(s)
		if err != nil {
			return err
		}
		if differs {
			trials = append(trials, vendor.planFurther(report.VendorTimeouts, vendor.plan))
		}
	}

	if err := m.runTrials(ctx, trials); err != nil || ctx.Err() != nil {
		return err
	}
	return m.repeatInconclusive(ctx, trials)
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
