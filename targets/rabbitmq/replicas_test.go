package rabbitmq

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/internal/catchup"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestOnlyTheLastingQueuesOfMembersLag(t *testing.T) {
	memberOf := func(host string) string { return map[string]string{"n1": "n1", "10.0.0.2": "n2", "n3": "n3"}[host] }
	const ignored = "lagging rabbit@damaged [] 0 9 a\nlagging rabbit@n1 [] 0 2 " + churnPrefix + "n1\n"
	if err := firstLag(ignored+"ok", memberOf); err != nil {
		t.Error(err)
	}

	err := firstLag(ignored+"lagging r@alias [10.0.0.2] 3 9 a\nlagging r@n3 [] 1 9 a\nlagging r@alias [10.0.0.2] 4 5 b\nok", memberOf)
	if lag, _ := errors.AsType[catchup.Lag](err); lag.Node != "n2" || lag.Position.Applied != 7 {
		t.Errorf("got %#v", err)
	}
}

func TestAStoppedFollowerLagsAlthoughItsBrokerServes(t *testing.T) {
	containerstest.Need(testtier.Nightly(t), Targets()...)
	cluster := containerstest.Start(t, Targets()[0])
	ctx := containerstest.Within(t, 3*time.Minute)
	if err := containerstest.Dial[*Client](t, cluster.Nodes()[2]).CreateQueue(ctx, "q"); err != nil {
		t.Fatal(err)
	}
	follower := cluster.Nodes()[0].(*nodes.Node) // rabbitmqctl runs there, and has to ask another broker for the replicas
	control := func(function string) {
		if _, err := follower.Shell(ctx, `rabbitmqctl eval "ra:`+function+`(quorum_queues, {'%2F_q', node()})."`, nil); err != nil {
			t.Fatal(err)
		}
	}

	control("stop_server")
	c := containerstest.Dial[*Client](t, follower)
	containerstest.Eventually(t, func(ctx context.Context) error { _, err := c.Enqueue(ctx, "q", 1); return err })
	err := new(replicaCheck).current(ctx, follower.Cluster())
	if lag, _ := errors.AsType[catchup.Lag](err); lag.Node != follower.Name() {
		t.Errorf("got %v, want a lag of %s", err, follower.Name())
	}

	control("restart_server")
	if err := cluster.(harness.Recoverer).Recovered(ctx); err != nil {
		t.Errorf("after the replica's restart: %v", err)
	}
}
