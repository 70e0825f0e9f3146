package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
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

func TestAStoppedFollowerLagsAlthoughItsQueueServes(t *testing.T) {
	containerstest.Need(testtier.Nightly(t), Targets()...)
	cluster := containerstest.Start(t, Targets()[0])
	ctx := containerstest.Within(t, 3*time.Minute)
	var queues []string
	for i := range 15 {
		queues = append(queues, fmt.Sprint("q", i))
	}
	c := containerstest.Dial[*Client](t, cluster.Nodes()[2])
	for _, queue := range queues {
		if err := c.CreateQueue(ctx, queue); err != nil {
			t.Fatal(err)
		}
	}

	follower := cluster.Nodes()[0].(*nodes.Node) // rabbitmqctl runs there, and has to ask another broker for the replicas
	forEachReplica := func(call string) {
		names := "['%2F_" + strings.Join(queues, "', '%2F_") + "']"
		if _, err := follower.Shell(ctx, `rabbitmqctl eval "[`+call+` || Name <- `+names+`]."`, nil); err != nil {
			t.Fatal(err)
		}
	}
	expectLag := func(stop, resume string, c *Client) {
		forEachReplica(stop)
		containerstest.Eventually(t, func(ctx context.Context) error { _, err := c.Enqueue(ctx, queues[0], 1); return err })
		err := new(replicaCheck).current(containerstest.Within(t, commandTimeout), follower.Cluster())
		if lag, _ := errors.AsType[catchup.Lag](err); lag.Node != follower.Name() {
			t.Errorf("after %s: got %v, want a lag of %s", stop, err, follower.Name())
		}

		forEachReplica(resume)
		if err := cluster.(harness.Recoverer).Recovered(ctx); err != nil {
			t.Errorf("after %s: %v", resume, err)
		}
	}
	expectLag("ra:stop_server(quorum_queues, {Name, node()})", "ra:restart_server(quorum_queues, {Name, node()})",
		containerstest.Dial[*Client](t, follower))
	expectLag("sys:suspend(Name)", "sys:resume(Name)", c)
}
