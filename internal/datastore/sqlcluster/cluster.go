// Package sqlcluster forms and checks a cluster of SQL servers that capsize has not configured. The members may be a primary with replicas,
// peers that all accept writes, or unrelated servers.
package sqlcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Servers has what differs between the protocols.
type Servers struct {
	// Role asks the node's own server for its part in the replication.
	Role func(context.Context, *nodes.Node) (Role, error)
	// Routed returns a client of the node's primary, and Local a client that can read from the node's own server.
	Routed, Local func(*nodes.Node) *sqlclient.Client
	// Lag describes a replica that lacks a write. It returns false if the replica has no position that would show its progress.
	Lag func(context.Context, *nodes.Node) (catchup.Lag, bool)
	// IsRejection is as in product.Family.
	IsRejection func(error) bool
	// Prepare precedes the creation of the tables through a node. It may be nil.
	Prepare func(context.Context, *nodes.Node) error
}

// Form waits for all members, and creates the tables wherever their clients lack them.
func (s Servers) Form(ctx context.Context, c *nodes.Cluster) error {
	if err := s.awaitPrimaries(ctx, c); err != nil {
		return err
	}
	// Peers would abort each other's schema changes, so they take turns.
	for _, n := range c.Members() {
		if err := s.awaitTables(ctx, n); err != nil {
			return err
		}
	}
	return c.Members()[0].Until(ctx, func(ctx context.Context, first *nodes.Node) error {
		groups, err := s.groups(ctx, c)
		memoryOf(first).groups.Store(int32(len(groups)))
		return err
	})
}

// awaitPrimaries waits until every member names a primary. It returns the first error, because the others may wait for that member.
func (s Servers) awaitPrimaries(ctx context.Context, c *nodes.Cluster) error {
	waiting, giveUp := context.WithCancel(ctx)
	defer giveUp()

	failures := make(chan error, len(c.Members()))
	for _, n := range c.Members() {
		go func() {
			failures <- n.Until(waiting, func(ctx context.Context, n *nodes.Node) error {
				_, err := s.Leader(ctx, n)
				return err
			})
		}()
	}

	var first error
	for range c.Members() {
		if err := <-failures; err != nil {
			first = cmp.Or(first, err)
			giveUp()
		}
	}
	return first
}

// awaitTables creates the tables through a node. It does not wait for the start timeout if the server keeps rejecting that.
func (s Servers) awaitTables(ctx context.Context, n *nodes.Node) error {
	rejectedSince := time.Now()
	return n.Until(ctx, func(ctx context.Context, n *nodes.Node) error {
		err := s.makeTables(ctx, n)
		switch {
		case !s.IsRejection(err):
			rejectedSince = time.Now()
			return err
		case time.Since(rejectedSince) < product.RejectionTimeout:
			return err
		}

		refusal := advice.Refuse("%s: %v", n.Name(), err)
		if errors.Is(err, harness.ErrUnsupported) {
			return refusal
		}
		return refusal.Tryf("name a database in which the user may create tables, with %s", remedy.Set("login", "USER:PASSWORD/DATABASE"))
	})
}

func (s Servers) makeTables(ctx context.Context, n *nodes.Node) error {
	client := s.Routed(n)
	defer func() { _ = client.Close() }()
	if balances, err := client.Balances(ctx); err == nil && len(balances) > 0 {
		return nil
	}

	if s.Prepare != nil {
		if err := s.Prepare(ctx, n); err != nil {
			return err
		}
	}
	if err := client.MakeTables(ctx); err != nil {
		return fmt.Errorf("cannot create capsize's tables: %w", err)
	}
	return nil
}

// Ready returns nil if the node's own server responds, and its clients reach a primary.
func (s Servers) Ready(ctx context.Context, n *nodes.Node) error {
	if _, err := s.Leader(ctx, n); err != nil {
		return err
	}
	client := s.Routed(n)
	_, _, _, err := client.Read(ctx, "ready")
	return errors.Join(err, client.Close())
}

// group is the members that share their data.
type group struct {
	id      string
	primary *nodes.Node
	members []*nodes.Node
}

func (s Servers) groups(ctx context.Context, c *nodes.Cluster) ([]group, error) {
	for _, n := range c.Members() {
		if _, err := s.Leader(ctx, n); err != nil {
			return nil, fmt.Errorf("%s: %w", n.Name(), err)
		}
	}

	var groups []group
	for _, n := range c.Members() {
		primary := primaryOf(n)
		id := cmp.Or(memoryOf(primary).recall().Peers, primary.Name())
		i := slices.IndexFunc(groups, func(g group) bool { return g.id == id })
		if i < 0 {
			i = len(groups)
			groups = append(groups, group{id: id, primary: primary})
		}
		groups[i].members = append(groups[i].members, n)
	}
	return groups, nil
}

// Current returns nil if the cluster has not split since it formed, and a new write has reached every replica. Unlike the positions in
// a log, that needs no privileges, and is the same for all products.
func (s Servers) Current(ctx context.Context, c *nodes.Cluster) error {
	groups, err := s.groups(ctx, c)
	if err != nil {
		return err
	}
	if len(groups) > int(memoryOf(c.Members()[0]).groups.Load()) {
		var primaries []string
		for _, g := range groups {
			primaries = append(primaries, g.primary.Name())
		}
		return fmt.Errorf("the cluster has split: %s act as separate primaries", strings.Join(primaries, " and "))
	}

	for _, g := range groups {
		if err := s.caughtUp(ctx, g); err != nil {
			return err
		}
	}
	return nil
}

// markerKey is a register that no workload uses.
const markerKey = "capsize-marker"

func (s Servers) caughtUp(ctx context.Context, g group) error {
	if len(g.members) == 1 {
		return nil
	}
	marker := time.Now().UnixNano()
	writer := s.Routed(g.primary)
	defer func() { _ = writer.Close() }()
	if _, err := writer.Write(ctx, markerKey, marker); err != nil {
		return fmt.Errorf("cannot write to %s: %w", g.primary.Name(), err)
	}

	failures := make([]error, len(g.members))
	_ = harness.AtOnce(len(g.members), func(i int) error {
		if err := s.awaitMarker(ctx, g.members[i], marker); err != nil {
			failures[i] = fmt.Errorf("%s has not caught up with %s: %w", g.members[i].Name(), g.primary.Name(), err)
		}
		return nil
	})

	// A replica that only waits to reconnect must not hide one whose replication is broken.
	if i := slices.IndexFunc(failures, func(err error) bool { return errors.As(err, new(catchup.Lag)) }); i >= 0 {
		return failures[i]
	}
	return cmp.Or(failures...)
}

func (s Servers) awaitMarker(ctx context.Context, n *nodes.Node, marker int64) error {
	reader := s.Local(n)
	defer func() { _ = reader.Close() }()
	hasMarker := func() (bool, error) {
		value, _, _, err := reader.Read(ctx, markerKey)
		return value == marker, err
	}
	err := catchup.Await(ctx, hasMarker, func() (catchup.Lag, bool) { return s.Lag(ctx, n) })
	if err != nil && ctx.Err() == nil { // the replica may lack even the table
		if lag, isBehind := s.Lag(ctx, n); isBehind && lag.Fatal != "" {
			return lag
		}
	}
	return err
}
