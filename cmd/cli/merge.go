package cli

import (
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/nightly"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
)

func (a *app) mergeCommand() *cobra.Command {
	var out string
	c := &cobra.Command{
		Use:   "merge DIR...",
		Short: "combine the shards of a nightly run into one report",
		Long: `merge combines the results of a nightly run that was split across several
machines with --shard. The merged directory contains the same reports and other
files that an unsharded nightly run produces, with the groups of failures and
the code coverage of all shards. A seed that was run twice is counted only once.
If a shard is missing or did not finish, merge reports it and exits with code 4.`,
		Example: `  capsize merge shards/* --out results/nights`,
		Args:    takes(1, many, "takes at least one directory", "shards/*"),
		RunE: func(_ *cobra.Command, args []string) error {
			judged, err := nightly.Merge(args, out)
			if err != nil {
				return err
			}
			a.exit = judged.Exit
			return seriesreport.NightText(a.Stdout, judged, filepath.Join(out, nightdir.PageFile), a.textOptions(output{}))
		},
	}
	c.Flags().StringVar(&out, "out", nightdir.Default, "write the merged results to `DIR`")
	return c
}
