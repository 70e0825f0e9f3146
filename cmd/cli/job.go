package cli

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/series/pool"
)

// jobCommand returns the hidden command that the worker processes of a batch run.
func (a *app) jobCommand() *cobra.Command {
	return &cobra.Command{
		Use:    pool.WorkerCommand,
		Hidden: true,
		Args:   cobra.ArbitraryArgs, // the job's name, which only labels the process
		RunE: func(c *cobra.Command, _ []string) error {
			res, err := a.runner.Serve(c.Context(), os.Stdin, a.Stdout)
			if err != nil {
				return err
			}
			a.exit = exitCode(res)
			return nil
		},
	}
}
