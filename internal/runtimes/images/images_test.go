package images

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	ocispec "github.com/moby/docker-image-spec/specs-go/v1"
	"github.com/moby/moby/api/types/image"
	"github.com/moby/moby/api/types/jsonstream"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/internal/runtimes/nodeprogram"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func names(t *testing.T, archive io.Reader) []string {
	t.Helper()
	var all []string
	for reader := tar.NewReader(archive); ; {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return all
		}
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, header.Name)
	}
}

func TestFilesAreWrittenTheSameEachTime(t *testing.T) {
	t.Parallel()
	files := map[string][]byte{"lib/b": []byte("a library"), "capsize": []byte("a program")}
	var first, second bytes.Buffer
	if err := errors.Join(writeFiles(&first, files), writeFiles(&second, files)); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Error("two tars of the same files differ")
	}
	if got := names(t, &first); !slices.Equal(got, []string{"tmp/", "capsize-node", "capsize", "lib/b"}) {
		t.Errorf("%q", got)
	}
}

func TestWhichProgramsTheEngineCanRun(t *testing.T) {
	t.Parallel()
	text := filepath.Join(t.TempDir(), "text")
	if err := os.WriteFile(text, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := programFiles(t.Context(), text, "amd64"); !errors.Is(err, errForeign) {
		t.Errorf("an empty file: %v", err)
	}
	if _, err := programFiles(t.Context(), text+"none", "amd64"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
}

func TestNodeProgramIsStatic(t *testing.T) {
	t.Parallel()
	testtier.System(t)
	for _, arch := range []string{"amd64", "arm64"} {
		program, err := nodeprogram.Binary(t.Context(), arch, nil)
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(t.TempDir(), arch)
		if err := os.WriteFile(file, program, 0o600); err != nil {
			t.Fatal(err)
		}
		if files, err := programFiles(t.Context(), file, arch); err != nil || len(files) != 1 {
			t.Errorf("a static program for %s: %d files, %v", arch, len(files), err)
		}
		if _, err := programFiles(t.Context(), file, "s390x"); !errors.Is(err, errForeign) {
			t.Errorf("the program for %s on another machine: %v", arch, err)
		}
	}
	if _, err := nodeprogram.Binary(t.Context(), "s390x", nil); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a machine for which there is no program: %v", err)
	}
}

const nodePackage = "github.com/capsize-dev/capsize/cmd/capsize-node"

func TestProgramsAreCompiledForAnotherMachine(t *testing.T) {
	t.Parallel()
	testtier.System(t)
	other := &engine.Engine{OS: "linux", Arch: map[string]string{"amd64": "arm64", "arm64": "amd64"}[runtime.GOARCH]}
	for _, pkg := range []string{nodePackage, "github.com/capsize-dev/capsize/internal/node/server.test"} {
		program := filepath.Join(t.TempDir(), "program")
		if err := compile(t.Context(), other, pkg, program); err != nil {
			t.Fatal(err)
		}
		if files, err := programFiles(t.Context(), program, other.Arch); err != nil || len(files) != 1 {
			t.Errorf("%s for %s: %d files, %v", pkg, other.Arch, len(files), err)
		}
	}
	err := compile(t.Context(), other, "nowhere.example/x", filepath.Join(t.TempDir(), "program"))
	if err == nil || !strings.Contains(err.Error(), "CAPSIZE_SANDBOX=capsize-linux") {
		t.Errorf("what does not compile: %v", err)
	}
}

func TestWhatTheEngineSaysWhileItWorks(t *testing.T) {
	t.Parallel()
	var heard []string
	err := read(t.Context(), io.NopCloser(strings.NewReader(`{"stream":"a"}{"stream":"b"}`)),
		func(m jsonstream.Message) { heard = append(heard, m.Stream) })
	if err != nil || !slices.Equal(heard, []string{"a", "b"}) {
		t.Errorf("%q, %v", heard, err)
	}
	for text, want := range map[string]string{
		`{"stream":"a"}{"errorDetail":{"message":"no space left"},"error":"no space left"}`: "no space left",
		`{"stream":`: "read Docker's response",
		"<html>":     "read Docker's response",
	} {
		err := read(t.Context(), io.NopCloser(strings.NewReader(text)), nil)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, expected %q", text, err, want)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	from, _ := io.Pipe() // never written to
	cancel()
	if err := read(ctx, from, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("a canceled one: %v", err)
	}
}

func TestLayersAreCounted(t *testing.T) {
	t.Parallel()
	l, last := layers{done: make(map[string]bool)}, ""
	for _, m := range []jsonstream.Message{{Status: "Pulling from library/redis", ID: "7.4"},
		{Status: "Pulling fs layer", ID: "a"},
		{Status: "Pulling fs layer", ID: "b"}, {Status: "Already exists", ID: "c"}, {Status: "Downloading", ID: "a"},
		{Status: "Pull complete", ID: "a"}, {Status: "Pull complete", ID: "a"}} {
		if text := l.heard(m); text != "" {
			last = text
		}
	}
	if last != "2 of 3 layers" {
		t.Errorf("%q", last)
	}
}

func TestTheDigestIsTheRegistrys(t *testing.T) {
	t.Parallel()
	found := client.ImageInspectResult{InspectResponse: image.InspectResponse{ID: "sha256:1"}}
	if r := resolved("redis:7.4", found); r.Digest != "sha256:1" || r.StandIn {
		t.Errorf("%+v", r)
	}
	found.RepoDigests = []string{"mirror/redis@sha256:2", "redis@sha256:3"}
	found.Config = &ocispec.DockerOCIImageConfig{}
	if r := resolved("redis:7.4", found); r.Digest != "redis@sha256:3" {
		t.Errorf("%+v", r)
	}
	found.Config.Labels = map[string]string{imageLabel: standInKind}
	if r := resolved("elsewhere/redis:7.4", found); r.Digest != "sha256:1" || !r.StandIn { // that repository may not have it
		t.Errorf("%+v", r)
	}
}

func TestTheStandInOfAnImage(t *testing.T) {
	t.Parallel()
	for image, want := range map[string]string{"redis:7.4": "redis", "gcr.io:443/a/etcd": "etcd",
		"a/nats:2@sha256:12": "nats"} {
		if got := imagename.StandIn(image); got != "capsize-standin/"+want {
			t.Errorf("%s: %s", image, got)
		}
	}
}
