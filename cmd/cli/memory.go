package cli

import (
	"errors"
	"fmt"
	"os"
	"runtime/metrics"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/memory"
)

// errMemory says that a history takes more memory than there is. So nothing is known of it.
var errMemory = errors.New("not enough memory to check this history")

// boundMemory makes a command that judges histories end with an error before it takes more memory than there is.
// Otherwise the system would kill it, or Go would end it, without a word that helps.
func boundMemory(c *cobra.Command) {
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		return withinMemory(usedMemory()+freeMemory()/5*4, func() error { return run(c, args) }) // the rest is for what grows at once
	}
}

// withinMemory does something unless that takes more memory than the limit. Then it is abandoned, and the program has
// to end.
func withinMemory(limit int64, do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case err := <-done:
			return err
		case <-ticker.C:
			if usedMemory() > limit {
				return advice.Error{Err: fmt.Errorf("%w: the check needs more than %s", errMemory, harness.Size(limit)),
					Do: "check the history on a host or in a container with more memory"}
			}
		}
	}
}

// usedMemory returns how much memory this process has from the system, in bytes.
func usedMemory() int64 {
	all := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(all)
	return int64(all[0].Value.Uint64() - all[1].Value.Uint64())
}

// freeMemory returns how much more memory this process and new ones can use, in bytes, or a very large number if that
// is not known. It respects the limits of a container and of the shell.
func freeMemory() int64 {
	free := memory.Read().Available
	limits, err := os.ReadFile("/proc/self/limits")
	self, selfErr := os.ReadFile("/proc/self/status")
	limit, limited := memory.Field(limits, "Max address space") // or the word unlimited
	if taken, ok := memory.Field(self, "VmSize:"); limited && ok && errors.Join(err, selfErr) == nil {
		free = min(free, limit-taken<<10)
	}
	return free
}
