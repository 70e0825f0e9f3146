package containers

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/imagecache"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/internal/simulation/lockstep"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// hasImage reports whether the server is in an image that the native and the simulation runtime can unpack.
func (t Target) hasImage() bool {
	return t.Spec.Image != "" && t.Spec.Image != nodes.Self && t.Spec.Image != nodes.Sandbox
}

// BuildImage unpacks an image for the native or the simulation runtime. "" means the image of the target's version.
func (t Target) BuildImage(ctx context.Context, image, runtime string, progress func(string)) (harness.Servers, error) {
	env := harness.Env{Image: image}
	if err := t.selectImage(&env, ""); err != nil {
		return nil, err
	}
	if strings.ContainsAny(env.Image, "=,") {
		return nil, advice.Refuse("in the %s runtime, all processes of a node run in one image", runtime).
			Tryf("name one image, or use %s", remedy.Set("runtime", harness.ContainerRuntime))
	}
	if runtime == harness.VirtualRuntime {
		if err := lockstep.CanSupervise(); err != nil {
			return nil, err
		}
	}
	if env.Image == "" && t.Spec.Dockerfile != "" {
		if err := t.buildOwnImage(ctx, progress); err != nil {
			return nil, err
		}
	}

	server, err := imagecache.Get(ctx, imagecache.Request{Image: t.Spec.Image, Override: env.Image, Runtime: runtime}, progress)
	return harness.Servers{"": server}, err
}

// buildOwnImage builds an image that no registry has. Without an engine, the cache may still have it.
func (t Target) buildOwnImage(ctx context.Context, progress func(string)) error {
	e, err := engine.Open(ctx)
	if err != nil {
		return nil
	}
	defer func() { _ = e.Close() }()
	return buildImage(ctx, e, t.Spec, progress)
}

// imageInstead returns the target's image in place of a server that is not installed, which missing says.
func (t Target) imageInstead(ctx context.Context, missing error, runtime string, progress func(string)) (harness.Servers, error) {
	if !t.hasImage() {
		return nil, missing
	}
	servers, err := t.BuildImage(ctx, "", runtime, progress)
	if explained, ok := errors.AsType[advice.Error](missing); ok && errors.As(err, new(images.NotFoundError)) {
		return nil, explained.Because(fmt.Errorf("its image cannot serve instead: %s", strings.SplitN(err.Error(), "\n", 2)[0]))
	}
	return servers, err
}

// PruneImages removes the unpacked images that no process uses, unless isDryRun. It returns all that the cache had. The type of its result
// is not part of the API.
func PruneImages(isDryRun bool) ([]imagecache.Entry, error) {
	return imagecache.Prune(func(imagecache.Entry) bool { return !isDryRun })
}
