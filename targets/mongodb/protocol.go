package mongodb

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const port = 27017

// Protocol is how to talk to any MongoDB of version 4.4.2 or later. Clients read from the primary, and send neither a read concern nor a
// write concern, so they get the cluster's defaults. The login's database has the user and the tested collection. By default, the user is
// in admin and the collection is in capsize.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "mongodb", Port: port, Client: (*Client)(nil), Family: family(), Spec: func(a nodes.Access) nodes.Spec {
		e := endpoint{access: a}
		return nodes.Spec{
			Routed: a.Port, LeaderOptional: true, CurrentUnderLoad: true,
			Form: e.form, Ready: e.ready, Leader: e.leader, Current: e.current, Rejoined: e.replicated,
			Dial: e.dial, Version: e.version, Clock: e.clock,
			Admin: []nodes.AdminCommand{
				{Name: "step-up", Doc: "make the node stand for election", NeedsPeers: true, Run: e.stepUp},
				{Name: "step-down", Doc: "make the primary hand over to a secondary", NeedsPeers: true, Run: e.stepDown},
			},
		}
	}}
}

func (e endpoint) ready(ctx context.Context, n *nodes.Node) error {
	now, err := e.hello(ctx, n)
	return cmp.Or(err, now.checkServing())
}

// leader returns the node itself for a mongos or a standalone server, so several of them have no leader.
func (e endpoint) leader(ctx context.Context, n *nodes.Node) (string, error) {
	now, err := e.hello(ctx, n)
	if now.IsWritable {
		return n.Name(), nil
	}
	return n.Cluster().NameOf(now.Primary), err
}

func (e endpoint) clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	now, err := e.hello(ctx, n)
	return now.LocalTime, err
}

func (e endpoint) version(ctx context.Context, n *nodes.Node) (name, version string, err error) {
	err = e.administer(n, func(d driver) (err error) {
		version, err = d.version(ctx)
		return err
	})
	return productName, version, err
}

// version returns "" if it needs a login that the server cannot check, as on an arbiter from version 8.1.
func (d driver) version(ctx context.Context) (string, error) {
	var build struct{ Version string }
	err := d.run(ctx, plain("buildInfo"), &build)
	return build.Version, ignore(err, unauthorized)
}

// current cannot see the replicas behind a mongos. Clients read only from primaries there, so it is enough that each shard has one.
func (e endpoint) current(ctx context.Context, c *nodes.Cluster) error {
	for _, n := range c.Members() {
		own, err := e.identify(ctx, n)
		if err == nil && own.isRouter {
			err = e.administer(n, func(d driver) error { return d.reachPrimaries(ctx, e.database()) })
		}
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
	}
	return e.replicated(ctx, c)
}

// reachPrimaries sends a query that matches nothing to each shard. A deposed primary cannot serve it.
func (d driver) reachPrimaries(ctx context.Context, database string) error {
	objects := d.Database(database).Collection(collection, options.Collection().SetReadConcern(readconcern.Linearizable()))
	cursor, err := objects.Find(ctx, bson.D{{Key: "absent", Value: true}})
	if err != nil {
		return indeterminate(err)
	}
	return indeterminate(cursor.Close(ctx))
}

// replicated returns nil when a majority read on any member would return what its primary had at the time of the call. The nodes may
// belong to several replica sets. Hidden members are left out, because they may lag on purpose.
func (e endpoint) replicated(ctx context.Context, c *nodes.Cluster) error {
	states := make([]state, len(c.Members()))
	for i, n := range c.Members() {
		var err error
		if states[i], err = e.hello(ctx, n); err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
	}

	for i, n := range c.Members() {
		own := states[i]
		if own.Set == "" || own.IsArbiter || own.IsHidden {
			continue
		}
		primary := slices.IndexFunc(states, func(s state) bool { return s.IsWritable && s.Set == own.Set })
		if primary < 0 || states[primary].Address != own.Primary {
			return fmt.Errorf("%s does not follow a primary", n.Name())
		}
		if err := e.awaitCommitted(ctx, n, states[primary].LastWrite.Applied); err != nil {
			return err
		}
	}
	return nil
}

// awaitCommitted waits because under load, a member learns of a commit only after the primary has applied further writes.
func (e endpoint) awaitCommitted(ctx context.Context, n *nodes.Node, wanted position) error {
	const pollInterval = 50 * time.Millisecond
	for {
		now, err := e.hello(ctx, n)
		if err == nil && !now.LastWrite.Committed.Timestamp.Before(wanted.Timestamp) {
			return nil
		}
		if !harness.Wait(ctx, pollInterval) {
			return fmt.Errorf("%s does not have the primary's latest write as majority-committed", n.Name())
		}
	}
}

// stepUp starts an election without waiting for the timeout. If the old primary is isolated, there are then two primaries for a while.
func (e endpoint) stepUp(ctx context.Context, n *nodes.Node) (did string, err error) {
	if err := e.command(ctx, n, plain("replSetStepUp"), nil); err != nil {
		return "", err
	}
	return "made it the primary", nil
}

func (e endpoint) stepDown(ctx context.Context, n *nodes.Node) (did string, err error) {
	name, err := e.leader(ctx, n)
	if name == "" {
		return "", harness.NotApplied(cmp.Or(err, fmt.Errorf("%s knows no primary", n.Name())))
	}

	// The former primary cannot be elected during the first period. The default of a minute would outlast many runs.
	request := bson.D{{Key: "replSetStepDown", Value: 3}, {Key: "secondaryCatchUpPeriodSecs", Value: 2}}
	if err := e.command(ctx, n.Cluster().Node(name), request, nil); err != nil {
		return "", err
	}
	return "made " + name + " a secondary", nil
}
