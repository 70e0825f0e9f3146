package repro

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Pin makes this process use the images and the Go toolchain that the run in a directory has recorded, until unpin is called. It does
// nothing for "".
func (rp *Repeater) Pin(ctx context.Context, dir string, p plans.Plan) (unpin func()) {
	info, err := harness.ReadInfo(dir)
	if dir == "" || err != nil {
		return func() {}
	}

	images := pin.ImagesOf(info.Versions)
	if p.Build != "" { // the script may build them from the working tree
		images = nil
	}
	release := goReleaseOf(info.Servers())
	if len(images) == 0 && release == "" {
		return func() {}
	}
	rp.tellMovedImages(ctx, images, cmdline.New("run", store.Folder{Dir: dir}.Path(store.ReproFile)).Allowing(p.NeedsTrust()))
	return pin.Set(images, release)
}

// goReleaseOf returns the release of Go with which all Go servers were built, or "".
func goReleaseOf(servers harness.Servers) string {
	releases := map[string]bool{}
	for _, server := range servers {
		if release, _, _ := strings.Cut(server.GoVersion, " "); release != "" {
			releases[release] = true
		}
	}
	if len(releases) != 1 {
		return ""
	}
	return slices.Collect(maps.Keys(releases))[0]
}

// tellMovedImages names the images that the engine has replaced, because the user may expect those to be tested.
func (rp *Repeater) tellMovedImages(ctx context.Context, images []pin.Image, current cmdline.Command) {
	if len(images) == 0 {
		return
	}
	e, err := engine.Open(ctx)
	if err != nil {
		return
	}
	defer func() { _ = e.Close() }()

	for _, image := range images {
		now, err := e.ImageInspect(ctx, image.Ref)
		if err == nil && now.ID != image.Digest && !slices.Contains(now.RepoDigests, image.Digest) {
			text := fmt.Sprintf("%s is another image now. The recorded one is used if it can still be found. To test the new one:", image.Ref)
			fmt.Fprintf(rp.Stderr, "%s\n  %s\n", console.Hanging("", console.OneLine(text), console.Width(rp.Stderr)), current.Typed())
		}
	}
}
