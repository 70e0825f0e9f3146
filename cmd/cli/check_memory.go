package cli

import (
	"context"
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// withinMemory does some work, and abandons it if it needs more than so many megabytes; 0 means no limit. A checker's
// budget covers only its search, whereas this also covers the history and what is derived from it.
func withinMemory(ctx context.Context, megabytes int64, work func(context.Context) error) error {
	if megabytes <= 0 {
		return work(ctx)
	}
	const ownMegabytes = 16 // of the program before it reads anything
	limit := (megabytes + ownMegabytes) << 20
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit)) // garbage would otherwise take as much again

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- work(ctx) }()

	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for ticks := time.Tick(5 * time.Millisecond); ; {
		select {
		case err := <-done:
			return err
		case <-ticks:
		}
		if metrics.Read(live); int64(live[0].Value.Uint64()) > limit {
			return advice.Error{
				Err: fmt.Errorf("%w: the history and its check need more than the %d MB of --check-memory",
					errNoVerdict, megabytes),
				Do: "raise --check-memory, or remove the flag",
			}
		}
	}
}
