package zookeeper

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
)

func TestMain(m *testing.M) {
	local.Main(containers.Services())
	os.Exit(m.Run())
}

// The settings differ only in their reads.
func TestTargetKit(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.Nightly(t), Targets()...) // it takes minutes; etcd has it in the system tier
	harnesstest.TargetKit{Answer: 3 * time.Second, Patience: 2 * time.Minute}.Test(t, Targets()[1])
}

// A node that is cut off answers what it can answer alone.
func TestNodesThatAreCutOff(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t), Targets()...)
	cluster := containerstest.Start(t, Targets()[0])
	t.Run("follower", func(t *testing.T) { testAFollowerThatIsCutOff(t, cluster) })
	t.Run("leader", func(t *testing.T) { testASyncOfTheLeaderAsksNobody(t, cluster) })
}

// A follower that is cut off answers plain reads from its old state for two seconds, while the others accept writes.
// It does not answer a sync.
func testAFollowerThatIsCutOff(t *testing.T, cluster harness.Cluster) {
	ctx := containerstest.Within(t, 2*time.Minute)
	leader, followers := containerstest.Leader(t, cluster)
	alone := followers[0]
	writer, reader := containerstest.Dial[*Client](t, leader), containerstest.Dial[*Client](t, alone)
	synced := containerstest.DialAs[*Client](t, Targets()[1], alone)
	if _, err := writer.Write(ctx, "x", 1); err != nil {
		t.Fatal(err)
	}
	if value, _, _, err := synced.Read(ctx, "x"); value != 1 || err != nil {
		t.Fatalf("with nothing wrong a synced read is %d: %v", value, err)
	}
	links := containerstest.Around(cluster, alone)
	if err := cluster.(harness.Network).Cut(ctx, links); err != nil {
		t.Fatal(err)
	}
	if _, err := writer.Write(ctx, "x", 2); err != nil {
		t.Fatalf("the majority takes nothing: %v", err)
	}
	if value, _, _, err := reader.Read(ctx, "x"); value != 1 || err != nil {
		t.Errorf("a plain read of the follower that is cut off is %d: %v", value, err)
	}
	if value, _, _, err := synced.Read(containerstest.Within(t, time.Second), "x"); err == nil {
		t.Errorf("a synced read of the follower that is cut off is %d", value)
	}
	if err := errors.Join(cluster.(harness.Network).Mend(ctx, links), cluster.(harness.Recoverer).Recovered(ctx)); err != nil {
		t.Fatal(err)
	}
	if value, _, _, err := containerstest.Dial[*Client](t, alone).Read(ctx, "x"); value != 2 || err != nil {
		t.Errorf("after the mend a plain read is %d: %v", value, err)
	}
}

// A leader that is cut off from all others still answers a read after a sync, because sync does not involve the
// quorum. This is why zookeeper/sync-read claims no level. If this test fails one day, ZooKeeper has improved.
func testASyncOfTheLeaderAsksNobody(t *testing.T, cluster harness.Cluster) {
	ctx := containerstest.Within(t, 2*time.Minute)
	leader, _ := containerstest.Leader(t, cluster)
	synced := containerstest.DialAs[*Client](t, Targets()[1], leader)
	if _, err := synced.Write(ctx, "x", 3); err != nil {
		t.Fatal(err)
	}
	if err := cluster.(harness.Network).Cut(ctx, containerstest.Around(cluster, leader)); err != nil {
		t.Fatal(err)
	}
	if value, _, _, err := synced.Read(ctx, "x"); value != 3 || err != nil {
		t.Errorf("a synced read of the leader that is cut off is %d: %v", value, err)
	}
	if _, err := synced.Write(containerstest.Within(t, 5*time.Second), "x", 4); err == nil {
		t.Error("a leader without anybody acknowledged a write: it was not cut off")
	}
}
