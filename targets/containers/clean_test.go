package containers_test

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// It does not run in parallel with tests that have clusters, which would look left behind.
func TestStartGivesUpAndLeavesNothing(t *testing.T) {
	containerstest.Need(testtier.System(t))
	before, err := containers.Leftovers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	// Cancel the start of a cluster that never becomes ready, in each phase.
	for _, limit := range []time.Duration{100 * time.Millisecond, 400 * time.Millisecond, time.Second, 3 * time.Second} {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		_, err := containers.Start(ctx, harness.Env{Nodes: 1, Run: "test"},
			broken(containers.IdleService))
		cancel()
		if err == nil {
			t.Fatal("it started")
		}
	}
	after, err := containers.Leftovers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	mine := func(l containers.Leftover) bool { return l.PID == os.Getpid() && !slices.Contains(before, l) }
	if i := slices.IndexFunc(after, mine); i >= 0 {
		t.Errorf("left behind: %+v", after[i])
	}
}

// The reaper cleans up after a harness that crashed or was killed.
func TestReaperCleansUpAfterTheHarness(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t))
	for _, how := range []string{"kill", "panic"} {
		t.Run(how, func(t *testing.T) {
			cmd := exec.Command(os.Args[0])
			cmd.Env = append(os.Environ(), crashVariable+"="+how)
			out, err := cmd.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			lines := bufio.NewScanner(out)
			lines.Scan()
			word, id, _ := strings.Cut(lines.Text(), " ")
			if how == "kill" {
				_ = cmd.Process.Kill()
			}
			_ = cmd.Wait()
			if word != "started" {
				t.Fatalf("the harness said %q", lines.Text())
			}
			until(t, "nothing is left", func() bool {
				left, err := containers.Leftovers(t.Context())
				return err == nil && !slices.ContainsFunc(left, func(l containers.Leftover) bool { return l.ID == id })
			})
		})
	}
}

func TestCleanSparesTheLiving(t *testing.T) {
	t.Parallel()
	cluster := start(t, harness.Env{Nodes: 1})
	left, err := containers.Leftovers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(left, func(l containers.Leftover) bool { return l.ID == id(cluster) })
	if i < 0 || !left[i].Alive || left[i].PID != os.Getpid() {
		t.Fatalf("a cluster of this process: %+v", left)
	}
	swept, err := containers.Clean(t.Context(), id(cluster))
	if err != nil || swept != (containers.Removed{Containers: 2, Networks: 1, Volumes: 2}) {
		t.Errorf("cleaned anyway: %v, %v", swept, err)
	}
}
