package cassandra

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// form waits until the servers have joined one ring, and creates the tested table.
func (r ring) form(ctx context.Context, c *nodes.Cluster) error {
	all := c.Members()
	first := all[:1] // concurrent changes of the schema can give a table two IDs
	steps := []struct {
		nodes []*nodes.Node
		run   func(context.Context, *nodes.Node) error
	}{
		{all, r.ready},
		{all, r.checkPeers},
		{first, r.createKeyspace},
		{first, r.createTable},
		{first, func(ctx context.Context, _ *nodes.Node) error { return r.readFromAll(ctx, c) }},
		{all, r.warmUp},
		{first, r.reportSync},
	}
	for _, step := range steps {
		for _, n := range step.nodes {
			if err := n.Until(ctx, step.run); err != nil {
				return err
			}
		}
	}
	return nil
}

// gossipTimeout is how long a node may take to learn of another that already serves.
const gossipTimeout = time.Minute

// checkPeers returns nil when a node knows the tokens of all others. Until then, it would send a write to the wrong replicas.
func (r ring) checkPeers(ctx context.Context, n *nodes.Node) error {
	known, err := r.coordinatorOn(n, observer).hosts(ctx)
	if err != nil {
		return err
	}
	for _, peer := range n.Cluster().Members() {
		id, err := selectLocal[gocql.UUID](ctx, r.coordinatorOn(peer, observer), "host_id")
		if err != nil {
			return fmt.Errorf("%s: %w", peer.Name(), err)
		}
		if !slices.ContainsFunc(known, func(h host) bool { return h.id == id && len(h.tokens) > 0 }) {
			refusal := advice.Refuse("%s is not in the ring of %s", peer.Name(), n.Name()).Try("give all nodes the same cluster name and a common seed")
			return product.DeadEnd{Refusal: refusal, After: gossipTimeout}
		}
	}
	return nil
}

// createKeyspace leaves an existing keyspace alone, for which the login then needs no permission to create one.
func (r ring) createKeyspace(ctx context.Context, n *nodes.Node) error {
	c := r.coordinatorOn(n, observer)
	if existing, err := c.replication(ctx, r.keyspace()); err != nil || existing != nil {
		return err
	}
	hosts, err := c.hosts(ctx)
	if err != nil {
		return err
	}

	sizes := map[string]int{}
	for _, h := range hosts {
		if len(h.tokens) > 0 {
			sizes[h.dataCenter]++
		}
	}
	statement := r.keyspace().create(sizes)
	if n.Cluster().Project() != nil { // the built-in targets run Cassandra
		name, version, err := c.release(ctx)
		if err != nil {
			return err
		}
		isConditional := r.clientOf(n).level == gocql.Serial
		statement += tabletsClause(name, version, isConditional || tableOf(n.Cluster().Workload()) == counters)
	}
	return c.define(ctx, statement)
}

func (r ring) createTable(ctx context.Context, n *nodes.Node) error {
	statement := r.keyspace().createTable(tableOf(n.Cluster().Workload()), optionsOf(n.Member()))
	return r.coordinatorOn(n, observer).define(ctx, statement)
}

// define changes the schema. It returns a refusal if another attempt would fail in the same way.
func (c *coordinator) define(ctx context.Context, statement string) error {
	err := c.execute(ctx, gocql.Quorum, statement)
	switch {
	case hasCode(err, gocql.ErrCodeUnauthorized):
		return advice.Refuse("cannot create the tested table: %w", err).
			Tryf("name a keyspace in which the user may create tables, with %s", remedy.Set("login", "USER:PASSWORD/KEYSPACE"))
	case hasCode(err, gocql.ErrCodeSyntax), hasCode(err, gocql.ErrCodeConfig):
		return advice.Refuse("the server rejects %s: %w", statement, err)
	}
	return err
}

// warmUp makes a coordinator load the code of a write and a read. Its first lightweight transactions would otherwise time out.
func (r ring) warmUp(ctx context.Context, n *nodes.Node) error {
	c := r.clientOf(n)
	key := "warm-up-" + n.Name()
	t := tableOf(n.Cluster().Workload())

	var err error
	switch t {
	case registers:
		_, err = c.Write(ctx, key, 0)
	case sets:
		if _, err = c.AddMember(ctx, key, 0); errors.Is(err, errConditionFalse) { // an earlier attempt has added it
			err = nil
		}
	case counters:
		_, err = counterClient{c}.Increment(ctx, key, 0)
	}
	if err != nil {
		return err
	}
	_, err = c.read(ctx, t, key)
	return err
}
