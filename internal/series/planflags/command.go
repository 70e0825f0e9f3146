package planflags

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/secret/credential"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// maxInlineFiles is how many bytes of files a command line carries.
const maxInlineFiles = 200

// needsFile reports whether flags cannot describe the server of a plan, or only at a length that nobody would paste.
func needsFile(p plans.Plan) bool {
	return len(p.Roles) > 0 || p.IsCompose() || len(strings.Join(p.Files, "")) > maxInlineFiles
}

// Command returns the command that runs a complete plan again. It has only the flags that differ from usual, the plan for the target
// without any flags. If the schedule or a server that [needsFile] comes from a plan file, the command runs that file. If it comes from
// nowhere, the command runs the plan that the run leaves in its directory.
func Command(p, usual plans.Plan) cmdline.Command {
	p, usual = p.WithoutSecrets(), usual.WithoutSecrets()
	storedPlan := cmdline.New("run", store.ReproFile)
	what, fromFile := p.Target, p.ListsFaults() || needsFile(p)
	if fromFile {
		what = p.File
	}
	if what != "" && !p.ListsFaults() && fromFile {
		file, err := fileOf(p)
		if err != nil { // a plan for many runs cannot be run
			return storedPlan
		}
		file.Target = p.Target
		usual = file.Under(usual)
	}
	if what == "" || len(strings.Join(added(p.Files, usual.Files), "")) > maxInlineFiles {
		return storedPlan
	}

	command := cmdline.New("run", what).Allowing(fromFile && usual.NeedsTrust())
	if !slices.Equal(p.Run, usual.Run) {
		command.Server = p.Run
	}
	for _, key := range keys {
		if slices.Contains(p.Inspected, key.Name) { // the command finds it out again
			key.In(&usual).Set(key.In(&p))
		}
	}
	if fromFile {
		keepAddedPairs(&p, &usual)
	}
	usual.Seed = nil // it is always part of the command
	if p.ScheduleFile != "" {
		usual.Nemesis = "" // the file stands for it
	}

	var always []string
	for _, key := range keys {
		if p.IsSwarm() && p.Given[key.Name] { // the seed may have chosen the same value by chance
			always = append(always, key.FlagName())
		}
	}
	bind := func(flags *pflag.FlagSet) { Bind(flags, &p) }
	bindUsual := func(flags *pflag.FlagSet) { Bind(flags, &usual) }
	return command.Add(Changed(bind, bindUsual, always...)...)
}

// fileOf returns the plan that the file of a plan has. It does not open a Compose file, which a command reads only once.
func fileOf(p plans.Plan) (plans.Plan, error) {
	if slices.Contains(p.Compose, p.File) {
		return plans.Plan{Compose: []string{p.File}, File: p.File}, nil
	}
	file, err := plans.Read(p.File)
	return file.WithoutSecrets(), err
}

// keepAddedPairs leaves only the pairs in a plan that its file does not have, because their flags add to the file.
func keepAddedPairs(p, file *plans.Plan) {
	for _, key := range keys {
		if key.Separator == "" {
			continue
		}
		pairs, inFile := key.In(p), key.In(file)
		pairs.Set(reflect.ValueOf(added(pairs.Interface().([]string), inFile.Interface().([]string))))
		inFile.SetZero()
	}
	p.Options = optionsBeyondFile(*p)
}

// optionsBeyondFile returns the options in the target's name of a complete plan that its file does not set.
func optionsBeyondFile(p plans.Plan) []string {
	file, _ := fileOf(p) // if it is unreadable, every option is needed
	_, inName := record.SplitOptions(file.Target)
	inFile, _ := record.ParseOptions(slices.Concat(inName, file.Options))
	return added(record.OptionsIn(p.Target).Pairs(), inFile.Pairs())
}

// added returns the items that base does not have.
func added(items, base []string) []string {
	return slices.DeleteFunc(slices.Clone(items), func(item string) bool { return slices.Contains(base, item) })
}

// Changed returns the flags whose defaults differ between two definitions of the same flags, and those that are always wanted. They are
// in the order of their definition.
func Changed(bind, bindUsual func(*pflag.FlagSet), always ...string) []cmdline.Flag {
	var flags, usual pflag.FlagSet
	bind(&flags)
	bindUsual(&usual)

	var changed []cmdline.Flag
	flags.SortFlags = false
	flags.VisitAll(func(f *pflag.Flag) {
		if f.DefValue != usual.Lookup(f.Name).DefValue || slices.Contains(always, f.Name) {
			changed = append(changed, Typed(f)...)
		}
	})
	return changed
}

// Typed returns what a user types to give a flag its present value.
func Typed(f *pflag.Flag) []cmdline.Flag {
	values := []string{f.Value.String()}
	if list, isList := f.Value.(pflag.SliceValue); isList {
		values = list.GetSlice()
	} else if f.Value.Type() == "duration" {
		duration, _ := time.ParseDuration(values[0]) // it was formatted from a duration
		values[0] = plans.Short(duration)
	}

	var typed []cmdline.Flag
	for _, value := range values {
		value = withoutSecrets(f.Name, value)
		typed = append(typed, cmdline.Flag{Name: f.Name, Value: value, IsSwitch: f.Value.Type() == "bool"})
	}
	return typed
}

// withoutSecrets returns the value of a flag as a stored plan has it.
func withoutSecrets(flag, value string) string {
	if flag == "env" {
		return plans.Plan{Env: []string{value}}.WithoutSecrets().Env[0]
	}
	return credential.Mask{}.Words([]string{"--" + flag, value})[1]
}
