package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const port = 9092

// Protocol is how to talk to any Kafka broker. Clients create topics with up to three replicas and the brokers' default configuration,
// and send each record once, with acks=all. The login is that of SASL.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "kafka", Port: port, Client: (*Client)(nil), Family: family(), Spec: func(a nodes.Access) nodes.Spec {
		l := listener(a)
		return nodes.Spec{
			Routed: a.Port, CannotWipe: cannotWipe,
			Form: l.form, Ready: l.ready, Current: l.current, Leader: l.leader, InSync: l.inSync,
			Dial: l.dialer(style{}), Version: l.version,
		}
	}}
}

func (l listener) dialer(s style) func(context.Context, *nodes.Node) (harness.Client, error) {
	return func(ctx context.Context, n *nodes.Node) (harness.Client, error) {
		all, err := l.brokersOf(ctx, n.Cluster())
		if err != nil {
			return nil, err
		}
		return newClient(s, all.routeFrom(n)), nil
	}
}

// viewFrom returns what a node knows about all topics.
func (l listener) viewFrom(ctx context.Context, n *nodes.Node) (view, error) {
	b, err := l.brokerOn(ctx, n)
	if err != nil {
		return view{}, err
	}
	return b.describe(ctx)
}

// ready does not require a topic, which a power loss may have removed.
func (l listener) ready(ctx context.Context, n *nodes.Node) error {
	b, err := l.brokerOn(ctx, n)
	if err != nil {
		return err
	}
	v, err := b.describe(ctx)
	if _, isAlive := v.addresses[b.id]; err == nil && !isAlive {
		return errors.New("the controller has fenced the broker")
	}
	return err
}

// leader returns the node that leads the workload's first topic. Without that topic, as behind an application, it returns the node that
// leads the most partitions.
func (l listener) leader(ctx context.Context, n *nodes.Node) (string, error) {
	v, err := l.viewFrom(ctx, n)
	if err != nil {
		return "", err
	}
	all, err := l.brokersOf(ctx, n.Cluster())
	id, isElected := v.leader()
	if names := all.namesOf(id); isElected && len(names) > 0 {
		return names[0], nil
	}
	return "", err
}

func (v view) leader() (id brokerID, isElected bool) {
	counted := slices.DeleteFunc(slices.Clone(v.partitions), func(p partition) bool { return p.topic != leadingTopic })
	if len(counted) == 0 {
		counted = slices.DeleteFunc(slices.Clone(v.partitions), func(p partition) bool { return p.isInternal })
	}
	led := map[brokerID]int{}
	for _, p := range counted {
		if p.hasLeader {
			led[p.leader]++
		}
	}
	if len(v.addresses) == 0 || len(counted) > 0 && len(led) == 0 {
		return 0, false
	}
	alive := slices.Sorted(maps.Keys(v.addresses))
	return slices.MaxFunc(alive, func(a, b brokerID) int { return led[a] - led[b] }), true
}

// current waits until all replicas are in sync, because the high watermark does not advance while too few of them are.
func (l listener) current(ctx context.Context, c *nodes.Cluster) error {
	for _, n := range c.Members() {
		v, err := l.viewFrom(ctx, n)
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
		for _, p := range v.partitions {
			switch {
			case !p.isTested():
			case !p.hasLeader:
				return fmt.Errorf("%s reports that a partition of %s has no leader", n.Name(), p.topic)
			case len(p.inSync) < len(p.replicas):
				return fmt.Errorf("%s reports that %d of %d replicas of %s are in sync", n.Name(), len(p.inSync), len(p.replicas), p.topic)
			}
		}
	}
	return nil
}

// inSync returns the other nodes that are in sync for every tested partition of which a node has a replica.
func (l listener) inSync(ctx context.Context, n *nodes.Node) ([]string, error) {
	own, err := l.brokerOn(ctx, n)
	if err != nil {
		return nil, err
	}
	v, err := own.describe(ctx)
	if err != nil {
		return nil, err
	}
	all, err := l.brokersOf(ctx, n.Cluster())
	return all.namesOf(v.inSyncBeside(own.id)...), err
}

func (v view) inSyncBeside(own brokerID) []brokerID {
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(v.addresses)), func(id brokerID) bool { return id == own })
	for _, p := range v.partitions {
		if p.isTested() && slices.Contains(p.replicas, own) {
			others = slices.DeleteFunc(others, func(id brokerID) bool { return !slices.Contains(p.inSync, id) })
		}
	}
	return others
}

// listJars lists the library that has the release in its name, in the images of Apache, Confluent and Bitnami.
const listJars = "echo /opt/kafka/libs/kafka-clients-* /usr/share/java/kafka/kafka-clients-* /opt/bitnami/kafka/libs/kafka-clients-*"

var jarName = regexp.MustCompile(`kafka-clients-(\d[\w.-]*)\.jar`)

// version looks at the server's files, because the protocol reveals only the minor version.
func (l listener) version(ctx context.Context, n *nodes.Node) (name, version string, err error) {
	b, err := l.brokerOn(ctx, n)
	if err != nil {
		return "", "", err
	}
	if name, version, err = b.release(ctx); err != nil {
		return "", "", err
	}
	jars, _ := n.Shell(ctx, listJars, nil) // an image need not have a shell
	if match := jarName.FindStringSubmatch(jars); match != nil {
		version = match[1]
	}
	return name, version, nil
}
