package images

import (
	"context"
	"fmt"
	"strings"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// The label of the images that are made here and by .ci/images, with its values.
const (
	imageLabel  = imagename.Label
	standInKind = imagename.StandInKind
	sandboxKind = imagename.SandboxKind
)

// Resolved is an image that the engine has.
type Resolved struct {
	Ref     string // name to start containers with
	Name    string // under which it was found; it differs from Ref for an archive, and for the image of an earlier run
	Digest  string // NAME@sha256:... from the registry; the image's ID if it was never pulled
	StandIn bool   // built by .ci/images, not published by the project
}

// NotFoundError means that the engine does not have an image and cannot pull it.
type NotFoundError struct{ Image string }

func (e NotFoundError) Error() string {
	return "image " + e.Image + " was not found locally and could not be pulled"
}

// Resolve returns the image to run. If there is an override, it or the stand-in of its version is used, and it is pulled if necessary.
// Otherwise Resolve returns what [Find] finds, and else pulls the public image, from the mirror of the company if Testcontainers has one.
// A name that ends in .tar is a file of "docker save", which is loaded without its tags.
func Resolve(ctx context.Context, e *engine.Engine, image, override string, progress func(string)) (Resolved, error) {
	names := imagename.Candidates(image, override)
	if pinned, isPinned := pin.ImageNamed(names...); isPinned {
		if found, ok := findPinned(ctx, e, pinned, progress); ok {
			return found, nil
		}
	}
	if imagename.IsArchive(names[0]) {
		return loadArchive(ctx, e, names[0], progress)
	}
	if found, ok, err := find(ctx, e, names...); ok || err != nil {
		return found, err
	}

	image = imagename.Mirrored(names[0])
	do := remedy.Textf("run docker pull %s with network access, or choose another image with %s", image, remedy.Set("image", "NAME"))
	if override != "" {
		do = remedy.Textf("correct or remove %s, or the target's @VERSION", remedy.Set("image"))
	}
	if err := pull(ctx, e, image, progress); err != nil {
		if ctx.Err() != nil {
			return Resolved{}, fmt.Errorf("pull %s: %w", image, ctx.Err())
		}
		return Resolved{}, advice.Error{Err: NotFoundError{image}}.Because(err).Tryf("%s", do)
	}
	found, ok, err := find(ctx, e, image)
	if err == nil && !ok {
		err = advice.Error{Err: fmt.Errorf("image %s is still missing after Docker pulled it", image), Do: "docker pull " + image}
	}
	return found, err
}

// Find returns the public image or, if the engine lacks it, its stand-in. It pulls nothing.
func Find(ctx context.Context, e *engine.Engine, image string) (found Resolved, ok bool, err error) {
	return find(ctx, e, imagename.Candidates(image, "")...)
}

// find returns the first of these images that the engine has.
func find(ctx context.Context, e *engine.Engine, names ...string) (Resolved, bool, error) {
	for _, name := range names {
		if image, ok, err := local(ctx, e, name); ok || err != nil {
			return resolved(name, image), ok, err
		}
	}
	return Resolved{}, false, nil
}

// findPinned returns the image that a run has recorded, if the engine has it or can pull it.
func findPinned(ctx context.Context, e *engine.Engine, pinned pin.Image, progress func(string)) (found Resolved, ok bool) {
	found, ok, _ = find(ctx, e, pinned.Digest) // the search by name reports a broken engine
	if !ok && strings.Contains(pinned.Digest, "@") && pull(ctx, e, pinned.Digest, progress) == nil {
		found, ok, _ = find(ctx, e, pinned.Digest)
	}
	found.Name = pinned.Ref
	found.Digest = pinned.Digest
	return found, ok
}

func resolved(name string, found client.ImageInspectResult) Resolved {
	r := Resolved{Ref: name, Name: name, Digest: found.ID}
	for _, tag := range found.RepoTags {
		// Podman keeps an image that it has built or loaded under this name, and would take the full name for one to pull.
		if tag == "localhost/"+name || tag == "localhost/"+name+":latest" {
			r.Ref = tag
		}
	}
	for _, digest := range found.RepoDigests {
		if (pin.Image{Ref: name, Digest: digest}).IsAuthentic() {
			r.Digest = digest
		}
	}
	if found.Config != nil {
		r.StandIn = found.Config.Labels[imageLabel] == standInKind
	}
	return r
}

// local returns the engine's image with this name, and whether there is one.
func local(ctx context.Context, e *engine.Engine, name string) (client.ImageInspectResult, bool, error) {
	image, err := e.ImageInspect(ctx, name)
	if isNotFound(err) {
		return client.ImageInspectResult{}, false, nil
	}
	if err != nil {
		return client.ImageInspectResult{}, false, fmt.Errorf("cannot inspect the image %s: %w", name, err)
	}
	return image, true, nil
}
