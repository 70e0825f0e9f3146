package imagecache

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
)

// privateRegistry is a registry on loopback that wants a password.
type privateRegistry struct {
	*httptest.Server
	host string
	// onBlob is called before a layer or a configuration is sent.
	onBlob atomic.Pointer[func(digest string)]
}

func startRegistry(t *testing.T) *privateRegistry {
	t.Helper()
	isolate(t)
	r := &privateRegistry{}
	handler := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if user, password, _ := request.BasicAuth(); user != "me" || password != "secret" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		_, digest, isBlob := strings.Cut(request.URL.Path, "/blobs/")
		if hook := r.onBlob.Load(); hook != nil && isBlob && request.Method == http.MethodGet {
			(*hook)(digest)
		}
		handler.ServeHTTP(w, request)
	}))
	t.Cleanup(r.Close)
	r.host = strings.TrimPrefix(r.URL, "http://")
	t.Setenv("DOCKER_AUTH_CONFIG", fmt.Sprintf(`{"auths": {%q: {"username": "me", "password": "secret"}}}`, r.host))
	return r
}

// push returns the name of the image.
func (r *privateRegistry) push(tagged string, image v1.Image) string {
	full := r.host + "/" + tagged
	must(0, remote.Write(must(name.ParseReference(full)), image, remote.WithAuth(&authn.Basic{Username: "me", Password: "secret"})))
	return full
}

func versionIn(server harness.Executable) string {
	return string(must(os.ReadFile(filepath.Join(filesOf(server), "version"))))
}

func TestAnImageIsPulledOnceWithDockersCredentials(t *testing.T) {
	r := startRegistry(t)
	image := imageOf(layerOf("base=1"), layerOf("version=1"))
	full := r.push("team/store:1", image)

	var progress []string
	server := must(Get(t.Context(), Request{Image: full}, func(text string) { progress = append(progress, text) }))
	if want := full + " " + r.host + "/team/store@" + must(image.Digest()).String(); server.Image != want || versionIn(server) != "1" {
		t.Errorf("got the image %q, want %q", server.Image, want)
	}
	if text := strings.Join(progress, "\n"); !strings.Contains(text, "pulling "+full) || !strings.Contains(text, "layer 2 of 2") {
		t.Errorf("got the progress:\n%s", text)
	}
	if saved := must(get(t, archiveOf(t, image))); saved.Path != server.Path {
		t.Errorf("the same image is unpacked in %s and in %s", server.Path, saved.Path)
	}

	other := r.push("team/store:2", imageOf(layerOf("version=2")))
	t.Setenv("DOCKER_AUTH_CONFIG", "{}")
	if _, err := get(t, other); !errors.As(err, new(images.NotFoundError)) || !strings.Contains(err.Error(), "docker login") {
		t.Errorf("without credentials: got %v", err)
	}
	r.Close()
	if again := must(get(t, full)); again.Path != server.Path {
		t.Errorf("without the registry: got %s", again.Path)
	}
}

func TestAShortNameMeansTheMirrorOfDockerHub(t *testing.T) {
	r := startRegistry(t)
	r.push("hub/store:1", imageOf(layerOf("version=1")))
	t.Setenv("TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX", r.host+"/hub")
	if got := versionIn(must(get(t, "store:1"))); got != "1" {
		t.Errorf("got version %s", got)
	}
}

func TestAPinOutlastsAMovedTag(t *testing.T) {
	r := startRegistry(t)
	full := r.push("store:latest", imageOf(layerOf("version=1")))
	recorded, _ := pin.Parse(must(get(t, full)).Image)
	r.push("store:latest", imageOf(layerOf("version=2")))
	t.Setenv("XDG_CACHE_HOME", t.TempDir()) // another machine

	unpin := pin.Set([]pin.Image{recorded}, "")
	pinned := must(get(t, full))
	unpin()
	if current := must(get(t, full)); versionIn(pinned) != "1" || pinned.Image != recorded.String() || versionIn(current) != "2" {
		t.Errorf("got %q with the pin, and %q without", pinned.Image, current.Image)
	}
}

// pullVariable makes the test executable get an image, print the path, and wait for the end of its input.
const pullVariable = "CAPSIZE_TEST_PULL"

func TestMain(m *testing.M) {
	image := os.Getenv(pullVariable)
	if image == "" {
		os.Exit(m.Run())
	}
	fmt.Println(must(Get(context.Background(), Request{Image: image}, func(string) {})).Path)
	must(io.ReadAll(os.Stdin))
}

type puller struct {
	*exec.Cmd
	input  io.Closer
	output io.Reader
}

func startPuller(t *testing.T, image string) puller {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), pullVariable+"="+image)
	cmd.Stderr = os.Stderr
	p := puller{cmd, must(cmd.StdinPipe()), must(cmd.StdoutPipe())}
	must(0, cmd.Start())
	return p
}

func (p puller) await() (server harness.Executable) {
	must(fmt.Fscanln(p.output, &server.Path))
	return server
}

func TestTheCacheSurvivesAKillAndConcurrentProcesses(t *testing.T) {
	r := startRegistry(t)
	last := layerOf("version=1")
	full := r.push("store:1", imageOf(layerOf("base=1"), last))
	reached, release := make(chan struct{}, 10), make(chan struct{})
	r.onBlob.Store(new(func(digest string) {
		if digest == must(last.Digest()).String() {
			reached <- struct{}{}
			<-release
		}
	}))

	killed := startPuller(t, full)
	<-reached
	must(0, killed.Process.Kill())
	_ = killed.Wait()
	if left := must(Prune(func(Entry) bool { return false })); len(left) != 1 || !left[0].IsPartial || left[0].IsInUse {
		t.Fatalf("after the kill, the cache has %+v", left)
	}

	pullers := []puller{startPuller(t, full), startPuller(t, full), startPuller(t, full)}
	<-reached
	close(release)
	for _, p := range pullers {
		if got := versionIn(p.await()); got != "1" {
			t.Errorf("got version %q", got)
		}
	}
	if len(reached) > 0 {
		t.Error("more than one process has unpacked the image")
	}

	all := func(Entry) bool { return true }
	if kept := must(Prune(all)); len(kept) != 1 || !kept[0].IsInUse || kept[0].Name != full {
		t.Errorf("while the image is in use, the cache has %+v", kept)
	}
	for _, p := range pullers {
		must(0, errors.Join(p.input.Close(), p.Wait()))
	}
	if removed, left := must(Prune(all)), must(Prune(all)); len(removed) != 1 || len(left) != 0 {
		t.Errorf("pruning has found %+v, and left %+v", removed, left)
	}
}
