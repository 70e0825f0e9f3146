// Package contain calls targets, faults and checkers in such a way that they can neither crash a run nor hold it up.
package contain

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"
)

// ErrAbandoned is wrapped by the error of [Call] if the call did not return.
var ErrAbandoned = errors.New("the call timed out and was abandoned")

// Call calls code that is not part of the harness, such as a method of a target, so that it cannot take the run
// down: a panic is returned as an error, and a call that still runs when ctx has been over for the time of grace is
// abandoned.
func Call[T any](ctx context.Context, grace time.Duration, call func(context.Context) (T, error)) (T, error) {
	type outcome struct {
		value T
		err   error
	}
	done := make(chan outcome, 1) // with room for one, so that an abandoned call can still end
	go func() {
		out := outcome{err: errors.New("the call ended its goroutine (runtime.Goexit) instead of returning")} // unless it returns
		defer func() { done <- out }()
		defer Recover(&out.err)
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
		return none, ErrAbandoned
	}
}

// Do is [Call] for a call that returns only an error.
func Do(ctx context.Context, grace time.Duration, call func(context.Context) error) error {
	_, err := Call(ctx, grace, func(ctx context.Context) (struct{}, error) { return struct{}{}, call(ctx) })
	return err
}

// Recover turns a panic into an error. It must be deferred.
func Recover(err *error) {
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
