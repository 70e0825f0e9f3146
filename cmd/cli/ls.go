package cli

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

func (a *app) lsCommand() *cobra.Command {
	var o output
	c := &cobra.Command{
		Use:   "ls",
		Short: "list the stored runs, also those that nightly runs have kept",
		Args:  noArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return a.ls(c.Context(), o) },
	}
	o.bind(c)
	c.Flags().Lookup("json").Usage = "print the runs as JSON"
	return c
}

func (a *app) ls(ctx context.Context, o output) error {
	folders, err := records.ListRuns(o.out)
	if err != nil {
		return err
	}
	runs := make([]records.Entry, len(folders))
	cores := runtime.GOMAXPROCS(0)
	err = harness.AtOnce(cores, func(core int) error {
		for i := core; i < len(folders); i += cores {
			runs[i] = a.records.Describe(ctx, folders[i], o.json)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if o.json {
		return a.PrintJSON(runs)
	}
	if len(runs) == 0 {
		fmt.Fprintf(a.Stderr, "no runs in %s yet; start one with %s\n", layout.Printable(o.out), o.finding(cmdline.New("run")).Typed())
		return nil
	}
	table := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	longest := 0
	for _, r := range runs {
		longest = max(longest, len(r.Target))
	}
	room := max(console.Width(a.Stdout)-longest-len("✗    Dec 18 17:21    tnkl  "), 18)
	for _, r := range runs {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", r.Outcome.Glyph, r.Target, r.Started.Local().Format("Jan _2 15:04"),
			r.ID[strings.LastIndexByte(r.ID, '-')+1:], console.Shorten(r.Brief, room))
	}
	if slices.ContainsFunc(runs, func(r records.Entry) bool { return r.Again }) {
		save := o.finding(cmdline.New("check", "RUN")).Enable("save")
		fmt.Fprintf(a.Stderr, "runs recorded by an earlier version were rechecked; to store the new results, use %s\n", save.Typed())
	}
	return table.Flush()
}
