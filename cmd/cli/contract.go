package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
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
followed.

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
			if err := a.prepare(c.Context(), p); err != nil {
				return err
			}
			test, _, err := a.resolve(p)
			if err = cmp.Or(err, a.parts().Serves(test)); err != nil {
				return err
			}
			test.Runtime = harness.NativeRuntime
			if test.Servers, err = a.build(c.Context(), test); err != nil {
				return err
			}
			return program.Examine(c.Context(), test, func(sentence string, broken error) {
				if broken == nil {
					fmt.Fprintf(a.stdout, "✓ %s.\n", sentence)
					return
				}
				a.exit = ExitViolation
				fmt.Fprintf(a.stdout, "✗ %s.\n    %s\n", sentence, strings.ReplaceAll(report.Printable(broken.Error()), "\n", "\n    "))
			})
		},
	}
	serverFlags{&p}.bind(c.Flags())
	var all pflag.FlagSet
	planFlags{&p}.bind(&all)
	for _, name := range []string{"workload", "nodes", "op-timeout", "start-timeout"} {
		c.Flags().AddFlag(all.Lookup(name))
	}
	c.Flags().Lookup("start-timeout").Usage = "how long to wait for the server to respond to its first request (default 20s)"
	return c
}
