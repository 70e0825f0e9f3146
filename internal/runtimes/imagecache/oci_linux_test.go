package imagecache

import (
	"archive/tar"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
)

func ociArchiveOf(t *testing.T, entries ...mutate.IndexAddendum) string {
	t.Helper()
	dir := t.TempDir()
	must(layout.Write(dir, mutate.AppendManifests(empty.Index, entries...)))
	file := must(os.Create(filepath.Join(t.TempDir(), "oci.tar")))
	w := tar.NewWriter(file)
	must(0, w.AddFS(os.DirFS(dir)))
	must(0, w.Close())
	must(0, file.Close())
	return file.Name()
}

func TestAnOCIArchiveGivesItsImageForThisMachine(t *testing.T) {
	isolate(t)
	entry := func(content, system, architecture string) mutate.IndexAddendum {
		platform := &v1.Platform{OS: system, Architecture: architecture}
		return mutate.IndexAddendum{Add: imageOf(layerOf("file=" + content)), Descriptor: v1.Descriptor{Platform: platform}}
	}
	mine := entry("mine", "linux", runtime.GOARCH)
	foreign := entry("foreign", "linux", "s390x")
	nested := mutate.AppendManifests(empty.Index, foreign, mine, entry("attestation", "unknown", "unknown"))

	for name, entries := range map[string][]mutate.IndexAddendum{
		"one image": {{Add: mine.Add}}, "two tags": {mine, mine}, "several platforms": {{Add: nested}},
	} {
		server, err := get(t, ociArchiveOf(t, entries...))
		if got, _ := os.ReadFile(filepath.Join(filesOf(server), "file")); err != nil || string(got) != "mine" {
			t.Errorf("%s: got %q and the error %v", name, got, err)
		}
	}
	for want, entries := range map[string][]mutate.IndexAddendum{
		"has 2 images": {mine, entry("other", "linux", runtime.GOARCH)}, "has 0 images": {foreign, entry("other", "linux", "riscv64")},
	} {
		if _, err := get(t, ociArchiveOf(t, entries...)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
