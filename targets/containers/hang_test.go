package containers_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// TestADiskThatHangsBlocksOnlyTheServer uses a node of raft, which syncs its disk whenever it starts.
func TestADiskThatHangsBlocksOnlyTheServer(t *testing.T) {
	t.Parallel()
	cluster := start(t, harness.Env{Nodes: 1, DisksForget: true, DisksHang: true})
	n := members(t, cluster)[0]
	containerstest.NeedUnplug(testtier.System(t), n)

	var held int64
	awaitSync := func(ctx context.Context) (err error) {
		for before := held; held == before && err == nil; harness.Wait(ctx, 10*time.Millisecond) {
			held, err = n.HeldWrites(ctx)
		}
		return err
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for i, step := range []func(context.Context) error{
		n.Kill, n.HangDisk, n.Restart, awaitSync, n.Pause, n.Resume, n.Kill, n.Restart, awaitSync, n.Kill, n.Restart, awaitSync, cluster.Stop,
	} {
		if err := step(ctx); err != nil {
			t.Fatalf("step %d: %v", i+1, err)
		}
	}
	if mounts, _ := os.ReadFile("/proc/mounts"); strings.Contains(string(mounts), id(cluster)) {
		t.Errorf("a disk is still mounted:\n%s", mounts)
	}
}

func TestDamageInAContainerSurvivesAPowerLoss(t *testing.T) {
	t.Parallel()
	n, _ := forgetful(t, harness.Env{})
	if err := n.Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	scribbleOn(t, n, "write")
	did, err := n.DamageDisk(t.Context(), harness.Damage{Truncate: true, Pattern: "unsynced", Seed: 2})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Forget(t.Context()); err != nil {
		t.Fatal(err)
	}

	var size int
	if _, err := fmt.Sscanf(did, "truncated unsynced from 4 to %d bytes", &size); err != nil || size == 0 {
		t.Fatalf("got %q, but the test needs a file that is not empty afterwards", did)
	}
	scribbleOn(t, n, "text", "text"[:size])
}

// scribbleOn runs the service [scribe] on a node.
func scribbleOn(t *testing.T, n *nodes.Node, args ...string) {
	t.Helper()
	err := n.Run(t.Context(), nodes.Process{Command: append([]string{nodes.Program, "node", scribe}, args...)})
	_, kept := docker(t).ContainerRemove(t.Context(), n.Cluster().ID()+"-n1-command", client.ContainerRemoveOptions{})
	if err := errors.Join(err, kept); err != nil {
		t.Fatal(err)
	}
}
