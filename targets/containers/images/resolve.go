package images

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/targets/containers/engine"
)

// The label of the images that are made here and by .ci/images, with its values.
const (
	imageLabel  = "capsize.image"
	standInKind = "standin"
	sandboxKind = "sandbox"
)

// Resolved is an image that the engine has.
type Resolved struct {
	Ref     string // name to start containers with
	Digest  string // NAME@sha256:... from the registry; the image's ID if it was never pulled
	StandIn bool   // built by .ci/images, not published by the project
}

// NotFoundError means that the engine does not have an image and cannot pull it.
type NotFoundError struct{ Image string }

func (e NotFoundError) Error() string {
	return "image " + e.Image + " was not found locally and could not be pulled"
}

// Resolve returns the image to run. If there is an override, it or the stand-in of its version is used, and it is
// pulled if necessary. Otherwise Resolve
// returns what [Find] finds, and else pulls the public image, from the mirror of the company if Testcontainers has one.
func Resolve(ctx context.Context, e *engine.Engine, image, override string, progress func(string)) (Resolved, error) {
	own := standIn(image)
	names := []string{image, mirrored(image), own}
	do := remedy.Textf("run docker pull %s with network access, or choose another image with %s",
		mirrored(image), remedy.Set("image", "NAME"))
	if override != "" {
		image = override
		names = []string{override, mirrored(override)}
		do = remedy.Textf("correct or remove %s, or the target's @VERSION", remedy.Set("image"))
		if _, tag, tagged := strings.Cut(path.Base(override), ":"); tagged && standIn(override) == own && !strings.Contains(override, "@") {
			names = append(names, own+":"+strings.TrimPrefix(tag, "v"))
		}
	}
	if found, ok, err := find(ctx, e, names...); ok || err != nil {
		return found, err
	}
	image = mirrored(image)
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
	return find(ctx, e, image, mirrored(image), standIn(image))
}

// find returns the first of these images that the engine has.
func find(ctx context.Context, e *engine.Engine, names ...string) (Resolved, bool, error) {
	for _, name := range slices.Compact(names) {
		if image, ok, err := local(ctx, e, name); ok || err != nil {
			return resolved(name, image), ok, err
		}
	}
	return Resolved{}, false, nil
}

// standIn returns "capsize-standin/etcd" for gcr.io/etcd-development/etcd:v3.6.14.
func standIn(image string) string {
	name, _, _ := strings.Cut(image, "@")
	repository, _ := tagOf(name)
	return "capsize-standin/" + path.Base(repository)
}

func resolved(name string, found client.ImageInspectResult) Resolved {
	r := Resolved{Ref: name, Digest: found.ID}
	repository, _ := tagOf(name)
	for _, digest := range found.RepoDigests {
		if digested, _, _ := strings.Cut(digest, "@"); digested == repository || r.Digest == found.ID {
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
