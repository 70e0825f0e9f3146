package containers_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// scribe is a service that is given "write", and then makes one file that it syncs and one that it does not; or else the texts
// that it must find in them. They are on the disk of a node of raft.
const scribe = "scribe"

func scribble(_ context.Context, args []string, _ func(string)) error {
	for i, path := range []string{"/var/lib/capsize/synced", "/var/lib/capsize/unsynced"} {
		if args[0] != "write" {
			if text, _ := os.ReadFile(path); string(text) != args[i] {
				return fmt.Errorf("%s has %q", path, text)
			}
			continue
		}
		if err := os.WriteFile(path, []byte("text"), 0o600); err != nil || i > 0 {
			return err
		}
		file, err := os.Open(path)
		if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
			return err
		}
	}
	return nil
}

// forgetful starts a node whose disk can forget, and returns it with the name of the disk's container.
func forgetful(t *testing.T, env harness.Env) (*nodes.Node, string) {
	t.Helper()
	env.Nodes, env.DisksForget = 1, true
	cluster := start(t, env)
	node := members(t, cluster)[0]
	containerstest.NeedUnplug(testtier.System(t), node)
	return node, id(cluster) + "-n1-forgetful-disk-1"
}

func TestUnpluggedNodeKeepsWhatWasSynced(t *testing.T) {
	t.Parallel()
	node, _ := forgetful(t, harness.Env{})
	if err := node.Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	scribbleOn(t, node, "write")
	scribbleOn(t, node, "text", "text")
	if lost, err := node.Forget(t.Context()); err != nil || lost < 4 {
		t.Fatalf("%d bytes were forgotten: %v", lost, err)
	}
	scribbleOn(t, node, "text", "")
}

func TestADiskGivesUpItsPrivilegeAndLeavesNoMount(t *testing.T) {
	t.Parallel()
	var name string
	t.Cleanup(func() { // after the cluster's
		cluster, _, _ := strings.Cut(name, "-n1")
		if mounts, _ := os.ReadFile("/proc/mounts"); cluster != "" && strings.Contains(string(mounts), cluster) {
			t.Errorf("%s is still mounted:\n%s", cluster, mounts)
		}
	})
	lost := make(chan error, 1)
	_, name = forgetful(t, harness.Env{Lost: func(err error) { lost <- err }})
	seen, err := docker(t).ContainerInspect(t.Context(), name, client.ContainerInspectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	threads, _ := filepath.Glob("/proc/" + strconv.Itoa(seen.Container.State.Pid) + "/task/*/status") // none if the engine is elsewhere
	for _, thread := range threads {
		if status, err := os.ReadFile(thread); err == nil && !strings.Contains(string(status), "CapPrm:\t000000000000001b\n") {
			t.Errorf("it can do more than give files to others and change theirs:\n%s", status)
		}
	}
	killContainer(t, name)
	select {
	case err := <-lost:
		if !strings.Contains(err.Error(), "the disk container of n1 exited") {
			t.Error(err)
		}
	case <-time.After(patience):
		t.Error("nobody noticed that the disk is gone")
	}
}

func TestTheDisksCanBeCopiedWhileAClusterStops(t *testing.T) {
	t.Parallel()
	node, _ := forgetful(t, harness.Env{})
	if err := node.Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	scribbleOn(t, node, "write") // as root, for no other user

	var disks []diskcopy.Disk
	node.Cluster().CopyDisksIf(func() bool { return true }, 1<<20, func(copied []diskcopy.Disk) { disks = copied })
	if err := node.Cluster().Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	isWritten := func(f diskcopy.File) bool { return f.Path == "unsynced" && string(f.Content) == "text" }
	if len(disks) != 1 || disks[0].Error != "" || !slices.ContainsFunc(disks[0].Files, isWritten) {
		t.Errorf("the copy is %+v", disks)
	}
}
