package lockstep_test

import (
	"context"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// This test loads every CPU, so it does not run in parallel with others.
func TestTheSeedDeterminesTheWholeRun(t *testing.T) {
	const length = 300 * time.Millisecond
	noisy := plan{
		server: "store -name {name} -peers {others:{name}} -monitor -noisy",
		flags:  "--nodes 3 --time-limit 3s --tuning disks=5ms,links=5ms",
	}
	for i, name := range []string{"partition:one", "kill:n2", "loss:all", "unplug:n1", "pause:one", "clock:one"} {
		noisy.schedule = append(noisy.schedule, fault(name, time.Duration(i+1)*400*time.Millisecond, length))
	}
	first := noisy.run(t)
	first.wantVerdict(t, harness.Valid)
	if !regexp.MustCompile(`(?s)noise cleanup.* ([4-9]|\d\d+) collections`).MatchString(first.log(t, "n3")) {
		t.Error("n3 did not log a cleanup and several garbage collections")
	}
	if hash := first.Info.Versions["server sha256"]; !regexp.MustCompile(`^[0-9a-f]{64}$`).MatchString(hash) {
		t.Errorf("the run does not record the server's hash: %q", hash)
	}

	noisy.out = filepath.Join(t.TempDir(), strings.Repeat("long-name-", 15))
	var second outcome
	underLoad(func() { second = noisy.run(t) })
	noisy.out = ""
	noisy.flags += " --seed 2"
	other := noisy.run(t)

	for _, name := range []string{
		store.HistoryFile, store.FaultsFile, store.EventsFile, "nodes/n1/server.log", "nodes/n2/server.log", "nodes/n3/server.log",
	} {
		if a, b := firstDifference(first.file(t, name), second.file(t, name)); a != b {
			t.Errorf("%s differs between two runs of one seed:\n%s\n%s", name, a, b)
		}
		if first.file(t, name) == other.file(t, name) {
			t.Errorf("%s is the same for two seeds", name)
		}
	}

	// Whole logs would differ by their timestamps alone.
	for _, topic := range []string{"random", "map"} {
		noise := regexp.MustCompile("noise " + topic + ".*")
		values := noise.FindString(first.log(t, "n1"))
		if values == noise.FindString(other.log(t, "n1")) || values == noise.FindString(first.log(t, "n2")) {
			t.Errorf("another seed or another node also logs %q", values)
		}
	}
}

// underLoad calls f while every CPU is busy.
func underLoad(f func()) {
	ctx, stop := context.WithCancel(context.Background())
	var group sync.WaitGroup
	defer group.Wait()
	defer stop()
	for range runtime.NumCPU() {
		group.Go(func() {
			for ctx.Err() == nil {
				runtime.Gosched()
			}
		})
	}
	f()
}

// firstDifference returns the first lines in which two texts differ, or two empty strings.
func firstDifference(a, b string) (lineOfA, lineOfB string) {
	linesOfA := strings.SplitAfter(a, "\n")
	linesOfB := strings.SplitAfter(b, "\n")
	for i := range min(len(linesOfA), len(linesOfB)) {
		if linesOfA[i] != linesOfB[i] {
			return linesOfA[i], linesOfB[i]
		}
	}
	return "", ""
}
