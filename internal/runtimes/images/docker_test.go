package images

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// docker connects to this machine's engine.
func docker(t *testing.T) *engine.Engine {
	t.Helper()
	testtier.System(t)
	e, err := engine.Open(t.Context())
	if err != nil {
		t.Fatalf("this test requires Docker: %v", err)
	}
	t.Cleanup(func() { _ = e.Close() })
	return e
}

// remove removes a tag when the test ends. The image goes with its last tag.
func remove(t *testing.T, e *engine.Engine, name string) {
	t.Helper()
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		if _, err := e.ImageRemove(ctx, name, client.ImageRemoveOptions{}); err != nil && !isNotFound(err) {
			t.Errorf("remove %s: %v", name, err)
		}
	})
}

func TestAnImageIsMadeOnce(t *testing.T) {
	t.Parallel()
	e := docker(t)
	files := map[string][]byte{"capsize": []byte(t.TempDir())}
	var told atomic.Int32
	var all sync.WaitGroup
	refs := make([]string, 4)
	importFiles := func(i int) {
		var err error
		if refs[i], err = imageOf(t.Context(), e, files, func(string) { told.Add(1) }); err != nil {
			t.Error(err)
		}
	}
	for i := range refs { // at once, which must not disturb them
		all.Go(func() { importFiles(i) })
	}
	all.Wait()
	remove(t, e, refs[0])
	before := told.Load()
	importFiles(0)
	if refs[0] != refs[1] || refs[0] != refs[3] || told.Load() != before {
		t.Errorf("%q, and %d imports after %d", refs, told.Load(), before)
	}
	image, found, err := local(t.Context(), e, refs[0])
	size := len(files["capsize"]) + len("capsize") // the file and the link to it
	if err != nil || !found || image.Size != int64(size) || image.Config.Labels[imageLabel] != sandboxKind {
		t.Errorf("%s: found %v, %v: %+v", refs[0], found, err, image)
	}
}

// run starts a container of an image, and returns what it prints.
func run(t *testing.T, e *engine.Engine, ref string, entrypoint []string, args ...string) string {
	t.Helper()
	created, err := e.ContainerCreate(t.Context(), client.ContainerCreateOptions{Config: &container.Config{
		Image: ref, Entrypoint: entrypoint, Cmd: args, Env: []string{asProgram + "=1"}, Tty: true,
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_, _ = e.ContainerRemove(context.WithoutCancel(t.Context()), created.ID, client.ContainerRemoveOptions{Force: true})
	})
	if _, err := e.ContainerStart(t.Context(), created.ID, client.ContainerStartOptions{}); err != nil {
		t.Fatal(err)
	}
	log, err := e.ContainerLogs(t.Context(), created.ID, client.ContainerLogsOptions{ShowStdout: true, ShowStderr: true, Follow: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	said, err := io.ReadAll(log)
	if err != nil {
		t.Fatal(err)
	}
	return string(said)
}

// asProgram makes this test say that it runs, as a program in a container.
const asProgram = "CAPSIZE_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		fmt.Println("this is the test, for", os.Args[1:])
		return
	}
	os.Exit(m.Run())
}

// Nothing has to be compiled for a container on the machine of the program, whether the program is static or not.
func TestWhatRunsInTheImages(t *testing.T) {
	t.Parallel()
	e := docker(t)
	for _, image := range []struct {
		name, says string
		entrypoint []string
		make       func(context.Context, *engine.Engine, func(string)) (string, error)
	}{
		{"sandbox", "usage: capsize node", []string{nodemain.ContainerPath}, Sandbox},
		{"self", "this is the test, for [node nothing]", nil, Self},
	} {
		ref, err := image.make(t.Context(), e, nil)
		if err != nil {
			t.Fatal(err)
		}
		if said := run(t, e, ref, image.entrypoint, "node", "nothing"); !strings.Contains(said, image.says) {
			t.Errorf("the image %s says %q, not %q", image.name, said, image.says)
		}
	}
}

// tiny creates a small image for one test.
func tiny(t *testing.T, e *engine.Engine, name, kind string) {
	t.Helper()
	changes := []string{"LABEL " + imageLabel + "=" + kind}
	if err := load(t.Context(), e, name, changes, func(to io.Writer) error {
		return writeFiles(to, map[string][]byte{"name": []byte(name)})
	}); err != nil {
		t.Fatal(err)
	}
	remove(t, e, name)
}

func TestConcurrentRunsImportAnImageOnce(t *testing.T) {
	t.Parallel()
	e := docker(t)
	files := map[string][]byte{"capsize": []byte(t.TempDir())}
	var imports atomic.Int32
	var runs sync.WaitGroup
	for range 4 {
		runs.Go(func() {
			ref, err := imageOf(t.Context(), e, files, func(string) { imports.Add(1) })
			if err != nil {
				t.Error(err)
			}
			remove(t, e, ref)
		})
	}
	runs.Wait()
	if imports.Load() != 1 {
		t.Errorf("the image was imported %d times", imports.Load())
	}
}

func TestOldImagesAreRemoved(t *testing.T) {
	t.Parallel()
	e := docker(t)
	const kind = "capsize-test-prune"
	tiny(t, e, kind, kind)
	removed := func(age time.Duration) bool {
		t.Helper()
		if err := removeOld(t.Context(), e, kind, age); err != nil {
			t.Fatal(err)
		}
		_, found, err := local(t.Context(), e, kind)
		if err != nil {
			t.Fatal(err)
		}
		return !found
	}
	if removed(24 * time.Hour) {
		t.Error("a new image was removed")
	}
	for deadline := time.Now().Add(time.Minute); !removed(0); time.Sleep(50 * time.Millisecond) { // the engine counts seconds
		if time.Now().After(deadline) {
			t.Fatal("an old image was not removed")
		}
	}
}

func TestWhatIsResolved(t *testing.T) {
	t.Parallel()
	e := docker(t)
	// Nothing listens at the registry's address, so the test needs no network.
	const public, override = "127.0.0.1:1/capsize-test-resolve:v1", "capsize-test-mine:v1"
	const standsIn = "capsize-standin/capsize-test-resolve"
	missing := func(override, advice string) {
		t.Helper()
		_, err := Resolve(t.Context(), e, public, override, nil)
		if err == nil || !strings.Contains(err.Error(), "image "+public+" was not found locally") || !strings.Contains(err.Error(), advice) {
			t.Errorf("%v; expected %q", err, advice)
		}
	}
	resolves := func(override, want string, isStandIn bool) {
		t.Helper()
		r, err := Resolve(t.Context(), e, public, override, func(s string) { t.Errorf("told %q", s) })
		if err != nil || r.Ref != want || r.StandIn != isStandIn || !strings.HasPrefix(r.Digest, "sha256:") {
			t.Errorf("%+v, %v; expected %s", r, err, want)
		}
	}
	missing("", "do     run docker pull "+public)
	if r, ok, err := Find(t.Context(), e, public); ok || err != nil {
		t.Errorf("found %+v, %v", r, err)
	}
	tiny(t, e, standsIn, standInKind)
	if r, err := Resolve(t.Context(), e, "capsize-test-resolve:v1", "", nil); err != nil || r.Ref != standsIn || !r.StandIn {
		t.Errorf("%+v, %v; expected the stand-in", r, err)
	}
	missing("", "do     run docker pull "+public)       // it has only the same last name
	missing(public, "do     correct or remove --image") // the user asked for this image and no other
	tiny(t, e, public, "none")
	resolves("", public, false)
	tiny(t, e, override, "none")
	resolves(override, override, false)
}

func TestBuild(t *testing.T) {
	t.Parallel()
	e := docker(t)
	base, err := imageOf(t.Context(), e, map[string][]byte{"capsize": []byte(t.TempDir())}, nil)
	if err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprintf("capsize-test-built:%d", os.Getpid())
	remove(t, e, base)
	remove(t, e, name)

	err = Build(t.Context(), e, name, "FROM "+base+"\nRUN [\"/missing\"]\n", nil)
	if _, exists, _ := Find(t.Context(), e, name); exists || err == nil || !strings.Contains(err.Error(), "/missing") {
		t.Errorf("after a failed step, the image exists: %v; error: %v", exists, err)
	}

	if err := Build(t.Context(), e, name, "# a comment\nFROM "+base+"\nLABEL built=yes\n", nil); err != nil {
		t.Fatal(err)
	}
	if image, exists, err := local(t.Context(), e, name); !exists || image.Config.Labels["built"] != "yes" {
		t.Errorf("got %+v, %v", image.Config, err)
	}
}
