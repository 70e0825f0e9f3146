package cli

import (
	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/memlimit"
)

// boundMemory makes a command that checks histories fail with a clear error before it runs out of memory.
func boundMemory(c *cobra.Command) {
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		return memlimit.Run(memlimit.Default(), func() error { return run(c, args) })
	}
}
