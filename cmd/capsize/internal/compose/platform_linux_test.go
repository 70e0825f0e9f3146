package compose

import (
	"io"
	"log"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestAnImageIsPulledForThePlatformOfItsService(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	image := server.Listener.Addr().String() + "/redis:1"
	w.expect("docker save capsize-standin/redis -o redis.tar", 0)
	if err := publishFor("s390x", filepath.Join(w.dir, "redis.tar"), image); err != nil {
		t.Fatal(err)
	}
	defer w.expect("docker rmi --force "+image, 0)

	const run = "capsize run compose.yaml" + onePowerLoss
	w.write("compose.yaml", "services: {redis: {image: '"+image+"', volumes: [/data], "+
		"command: redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always}}")
	w.expect(run, exitcode.Environment, "could not be pulled")
	w.write("compose.override.yaml", "services: {redis: {platform: linux/s390x}}")
	w.expect(run, exitcode.Valid)
	w.expect(run+" --runtime native", exitcode.Usage, `is for linux/s390x`)
}

// publishFor pushes an image as if it existed only for another architecture. Its programs still run without an emulator.
func publishFor(architecture, archive, tag string) error {
	reference, err := name.ParseReference(tag)
	if err != nil {
		return err
	}
	image, err := tarball.ImageFromPath(archive, nil)
	if err != nil {
		return err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return err
	}
	config.Architecture = architecture
	if image, err = mutate.ConfigFile(image, config); err != nil {
		return err
	}
	entry := mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: config.Platform()}}
	return remote.WriteIndex(reference, mutate.AppendManifests(empty.Index, entry))
}
