package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/targets/program"
)

func (a *app) contractCommand() *cobra.Command {
	var p plans.Plan
	c := &cobra.Command{
		Use:   "contract [PLAN.yaml] [-- COMMAND]",
		Short: "test that a client of your own answers as capsize expects",
		Long: `contract starts your server, and makes a few calls of a workload with your
--client, or over HTTP: first while all is well, then while the server is frozen,
and when it is dead. It says for each sentence of the contract whether it holds.
A client that breaks one can make a correct server look wrong.

Exit codes: 0 all hold, 1 one is broken, 2 usage, 4 the server did not answer.`,
		Example: `  capsize contract --client 'python3 {here}/client.py' -- ./kv
  capsize contract --speaks http --workload queue -- ./broker`,
		RunE: func(c *cobra.Command, args []string) error {
			p, err := a.planOf(c, args, p)
			if err != nil {
				return err
			}
			test, _, err := a.resolve(p)
			if err = cmp.Or(err, a.parts().Serves(test)); err != nil {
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
	c.Flags().Lookup("start-timeout").Usage = "how long the server may take to answer the first call (default 20s)"
	return c
}
