package compare

import (
	"cmp"
	"path/filepath"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// AdjustableFlags may differ between the command of a stored comparison and a command that adds targets to it.
var AdjustableFlags = []string{"runs", "budget", "runtime"}

// storeSetups adds the rows of the setups to the stored comparison, which it creates if this is a new one.
func (m *comparison) storeSetups(setups []*setup) error {
	if m.Stored == nil {
		m.Stored = &comparefile.File{
			Command: m.Command.String(), For: m.Use.Name, Require: setups[0].plan.Require, MaxOutageMS: float64(m.Use.maxOutage.Milliseconds()),
			HasReaders: true, Runtime: runtimeOfDatastores(setups), Rows: slice.Map(setups, func(s *setup) *comparefile.Row { return s.row }),
		}
		if m.shared.Given != nil {
			m.Stored.SetPlan(m.shared)
		}
		return m.Stored.Create(m.Out, time.Now())
	}

	for _, s := range setups {
		if err := adoptRow(m.Stored, s); err != nil {
			return err
		}
	}
	m.Stored.Command = m.extendedCommand(m.Command).String()
	m.Stored.Additions = append(m.Stored.Additions, m.additionCommand().String())
	return m.Stored.Save()
}

// additionCommand returns the command that adds to a stored comparison, without the flags that it takes from that comparison.
func (m *comparison) additionCommand() cmdline.Command {
	stored, _ := cmdline.Parse(m.Stored.Command) // the caller has taken its options from it
	addition := m.Command
	addition.Args = append([]string{filepath.Base(m.Stored.Path)}, addition.Args...)
	addition.Flags = slices.DeleteFunc(slices.Clone(addition.Flags), func(f cmdline.Flag) bool {
		return slices.Contains(stored.Flags, f) && f.Name != cmdline.AllowFlag
	})
	return addition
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
	stored, _ := cmdline.Parse(m.Stored.Command) // the caller has taken its options from it
	all := stored
	if len(all.Args) == 0 && len(all.Server) == 0 {
		all.Args = m.Use.targets
	}
	for _, arg := range addition.Args {
		if !slices.Contains(all.Args, arg) {
			all.Args = append(slices.Clip(all.Args), arg)
		}
	}
	for _, row := range m.Stored.Rows { // a second setting of a product suppresses its ladder, whose settings must then be named
		named := slices.DeleteFunc(slices.Clone(all.Args), func(arg string) bool { return productOf(arg) != row.Product })
		if (row.Rung > 0 || row.IsWeaker) && len(named) > 1 && !slices.Contains(named, row.Target) {
			all.Args = append(slices.Clip(all.Args), row.Target)
		}
	}

	for _, f := range addition.Flags {
		if !slices.Contains(AdjustableFlags, f.Name) && !stored.Has(f.Name) { // an adjustment is for the added targets only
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
