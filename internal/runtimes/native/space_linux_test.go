package native_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const smallMemory = 32 << 20

func unusedMemory() memory.Status { return memory.Status{Total: smallMemory, Available: smallMemory} }

// idleCluster starts nodes that do nothing, on a machine with the given memory.
func idleCluster(t *testing.T, env harness.Env, read func() memory.Status) *nodes.Cluster {
	t.Helper()
	nativetest.Need(testtier.System(t))
	if env.DisksForget {
		nativetest.NeedUnplug(testtier.System(t))
	}
	cluster, err := nodes.Start(t.Context(), native.NewWithMemory(read), env, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{{Name: "server", Command: []string{"sleep", "1000"}}}
		},
		Ready: func(context.Context, *nodes.Node) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
	return cluster.(*nodes.Cluster)
}

func TestTheDisksOfAllNodesFitIntoMemory(t *testing.T) {
	for name, c := range map[string]struct {
		env  harness.Env
		want string
	}{
		"one node":             {harness.Env{Nodes: 1}, "16M 4M 4M"},
		"two nodes":            {harness.Env{Nodes: 2}, "8M 2M 2M"},
		"unplug":               {harness.Env{Nodes: 1, DisksForget: true}, "16M 4M 4M"},
		"fill":                 {harness.Env{Nodes: 1, DiskLimit: 1 << 20}, "1M 4M 4M"},
		"fill with a big disk": {harness.Env{Nodes: 1, DiskLimit: 1 << 30}, "16M 4M 4M"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := idleCluster(t, c.env, unusedMemory).Node("n1")
			expectOutput(t, n, "df -BM --output=size /data /tmp /dev/shm/ | tail -n 3 | xargs", c.want)
		})
	}
}

func TestAFullDiskIsReportedUnlessAFaultFilledIt(t *testing.T) {
	for _, unplug := range []bool{false, true} {
		t.Run(fmt.Sprint("unplug=", unplug), func(t *testing.T) {
			t.Parallel()
			reports := make(chan string, 10)
			env := harness.Env{Nodes: 1, DiskLimit: 2 << 20, DisksForget: unplug, Event: func(e harness.Event) {
				if e.Kind == harness.DiskFull {
					reports <- e.Node + " " + e.Text
				}
			}}
			n := idleCluster(t, env, unusedMemory).Node("n1")
			expectReport := func(want string) {
				t.Helper()
				if got := <-reports; got != want {
					t.Errorf("got %q, want %q", got, want)
				}
			}

			// The agent checks /data first, so a report about /tmp shows that it has passed over /data.
			if err := n.FillDisk(t.Context()); err != nil {
				t.Fatal(err)
			}
			shellOn(t, n, "! cat /dev/zero >/tmp/file")
			expectReport("n1 /tmp, capacity " + prose.Size(4<<20))

			if err := n.FreeDisk(t.Context()); err != nil {
				t.Fatal(err)
			}
			shellOn(t, n, "! cat /dev/zero >file")
			expectReport("n1 /data, capacity " + prose.Size(2<<20))
		})
	}
}

// TestAClusterGivesUpBeforeMemoryRunsOut has other jobs take nearly all memory.
func TestAClusterGivesUpBeforeMemoryRunsOut(t *testing.T) {
	t.Parallel()
	var available, reads atomic.Int64
	lost := make(chan error, 1)
	read := func() memory.Status {
		reads.Add(1)
		return memory.Status{Total: smallMemory, Available: available.Load()}
	}
	expectToContinue := func(why string) {
		t.Helper()
		for until := reads.Load() + 2; reads.Load() < until && len(lost) == 0; {
			harness.Wait(t.Context(), 10*time.Millisecond)
		}
		if len(lost) > 0 {
			t.Fatalf("%s: %v", why, <-lost)
		}
	}

	available.Store(1 << 20)
	n := idleCluster(t, harness.Env{Nodes: 1, Lost: func(err error) { lost <- err }}, read).Node("n1")
	expectToContinue("its disks are empty")

	available.Store(4 << 20)
	expectToContinue("there is enough memory")
	shellOn(t, n, "head -c 6M /dev/zero >file")
	expectToContinue("more than a tenth of the memory is left")

	available.Store(1 << 20)
	if err := <-lost; !strings.Contains(err.Error(), "disks use "+prose.Size(6<<20)) {
		t.Error(err)
	}
}

func TestProgramsHaveAProcessLimit(t *testing.T) {
	t.Parallel()
	n := idleCluster(t, harness.Env{Nodes: 1}, unusedMemory).Node("n1")
	shellOn(t, n, `
		printf '5.14\n%s\n' $(uname -r) | sort -CV || exit 0 # older kernels have no suitable limit
		for try in $(seq 1000); do
			grep -qx 4396 /proc/sys/kernel/pid_max && exit 0
			awk '/^Max processes/ { exit !($3 + 0 > 0 && $3 <= 4096) }' /proc/$$/limits && exit 0
			sleep 0.01
		done
		exit 1`)
}
