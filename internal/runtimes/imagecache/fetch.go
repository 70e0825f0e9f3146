package imagecache

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Request names an image, as the arguments of images.Resolve do.
type Request struct {
	Image, Override string
	Runtime         string // harness.NativeRuntime or VirtualRuntime
}

// found has the alias for each set of names, so that all runs of a command use one image even if a tag moves meanwhile.
var found sync.Map

// Get returns an image as the server of a native or simulated node. It looks in an archive if the name is that of one, and otherwise in the
// container engine, the cache and the registry, in that order. If the image is not to be had, the error wraps an images.NotFoundError.
func Get(ctx context.Context, r Request, progress func(string)) (harness.Executable, error) {
	if runtime.GOOS != "linux" {
		return harness.Executable{}, advice.Error{Err: fmt.Errorf("the %s runtime can run images only on Linux", r.Runtime)}.
			Tryf("%s, or use %s", remedy.UseLinux(), remedy.Set("runtime", harness.ContainerRuntime))
	}
	c, err := openCache()
	if err != nil {
		return harness.Executable{}, err
	}

	names := imagename.Candidates(r.Image, r.Override)
	pinned, _ := pin.ImageNamed(names...)
	key := fmt.Sprint(c, names, pinned)
	known, isKnown := found.Load(key)
	if !isKnown {
		f := fetcher{cache: c, progress: progress}
		a, err := f.fetch(ctx, names, pinned)
		if err != nil {
			return harness.Executable{}, cmp.Or(ctx.Err(), err)
		}
		known, _ = found.LoadOrStore(key, a)
	}

	a := known.(alias)
	server := harness.Executable{
		Path: c.configOf(a.ID), SHA256: a.ID.Hex, Image: pin.Image{Ref: a.Name, Digest: a.Digest, IsStandIn: a.IsStandIn}.String(),
	}
	if r.Runtime == harness.VirtualRuntime {
		server.Supervision = &harness.Supervision{}
	}
	return server, nil
}

// fetcher gets one image.
type fetcher struct {
	cache
	progress func(string)
	engine   *engine.Engine // nil if there is none
}

// fetch prefers the pinned image, unless that is the zero value.
func (f fetcher) fetch(ctx context.Context, names []string, pinned pin.Image) (alias, error) {
	f.engine, _ = engine.Open(ctx) // the other sources need none
	if f.engine != nil {
		defer func() { _ = f.engine.Close() }()
	}

	if pinned != (pin.Image{}) {
		if a, err := f.fetchPinned(ctx, pinned.Digest); err == nil {
			return alias{ID: a.ID, Name: pinned.Ref, Digest: pinned.Digest, IsStandIn: pinned.IsStandIn}, nil
		}
	}
	a, err := f.fetchNamed(ctx, names)
	if err == nil {
		f.remember(a)
	}
	return a, err
}

func (f fetcher) fetchPinned(ctx context.Context, digest string) (alias, error) {
	if a, ok := f.recall(ctx, digest); ok {
		return a, nil
	}
	a, ok, err := f.fromEngine(ctx, digest)
	switch {
	case ok || err != nil:
	case strings.Contains(digest, "@"):
		a, err = f.fromRegistry(ctx, digest)
	default:
		err = images.NotFoundError{Image: digest}
	}
	if err == nil {
		f.remember(a)
	}
	return a, err
}

func (f fetcher) fetchNamed(ctx context.Context, names []string) (alias, error) {
	if imagename.IsArchive(names[0]) {
		return f.fromArchive(ctx, names[0])
	}
	for _, name := range names {
		if a, ok, err := f.fromEngine(ctx, name); ok || err != nil {
			return a, err
		}
		if a, ok := f.recall(ctx, name); ok {
			return a, nil
		}
	}
	return f.fromRegistry(ctx, imagename.Mirrored(names[0]))
}

func (f fetcher) fromArchive(ctx context.Context, file string) (alias, error) {
	image, id, err := imagename.OpenArchive(file)
	if err != nil {
		return alias{}, err
	}
	a := alias{ID: id, Name: file, Digest: id.String()}
	return a, f.store(ctx, id, f.progress, func(dir string) error { return f.unpack(ctx, image, file, dir) })
}

// fromEngine exports an image, if the engine has it.
func (f fetcher) fromEngine(ctx context.Context, name string) (a alias, ok bool, err error) {
	if f.engine == nil {
		return a, false, nil
	}
	seen, err := f.engine.ImageInspect(ctx, name)
	if err != nil { // the registry's error is more precise, also for an invalid name
		return a, false, nil
	}

	a = alias{Name: name, Digest: seen.ID, IsStandIn: seen.Config != nil && seen.Config.Labels[imagename.Label] == imagename.StandInKind}
	for _, digest := range seen.RepoDigests {
		if (pin.Image{Ref: name, Digest: digest}).IsAuthentic() {
			a.Digest = digest
		}
	}
	if known, ok := f.recall(ctx, seen.ID); ok {
		a.ID = known.ID
		return a, true, nil
	}
	if a.ID, err = f.export(ctx, name, seen.ID); err != nil {
		return a, true, err
	}
	f.remember(alias{ID: a.ID, Name: seen.ID, Digest: seen.ID})
	return a, true, nil
}

// export unpacks an image of the engine. With containerd's store, the engine's ID is not the digest of the configuration.
func (f fetcher) export(ctx context.Context, name, engineID string) (id v1.Hash, err error) {
	if id, err = v1.NewHash(engineID); err == nil {
		if exists, _ := f.use(ctx, id); exists {
			return id, nil
		}
	}

	// The file has no name, so nothing is left of it after a kill.
	file, err := os.CreateTemp(f.path(namesDir), "export-")
	if err != nil {
		return id, err
	}
	defer func() { _ = file.Close() }()
	if err := os.Remove(file.Name()); err != nil {
		return id, err
	}

	f.progress("exporting " + name)
	saved, err := f.engine.ImageSave(ctx, []string{engineID})
	if err == nil {
		_, err = io.Copy(file, saved)
		err = errors.Join(err, saved.Close())
	}
	if err != nil {
		return id, fmt.Errorf("cannot export the image %s: %w", name, err)
	}

	image, id, err := imagename.OpenArchive(filepath.Join("/proc/self/fd", fmt.Sprint(file.Fd())))
	if err != nil {
		return id, err
	}
	return id, f.store(ctx, id, f.progress, func(dir string) error { return f.unpack(ctx, image, name, dir) })
}

func (f fetcher) fromRegistry(ctx context.Context, wanted string) (alias, error) {
	f.progress("pulling " + wanted)
	a, image, err := lookUp(ctx, wanted)
	if err != nil {
		do := "correct the name, or run docker login if the image is private; without a registry, name a .tar file of docker save"
		return a, advice.Error{Err: images.NotFoundError{Image: wanted}, Do: do}.Because(err)
	}
	return a, f.store(ctx, a.ID, f.progress, func(dir string) error { return f.unpack(ctx, image, wanted, dir) })
}

// lookUp gets the manifest of an image. Its layers are fetched when they are read.
func lookUp(ctx context.Context, wanted string) (a alias, image v1.Image, err error) {
	reference, err := name.ParseReference(wanted)
	if err != nil {
		return a, nil, err
	}
	login, notRead := imagename.LoginFor(wanted)
	platform := v1.Platform{OS: "linux", Architecture: runtime.GOARCH}
	described, err := remote.Get(reference, remote.WithContext(ctx), remote.WithPlatform(platform), remote.WithAuth(authenticator(login)))
	if err != nil {
		return a, nil, errors.Join(err, notRead)
	}
	if image, err = described.Image(); err != nil {
		return a, nil, err
	}

	tagged, _, _ := strings.Cut(wanted, "@")
	repository, _ := imagename.SplitTag(tagged)
	a = alias{Name: wanted, Digest: repository + "@" + described.Digest.String()}
	a.ID, err = image.ConfigName()
	return a, image, err
}

func authenticator(login imagename.Login) authn.Authenticator {
	switch {
	case login.Secret == "":
		return authn.Anonymous
	case login.User == "":
		return authn.FromConfig(authn.AuthConfig{IdentityToken: login.Secret})
	}
	return &authn.Basic{Username: login.User, Password: login.Secret}
}
