package cli

import (
	"cmp"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/cmd/cli/internal/comparefile"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/cmdline"
)

// A target that is added to a stored comparison gets these flags of the original command. The user can change only adjustableFlags.
var (
	fixedFlags      = []string{"for", "require", "workload", "nodes", "regions", "nemesis", "defaults", "rate", "fault-duration", "seed"}
	adjustableFlags = []string{"runs", "budget", "runtime"}
)

// takeStored reads the stored comparison among the arguments, if there is one, and returns the other arguments.
func (m *comparison) takeStored(args []string) (others []string, err error) {
	others = slices.DeleteFunc(slices.Clone(args), comparefile.IsName)
	switch len(args) - len(others) {
	case 0:
		return args, nil
	case 1:
		if m.stored, err = comparefile.Read(args[slices.IndexFunc(args, comparefile.IsName)]); err != nil {
			return nil, advice.Refuse("%v", err)
		}
		return others, nil
	}
	return nil, advice.Refuse("compare reopens only one stored comparison at a time").Try("name one file, followed by the targets to add to it")
}

// restoreFlags sets the flags that the stored comparison was made with. addsTargets is false if it is only to be shown.
func (m *comparison) restoreFlags(flags *pflag.FlagSet, addsTargets bool) error {
	path := m.stored.Path
	for _, name := range append([]string{"out"}, fixedFlags...) {
		if flags.Changed(name) {
			return advice.Refuse("--%s cannot be changed in the stored comparison %s", name, path).
				Try("remove --" + name + ", or start a new comparison")
		}
	}
	if !addsTargets {
		if at := slices.IndexFunc(adjustableFlags, flags.Changed); at >= 0 {
			return advice.Refuse("--%s has no effect, because a stored comparison runs only the targets that you name", adjustableFlags[at]).
				Try(cmdline.New("compare", path, m.stored.Rows[0].Target).With(adjustableFlags[at], flags.Lookup(adjustableFlags[at]).Value).Typed())
		}
		return nil
	}

	original, ok := cmdline.Parse(m.stored.Command)
	if !ok {
		return advice.Refuse("%s is damaged: its command cannot be read", path)
	}
	for _, f := range original.Flags {
		isCondition := slices.Contains(fixedFlags, f.Name) || slices.Contains(adjustableFlags, f.Name)
		if isCondition && !flags.Changed(f.Name) {
			if err := flags.Set(f.Name, f.Value); err != nil {
				return advice.Refuse("%s is damaged: %v", path, err)
			}
		}
	}
	return nil
}

// storeSetups adds the rows of the setups to the stored comparison, which it creates in out if this is a new one.
func (a *app) storeSetups(setups []*setup, args []string, m *comparison, out string) error {
	command := m.command(args, len(a.admitted) > 0)
	if m.stored == nil {
		m.stored = &comparefile.File{
			Command: command.String(), For: m.use.name, Require: setups[0].plan.Require, MaxOutageMS: float64(m.use.maxOutage.Milliseconds()),
			Runtime: runtimeOfDatastores(setups), Rows: each(setups, func(s *setup) *comparefile.Row { return s.row }),
		}
		if m.shared.Given != nil {
			m.stored.SetPlan(m.shared)
		}
		return m.stored.Create(out, time.Now())
	}

	for _, s := range setups {
		if err := adoptRow(m.stored, s); err != nil {
			return err
		}
	}
	m.stored.Command = m.extendedCommand(command).String()
	return m.stored.Save()
}

// adoptRow gives a setup the stored row of its target, or adds its row to the file.
func adoptRow(file *comparefile.File, s *setup) error {
	row := file.Row(s.name)
	switch {
	case row == nil:
		file.Rows = append(file.Rows, s.row)
	case !slices.Equal(row.Conditions, s.row.Conditions) || !slices.Equal(row.Overrides, s.row.Overrides):
		return advice.Refuse("%s is already in %s, under other conditions", s.name, file.Path).
			Try("give it another name with the key target of a plan, or start a new comparison")
	default:
		row.IsExtra = row.IsExtra && s.row.IsExtra
		s.row = row
	}
	return nil
}

// extendedCommand returns the command that repeats a stored comparison together with what another command adds.
func (m *comparison) extendedCommand(addition cmdline.Command) cmdline.Command {
	stored, _ := cmdline.Parse(m.stored.Command) // restoreFlags has parsed it
	all := stored
	if len(all.Args) == 0 && len(all.Server) == 0 {
		all.Args = m.use.targets
	}
	for _, arg := range addition.Args {
		if !slices.Contains(all.Args, arg) {
			all.Args = append(slices.Clip(all.Args), arg)
		}
	}
	for _, row := range m.stored.Rows { // a second setting of a product suppresses its ladder, whose settings must then be named
		named := slices.DeleteFunc(slices.Clone(all.Args), func(arg string) bool { return productOf(arg) != row.Product })
		if row.Rung > 0 && len(named) > 1 && !slices.Contains(named, row.Target) {
			all.Args = append(slices.Clip(all.Args), row.Target)
		}
	}

	for _, f := range addition.Flags {
		if !slices.Contains(adjustableFlags, f.Name) && !stored.Has(f.Name) { // an adjustment is for the added targets only
			all = all.Add(f)
		}
	}
	if len(addition.Server) > 0 {
		all.Server = addition.Server
	}
	return all
}

// runtimeOfDatastores returns where the real servers run that have a choice, or "".
func runtimeOfDatastores(setups []*setup) (runtime string) {
	for _, s := range setups {
		if slices.Contains(s.about.Runtimes, harness.ContainerRuntime) && s.about.Runtimes[0] != harness.LocalRuntime && !s.isSimulated() {
			runtime = cmp.Or(runtime, s.plan.Runtime)
		}
	}
	return runtime
}
