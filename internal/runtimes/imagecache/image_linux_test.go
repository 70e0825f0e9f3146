package imagecache

import (
	"archive/tar"
	"bytes"
	"io"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

// isolate gives a test an empty cache, and no engine.
func isolate(t *testing.T) {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "none"))
	t.Setenv("DOCKER_AUTH_CONFIG", "{}")
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// layerOf returns a layer whose entries are written as FILE=CONTENT, DIR/, PIPE|, LINK>TARGET or HARDLINK+TARGET.
func layerOf(entries ...string) v1.Layer {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, entry := range entries {
		file, content, _ := strings.Cut(entry, "=")
		header := &tar.Header{Typeflag: tar.TypeReg, Name: file, Size: int64(len(content)), Mode: 0o4444, Uid: 999}
		if link, target, isLink := strings.Cut(entry, ">"); isLink {
			header = &tar.Header{Typeflag: tar.TypeSymlink, Name: link, Linkname: target}
		} else if link, target, isLink := strings.Cut(entry, "+"); isLink {
			header = &tar.Header{Typeflag: tar.TypeLink, Name: link, Linkname: target}
		} else if pipe, isPipe := strings.CutSuffix(entry, "|"); isPipe {
			header = &tar.Header{Typeflag: tar.TypeFifo, Name: pipe, Mode: 0o622}
		} else if strings.HasSuffix(entry, "/") {
			header.Typeflag = tar.TypeDir
		}
		must(0, w.WriteHeader(header))
		must(io.WriteString(w, content))
	}
	must(0, w.Close())
	return must(tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive.Bytes())), nil }))
}

func imageOf(layers ...v1.Layer) v1.Image {
	config := v1.Config{Cmd: []string{"serve"}, Env: []string{"MODE=a=b"}, Volumes: map[string]struct{}{"/store": {}}}
	base := must(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: config}))
	return must(mutate.AppendLayers(base, layers...))
}

func archiveOf(t *testing.T, image v1.Image) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "image.tar")
	must(0, tarball.WriteToFile(file, must(name.NewTag("test:1")), image))
	return file
}

func get(t *testing.T, image string) (harness.Executable, error) {
	t.Helper()
	found.Clear() // as in a new process
	return Get(t.Context(), Request{Image: image, Runtime: harness.NativeRuntime}, func(string) {})
}

func filesOf(server harness.Executable) string {
	return filepath.Join(filepath.Dir(server.Path), project.ImageFiles)
}
