package containers_test

import (
	"context"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// forker keeps replacing a worker that aborts. It is slow to reap each, so that every kernel shows the exit status.
const forker = "forker"

func fork(ctx context.Context, args []string, _ func(string)) error {
	const lifetime = 300 * time.Millisecond // long enough to be found
	if len(args) > 0 {
		harness.Wait(ctx, lifetime)
		debug.SetTraceback("crash")
		panic("as planned")
	}
	for ctx.Err() == nil {
		worker := exec.CommandContext(ctx, os.Args[0], slices.Concat(os.Args[1:], []string{"worker"})...)
		if err := worker.Start(); err != nil {
			return err
		}
		harness.Wait(ctx, 2*lifetime)
		_ = worker.Wait()
	}
	return nil
}
