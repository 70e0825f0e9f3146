package images

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/nodeprogram"
)

// Sandbox returns the image of the nodes' agent, and creates it if the engine does not have it. It contains cmd/capsize-node at
// /capsize, which may have to be compiled first. If the running program can take its place, or if it cannot be compiled, the image is
// that of [Self]. In either image, /capsize-node runs the services of cmd/capsize-node. progress may be nil.
func Sandbox(ctx context.Context, e *engine.Engine, progress func(string)) (ref string, err error) {
	if nodeprogram.IsSelf(e.Arch) {
		return Self(ctx, e, progress)
	}
	program, buildErr := nodeprogram.Binary(ctx, e.Arch, progress)
	if buildErr != nil {
		if ref, err = Self(ctx, e, progress); err != nil {
			return "", fmt.Errorf("%v, and %w", buildErr, err)
		}
		return ref, nil
	}

	if ref, err = imageOf(ctx, e, map[string][]byte{"capsize": program}, progress); err != nil {
		return "", fmt.Errorf("cannot build the sandbox image: %w", err)
	}
	return ref, nil
}
