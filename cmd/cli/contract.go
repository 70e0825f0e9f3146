package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/targets/program"
)

func (a *app) contractCommand() *cobra.Command {
	var p plans.Plan
	c := &cobra.Command{
		Use:   "contract [PLAN.yaml] [-- COMMAND]",
		Short: "test that your server or client follows capsize's protocol",
		Long: `The contract command checks that your server, your --call templates or your
--client program follow the protocol that capsize expects. A client that breaks
a rule of this protocol can make a correct server appear to have a bug.

The command starts your server and sends it a few operations from a workload.
The operations are sent while the server is healthy. With HTTP, templates or
your own client, they are also sent while it is paused, and after it has been
killed. The output lists each rule of the protocol and whether the rule was
followed. With templates, it also shows each request and its response.

Every run of your server begins with a shorter and more lenient form of this
check, which accepts stale responses and injects no faults.

Exit codes:

  0  every rule holds
  1  a rule is broken
  2  usage error
  4  the server did not respond`,
		Example: `  capsize contract --client 'python3 {here}/client.py' -- ./kv
  capsize contract --speaks http --workload queue -- ./broker`,
		RunE: func(c *cobra.Command, args []string) error {
			p, err := a.planOf(c, args, p)
			if err != nil {
				return err
			}
			if p, err = a.runner.PrepareForClients(c.Context(), p); err != nil {
				return err
			}
			run, err := a.runner.Resolve(p)
			if err == nil {
				err = a.runner.Parts.Serves(run.Test)
			}
			if err != nil {
				return err
			}
			test := run.Test
			test.Runtime = harness.NativeRuntime
			if test.Servers, err = a.runner.Build(c.Context(), test); err != nil {
				return err
			}
			return program.Examine(c.Context(), test, a.printRule)
		},
	}
	planflags.BindServer(c.Flags(), &p, "workload", "nodes", "op_timeout", "start_timeout")
	c.Flags().Lookup("start-timeout").Usage = "how long to wait for the server to respond to its first request (default 20s; 2m for an application)"
	return c
}

func (a *app) printRule(r program.RuleResult) {
	mark := "✓"
	if r.Broken != nil {
		mark = "✗"
		a.exit = ExitViolation
	}
	fmt.Fprintf(a.Stdout, "%s %s.\n", mark, r.Rule)

	var details []string
	// The description of a broken rule has its last exchange.
	if r.Broken != nil && len(r.Exchanges) > 0 {
		r.Exchanges = r.Exchanges[:len(r.Exchanges)-1]
	}
	for _, e := range r.Exchanges {
		details = append(details, e.Node+" ← "+console.OneLine(e.Request), e.Node+" → "+console.OneLine(e.Response))
	}
	if r.Broken != nil {
		details = append(details, strings.Split(r.Broken.Error(), "\n")...)
	}
	for _, line := range details {
		fmt.Fprintln(a.Stdout, "    "+layout.Printable(line))
	}
}
