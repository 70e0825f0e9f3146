package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/containers"
)

func (a *app) cleanCommand() *cobra.Command {
	var all, dry, images bool
	c := &cobra.Command{
		Use:   "clean",
		Short: "remove the containers that a killed run left behind",
		Long: `clean removes the Docker containers, networks and volumes that were left behind
after a capsize process exited. It removes only Docker objects with the label
capsize.cluster, and never deletes run directories.

clean skips runs that are still in progress. Runs that were started from another
machine are also skipped, because clean cannot determine whether they have
ended.

You rarely need this command. Each run starts a small reaper process, which
removes the run's Docker objects as soon as capsize exits or is killed. Runs
that use the local runtime leave nothing to clean up.

With --images, clean empties the cache of the images that capsize has unpacked
for the native and the simulation runtime instead. Images that a running command
uses are skipped. The images of Docker are never removed.`,
		Example: `  capsize clean
  capsize clean --dry-run
  capsize clean --all        # include runs that appear to be in progress
  capsize clean --images`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if images {
				return a.cleanImages(dry)
			}
			return a.clean(c.Context(), all, dry)
		},
	}
	c.Flags().BoolVar(&all, "all", false, "also clean up runs that are still in progress or were started from another host")
	c.Flags().BoolVar(&dry, "dry-run", false, "list what would be removed, without removing anything")
	c.Flags().BoolVar(&images, "images", false, "remove the unpacked images in capsize's cache, instead of Docker objects")
	return c
}

func (a *app) clean(ctx context.Context, all, dry bool) error {
	left, err := containers.Leftovers(ctx)
	if err != nil {
		return err
	}
	if len(left) == 0 {
		fmt.Fprintln(a.Stdout, "Nothing to clean up.")
		return nil
	}
	var failed error
	for _, l := range left {
		name := l.ID
		if l.Run != "" { // the inspection of a Compose project belongs to no run
			name += " (run " + l.Run + ")"
		}
		switch {
		case l.Alive && !all:
			fmt.Fprintf(a.Stdout, "- %s skipped: %s\n", name, whyAlive(l))
		case dry && l.Alive:
			fmt.Fprintf(a.Stdout, "- %s would be removed because of --all, although it may still be in progress\n", name)
		case dry:
			fmt.Fprintf(a.Stdout, "- %s would be removed: its capsize process (pid %d) has exited\n", name, l.PID)
		default:
			swept, err := containers.Clean(ctx, l.ID)
			if err != nil {
				failed = errors.Join(failed, fmt.Errorf("%s: %w", name, err))
				continue
			}
			fmt.Fprintf(a.Stdout, "✓ %s removed: %s\n", name, swept)
		}
	}
	return failed
}

func (a *app) cleanImages(dry bool) error {
	entries, err := containers.PruneImages(dry)
	if len(entries) == 0 && err == nil {
		fmt.Fprintln(a.Stdout, "The cache has no images.")
	}
	for _, e := range entries {
		name := fmt.Sprintf("%s (%s)", layout.Printable(e.Name), prose.Size(e.Size))
		switch {
		case e.IsInUse:
			fmt.Fprintf(a.Stdout, "- %s skipped: a running command uses it\n", name)
		case dry:
			fmt.Fprintf(a.Stdout, "- %s would be removed\n", name)
		case err == nil:
			fmt.Fprintf(a.Stdout, "✓ %s removed\n", name)
		}
	}
	return err
}

// whyAlive says why a run may still be going on.
func whyAlive(l containers.Leftover) string {
	since := ""
	if !l.Created.IsZero() {
		since = " at " + l.Created.Format(time.DateTime)
	}
	if l.Elsewhere {
		return fmt.Sprintf("it was started from host %s%s (use --all to remove it)", l.Host, since)
	}
	return fmt.Sprintf("it was started%s by process %d, which is still running", since, l.PID)
}
