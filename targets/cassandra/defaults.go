package cassandra

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// defaults are the settings of a user's ring that decide what its clients can lose, and when they cannot be served.
type defaults struct {
	level    gocql.Consistency
	nodes    int
	settings harness.Options // empty if the server does not reveal them
	// The replication options of the tested keyspace, and of the one with the passwords.
	tested, logins harness.Options
}

// noteDefaults reports what the clients of a project inherit.
func (r ring) noteDefaults(ctx context.Context, n *nodes.Node) (err error) {
	if n.Cluster().Project() == nil {
		return nil
	}
	c := r.coordinatorOn(n, observer)
	found := defaults{level: r.clientOf(n).level, nodes: len(n.Cluster().Members())}
	if found.settings, err = c.settings(ctx); err != nil {
		return err
	}
	if found.tested, err = c.replication(ctx, r.keyspace()); err != nil {
		return err
	}
	if found.logins, err = c.replication(ctx, "system_auth"); err != nil {
		return err
	}

	for _, note := range found.describe() {
		n.Note(note)
	}
	return nil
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

// describe returns notes for the report.
func (d defaults) describe() []string {
	level := "the consistency level " + d.level.String()
	if d.level == gocql.Serial {
		level = strings.TrimSpace("lightweight transactions " + d.paxos())
	}
	notes := []string{fmt.Sprintf("the clients use %s, with %s of each key", level, harness.Counted(replicasIn(d.tested), "replica"))}

	switch d.settings[commitLogSync] {
	case "":
		notes = append(notes, "the setting "+commitLogSync+" is unknown, because the server does not reveal it to this login")
	case periodic:
		period := cmp.Or(d.settings[commitLogPeriod], d.settings[commitLogPeriod+"_in_ms"]+"ms") // the name before 4.1
		notes = append(notes, fmt.Sprintf("with %s: periodic, a write is acknowledged up to %s before it is fsynced", commitLogSync, period))
	}

	authenticator := cmp.Or(d.settings["authenticator.class_name"], d.settings["authenticator"]) // the name before 5.0
	if strings.Contains(authenticator, "Password") && replicasIn(d.logins) == 1 && d.nodes > 1 {
		notes = append(notes, "the keyspace system_auth has one replica, so a login fails while the node with its user is unreachable")
	}
	return notes
}

func (d defaults) paxos() string {
	if variant := d.settings[paxosVariant]; variant != "" {
		return "(Paxos " + variant + ")"
	}
	return ""
}

// replicasIn adds up the replication factors of all data centers.
func replicasIn(replication harness.Options) (total int) {
	for _, value := range replication {
		factor, _ := strconv.Atoi(value) // the name of the strategy counts as 0
		total += factor
	}
	return total
}
