package nats

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestMain(m *testing.M) {
	local.Main(containers.Services()) // cleans up after tests that are killed
	os.Exit(m.Run())
}

// TestTargetKit runs the tests that every target must pass. The settings differ only in how they read and sync.
func TestTargetKit(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.Nightly(t), Targets()...) // it takes minutes; etcd has it in the system tier
	harnesstest.TargetKit{Answer: 2 * time.Second}.Test(t, Targets()[0])
}

// A follower that is cut off answers a direct get from its old state. It finds no leader for any other read.
func TestReadsOfANodeThatIsCutOff(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t), Targets()...)
	usual, direct := Targets()[0], Targets()[1]
	cluster := containerstest.Start(t, direct)
	first := containerstest.Dial[*Client](t, cluster.Nodes()[0])
	containerstest.Eventually(t, func(ctx context.Context) error { _, err := first.Write(ctx, "k", 1); return err })
	if err := cluster.(harness.Recoverer).Recovered(containerstest.Within(t, time.Minute)); err != nil {
		t.Fatal(err)
	}
	_, followers := containerstest.Leader(t, cluster)
	alone, other := followers[0], followers[1]
	if err := cluster.(harness.Network).Cut(t.Context(), containerstest.Around(cluster, alone)); err != nil {
		t.Fatal(err)
	}
	containerstest.Eventually(t, func(ctx context.Context) error {
		_, err := containerstest.Dial[*Client](t, other).Write(ctx, "k", 2)
		return err
	})
	reader := containerstest.DialAs[*Client](t, usual, alone)
	if value, _, _, err := reader.Read(containerstest.Within(t, 2*time.Second), "k"); err == nil {
		t.Errorf("a get without a leader: %d", value)
	}
	reader = containerstest.Dial[*Client](t, alone)
	var value int64
	containerstest.Eventually(t, func(ctx context.Context) (err error) { // any replica may answer, also one behind the cut
		value, _, _, err = reader.Read(ctx, "k")
		return err
	})
	if value != 1 {
		t.Errorf("a direct get: %d", value)
	}
}

// The commands work on any node, leave no stream behind, and do not harm the bucket.
func TestAdminCommands(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t), Targets()...)
	cluster := containerstest.Start(t, Targets()[0])
	_, followers := containerstest.Leader(t, cluster)
	c := containerstest.Dial[*Client](t, followers[0])
	containerstest.Eventually(t, func(ctx context.Context) error { _, err := c.Write(ctx, "k", 1); return err })

	// The transfers come last, because commands fail during an election. Every command needs the metadata leader.
	commands := Targets()[0].(containers.Target).Spec.Admin
	transfers, others := commands[:2], commands[2:]
	ctx := containerstest.Within(t, time.Minute)
	for _, command := range slices.Concat(others, transfers) {
		if _, err := followers[0].(harness.Administrable).Administer(ctx, command.Name); err != nil {
			t.Fatalf("%s: %v", command.Name, err)
		}
	}

	var list struct{ Streams []string }
	var value int64
	containerstest.Eventually(t, func(ctx context.Context) (err error) {
		value, _, _, err = c.Read(ctx, "k")
		return errors.Join(err, c.request(ctx, "STREAM.NAMES", nil, &list))
	})
	if value != 1 || !slices.Equal(list.Streams, []string{stream}) {
		t.Errorf("the key has the value %d, and the streams are %q", value, list.Streams)
	}
}

func TestANodeThatFailsItsHealthCheckHasAPosition(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t), Targets()...)
	cluster := containerstest.Start(t, Targets()[0])
	_, followers := containerstest.Leader(t, cluster)
	alone := followers[0].(*nodes.Node)
	if err := lagOfUnhealthy(t.Context(), alone); err != nil {
		t.Errorf("a healthy node: %v", err)
	}

	if err := cluster.(harness.Network).Cut(t.Context(), containerstest.Around(cluster, alone)); err != nil {
		t.Fatal(err)
	}
	containerstest.Eventually(t, func(ctx context.Context) error {
		err := cluster.(harness.Recoverer).Recovered(ctx)
		if lag, _ := errors.AsType[catchup.Lag](err); lag.Node != alone.Name() || lag.Position.Stored == 0 {
			return fmt.Errorf("got %v, want the position of %s", err, alone.Name())
		}
		return nil
	})
}
