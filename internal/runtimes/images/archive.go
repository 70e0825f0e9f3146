package images

import (
	"context"
	"fmt"
	"io"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
)

// loadArchive gives the engine the image in a file, under a name of capsize's own, so that the user's tags stay as they are.
func loadArchive(ctx context.Context, e *engine.Engine, file string, progress func(string)) (Resolved, error) {
	image, id, err := imagename.OpenArchive(file)
	if err != nil {
		return Resolved{}, err
	}
	loaded := Resolved{Ref: "capsize-archive:" + id.Hex[:hashDigits], Name: file, Digest: id.String()}
	if _, exists, err := local(ctx, e, loaded.Ref); exists || err != nil {
		return loaded, err
	}
	tag, err := name.NewTag(loaded.Ref)
	if err != nil {
		return Resolved{}, err
	}

	tell(progress, "loading %s", file)
	from, to := io.Pipe()
	go func() { to.CloseWithError(tarball.Write(tag, image, to)) }()
	defer func() { _ = from.Close() }() // stops the writer if the engine did not read everything
	result, err := e.ImageLoad(ctx, from)
	if err == nil {
		err = read(ctx, result, nil)
	}
	if err != nil {
		return Resolved{}, fmt.Errorf("cannot load the image %s: %w", file, err)
	}
	return loaded, nil
}
