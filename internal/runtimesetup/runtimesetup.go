// Package runtimesetup lets a runtime do slow, one-time work before any timeout begins, whichever target uses it. The runtimes register
// that work here because package harness cannot import them.
package runtimesetup

import "context"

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
