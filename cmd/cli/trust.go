package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/trust"
)

func (a *app) trustCommand() *cobra.Command {
	var revoke bool
	c := &cobra.Command{
		Use:   "trust [PLAN.yaml|COMPOSE.yaml]",
		Short: "allow a plan's commands, until they change",
		Long: `trust lets capsize run the commands of a plan (default capsize.yaml) in this
directory without --allow-command. That also covers stored runs with the same
commands. Read the plan first: its build script runs with your permissions.

The trust is stored in your configuration directory, and ends when the plan's
commands change. It does not cover the files that they use, such as a Makefile.
For a Compose file, it covers the resolved project, including its variables.`,
		Args: takes(0, 1, "takes at most one plan", "capsize.yaml"),
		RunE: func(_ *cobra.Command, args []string) error {
			path := append(args, plans.DefaultFile)[0]
			if revoke {
				return a.revokeTrust(path)
			}
			return a.trustPlan(path)
		},
	}
	c.Flags().BoolVar(&revoke, "revoke", false, "stop trusting the plan")
	ignoreEnvironment(c.Flags(), "revoke")
	return c
}

func (a *app) trustPlan(path string) error {
	repeated, err := a.runner.Parts.ReadMany([]string{path})
	if err != nil {
		return err
	}
	var tests [][]string
	var shown []string
	for _, r := range repeated {
		commands := r.Commands()
		listing := trust.Indented(commands)
		if r.IsCompose() {
			loaded, err := r.LoadCompose()
			if err != nil {
				return err
			}
			listing = trust.Indented(loaded.Detailed(commands))
		}
		if len(commands) == 0 {
			continue
		}
		tests = append(tests, commands)
		if !slices.Contains(shown, listing) { // tests that differ only in their secrets look the same
			shown = append(shown, listing)
		}
	}
	if len(tests) == 0 {
		fmt.Fprintln(a.Stdout, layout.Printable(path+" has no commands, so it needs no trust"))
		return nil
	}

	if err := trust.Set(path, tests...); err != nil {
		return err
	}
	fmt.Fprintln(a.Stdout, layout.Printable("trusted "+path+" in this directory, with these commands:"+strings.Join(shown, "\n")))
	return nil
}

func (a *app) revokeTrust(path string) error {
	if record, err := trust.Open(); err == nil && !record.Has(path) {
		fmt.Fprintln(a.Stdout, layout.Printable(path+" was not trusted in this directory"))
		return nil
	}
	if err := trust.Set(path); err != nil {
		return err
	}
	fmt.Fprintln(a.Stdout, layout.Printable(path+" is no longer trusted"))
	return nil
}
