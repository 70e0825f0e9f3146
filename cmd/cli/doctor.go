package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/doctor"
	"github.com/capsize-dev/capsize/internal/host/store"
)

func (a *app) doctorCommand() *cobra.Command {
	var o output
	c := &cobra.Command{
		Use:   "doctor",
		Short: "check what capsize can do on this host, and how to fix the rest",
		Long: `doctor says whether you can test your own system, reproduce a bug and choose a
datastore on this machine. For each use that does not work, it names the fix.

To find out, doctor starts a node as a local process, in Linux namespaces and in
Docker, and injects each kind of network, process and disk fault. It also checks
whether Go servers and other programs can be simulated. It pulls no image.

The exit code is 4 if not even the built-in stores raft and lww can run, and
otherwise 0.`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.doctor(c.Context(), o) },
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, "check that runs can be stored in `DIR`")
	return c
}

func (a *app) doctor(ctx context.Context, o output) error {
	found := doctor.Examine(ctx, a.runner.Parts, o.out, a.Logger())
	if ctx.Err() != nil {
		return ctx.Err()
	}
	found.Print(a.Console)
	if _, isFatal := found.Fatal(); isFatal {
		a.exit = ExitEnvironment
	}
	return nil
}
