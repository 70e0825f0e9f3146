package images

import (
	"bytes"
	"compress/gzip"
	"context"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/capsize-dev/capsize/targets/containers/engine"
)

// nodePrograms has cmd/capsize-node, compiled for each kind of machine.
//
//go:embed capsize-node-linux-*.gz
var nodePrograms embed.FS

// Sandbox returns the image of the nodes' agent, and creates it if the engine does not have it. It contains only the
// small program of nodes at /capsize. If there is none for the engine's kind of machine, it is the image of [Self].
// progress may be nil.
func Sandbox(ctx context.Context, e *engine.Engine, progress func(string)) (ref string, err error) {
	program, err := NodeProgram(e.Arch)
	if errors.Is(err, fs.ErrNotExist) {
		return Self(ctx, e, progress)
	}
	if err == nil {
		ref, err = imageOf(ctx, e, map[string][]byte{"capsize": program}, progress)
	}
	if err != nil {
		return "", fmt.Errorf("build the sandbox image: %w", err)
	}
	return ref, nil
}

// NodeProgram returns the program of nodes for a kind of machine, or fs.ErrNotExist.
func NodeProgram(arch string) ([]byte, error) {
	packed, err := nodePrograms.ReadFile("capsize-node-linux-" + arch + ".gz")
	if err != nil {
		return nil, err
	}
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(unpacked)
}
