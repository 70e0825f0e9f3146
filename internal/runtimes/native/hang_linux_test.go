package native_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func succeed(t *testing.T, steps ...func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for i, step := range steps {
		if err := step(ctx); err != nil {
			t.Fatalf("step %d: %v", i+1, err)
		}
	}
}

// hanging starts a node whose disk hangs, and returns when its server is blocked in a sync.
func hanging(t *testing.T, env harness.Env) *nodes.Node {
	t.Helper()
	nativetest.NeedUnplug(testtier.System(t))
	env.Nodes = 1
	env.DisksHang = true
	const script = `until [ -e /tmp/go ]; do sleep 0.01; done; rm /tmp/go
		printf data >>a; sync a; : >/tmp/synced; echo end; exec sleep 1000`
	n := started(t, env, script).Node("n1")
	shellOn(t, n, ": >a; sync a .")
	succeed(t, n.HangDisk)
	shellOn(t, n, ": >/tmp/go")
	succeed(t, func(ctx context.Context) error {
		for {
			if held, err := n.HeldWrites(ctx); err != nil || held == 1 {
				return err
			}
			harness.Wait(ctx, time.Millisecond)
		}
	})
	return n
}

func TestASyncWaitsUntilEveryHangHasEnded(t *testing.T) {
	t.Parallel()
	n := hanging(t, harness.Env{})
	succeed(t, n.HangDisk, n.ReviveDisk)
	expectOutput(t, n, "printf other >b; cat b; ls /tmp | grep synced || :", "other")
	succeed(t, n.ReviveDisk)
	said(t, n.Cluster(), "n1")
}

func TestAKillDoesNotCompleteABlockedSync(t *testing.T) {
	t.Parallel()
	n := hanging(t, harness.Env{DisksForget: true})
	succeed(t, n.Kill)
	if lost, err := n.Forget(t.Context()); err != nil || lost != int64(len("data")) {
		t.Errorf("the power loss discarded %d bytes; error %v", lost, err)
	}
	succeed(t, n.Restart, n.ReviveDisk)
}

func TestOtherFaultsDoNotWaitForADiskThatHangs(t *testing.T) {
	t.Parallel()
	n := hanging(t, harness.Env{DiskLimit: 4 << 20, DisksForget: true})
	succeed(t, n.FillDisk, n.FreeDisk, n.Pause, n.Resume, n.Kill, n.Wipe, n.Restart)
}

func TestAClusterStopsWhileADiskHangs(t *testing.T) {
	t.Parallel()
	succeed(t, hanging(t, harness.Env{}).Cluster().Stop)
}

func TestDamageSparesTheConfigurationAndSurvivesAPowerLoss(t *testing.T) {
	t.Parallel()
	nativetest.NeedUnplug(testtier.System(t))
	cluster, err := nodes.Start(t.Context(), native.New(), harness.Env{Nodes: 1, DisksForget: true}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{{Name: "server", Command: []string{"sleep", "1000"}, Files: map[string]string{"/data/server.conf": "port 1"}}}
		},
		Ready: func(context.Context, *nodes.Node) error { return nil },
		Data:  "/data",
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cluster.Stop(context.Background()) }()
	n := cluster.(*nodes.Cluster).Node("n1")

	shellOn(t, n, "printf outside >/tmp/file; ln -s /tmp/file link; ln -s /tmp dir")
	if _, err := n.DamageDisk(t.Context(), harness.Damage{}); err == nil || errors.Is(err, harness.ErrNoCandidate) {
		t.Errorf("damage to a running node: got %v", err)
	}
	succeed(t, n.Kill)
	if did, err := n.DamageDisk(t.Context(), harness.Damage{}); !errors.Is(err, harness.ErrNoCandidate) || n.Damaged() {
		t.Errorf("without data: %q, error %v", did, err)
	}

	shellOn(t, n, `printf '\0\0x' >log; chmod 400 log; sync log .`)
	if did, err := n.DamageDisk(t.Context(), harness.Damage{Truncate: true}); err != nil || did != "truncated log from 3 to 2 bytes" || !n.Damaged() {
		t.Errorf("got %q, error %v", did, err)
	}
	unplug(t, n)
	expectOutput(t, n, "wc -c <log", "2")
}
