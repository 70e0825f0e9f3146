package cassandra

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// defaults are the settings of a user's ring that decide what its clients can lose, and when they cannot be served.
type defaults struct {
	nodes    int
	settings record.Options // empty if the server does not reveal them
	// The replication options of the tested keyspace, and of the one with the passwords. They are nil if that does not exist.
	tested, logins record.Options
}

// defaults completes the keys of cassandra.yaml with what the server knows about its ring.
func (c *coordinator) defaults(ctx context.Context, settings record.Options, tested keyspace) (found defaults, err error) {
	hosts, err := c.hosts(ctx)
	if err != nil {
		return found, err
	}
	found = defaults{nodes: len(hosts), settings: settings}
	if found.tested, err = c.replication(ctx, tested); err != nil {
		return found, err
	}
	found.logins, err = c.replication(ctx, "system_auth")
	return found, err
}

// reportSync reports a ring in which every node syncs its commit log before it acknowledges a write.
func (r ring) reportSync(ctx context.Context, n *nodes.Node) error {
	var modes []string
	for _, member := range n.Cluster().Members() {
		settings, err := r.coordinatorOn(member, observer).settings(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", member.Name(), err)
		}
		modes = append(modes, settings[commitLogSync])
	}
	if setting, isSynced := describeSync(modes); isSynced {
		n.Cluster().ReportSyncedWrites(setting)
	}
	return nil
}

// describeSync takes the value of commitlog_sync on each node, which is "" if the node hides it.
func describeSync(modes []string) (setting string, isSynced bool) {
	mayAcknowledgeEarly := func(mode string) bool { return mode != "batch" && mode != "group" }
	if slices.ContainsFunc(modes, mayAcknowledgeEarly) {
		return "", false
	}
	distinct := slices.Compact(slices.Sorted(slices.Values(modes)))
	return commitLogSync + ": " + strings.Join(distinct, " or "), true
}

// describe leaves out what the server does not reveal.
func (d defaults) describe() []hazard.Setting {
	const quorumSurvives = 3 // the fewest replicas of which a quorum can do without one
	outage := []hazard.Harm{hazard.Outage}
	replicas := func(name string, replication record.Options) hazard.Setting {
		if replication == nil {
			return hazard.Setting{}
		}
		return hazard.Setting{Name: name, Value: strconv.Itoa(replicasIn(replication))}
	}

	sync := hazard.Setting{Name: commitLogSync, Value: d.settings[commitLogSync]}
	authenticator := cmp.Or(d.settings["authenticator.class_name"], d.settings["authenticator"]) // the name before 5.0
	all := []hazard.Setting{
		sync.RiskyIf(sync.Value == periodic, hazard.Unsynced(hazard.LossInCrash, "set it to batch or group")),
		{Name: paxosVariant, Value: d.settings[paxosVariant]},
		replicas("replication factor", d.tested).RiskyIf(d.nodes >= quorumSurvives && replicasIn(d.tested) < quorumSurvives, hazard.Risk{
			Effect: "some keys have no quorum while one node is down", Change: "set it to 3, and repair the keyspace", Harms: outage,
		}),
	}
	if strings.Contains(authenticator, "Password") {
		all = append(all, replicas("replication factor of system_auth", d.logins).RiskyIf(d.nodes > 1 && replicasIn(d.logins) == 1, hazard.Risk{
			Effect: "a login fails while the node with its user is unreachable", Change: "raise it, and repair that keyspace", Harms: outage,
		}))
	}
	return slices.DeleteFunc(all, func(s hazard.Setting) bool { return s.Value == "" })
}

// replicasIn adds up the replication factors of all data centers.
func replicasIn(replication record.Options) (total int) {
	for _, value := range replication {
		factor, _ := strconv.Atoi(value) // the name of the strategy counts as 0
		total += factor
	}
	return total
}
