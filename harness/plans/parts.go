package plans

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/nemesis"
)

// Parts are what plans can name.
type Parts struct {
	Targets   []harness.Target
	Workloads []harness.Workload
	Faults    []nemesis.Kind
	// Program makes the target of a plan that has a command, as program.Target does. Without it, such a plan is refused.
	Program func(Plan) (harness.Target, error)
	// Flags is for a command line: errors say --op-timeout 5s, and not op_timeout: 5s as in a file.
	Flags bool
}

// refused blames the plan for an unknown name, and advises the list that has the known ones.
func refused(err error, list string) error {
	if err == nil {
		return nil
	}
	return advice.Refuse("%w", err).Tryf("%s", cmdline.New("list", list))
}

// key names a key of a plan, with at most one value. A command line words it later, and elsewhere there are no flags.
func (c Parts) key(name string, value ...string) remedy.Text {
	if key, _ := keyNamed(name); c.Flags && key.FlagName() != "" {
		return remedy.Textf("%s", remedy.Set(key.FlagName(), value...))
	}
	return remedy.Plain(strings.Join(append([]string{name}, value...), ": "))
}

// set is how the user gives a key one of some values.
func (c Parts) set(name string, values ...string) remedy.Text {
	if last := len(values) - 1; last > 0 {
		return remedy.Textf("set %s to %s or %s", c.key(name), strings.Join(values[:last], ", "), values[last])
	}
	return c.key(name, values...)
}

// Target returns the target with a full name: NAME[@VERSION][,OPTION=VALUE…]. A version needs a [harness.VersionSelector], and options
// need a [harness.Configurable].
func (c Parts) Target(name string) (harness.Target, error) { return c.targetWith(name, nil) }

// targetWith returns the target with a full name and further options, which replace those in the name.
func (c Parts) targetWith(fullName string, more []string) (harness.Target, error) {
	name, pairs := record.SplitOptions(fullName)
	if slices.ContainsFunc(c.Targets, func(t harness.Target) bool { return t.Name() == fullName }) {
		name, pairs = fullName, nil // the name of a user's own target may contain commas
	}
	target, err := c.targetAtVersion(name)
	if err != nil || len(pairs)+len(more) == 0 {
		return target, err
	}

	if _, err := record.ParseOptions(pairs); err != nil {
		return nil, advice.Refuse("%s: %w", name, err).Try("write " + name + ",NAME=VALUE,NAME=VALUE, and double any comma in a value")
	}
	options, err := record.ParseOptions(slices.Concat(pairs, more))
	if err != nil {
		return nil, advice.Refuse("%w", err)
	}
	configurable, ok := target.(harness.Configurable)
	if !ok {
		return nil, advice.Refuse("%s takes no options", name).Try("remove the option " + options.Names()[0])
	}
	return configurable.WithOptions(options)
}

// targetAtVersion returns the target for NAME or NAME@VERSION.
func (c Parts) targetAtVersion(name string) (harness.Target, error) {
	target, err := prose.Find("target", name, c.Targets, harness.Target.Name)
	if err != nil && isOption(name) { // most likely YAML has split [NAME,OPTION=VALUE] at the comma
		return nil, advice.Refuse("%s is an option, not a target", name).
			Try(`write it after a target's name and a comma; in a YAML list, quote the full name: ["NAME,` + name + `"]`)
	}
	base, version, hasVersion := strings.Cut(name, "@")
	if err == nil || !hasVersion {
		return target, refused(err, "targets")
	}

	if target, err = c.targetAtVersion(base); err != nil {
		return nil, err
	}
	selector, selects := target.(harness.VersionSelector)
	if !selects {
		return nil, advice.Refuse("%s has only one version", base).Try("remove @" + version)
	}
	return selector.AtVersion(version)
}

// TargetOf returns the target that a plan names or describes.
func (c Parts) TargetOf(p Plan) (harness.Target, error) {
	switch {
	case !p.IsProgram():
		target, err := c.targetWith(cmp.Or(p.Target, DefaultTarget), p.Options)
		if err != nil {
			return nil, err
		}
		return c.withUpgrade(target, p)
	case len(p.Options) > 0:
		return nil, c.refuseOptions(p)
	case c.Program == nil:
		return nil, advice.Refuse("the plan contains a server command, but running commands from plans is not enabled").
			Try("if you trust the plan, set plans.Parts.Program to program.Target")
	}
	if err := cmp.Or(p.checkMaelstromRoles(), p.validateChecks()); err != nil {
		return nil, err
	}
	if w, err := c.Workload(p.workloadToRun()); err == nil { // an unknown name is reported when the plan becomes a test
		p.ResolvedWorkload = &w
	}
	p.Workload = p.WorkloadName()

	var err error
	if p.Roles, err = c.withTargets(p.Roles); err != nil {
		return nil, err
	}
	return c.Program(p)
}

// refuseOptions returns the error for options in the plan of a user's server, whose configuration format capsize does not know.
func (c Parts) refuseOptions(p Plan) error {
	refusal := advice.Refuse("%s applies only to built-in targets", c.key("options"))
	if len(p.Roles) > 0 {
		return refusal.Try("add the option to a role's command, or to its built-in target: target: NAME," + p.Options[0])
	}
	return refusal.Tryf("add the option to your server's command, or pass it with %s", c.key("env"))
}

// Workload returns the workload with a name, which may be Maelstrom's name for it.
func (c Parts) Workload(name string) (harness.Workload, error) {
	if !slices.ContainsFunc(c.Workloads, func(w harness.Workload) bool { return w.Name == name }) {
		name = cmp.Or(workloadAliases[name], name)
	}
	workload, err := prose.Find("workload", name, c.Workloads, func(w harness.Workload) string { return w.Name })
	return workload, refused(err, "workloads")
}

// workloads returns the names of the workloads that a function accepts.
func (c Parts) workloads(accepts func(harness.Workload) bool) []string {
	var names []string
	for _, w := range c.Workloads {
		if accepts(w) {
			names = append(names, w.Name)
		}
	}
	return names
}

// Checking returns the names of the workloads that can check a guarantee.
func (c Parts) Checking(g harness.Guarantee) []string {
	return c.workloads(func(w harness.Workload) bool { return w.Checks(g) })
}

// ServedBy returns the names of the workloads that a target serves, or none if it does not say so before it is started.
func (c Parts) ServedBy(target harness.Target) []string {
	client := harness.AboutOf(target).Client
	if client == nil {
		return nil
	}
	described, isDescribed := client.(describedClient)
	return c.workloads(func(w harness.Workload) bool {
		hasMethods := w.Accepts == nil || w.Accepts(client) == nil
		return hasMethods && (!isDescribed || described.ServesWorkload(w))
	})
}

// describedClient is a client that is described by templates. It has the methods of many workloads, but only some requests.
type describedClient interface {
	ServesWorkload(harness.Workload) bool
}

// Serves returns an error if the target of a test is known to lack its workload or one of its faults.
func (c Parts) Serves(test harness.Test) error {
	served := c.ServedBy(test.Target)
	if len(served) == 0 || slices.Contains(served, test.Workload.Name) {
		return c.supportsFaults(test)
	}
	return advice.Refuse("%s does not support the workload %s (supported workloads: %s)", test.Target.Name(), test.Workload.Name,
		strings.Join(served, ", ")).Tryf("%s", c.set("workload", served[0]))
}
