package harness

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/contain"
)

// Wait returns true after d, and false when ctx ends first.
func Wait(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// AtOnce calls do(0) to do(n-1) concurrently, waits for all of them, and joins their errors in the order of i. A panic
// is returned as an error.
func AtOnce(n int, do func(i int) error) error {
	errs := make([]error, n)
	var group sync.WaitGroup
	for i := range n {
		group.Go(func() {
			defer contain.Recover(&errs[i])
			errs[i] = do(i)
		})
	}
	group.Wait()
	return errors.Join(errs...)
}
