package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/records"
)

func (a *app) showCommand() *cobra.Command {
	var o output
	c := &cobra.Command{
		Use:   "show [RUN]",
		Short: "print the verdict of a stored run (default: the latest run)",
		Args:  takes(0, 1, "takes at most one run", "latest"),
		RunE: func(c *cobra.Command, args []string) error {
			ref := store.Latest
			if len(args) == 1 {
				ref = args[0]
			}
			return a.show(c.Context(), ref, o)
		},
		ValidArgsFunction: a.completeRuns(&o),
	}
	o.bind(c)
	c.Flags().BoolVar(&o.full, "full", false, fullUsage)
	return c
}

// show prints the results of a run, and exits with the same code as the run.
func (a *app) show(ctx context.Context, ref string, o output) error {
	folder, err := a.records.FolderOf(o.out, ref)
	if err != nil {
		return err
	}
	res, err := a.records.ResultsOf(ctx, folder)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return console.Suggest(advice.Refuse("run %s has not been checked yet", folder.ID()), records.CheckAndSave(ref, folder))
	case err != nil:
		return console.Suggest(advice.Refuse("%v", err), records.CheckAndSave(ref, folder))
	}
	a.exit = exitCode(res)
	if err := a.present(res, o); err != nil {
		return fmt.Errorf("show %s: %w", folder.ID(), err)
	}
	return nil
}
