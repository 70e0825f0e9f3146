// Package replays tests the commands why, debug and repro end to end, with each kind of simulated node: the built-in Raft service, a
// service in a Go test, and a server program.
package replays

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// binaries is the directory of the programs that the tests build.
var binaries string

func TestMain(m *testing.M) {
	code := m.Run()
	_ = os.RemoveAll(binaries)
	os.Exit(code)
}

// build builds capsize and the test of the cache. This test binary cannot stand in for capsize, because "go test" strips the debug
// information.
var build = sync.OnceValue(func() (err error) {
	if binaries, err = os.MkdirTemp("", "capsize-replays-test-"); err != nil {
		return err
	}
	for _, args := range [][]string{
		{"build", "-o", binaries, "../.."},
		{"test", "-c", "-vet=off", "-o", filepath.Join(binaries, "cache.test"), "./testdata/cache"},
	} {
		if output, err := exec.Command("go", args...).CombinedOutput(); err != nil {
			return fmt.Errorf("go %s: %w\n%s", args[0], err, output)
		}
	}
	return nil
})

// user runs commands that share an output directory.
type user struct {
	*testing.T
	out string
}

func newUser(t *testing.T) user {
	t.Helper()
	testtier.System(t)
	if err := virtualtime.Repeatable("-test.run=^$"); err != nil {
		t.Fatal("runs cannot be replayed exactly on this machine: ", err)
	}
	t.Parallel()
	if err := build(); err != nil {
		t.Fatal(err)
	}
	return user{t, t.TempDir()}
}

// commandTimeout ends a command that hangs, so that the test can still show its output.
const commandTimeout = 8 * time.Minute

// command prepares a capsize command. Its arguments are separated by spaces.
func (u user) command(format string, args ...any) *exec.Cmd {
	ctx, cancel := context.WithTimeout(u.Context(), commandTimeout)
	u.Cleanup(cancel)
	words := slices.Insert(strings.Fields(fmt.Sprintf(format, args...)), 1, "--allow-command")
	cmd := exec.CommandContext(ctx, filepath.Join(binaries, "capsize"), words...)
	cmd.Env = append(os.Environ(), "CAPSIZE_OUT="+u.out)
	return cmd
}

// expect runs a command, and checks its exit code and that it prints the texts, however its lines are wrapped. It returns the output.
func (u user) expect(cmd *exec.Cmd, exit int, texts ...string) string {
	u.Helper()
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != exit {
		u.Fatalf("%s: %v, want exit code %d\n%s", cmd, err, exit, output)
	}

	unwrapped := strings.Join(strings.Fields(string(output)), " ")
	for _, text := range texts {
		if !strings.Contains(unwrapped, text) {
			u.Errorf("%s does not print %q:\n%s", cmd, text, output)
		}
	}
	return string(output)
}

// resolve returns the directory of a run such as "latest", which later commands do not change.
func (u user) resolve(name string) store.Folder {
	u.Helper()
	dir, err := filepath.EvalSymlinks(filepath.Join(u.out, name))
	if err != nil {
		u.Fatal(err)
	}
	return store.Folder{Dir: dir}
}

// search runs seeds of a plan or a target until one has a violation.
func (u user) search(arguments string) store.Folder {
	u.Helper()
	return u.searchFrom(1, arguments)
}

func (u user) searchFrom(seed uint64, arguments string) store.Folder {
	u.Helper()
	u.expect(u.command("run %s --runtime simulation --runs 400 --seed %d --fail-fast --jobs 1", arguments, seed), cli.ExitViolation)
	return u.resolve("latest-failed")
}

// recorder records the run of one seed.
type recorder func(u user, seed int) store.Folder

// caches has the two ways to simulate package cache. Every seed has a stale read on n3, which is partitioned from 1 s to 2 s.
var caches = map[string]recorder{"server": recordCacheServer, "go test": recordCacheTest}

func recordCacheServer(u user, seed int) store.Folder {
	u.Helper()
	nativetest.Need(testtier.System(u.T), "go")
	u.expect(u.command("run testdata/cache/plan.yaml --seed %d", seed), cli.ExitViolation)
	return u.resolve(store.Latest)
}

func recordCacheTest(u user, seed int) store.Folder {
	u.Helper()
	cmd := exec.CommandContext(u.Context(), filepath.Join(binaries, "cache.test"), fmt.Sprint("-capsize.seed=", seed))
	cmd.Env = append(os.Environ(), "RUNS="+u.out)
	u.expect(cmd, 1, "VIOLATION")
	return u.resolve(store.Latest)
}
