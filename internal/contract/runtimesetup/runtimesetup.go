// Package runtimesetup lets a runtime do slow, one-time work before any timeout begins, whichever target uses it. The runtimes register
// that work here because package harness cannot import them.
package runtimesetup

import (
	"context"
	"sync/atomic"
)

// Step is the work of one runtime. It is called before every run, so it must remember its outcome. It returns no error, because
// starting a cluster repeats the step and reports its failure.
type Step func(ctx context.Context, progress func(string))

var steps = map[string]Step{}

// Register sets the step of a runtime. Only an init function may call it.
func Register(runtime string, step Step) { steps[runtime] = step }

// Run performs the step of a runtime, if it has one. If progress is nil, a slow step announces itself on standard error.
func Run(ctx context.Context, runtime string, progress func(string)) {
	if step := steps[runtime]; step != nil {
		step(ctx, progress)
	}
}

var lastBusy atomic.Pointer[Step]

// Busy notes that a step is doing its slow work.
func Busy(step Step) { lastBusy.Store(&step) }

// Watch is for a target that may use a runtime without declaring it, and so performs the step while it starts. The returned function
// returns the step that has been [Busy] since, or nil.
func Watch() (busy func() Step) {
	before := lastBusy.Load()
	return func() Step {
		if last := lastBusy.Load(); last != before {
			return *last
		}
		return nil
	}
}

// LacksEngine reports whether this machine has no container engine, although it could run native nodes. Package containers sets it.
var LacksEngine = func() bool { return false }
