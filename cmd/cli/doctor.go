package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/doctor"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/remedy"
)

func (a *app) doctorCommand() *cobra.Command {
	var o output
	c := &cobra.Command{
		Use:   "doctor",
		Short: "check which capsize features work on this host",
		Long: `doctor checks whether capsize can run tests on this machine. It verifies that
the output directory is writable and that the loopback interface works. Next,
doctor starts, pauses, resumes and kills a node that runs as a local process. It
then starts one node in Linux namespaces and another in Docker, and injects each
kind of network, process and disk fault into both. doctor also checks whether Go
servers and other programs can be simulated. The output shows the result of each
check, with advice for the checks that failed.

The exit code is 0 if runs will work on this machine, and 4 if they will not.
Namespaces and Docker are optional, because the raft and lww targets run as
local processes.`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.doctor(c.Context(), o) },
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, "check that runs can be stored in `DIR`")
	return c
}

func (a *app) doctor(ctx context.Context, o output) error {
	sick := false
	for _, f := range doctor.Examine(ctx, a.runner.Parts, o.out, a.Logger()) {
		glyph, detail := "✓", f.Detail
		if f.Err != nil {
			glyph, detail = "✗", a.Render(remedy.Describe(f.Err))
			if f.Minor {
				glyph = "!"
			}
			sick = sick || !f.Minor
		}
		fmt.Fprintf(a.Stdout, "%s %-10s %s\n", glyph, f.What, strings.ReplaceAll(detail, "\n", "\n  "))
		if f.Err != nil && len(f.Advice) > 0 {
			fmt.Fprintf(a.Stdout, "  do         %s\n", a.Render(f.Advice))
		}
	}
	if sick {
		a.exit = ExitEnvironment
		return nil
	}
	fmt.Fprintf(a.Stdout, "\nRuns will work on this host. Next:  %s\n", cmdline.New("demo").Typed())
	return nil
}
