package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/diskreport"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

const filesHelp = `files shows which files differ between the data directories of the replicas, and
what each simulated power loss has discarded. With --file, it also copies the
directories, so that you can open them with the server's own tools.

A simulated run is replayed up to its violation, or up to --at. A run in
namespaces or containers has only its final files, and only if it had a
violation. They are kept in your cache directory, and are part of no export.

Each TEXT selects the files that have it in their paths.`

func (a *app) filesCommand() *cobra.Command {
	var o output
	var at time.Duration
	var dir string
	c := &cobra.Command{
		Use:   "files RUN [TEXT...]",
		Short: "compare or copy the nodes' files",
		Long:  filesHelp,
		Example: `  capsize files latest-failed
  capsize files latest-failed --at 15.3s k118
  capsize files latest-failed -o disks`,
		Args: takes(1, 100, "takes a run", "latest-failed"),
		RunE: func(c *cobra.Command, args []string) error {
			var moment *time.Duration
			if c.Flags().Changed("at") {
				moment = &at
			}
			return a.files(c.Context(), args[0], args[1:], moment, dir, o)
		},
		ValidArgsFunction: a.completeRuns(&o),
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, outUsage)
	c.Flags().DurationVar(&at, "at", 0, "simulated time, as in the run's report (default: that of the violation)")
	c.Flags().StringVarP(&dir, "file", "o", "", "copy the files of all nodes into the new directory `DIR`")
	c.Flags().BoolVar(&o.full, "full", false, fullUsage)
	return c
}

func (a *app) files(ctx context.Context, ref string, texts []string, at *time.Duration, dir string, o output) error {
	if _, err := os.Lstat(dir); dir != "" && err == nil {
		return advice.Refuse("%s exists already", shell.Path(dir)).Try("choose a new directory for --file")
	}
	in, err := a.inputOf(ctx, ref, o.out)
	if err != nil {
		return err
	}
	copied, err := a.repeater.Files(ctx, ref, o.out, at)
	if err != nil {
		return err
	}

	options := diskreport.Options{Selection: texts, Width: a.textOptions(o).Width, Lines: diskreport.ScreenLines}
	if o.full {
		options.Lines = 0
	}
	if _, err := io.WriteString(a.Stdout, diskreport.Text(in, *copied, options)); err != nil || dir == "" {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := copied.Extract(dir); err != nil {
		return fmt.Errorf("cannot copy the files to %s: %w", shell.Path(dir), err)
	}
	fmt.Fprintln(a.Stderr, "wrote", shell.Path(dir))
	return nil
}
