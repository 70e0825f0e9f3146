package imagecache

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestLaterLayersHideEarlierOnes(t *testing.T) {
	isolate(t)
	server := must(get(t, archiveOf(t, imageOf(
		layerOf("opaque/old=1", "opaque/sub/old=1", "gone/file=1", "kept=1", "replaced/file=1", "store/", "dev/sda=1"),
		layerOf("opaque/sub/new=2", "opaque/.wh..wh..opq", ".wh.gone", "replaced=2", "same+kept", "run/pipe|"),
	))))

	for file, want := range map[string]string{
		"opaque/sub/new": "2", "kept": "1", "same": "1", "replaced": "2", "opaque/old": "", "opaque/sub/old": "", "gone/file": "", "dev/sda": "",
	} {
		if got, _ := os.ReadFile(filepath.Join(filesOf(server), file)); string(got) != want {
			t.Errorf("%s has %q, want %q", file, got, want)
		}
	}
	if mode := must(os.Stat(filepath.Join(filesOf(server), "kept"))).Mode(); mode != 0o644 {
		t.Errorf("a read-only setuid file has the mode %s", mode)
	}
	if mode := must(os.Stat(filepath.Join(filesOf(server), "run/pipe"))).Mode(); mode != os.ModeNamedPipe|0o622 {
		t.Errorf("a named pipe has the mode %s", mode)
	}
	config := must(project.ReadImage(server.Path))
	if config.Env["MODE"] != "a=b" || !slices.Equal(config.Volumes, []string{"/store"}) || config.VolumeOwner != 999 {
		t.Errorf("got the configuration %+v", config)
	}
}

func TestNoLayerReachesOutsideItsImage(t *testing.T) {
	isolate(t)
	outside := t.TempDir()
	victim := filepath.Join(outside, "victim")
	must(0, os.WriteFile(victim, []byte("mine"), 0o600))
	links := layerOf("absolute>"+outside, "relative>"+strings.Repeat("../", 20)+outside, "file>"+victim)

	for _, entry := range []string{
		"absolute/victim=x", "relative/victim=x", "file=x", strings.Repeat("../", 20) + victim + "=x", victim + "=x",
		"absolute/pipe|", "relative/pipe|",
		"absolute/.wh.victim", "absolute/.wh..wh..opq", "absolute/", ".wh...", "hard+" + victim, "hard+absolute/victim",
	} {
		server, err := get(t, archiveOf(t, imageOf(links, layerOf(entry))))
		if linked, _ := os.ReadFile(filepath.Join(filesOf(server), "hard")); err == nil && len(linked) > 0 {
			t.Errorf("%s: the image has a file of the host", entry)
		}
		if text, _ := os.ReadFile(victim); string(text) != "mine" || len(must(os.ReadDir(outside))) != 1 {
			t.Fatalf("%s has changed the host's files", entry)
		}
	}
}

func TestABadImageIsRefusedAndLeavesNothing(t *testing.T) {
	isolate(t)
	defer func(usual int64) { maxSize = usual }(maxSize)
	maxSize = 1 << 20

	withConfig := func(change func(*v1.ConfigFile)) v1.Image {
		image := imageOf(layerOf("file=1"))
		config := must(image.ConfigFile()).DeepCopy()
		change(config)
		return tampered{image, must(mutate.ConfigFile(image, config))}
	}
	large := strings.Repeat("0", 600<<10)
	for want, image := range map[string]v1.Image{
		"more than 1 MB":            imageOf(layerOf("a="+large), layerOf("b="+large)),
		"does not match its digest": withConfig(func(c *v1.ConfigFile) { c.RootFS.DiffIDs[0] = must(layerOf("file=2").DiffID()) }),
		"is for linux/s390x":        withConfig(func(c *v1.ConfigFile) { c.Architecture = "s390x" }),
	} {
		f := fetcher{cache: must(openCache()), progress: func(string) {}}
		err := f.store(t.Context(), must(image.ConfigName()), f.progress, func(dir string) error { return f.unpack(t.Context(), image, "test", dir) })
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if left := must(Prune(func(Entry) bool { return false })); len(left) > 0 {
		t.Errorf("the cache has %+v", left)
	}

	notAnImage := filepath.Join(t.TempDir(), "notes.tar")
	must(0, os.WriteFile(notAnImage, []byte("notes"), 0o600))
	if _, err := get(t, notAnImage); err == nil || !strings.Contains(err.Error(), "docker save") {
		t.Errorf("a file that is no archive: got %v", err)
	}
}

func TestTheImagesOfAnEarlierFormatArePruned(t *testing.T) {
	isolate(t)
	old := must(cachePath(earlierFormats[0]))
	must(0, os.Rename(string(must(openCache())), string(old)))
	must(0, os.Mkdir(old.path(imagesDir, "abc"), 0o700))

	entries := must(Prune(func(Entry) bool { return true }))
	if left := must(os.ReadDir(old.path(imagesDir))); len(entries) != 1 || len(left) > 0 {
		t.Errorf("found %+v, and left %v", entries, left)
	}
}

// tampered is an image with the configuration of another.
type tampered struct {
	v1.Image
	other v1.Image
}

func (t tampered) ConfigFile() (*v1.ConfigFile, error) { return t.other.ConfigFile() }
