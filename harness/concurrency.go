package harness

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"sync"
	"time"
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
			defer recovered(&errs[i])
			errs[i] = do(i)
		})
	}
	group.Wait()
	return errors.Join(errs...)
}

// errAbandoned is wrapped by the error of [contain] if the call did not return.
var errAbandoned = errors.New("the call timed out and was abandoned")

// contain calls code that is not part of the harness, such as a method of a target, so that it cannot take the run
// down: a panic is returned as an error, and a call that still runs when ctx has been over for the time of grace is
// abandoned.
func contain[T any](ctx context.Context, grace time.Duration, call func(context.Context) (T, error)) (T, error) {
	type outcome struct {
		value T
		err   error
	}
	done := make(chan outcome, 1) // with room for one, so that an abandoned call can still end
	go func() {
		out := outcome{err: errors.New("the call ended its goroutine (runtime.Goexit) instead of returning")} // unless it returns
		defer func() { done <- out }()
		defer recovered(&out.err)
		out.value, out.err = call(ctx)
	}()
	select {
	case out := <-done:
		return out.value, out.err
	case <-ctx.Done():
	}
	timer := time.NewTimer(grace)
	defer timer.Stop()
	select {
	case out := <-done:
		return out.value, out.err
	case <-timer.C:
		var none T
		return none, errAbandoned
	}
}

// containErr is contain for a call that returns only an error.
func containErr(ctx context.Context, grace time.Duration, call func(context.Context) error) error {
	_, err := contain(ctx, grace, func(ctx context.Context) (struct{}, error) { return struct{}{}, call(ctx) })
	return err
}

// recovered turns a panic into an error. It must be deferred.
func recovered(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("the call panicked: %v at %s", p, firstFrame(debug.Stack()))
	}
}

// firstFrame is where a panic came from: the first line of a stack below the panic that names a file.
func firstFrame(stack []byte) string {
	_, below, _ := strings.Cut(string(stack), "panic(")
	lines := strings.Split(below, "\n")
	if len(lines) < 4 {
		return "an unknown location"
	}
	frame, _, _ := strings.Cut(strings.TrimSpace(lines[3]), " ")
	return frame
}
