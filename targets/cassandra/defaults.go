package cassandra

import (
	"cmp"
	"context"
	"fmt"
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
