package cli

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

func (a *app) powerCommand() *cobra.Command {
	var r reading
	var o output
	c := &cobra.Command{
		Use:   "power FILE|RUN",
		Short: "measure how likely a history is to reveal a violation",
		Long: `The power command measures a history's detection power: how likely the checker
is to notice a violation in that history. It makes many copies of the history and
plants one violation in each copy. It then prints the percentage of planted
violations that the checker detects. The kinds of violations, such as stale reads
and lost writes, depend on the datatype. The command accepts the same input as
capsize check, and writes no files.

If the detection power is low, a VALID verdict is only weak evidence that the
system is correct. A run's verdict is UNKNOWN if the checker detects less than
50% of the inserted violations of any relevant kind.`,
		Example: `  capsize power latest
  capsize power history.edn --model cas-register --json`,
		Args:              takes(1, 1, "needs one history file or run", "latest", "FILE"),
		RunE:              func(c *cobra.Command, args []string) error { return a.power(c.Context(), args[0], r, o) },
		ValidArgsFunction: a.completeRuns(&o),
	}
	o.bind(c)
	c.Flags().Lookup("json").Usage = "print the detection rates as JSON"
	r.bind(c, a.records.ModelNames())
	return c
}

func (a *app) power(ctx context.Context, ref string, r reading, o output) error {
	ctx, s, err := a.read(ctx, ref, r, o.out)
	if err != nil {
		return err
	}
	if why := s.History.Unclear; why != "" {
		a.exit = ExitUnknown
		_, err := fmt.Fprintf(a.Stdout, "no violations were planted, because the history cannot be checked: %s\n", layout.Printable(why))
		return err
	}
	power, err := s.Power(ctx)
	if err != nil {
		return advice.Refuse("%s: %v", ref, err)
	}

	if o.json {
		return a.PrintJSON(power)
	}
	if len(power.Noticed) == 0 {
		_, err := fmt.Fprintln(a.Stdout, "no violations were planted: either every key already has a finding, or this\n"+
			"model does not support planted violations")
		return err
	}
	table := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "planted violation\tdetected\tdetected during faults")
	for _, kind := range slices.Sorted(maps.Keys(power.Noticed)) {
		during := "-"
		if share, some := power.InFaults[kind]; some {
			during = prose.Percent(share)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\n", kind, prose.Percent(power.Noticed[kind]), during)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, kind := range slices.Sorted(maps.Keys(power.Advice)) {
		fmt.Fprintf(a.Stdout, "to detect a %s: %s\n", kind, power.Advice[kind])
	}
	return nil
}
