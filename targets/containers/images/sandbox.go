package images

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/capsize-dev/capsize/targets/containers/engine"
	"github.com/capsize-dev/capsize/targets/internal/nodeprogram"
)

// Sandbox returns the image of the nodes' agent, and creates it if the engine does not have it. It contains only the
// small program of nodes at /capsize. If there is none for the engine's kind of machine, it is the image of [Self].
// progress may be nil.
func Sandbox(ctx context.Context, e *engine.Engine, progress func(string)) (ref string, err error) {
	program, err := nodeprogram.Binary(e.Arch)
	if errors.Is(err, fs.ErrNotExist) {
		return Self(ctx, e, progress)
	}
	if err == nil {
		ref, err = imageOf(ctx, e, map[string][]byte{"capsize": program}, progress)
	}
	if err != nil {
		return "", fmt.Errorf("cannot build the sandbox image: %w", err)
	}
	return ref, nil
}

// NodeProgram returns cmd/capsize-node, compiled for Linux on a GOARCH. The error wraps fs.ErrNotExist if that architecture is not
// embedded.
//
// Deprecated: The node program is an implementation detail of the runtimes. Use [Sandbox] to get an image that contains it.
func NodeProgram(arch string) ([]byte, error) { return nodeprogram.Binary(arch) }
