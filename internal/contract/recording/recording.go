// Package recording passes options to harness.Record in the process that records a simulated run.
//
// In that process, any memory allocation or map creation can change the history. The options are therefore prepared before the
// run begins, and they are used in the same way regardless of the user's flags.
package recording

import (
	"context"

	"github.com/capsize-dev/capsize/internal/host/secret"
)

// Options are the parts of a run that the recording process provides.
type Options struct {
	// Stop is called once a second during the load. If it returns true, the load ends as it does with Test.FailFast.
	Stop func() bool
	// Secrets replaces the redactor that the run would build from Test.Env.
	Secrets *secret.Redactor
}

type key struct{}

// With returns a context that carries the options.
func With(ctx context.Context, o *Options) context.Context { return context.WithValue(ctx, key{}, o) }

// From returns the options of a context, or nil.
func From(ctx context.Context) *Options {
	o, _ := ctx.Value(key{}).(*Options)
	return o
}
