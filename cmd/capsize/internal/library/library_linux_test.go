// Package library tests programs of other modules: that those of each release still work, and where they get the node
// program. capsize's own test binaries run themselves on the nodes.
package library

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/moduletest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/redis"
)

func TestAnotherModuleRunsWithAndWithoutGo(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server")
	containerstest.Need(testtier.System(t), redis.Targets()[0])
	module := moduletest.New(t, root)
	withoutGo := t.TempDir()
	server, err := exec.LookPath("redis-server")
	err = errors.Join(err, os.Symlink(server, filepath.Join(withoutGo, "redis-server")), os.CopyFS(module, os.DirFS("testdata")))
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(module)
	t.Setenv("GOCACHE", run(t, "go", "env", "GOCACHE"))
	run(t, "go", "build", "-ldflags=-s -w", "-o", "own")

	withGo := os.Getenv("PATH")
	for _, runtime := range []string{harness.NativeRuntime, harness.ContainerRuntime} {
		t.Setenv("XDG_CACHE_HOME", t.TempDir())
		for _, step := range []struct {
			name, path string
			compiles   bool
		}{
			{"without Go", withoutGo, false},
			{"first run", withGo, true},
			{"second run", withGo, false},
		} {
			t.Run(runtime+", "+step.name, func(t *testing.T) {
				t.Setenv("PATH", step.path)
				progress := run(t, "./own", runtime)
				// Only the build phase has no timeout.
				if strings.Contains(progress, "build: compiling capsize-node") != step.compiles || strings.Contains(progress, "start: compiling") {
					t.Errorf("want a build before the start: %v, and none during it; the progress was:\n%s", step.compiles, progress)
				}
			})
		}
	}
}

func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	printed, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, printed)
	}
	return strings.TrimSpace(string(printed))
}
