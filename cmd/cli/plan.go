package cli

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// takeCommand moves the arguments after -- to the plan, and returns the others. Without a flag that describes a
// server, -- only ends the flags if targets or plans follow.
func (a *app) takeCommand(c *cobra.Command, args []string, p *plans.Plan) []string {
	dash := c.ArgsLenAtDash()
	isOther := func(word string) bool {
		name, _ := record.SplitOptions(word)
		name, _, _ = strings.Cut(name, "@")
		return !plans.IsFile(word) && !slices.Contains(a.catalogue.targetNames(), name)
	}
	if dash < 0 || !p.IsProgram() && !slices.ContainsFunc(args[dash:], isOther) {
		return args
	}
	p.Run = args[dash:]
	return args[:dash]
}

// orOwnPlan returns the arguments, or if there are none, capsize.yaml if it is in the current directory.
func orOwnPlan(args []string) []string {
	if len(args) > 0 {
		return args
	}
	if _, err := os.Lstat(plans.DefaultFile); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return []string{plans.DefaultFile}
}

// underFile returns the flags' plan with its missing values taken from a plan file.
func (a *app) underFile(flags plans.Plan, path string) (plans.Plan, error) {
	file, err := plans.Read(path)
	merged := flags.Under(file)
	if err != nil {
		return merged, err
	}
	if slices.Contains(file.Compose, path) { // a Compose file has no keys that advice could name
		a.Naming = nil
	}
	if file.IsCompose() && len(flags.Env)+len(flags.Omit) > 0 { // they decide what the file resolves to
		file.Env = merged.Env
		file.Omit = merged.Omit
		path += " with these flags"
	}
	if err := a.gate.AdmitPlan(file, path); err != nil {
		return merged, err
	}

	// In the file alone, an upgrade names a version. Together with a server's command from the flags, it is a command itself.
	if merged.IsProgram() && !file.IsProgram() && file.UpgradeTo+file.UpgradeFrom != "" {
		return merged, a.gate.Admit(merged.Commands(), path)
	}
	return merged, nil
}

// planOf adds the arguments of a command to the plan of its flags: a target or a plan, and a command after --.
func (a *app) planOf(c *cobra.Command, args []string, p plans.Plan) (plans.Plan, error) {
	p.Given = planflags.Given(c.Flags())
	args = a.takeCommand(c, args, &p)
	if p.IsProgram() && p.Run == nil && p.Image == "" && len(args) > 0 && !plans.IsFile(args[0]) {
		return p, remedy.Verbatim(advice.Refuse(`you passed flags for testing your own server, but no server command after "--"`).
			Try("end the command line with -- " + plans.Command(args).String()))
	}
	if err := checkQuotes(p, args); err != nil {
		return p, err
	}
	a.Note(misplacedFlag(p.Run))
	example := plans.DefaultFile
	if c.Name() == "run" {
		example = plans.DefaultTarget
	}
	if err := takes(0, 1, "takes one target or plan file", example)(c, args); err != nil {
		return p, err
	}
	if isImage := p.Image != "" && p.IsProgram(); p.Run == nil && !isImage {
		args = orOwnPlan(args)
	}
	switch {
	case len(args) == 0:
		return p, nil
	case plans.IsFile(args[0]):
		a.Naming = planflags.Naming{Typed: p.Given}
		return a.underFile(p, args[0])
	}
	p.Target = args[0]
	if _, err := a.runner.Parts.Target(p.Target); err != nil && !p.IsProgram() && slices.Contains(a.catalogue.workloadNames(), p.Target) {
		return p, console.Suggest(advice.Refuse("%s is a workload, not a target", p.Target),
			cmdline.New("run", plans.DefaultTarget).With("workload", p.Target))
	}
	return p, nil
}

// bindAllow defines the flag of a command that reads plans.
func (a *app) bindAllow(c *cobra.Command) *cobra.Command {
	c.Flags().BoolVar(&a.gate.AllowAll, cmdline.AllowFlag, false, "run the commands in a file that is not trusted")
	return c
}
