package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
)

func TestMain(m *testing.M) {
	local.Main(containers.Services()) // cleans up after tests that are killed
	os.Exit(m.Run())
}

// TestTargetKit runs the tests that every target must pass. All settings share the Spec, so one is enough.
func TestTargetKit(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t), Targets()...)
	harnesstest.TargetKit{Answer: time.Second, Patience: 2 * time.Minute}.Test(t, Targets()[0])
}

func start(t *testing.T) harness.Cluster {
	t.Helper()
	containerstest.Need(testtier.System(t), Targets()...)
	return containerstest.Start(t, Targets()[0])
}

// A leader that is cut off answers serializable reads from its old state, and does not answer linearizable ones.
func TestReadsOfALeaderThatIsCutOff(t *testing.T) {
	t.Parallel()
	cluster := start(t)
	first := containerstest.Dial[*Client](t, cluster.Nodes()[0])
	containerstest.Eventually(t, func(ctx context.Context) error { _, err := first.Write(ctx, "k", 1); return err })
	if err := cluster.(harness.Recoverer).Recovered(containerstest.Within(t, time.Minute)); err != nil {
		t.Fatal(err)
	}
	old, others := containerstest.Leader(t, cluster)
	if err := cluster.(harness.Network).Cut(t.Context(), containerstest.Around(cluster, old)); err != nil {
		t.Fatal(err)
	}
	containerstest.Eventually(t, func(ctx context.Context) error {
		_, err := containerstest.Dial[*Client](t, others[0]).Write(ctx, "k", 2)
		return err
	})
	linearizable, serializable := Targets()[0], Targets()[1]
	value, _, _, err := containerstest.DialAs[*Client](t, serializable, old).Read(containerstest.Within(t, 10*time.Second), "k")
	if err != nil || value != 1 {
		t.Errorf("a serializable read: %d, %v", value, err)
	}
	value, _, _, err = containerstest.DialAs[*Client](t, linearizable, old).Read(containerstest.Within(t, time.Second), "k")
	if err == nil {
		t.Errorf("a linearizable read without a majority: %d", value)
	}
}

// A removed member is no longer listed. When it is added again, it gets all data on its empty disk.
func TestMembership(t *testing.T) {
	t.Parallel()
	cluster := start(t)
	members := cluster.(harness.Members)
	node := cluster.Nodes()[2].Name()
	containerstest.Eventually(t, func(ctx context.Context) error {
		_, err := containerstest.Dial[*Client](t, cluster.Nodes()[0]).Write(ctx, "k", 7)
		return err
	})
	listed := func(want bool) {
		t.Helper()
		names, err := members.Members(containerstest.Within(t, 10*time.Second))
		if err != nil || slices.Contains(names, node) != want {
			t.Fatalf("the members are %v, %v", names, err)
		}
	}
	listed(true)
	if err := members.RemoveMember(containerstest.Within(t, 30*time.Second), node); err != nil {
		t.Fatal(err)
	}
	listed(false)
	if err := members.AddMember(containerstest.Within(t, 30*time.Second), node); err != nil {
		t.Fatal(err)
	}
	listed(true)
	containerstest.Eventually(t, func(ctx context.Context) error {
		value, _, _, err := containerstest.Dial[*Client](t, cluster.Nodes()[2]).Read(ctx, "k")
		if err == nil && value != 7 {
			err = errors.New("the value is lost")
		}
		return err
	})
}

// The commands work on any node, and the data and the watches outlast them.
func TestAdminCommands(t *testing.T) {
	t.Parallel()
	cluster := start(t)
	ctx := containerstest.Within(t, time.Minute)
	old, others := containerstest.Leader(t, cluster)
	c := containerstest.Dial[*Client](t, others[0])
	appendRecords(ctx, t, c, "k", 1, 2)
	deleted, err := c.DeleteRecord(ctx, "k", 1)
	if err != nil {
		t.Fatal(err)
	}

	for _, command := range harness.AboutOf(Targets()[0]).AdminCommands {
		if _, err := others[0].(harness.Administrable).Administer(ctx, command); err != nil {
			t.Fatalf("%s: %v", command, err)
		}
	}
	containerstest.Eventually(t, func(ctx context.Context) error {
		if leader, _ := containerstest.Leader(t, cluster); leader.Name() != others[0].Name() {
			return fmt.Errorf("%s leads after a transfer from %s to %s", leader.Name(), old.Name(), others[0].Name())
		}
		return nil
	})

	if start, err := c.Subscribe(ctx, "k", 1); start != deleted || err != nil {
		t.Fatalf("a subscription starts at %d after a compaction at %d: %v", start, deleted, err)
	}
	wantRecords(ctx, t, c, [2]int64{deleted, -1})
	if members, _, err := c.Members(ctx, "k"); !slices.Equal(members, []int64{2}) || err != nil {
		t.Errorf("the remaining keys are %v, %v", members, err)
	}
	if scratch, err := c.get(ctx, "scratch-", clientv3.WithPrefix()); err != nil || scratch.Count > 0 {
		t.Errorf("churn has left keys behind: %v, %v", scratch, err)
	}
}
