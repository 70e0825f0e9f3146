package linearizable

import (
	"context"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Engines returns the names that [harness.CheckOptions].Engine can have, the default first.
func Engines() []string { return []string{"search", "porcupine"} }

// WithEngine sets [harness.CheckOptions].Engine, or returns an error if there is no such engine.
func WithEngine(ctx context.Context, name string) (context.Context, error) {
	if _, err := prose.Find("engine", name, Engines(), func(engine string) string { return engine }); err != nil {
		return nil, err
	}
	o := consistency.CheckOptionsOf(ctx)
	o.Engine = name
	return o.With(ctx), nil
}

func onlyPorcupine(ctx context.Context) bool {
	return consistency.CheckOptionsOf(ctx).Engine == "porcupine"
}
