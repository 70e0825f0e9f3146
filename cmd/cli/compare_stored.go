package cli

import (
	"slices"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/internal/compare"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// fixedFlags are those that a target gets from the stored comparison to which it is added.
var fixedFlags = []string{"for", "require", "workload", "nodes", "regions", "nemesis", "defaults", "rate", "fault-duration", "seed"}

// takeStored reads the stored comparison among the arguments, if there is one, and returns the other arguments.
func (m *compareFlags) takeStored(args []string) (others []string, err error) {
	others = slices.DeleteFunc(slices.Clone(args), comparefile.IsName)
	switch len(args) - len(others) {
	case 0:
		return args, nil
	case 1:
		if m.Stored, err = comparefile.Read(args[slices.IndexFunc(args, comparefile.IsName)]); err != nil {
			return nil, advice.Refuse("%v", err)
		}
		return others, nil
	}
	return nil, advice.Refuse("compare reopens only one stored comparison at a time").Try("name one file, followed by the targets to add to it")
}

// restoreFlags sets the flags that the stored comparison was made with. addsTargets is false if it is only to be shown.
func (m *compareFlags) restoreFlags(flags *pflag.FlagSet, addsTargets bool) error {
	path := m.Stored.Path
	for _, name := range append([]string{"out"}, fixedFlags...) {
		if flags.Changed(name) {
			return advice.Refuse("--%s cannot be changed in the stored comparison %s", name, path).
				Try("remove --" + name + ", or start a new comparison")
		}
	}
	if !addsTargets {
		if at := slices.IndexFunc(compare.AdjustableFlags, flags.Changed); at >= 0 {
			name := compare.AdjustableFlags[at]
			return advice.Refuse("--%s has no effect, because a stored comparison runs only the targets that you name", name).
				Try(cmdline.New("compare", path, m.Stored.Rows[0].Target).With(name, flags.Lookup(name).Value).Typed())
		}
		return nil
	}

	original, ok := cmdline.Parse(m.Stored.Command)
	if !ok {
		return advice.Refuse("%s is damaged: its command cannot be read", path)
	}
	for _, f := range original.Flags {
		isCondition := slices.Contains(fixedFlags, f.Name) || slices.Contains(compare.AdjustableFlags, f.Name)
		if isCondition && !flags.Changed(f.Name) {
			if err := flags.Set(f.Name, f.Value); err != nil {
				return advice.Refuse("%s is damaged: %v", path, err)
			}
		}
	}
	return nil
}
