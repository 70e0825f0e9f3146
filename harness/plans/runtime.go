package plans

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/nemesis"
)

// Runtimes returns the runtimes that a target supports, its default first.
func Runtimes(target harness.Target) []string {
	if known := harness.AboutOf(target).Runtimes; len(known) > 0 {
		return known
	}
	return []string{harness.LocalRuntime}
}

// runsIn returns an error if a target does not support a runtime.
func (c Parts) runsIn(target harness.Target, runtime string) error {
	possible := Runtimes(target)
	if len(harness.AboutOf(target).Runtimes) == 0 {
		possible = append(possible, harness.VirtualRuntime) // what it starts is in this process, unless it says otherwise
	}
	if slices.Contains(possible, runtime) {
		return nil
	}

	all := []string{harness.LocalRuntime, harness.ContainerRuntime, harness.NativeRuntime, harness.VirtualRuntime}
	switch {
	case !slices.Contains(all, runtime):
		return advice.Refuse("unknown runtime %q%s", runtime, prose.DidYouMean(runtime, all)).
			Tryf("%s", c.setRuntime(possible))
	case len(harness.AboutOf(target).Upgrades) > 0:
		return advice.Refuse("the %s runtime cannot run both versions of %s", runtime, target.Name()).Tryf("%s", c.setRuntime(possible))
	}
	return advice.Refuse("%s does not support the %s runtime", target.Name(), runtime).Tryf("%s", c.setRuntime(possible))
}

// setRuntime advises choosing one of some runtimes.
func (c Parts) setRuntime(runtimes []string) remedy.Text {
	return c.set("runtime", runtimes...)
}

// supportsFaults returns an error if the target is known not to support a fault of the test in its runtime. The advice names the
// target's runtimes that do.
func (c Parts) supportsFaults(test harness.Test) error {
	lanes, err := harness.Plan(test)
	if err := c.checkRegionFaults(test, slices.Concat(lanes...)); err != nil {
		return err
	}
	prototype := harness.AboutOf(test.Target).Prototype
	if prototype == nil {
		return nil
	}
	if err != nil {
		return err
	}

	runtimes := Runtimes(test.Target)
	runtime := cmp.Or(test.Runtime, runtimes[0])
	for _, s := range slices.Concat(lanes...) {
		if err := nemesis.CheckTarget(s.Fault, harness.AboutOf(test.Target)); err != nil && !s.Optional {
			return ofStep(s, test, advice.Refuse("%s: %v", test.Target.Name(), err))
		}
		err := nemesis.CheckPrototype(s.Fault, prototype(runtime))
		if err == nil || s.Optional {
			continue
		}
		refusal := ofStep(s, test, advice.Refuse("%s in the %s runtime: %v", test.Target.Name(), runtime, err))
		supporting := slices.DeleteFunc(slices.Clone(runtimes), func(other string) bool {
			return nemesis.CheckPrototype(s.Fault, prototype(other)) != nil
		})
		if len(supporting) == 0 {
			return refusal.Tryf("choose another fault: %s", cmdline.New("list", "faults"))
		}
		return refusal.Tryf("%s", c.setRuntime(supporting))
	}
	return nil
}

// usualRuntime returns where the nodes of a plan run if it does not say. An installed server is preferred to an image, and an image runs in
// containers if there is an engine.
func (c Parts) usualRuntime(p Plan, target harness.Target) string {
	runtimes := Runtimes(target)
	installable, is := target.(harness.Installable)
	if is && p.Image == "" && !c.limitsMemory(p, target) && installable.Installed() == nil {
		return harness.NativeRuntime
	}

	isOpen := p.Runtime == "" && runtimes[0] == harness.ContainerRuntime && slices.Contains(runtimes, harness.NativeRuntime)
	if isOpen && !c.limitsMemory(p, target) && runtimesetup.LacksEngine() {
		return harness.NativeRuntime
	}
	return runtimes[0]
}

// limitsMemory reports whether the plan has the one fault that containers can have and native nodes cannot.
func (c Parts) limitsMemory(p Plan, target harness.Target) bool {
	test := harness.Test{Target: target}
	if p.IsSwarm() || p.Scenario == nil && c.addFaults(p, &test) != nil { // whoever converts the plan gets the error
		return false
	}

	var faults []harness.Fault
	for _, step := range p.Scenario {
		if faultname.Parse(strings.Fields(step)[0]).LimitsMemory() {
			return true
		}
	}
	for _, s := range slices.Concat(test.Schedule...) {
		faults = append(faults, s.Fault)
	}
	for _, lane := range test.Nemesis {
		if rotation, ok := lane.(nemesis.Rotation); ok {
			faults = append(faults, rotation.Faults...)
		}
	}
	return slices.ContainsFunc(faults, func(f harness.Fault) bool { return faultname.Parse(f.Name()).LimitsMemory() })
}

// OneWay chooses between native nodes and containers for all plans that leave it open, so that their figures can be
// compared: native nodes only if all can have them.
func (c Parts) OneWay(all []*Plan) error {
	var native, contained []*Plan
	for _, p := range all {
		target, err := c.TargetOf(*p)
		if err != nil || p.Runtime != "" { // whoever completes the plan gets the error
			continue
		}
		switch c.usualRuntime(*p, target) {
		case harness.NativeRuntime:
			native = append(native, p)
		case harness.ContainerRuntime:
			contained = append(contained, p)
		}
	}
	if len(contained) == 0 {
		return nil
	}
	for _, p := range native {
		if target, _ := c.TargetOf(*p); !slices.Contains(Runtimes(target), harness.ContainerRuntime) {
			return advice.Refuse("%s runs natively but %s runs in containers, so their disk and network speeds are not comparable",
				cmp.Or(p.Target, p.Run.Name()), contained[0].Target).
				Tryf("install the %s server on the host, or set %s for it to compare them anyway",
					contained[0].Target, c.set("runtime", harness.ContainerRuntime))
		}
		p.Runtime = harness.ContainerRuntime
	}
	return nil
}
