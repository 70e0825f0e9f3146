package gobuild

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"
)

// printer returns a module whose program prints a text.
func printer(text string) fstest.MapFS {
	return fstest.MapFS{
		"go.mod":          {Data: []byte("module example.org/embedded\n")},
		"printer/main.go": {Data: fmt.Appendf(nil, "package main\nfunc main() { print(%q) }\n", text)},
	}
}

func buildAndRun(ctx context.Context, source fstest.MapFS, progress func(string)) (string, error) {
	built, err := BuildEmbedded(ctx, source, "printer", runtime.GOARCH, progress)
	if err != nil {
		return "", err
	}
	printed, err := exec.CommandContext(ctx, built.Path).CombinedOutput()
	return string(printed), err
}

func TestEmbeddedSourceIsCachedByContent(t *testing.T) {
	isolate(t)
	expect := func(source fstest.MapFS, want string, wantErr error) {
		t.Helper()
		newProcess()
		if got, err := buildAndRun(t.Context(), source, func(string) {}); got != want || !errors.Is(err, wantErr) {
			t.Errorf("got %q and %v, want %q and %v", got, err, want, wantErr)
		}
	}
	// The settings for the user's own module must not apply.
	t.Setenv("GOENV", filepath.Join(files{"env": "GOFLAGS=-race\nGOOS=windows\n"}.writeTo(t, t.TempDir()), "env"))
	t.Setenv("GOWORK", "/nowhere/go.work")
	expect(printer("first"), "first", nil)
	expect(printer("second"), "second", nil)

	t.Setenv("PATH", t.TempDir())
	withTest := printer("first")
	withTest["printer/main_test.go"] = &fstest.MapFile{Data: []byte("package main\n")}
	expect(withTest, "first", nil)
	expect(printer("third"), "", exec.ErrNotFound)
}

func TestWaitersTakeOverAKilledBuild(t *testing.T) {
	const asVictim = "CAPSIZE_TEST_STALL_BUILD"
	if os.Getenv(asVictim) != "" {
		_, err := buildAndRun(t.Context(), printer("done"), func(detail string) {
			fmt.Println(detail)
			time.Sleep(time.Hour) // with the lock, until it is killed
		})
		t.Fatal(err)
	}

	isolate(t)
	victim := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	victim.Env = append(os.Environ(), asVictim+"=1")
	output, err := victim.StdoutPipe()
	if err = errors.Join(err, victim.Start()); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(output).ReadString('\n'); line != "compiling printer\n" {
		t.Fatalf("the first process printed %q: %v", line, err)
	}

	var builds, waits atomic.Int32
	progress := func(detail string) {
		switch {
		case detail == "compiling printer":
			builds.Add(1)
		case strings.HasPrefix(detail, "waiting") && waits.Add(1) == 1:
			_ = victim.Process.Kill()
			_ = victim.Wait()
		}
	}
	var waiters sync.WaitGroup
	for range 4 {
		waiters.Go(func() {
			if got, err := buildAndRun(t.Context(), printer("done"), progress); got != "done" {
				t.Errorf("the program printed %q: %v", got, err)
			}
		})
	}
	waiters.Wait()
	if waits.Load() == 0 || builds.Load() != 1 {
		t.Errorf("%d waits and %d builds, want a wait and one build", waits.Load(), builds.Load())
	}
}
