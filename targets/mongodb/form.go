package mongodb

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path"
	"slices"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// form waits until something else has made the servers a cluster, and creates the tested collection.
func (e endpoint) form(ctx context.Context, c *nodes.Cluster) error {
	for _, n := range c.Members() {
		err := n.Until(ctx, func(ctx context.Context, n *nodes.Node) error {
			_, err := e.identify(ctx, n)
			if errors.Is(err, errNotInitiated) && !mayInitiateLater(c.Project()) {
				return product.DeadEnd{Refusal: advice.Refuse("%s cannot serve: %v", n.Name(), err).Tryf("%s", initiateAdvice), After: initiateTimeout}
			}
			return err
		})
		if errors.Is(err, errNotInitiated) { // the server's log would only repeat that it has no primary
			return advice.Error{Err: fmt.Errorf("%s did not become ready in time: %w", n.Name(), errNotInitiated)}.
				Tryf("%s", initiateAdvice)
		}
		if err != nil {
			return err
		}
	}

	steps := []func(context.Context, *nodes.Node) error{
		e.checkMembership,
		e.checkWorkload,
		e.awaitShards,
		e.prepareCollection,
		func(ctx context.Context, _ *nodes.Node) error { return e.current(ctx, c) },
	}
	for _, step := range steps {
		if err := c.Members()[0].Until(ctx, step); err != nil {
			return err
		}
	}
	return nil
}

var initiateAdvice = remedy.Textf("let a job or a health check of the project run rs.initiate, or give your command for that with %s",
	remedy.Set("formed"))

// initiateTimeout is how long a member may take to learn that another has initiated their replica set.
const initiateTimeout = 15 * time.Second

// mayInitiateLater is false if nothing runs in a project but the official image's own servers. Its jobs have finished by then.
func mayInitiateLater(p *project.Project) bool {
	return p == nil || slices.ContainsFunc(p.Containers, func(c *project.Container) bool {
		entrypoint, command := c.Args()
		args := slices.DeleteFunc(slices.Concat(entrypoint, command), func(arg string) bool { return path.Base(arg) == "docker-entrypoint.sh" })
		isServer := len(args) > 0 && (path.Base(args[0]) == "mongod" || strings.HasPrefix(args[0], "-"))
		hasScripts := slices.ContainsFunc(c.Mounts, func(m project.Mount) bool { return strings.Contains(m.Target, "docker-entrypoint") })
		return !c.IsJob && (!isServer || hasScripts || c.Build != nil || c.HealthCheck() != nil)
	})
}

// checkMembership refuses nodes that are not exactly the members of the first one's replica set.
func (e endpoint) checkMembership(ctx context.Context, first *nodes.Node) error {
	now, err := e.hello(ctx, first)
	if err != nil {
		return err
	}

	var addresses []string
	for _, n := range first.Cluster().Members() {
		other, err := e.identify(ctx, n)
		if err != nil {
			return err
		}
		if other.set != now.Set || other.isRouter != now.isRouter() || slices.Contains(addresses, other.address) {
			return advice.Refuse("%s and %s belong to separate MongoDB clusters", first.Name(), n.Name()).
				Tryf("name the members of one of them, or its mongos, with %s", remedy.Set("connect"))
		}
		addresses = append(addresses, other.address)
	}

	for _, address := range now.members() {
		if !slices.Contains(addresses, strings.ToLower(address)) {
			return advice.Refuse("%s is a member of the replica set %s, but clients cannot connect to it", address, now.Set).
				Tryf("name every member in %s, or correct the hosts in rs.initiate", remedy.Set("connect"))
		}
	}
	return nil
}

func needsAccounts(w harness.Workload) bool { return slices.Contains(w.Kinds, "transfer") }

func (e endpoint) checkWorkload(ctx context.Context, n *nodes.Node) error {
	now, err := e.hello(ctx, n)
	w := n.Cluster().Workload()
	if err == nil && now.isStandalone() && (needsAccounts(w) || slices.Contains(w.Kinds, "txn")) {
		return advice.Refuse("the workload %s needs transactions, which a standalone MongoDB server does not have", w.Name).
			Tryf("start the server as a replica set, or use %s", remedy.Set("workload", defaultWorkload))
	}
	return err
}

// awaitShards returns nil when a mongos has a shard, and all servers that its project starts as shards. A script may add them one by one.
func (e endpoint) awaitShards(ctx context.Context, n *nodes.Node) error {
	own, err := e.identify(ctx, n)
	if err != nil || !own.isRouter {
		return err
	}
	var listed struct {
		Shards []struct{ Host string } // each is SET/HOST:PORT,HOST:PORT
	}
	if err := e.command(ctx, n, plain("listShards"), &listed); err != nil {
		return ignore(err, unauthorized)
	}
	if len(listed.Shards) == 0 {
		return errors.New("it has no shard, because sh.addShard has not run")
	}

	p := n.Cluster().Project()
	if p == nil {
		return nil
	}
	var sets []string
	for _, shard := range listed.Shards {
		name, _, _ := strings.Cut(shard.Host, "/")
		sets = append(sets, name)
	}
	for _, c := range p.Containers {
		entrypoint, command := c.Args()
		config := configurationOf(product.Launch{Env: c.Env, Args: slices.Concat(entrypoint, command), ReadFile: c.ReadFile})
		if set := config.Replication.Set; c.IsMember && config.Sharding.Role == shardRole && set != "" && !slices.Contains(sets, set) {
			return fmt.Errorf("sh.addShard has not run for the replica set %s", set)
		}
	}
	return nil
}

// prepareCollection creates the collection, because transactions that create it would conflict. Behind a mongos, it spreads the keys over
// all shards.
func (e endpoint) prepareCollection(ctx context.Context, n *nodes.Node) error {
	c, err := e.client(ctx, n)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()

	err = ignore(indeterminate(c.objects.Database().CreateCollection(ctx, collection)), namespaceExists)
	if err == nil && c.isRouted {
		err = e.shardCollection(ctx, n)
	}
	if err == nil && needsAccounts(n.Cluster().Workload()) {
		err = c.openAccounts(ctx)
	}
	return err
}

func (e endpoint) shardCollection(ctx context.Context, n *nodes.Node) error {
	enable := bson.D{{Key: "enableSharding", Value: e.database()}} // for the releases before 6.0
	shard := bson.D{{Key: "shardCollection", Value: e.database() + "." + collection}, {Key: "key", Value: bson.D{{Key: "_id", Value: "hashed"}}}}
	for _, request := range []bson.D{enable, shard} {
		err := e.command(ctx, n, request, nil)
		if hasCode(err, unauthorized) {
			n.Note("all keys are on one shard, because the login may not shard a collection")
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hostOf removes the port from a member's address.
func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address) // the server always adds a port
	return host
}
