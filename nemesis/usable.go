package nemesis

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// faultFilter knows, before a cluster starts, which faults capsize may choose for it.
type faultFilter struct {
	exclusions []harness.Exclusion
	prototype  *harness.Prototype // nil if the target has none
}

func newFaultFilter(about harness.About, runtime string) faultFilter {
	f := faultFilter{exclusions: about.Exclusions}
	if about.Prototype != nil {
		f.prototype = new(about.Prototype(runtime))
	}
	return f
}

func (f faultFilter) maySupport(fault harness.Fault) bool {
	return f.prototype == nil || CheckPrototype(fault, *f.prototype) == nil
}

// knowsLeader reports whether every cluster of the target names its leader.
func (f faultFilter) knowsLeader() bool {
	if f.prototype == nil {
		return false
	}
	_, isLed := f.prototype.Cluster.(harness.Leaders)
	return isLed
}

func (f faultFilter) isExcluded(fault harness.Fault) bool {
	return slices.ContainsFunc(f.exclusions, func(e harness.Exclusion) bool { return e.Covers(fault.Name()) })
}

// canUse reports whether the cluster may support a fault, and the target's promises cover it. A fault that they exclude would only hide
// the findings that count.
func (f faultFilter) canUse(fault harness.Fault) bool {
	if at, isAtSite := fault.(atSite); isAtSite && !f.canUse(at.fault) {
		return false
	}
	if _, kills := fault.(interrupt); kills && !f.canUse(Kill(One)) {
		return false
	}
	if failure, isEIO := fault.(eio); isEIO && !f.canUse(Unplug(failure.targets)) { // both lose unsynced writes
		return false
	}
	return !f.isExcluded(fault) && f.maySupport(fault)
}

func (f faultFilter) usable(faults []harness.Fault) []harness.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(fault harness.Fault) bool { return !f.canUse(fault) })
}
