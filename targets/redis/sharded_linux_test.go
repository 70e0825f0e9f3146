package redis_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program"
	"github.com/capsize-dev/capsize/targets/redis"
)

// startRedisCluster starts three primaries with one replica each.
func startRedisCluster(t *testing.T) harness.Cluster {
	t.Helper()
	nativetest.Need(testtier.System(t), "redis-server", "redis-cli")
	target, err := program.Target(plans.Plan{
		Speaks: "redis",
		Run:    strings.Fields("redis-server --protected-mode no --cluster-enabled yes --cluster-node-timeout 2000 --repl-diskless-sync-delay 0"),
		Formed: "redis-cli --cluster create {all-spaced:{ip}:6379} --cluster-replicas 1 --cluster-yes",
	})
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := target.Start(containerstest.Within(t, time.Minute), harness.Env{Nodes: 6})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
	return cluster
}

// keysByOwner returns a register of the node's shard, and one of another shard.
func keysByOwner(t *testing.T, n harness.Node) (own, foreign string) {
	t.Helper()
	conn := resp.NewServer(nodes.Access{Port: 6379}).Direct(n.(*nodes.Node))
	defer func() { _ = conn.Close() }()
	for i := 0; own == "" || foreign == ""; i++ {
		key := fmt.Sprint("k", i)
		_, err := conn.Do(t.Context(), "GET", "register:"+key)
		switch {
		case err == nil:
			own = key
		case strings.Contains(err.Error(), "MOVED") && i < 100:
			foreign = key
		default:
			t.Fatal(err)
		}
	}
	return own, foreign
}

func TestAPartitionedPrimaryOfRedisClusterLosesWrites(t *testing.T) {
	t.Parallel()
	testPartitionedPrimary(t, startRedisCluster(t))
}

func TestTheBuiltInCluster(t *testing.T) {
	t.Parallel()
	nativetest.Need(testtier.System(t), "redis-server")
	target, err := plans.Parts{Targets: redis.Targets()}.Target("redis/cluster,cluster-node-timeout=2000")
	if err != nil {
		t.Fatal(err)
	}
	ctx := containerstest.Within(t, 2*time.Minute)
	cluster, err := target.Start(ctx, harness.Env{Runtime: harness.NativeRuntime})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })

	testPartitionedPrimary(t, cluster)

	if did, err := cluster.Nodes()[0].(*nodes.Node).Administer(ctx, "switchover"); err != nil || !strings.Contains(did, "n4") {
		t.Errorf("a switchover on n1: %q, %v", did, err)
	}
}

// testPartitionedPrimary isolates the last primary, and expects the failover to lose its write.
func testPartitionedPrimary(t *testing.T, cluster harness.Cluster) {
	ctx := containerstest.Within(t, time.Minute)
	primaries, err := cluster.(harness.Leaders).Leaders(ctx)
	if len(primaries) != 3 || err != nil {
		t.Fatalf("the primaries are %v: %v", primaries, err)
	}
	var isolated, replica harness.Node
	for _, n := range cluster.Nodes() {
		if slices.Contains(primaries, n.Name()) {
			isolated = n
		} else {
			replica = n
		}
	}
	own, foreign := keysByOwner(t, isolated)

	// Every client reaches every shard, also with a script that has two keys.
	outside := containerstest.Dial[*redis.Client](t, replica)
	for _, key := range []string{own, foreign} {
		_, err := outside.Write(ctx, key, 1)
		_, acquired, leaseErr := outside.Lease(ctx, key, time.Second)
		if err != nil || leaseErr != nil || !acquired {
			t.Fatalf("%s: write: %v; lease: %t, %v", key, err, acquired, leaseErr)
		}
	}

	// A redirect does not get around a partition, but the client's own shard still acknowledges writes.
	inside := containerstest.Dial[*redis.Client](t, isolated)
	links := containerstest.Around(cluster, isolated)
	if err := cluster.(harness.Network).Cut(ctx, links); err != nil {
		t.Fatal(err)
	}
	if _, err := inside.Write(ctx, own, 2); err != nil {
		t.Fatalf("a write to the isolated shard: %v", err)
	}
	_, unreachable := inside.Write(ctx, foreign, 2)
	if !errors.Is(unreachable, harness.ErrNotApplied) || !strings.Contains(unreachable.Error(), isolated.Name()+" cannot reach") {
		t.Fatalf("a write across the partition: %v", unreachable)
	}

	containerstest.Eventually(t, func(ctx context.Context) error {
		now, err := cluster.(harness.Leaders).Leaders(ctx)
		if len(now) != 3 || slices.Contains(now, isolated.Name()) {
			return fmt.Errorf("the primaries are %v: %w", now, err)
		}
		return nil
	})
	if err := errors.Join(cluster.(harness.Network).Mend(ctx, links), cluster.(harness.Recoverer).Recovered(ctx)); err != nil {
		t.Fatal(err)
	}
	if value, _, _, err := inside.Read(ctx, own); value == 2 || err != nil {
		t.Errorf("got %d, %v; want the failover to lose the write of 2", value, err)
	}
	if value, _, _, err := inside.Read(ctx, foreign); value != 1 || err != nil {
		t.Errorf("got %d, %v from the other shard, want 1", value, err)
	}
}
