package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/logrecord"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// form waits until the members are one cluster that serves.
func (l listener) form(ctx context.Context, c *nodes.Cluster) error {
	for _, n := range c.Members() {
		if err := n.Until(ctx, l.ready); err != nil {
			return err
		}
	}
	all, err := l.brokersOf(ctx, c)
	if err != nil {
		return err
	}

	first := all[0]
	client := newClient(style{}, all.routeFrom(first.node))
	defer func() { _ = client.Close() }()
	needed := coordinatorsFor(c.Workload())
	steps := []func(context.Context) error{
		all.checkMembership,
		func(ctx context.Context) error { return all.checkSettings(ctx, needed) },
		all.reportSync,
		client.warmUp,
		func(ctx context.Context) error { return client.findCoordinators(ctx, needed) },
		func(ctx context.Context) error { return l.current(ctx, c) },
	}
	if c.Project() == nil { // the schedules of the built-in targets name that node, and Redpanda cannot move a leader in this way
		steps = append(steps, first.lead)
	}
	for _, step := range steps {
		if err := first.node.Until(ctx, func(ctx context.Context, _ *nodes.Node) error { return step(ctx) }); err != nil {
			return err
		}
	}
	return nil
}

// metadataTimeout is how long a broker may take to learn of another that already serves.
const metadataTimeout = 30 * time.Second

// checkMembership returns nil if every member knows exactly these brokers, each by an address of its own.
func (all brokers) checkMembership(ctx context.Context) error {
	for i, b := range all {
		isSame := func(other *broker) bool { return other.id == b.id || other.address == b.address }
		if earlier := slices.IndexFunc(all[:i], isSame); earlier >= 0 {
			return advice.Refuse("the brokers on %s and %s have the same ID or advertise the same address (%s)",
				all[earlier].node.Name(), b.node.Name(), b.address).
				Tryf("if they are separate clusters, choose one with %s; otherwise correct node.id or advertised.listeners", remedy.Set("connect"))
		}

		v, err := b.describe(ctx)
		if err != nil {
			return err
		}
		for _, id := range slices.Sorted(maps.Keys(v.addresses)) {
			if len(all.namesOf(id)) == 0 {
				return advice.Refuse("broker %d (%s) belongs to the cluster, but clients cannot connect to it", id, v.addresses[id]).
					Tryf("name every broker in %s", remedy.Set("connect"))
			}
		}
		if len(v.addresses) < len(all) {
			refusal := advice.Refuse("the listener of %s shows %d of the %d brokers", b.node.Name(), len(v.addresses), len(all)).
				Tryf("name the ports of a listener that every broker has, as with %s; if they are separate clusters, name only one",
					remedy.Set("connect", b.node.Name()+":PORT"))
			return product.DeadEnd{Refusal: refusal, After: metadataTimeout}
		}
	}
	return nil
}

// checkSettings refuses a cluster that cannot serve the workload.
func (all brokers) checkSettings(ctx context.Context, needed []coordinatorKind) error {
	first := all[0]
	config, err := first.configuration(ctx, first.id)
	if isUnauthorized(err) {
		first.node.Note("the brokers' defaults are unknown, because the login may not describe their configuration")
		return nil
	}
	if err != nil {
		return err
	}

	replicas := min(len(all), maxReplicas)
	if wanted, _ := strconv.Atoi(config[minInSync]); wanted > replicas {
		return tooMany(minInSync, wanted, replicas, "the tested topics have "+prose.Counted(replicas, "replica"))
	}
	for _, kind := range needed {
		if wanted, _ := strconv.Atoi(config[kind.replicas]); wanted > len(all) {
			return tooMany(kind.replicas, wanted, len(all), "the cluster has "+prose.Counted(len(all), "broker"))
		}
	}
	return nil
}

// reportSync reports a cluster in which every broker syncs each record. The tested topics inherit that setting.
func (all brokers) reportSync(ctx context.Context) error {
	for _, b := range all {
		config, err := b.configuration(ctx, b.id)
		if err != nil && !isUnauthorized(err) {
			return err
		}
		if config[flushMessages] != "1" {
			return nil
		}
	}
	all[0].node.Cluster().ReportSyncedWrites(flushMessages + "=1")
	return nil
}

func tooMany(setting string, wanted, limit int, reason string) error {
	return advice.Refuse("%s is %d, but %s", setting, wanted, reason).Tryf("set %s to at most %d in the brokers' configuration", setting, limit)
}

// warmUp creates the first topic, and then writes a record to another one and reads it. A broker reports that all replicas are in sync
// before they have begun to fetch, so without that record the first seconds of the load can time out.
func (c *Client) warmUp(ctx context.Context) error {
	const key = "warm-up"
	if _, err := c.locate(ctx, leadingTopic); err != nil {
		return err
	}
	if _, err := c.AppendRecord(ctx, key, 1); err != nil {
		return err
	}
	records, err := c.fetch(ctx, &position{key: key}, 1)
	if len(records) == 0 {
		return cmp.Or(err, errors.New("the first record has not been committed"))
	}
	return nil
}

// coordinatorKind is a service of the brokers that keeps its state in an internal topic.
type coordinatorKind struct {
	operation string // of the workloads that need it
	code      int8   // in a FindCoordinator request
	replicas  string // the setting for its topic
}

func coordinatorsFor(w harness.Workload) []coordinatorKind {
	all := []coordinatorKind{{logrecord.Commit, 0, offsetsReplicas}, {logrecord.AppendAll, 1, transactionReplicas}}
	return slices.DeleteFunc(all, func(kind coordinatorKind) bool { return !slices.Contains(w.Kinds, kind.operation) })
}

// findCoordinators makes the brokers create the internal topics, which would otherwise take the first seconds of the load.
func (c *Client) findCoordinators(ctx context.Context, kinds []coordinatorKind) error {
	for _, kind := range kinds {
		if _, err := c.findCoordinator(ctx, kmsg.FindCoordinatorRequest{CoordinatorKey: groupName, CoordinatorType: kind.code}); err != nil {
			return err
		}
	}
	return nil
}

// lead returns nil if the broker leads the first topic, and otherwise requests an election. A busy host can make a broker miss its
// heartbeats while it starts.
func (b *broker) lead(ctx context.Context) error {
	v, err := b.describe(ctx, leadingTopic)
	if err != nil {
		return err
	}
	p, err := v.led(leadingTopic)
	if err != nil || p.leader == b.id {
		return err
	}

	request := kmsg.NewPtrElectLeadersRequest() // of the preferred replica
	request.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: string(leadingTopic), Partitions: []int32{0}}}
	_, err = request.RequestWith(ctx, b)
	return cmp.Or(err, fmt.Errorf("broker %d leads instead of %s", p.leader, b.node.Name()))
}
