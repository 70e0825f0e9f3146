package mongodb

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// This file creates the replica set of a built-in target.

const (
	replicaSet = "capsize"
	nodeTag    = "node" // each member has its own name under this tag
	maxVoters  = 7
)

// form initiates the replica set. Any member could win the first election, so it elects the first node, which a schedule can then name.
func (s setting) form(ctx context.Context, c *nodes.Cluster, e endpoint) error {
	first := c.Members()[0]
	initiate := func(ctx context.Context, n *nodes.Node) error {
		err := e.command(ctx, n, bson.D{{Key: "replSetInitiate", Value: s.configuration(n.Member())}}, nil)
		if hasCode(err, invalidConfiguration) {
			return advice.Refuse("MongoDB rejects the configuration of the replica set: %v", err).
				Try("correct the option; one of mongod.conf begins with its section, as storage.syncPeriodSecs does")
		}
		return ignore(err, alreadyInitialized)
	}

	for _, step := range []func(context.Context, *nodes.Node) error{initiate, e.checkSettings, e.lead} {
		if err := first.Until(ctx, step); err != nil {
			return err
		}
	}
	if err := e.form(ctx, c); err != nil {
		return err
	}
	return first.Until(ctx, e.lead) // a busy host may have caused an election meanwhile
}

// checkSettings refuses an option that the server has dropped, as it does with an unknown key below "settings".
func (e endpoint) checkSettings(ctx context.Context, n *nodes.Node) error {
	var response struct{ Config bson.Raw }
	if err := e.command(ctx, n, plain("replSetGetConfig"), &response); err != nil {
		return err
	}
	for _, name := range n.Member().Options.Names() {
		if strings.HasPrefix(name, settingsPrefix) && response.Config.Lookup(strings.Split(name, ".")...).IsZero() {
			return advice.Refuse("MongoDB does not know the option %s", name).Try("correct it; " + manual + "reference/replica-configuration/ has the keys")
		}
	}
	return nil
}

// lead returns nil if a node is the primary, and otherwise makes it stand for election.
func (e endpoint) lead(ctx context.Context, n *nodes.Node) error {
	state, err := e.hello(ctx, n)
	if err != nil || state.IsWritable {
		return err
	}
	_, err = e.stepUp(ctx, n)
	return cmp.Or(err, fmt.Errorf("%s does not accept writes yet", n.Name()))
}

// configuration returns a bson.D, because the fields of a map would be sent in a different order in each simulated run.
func (s setting) configuration(m nodes.Member) bson.D {
	var members bson.A
	for i, name := range m.Names {
		member := bson.D{{Key: "_id", Value: i}, {Key: "host", Value: net.JoinHostPort(name, strconv.Itoa(port))}}
		if s.hasArbiter && i == min(len(m.Names), maxVoters)-1 {
			member = append(member, bson.E{Key: "arbiterOnly", Value: true})
		} else {
			member = append(member, bson.E{Key: "tags", Value: bson.D{{Key: nodeTag, Value: name}}})
		}
		if i >= maxVoters {
			member = append(member, bson.E{Key: "votes", Value: 0}, bson.E{Key: "priority", Value: 0})
		}
		members = append(members, member)
	}

	config := bson.D{{Key: "_id", Value: replicaSet}, {Key: "members", Value: members}}
	var settings bson.D
	options := optionsOf(m)
	for _, name := range options.Names() {
		if key, isSetting := strings.CutPrefix(name, settingsPrefix); isSetting {
			settings = append(settings, field(key, options[name]))
		} else if isOfReplicaSet(name) {
			config = append(config, field(name, options[name]))
		}
	}
	return append(config, bson.E{Key: "settings", Value: settings})
}

// field gives the value of an option the type that it appears to have.
func field(key, text string) bson.E {
	if number, err := strconv.Atoi(text); err == nil {
		return bson.E{Key: key, Value: number}
	}
	if flag, err := strconv.ParseBool(text); err == nil {
		return bson.E{Key: key, Value: flag}
	}
	return bson.E{Key: key, Value: text}
}
