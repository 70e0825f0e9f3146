package mariadb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/datastore/sqlcluster"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// namedValues is a row or a set of variables, by lower-case names.
type namedValues map[string]string

// The errors for a login that lacks a privilege.
const (
	tableDenied     = 1142
	operationDenied = 1227
)

// records returns the rows of a statement. There are none if the server does not support it, or if the login may not run it.
func (c conn) records(ctx context.Context, statement string) ([]namedValues, error) {
	columns, rows, err := c.table(ctx, statement)
	if errors.Is(err, harness.ErrUnsupported) || hasCode(err, tableDenied, operationDenied) {
		return nil, nil
	}
	all := make([]namedValues, len(rows))
	for i, row := range rows {
		all[i] = namedValues{}
		for j, column := range columns {
			all[i][strings.ToLower(column)] = row[j]
		}
	}
	return all, err
}

// show returns some of the server's VARIABLES or STATUS. Unlike a SELECT, it leaves out those that the server does not have.
func (c conn) show(ctx context.Context, what string, names ...string) (namedValues, error) {
	rows, err := c.records(ctx, "SHOW GLOBAL "+what+" WHERE Variable_name IN ('"+strings.Join(names, "', '")+"')")
	values := namedValues{}
	for _, row := range rows {
		values[strings.ToLower(row["variable_name"])] = row["value"]
	}
	return values, err
}

// galeraComponent identifies the nodes with which the server forms a Galera cluster. It returns "" for any other server.
func (c conn) galeraComponent(ctx context.Context) (string, error) {
	status, err := c.show(ctx, "STATUS", "wsrep_provider_name", "wsrep_cluster_state_uuid", "wsrep_cluster_conf_id")
	if !strings.EqualFold(status["wsrep_provider_name"], "Galera") {
		return "", err
	}
	return status["wsrep_cluster_state_uuid"] + "/" + status["wsrep_cluster_conf_id"], nil
}

func (s server) role(ctx context.Context, n *nodes.Node) (sqlcluster.Role, error) {
	c, err := s.withoutDatabase().connect(ctx, n)
	if err != nil {
		return sqlcluster.Role{}, err
	}
	defer func() { _ = c.Close() }()
	return c.role(ctx)
}

func (c conn) role(ctx context.Context) (sqlcluster.Role, error) {
	if component, err := c.galeraComponent(ctx); err != nil || component != "" {
		return sqlcluster.Role{Peers: component}, err
	}
	variables, err := c.show(ctx, "VARIABLES", "version", "read_only", "server_uuid", groupName)
	if err != nil {
		return sqlcluster.Role{}, err
	}
	if variables[groupName] != "" {
		return c.groupRole(ctx, variables)
	}

	// A replica need not be read-only, and root can write even if it is, so the source decides.
	channel, err := c.channel(ctx, variables["version"])
	source := cmp.Or(channel["source_host"], channel["master_host"])
	return sqlcluster.Role{IsReadOnly: isReadOnly(variables), Source: source}, err
}

// isReadOnly allows for MariaDB 12, whose read_only has more values than ON and OFF.
func isReadOnly(variables namedValues) bool {
	return !slices.Contains([]string{"", "OFF", "0"}, variables["read_only"])
}

// channel returns the status of the server's asynchronous replication, or nil.
func (c conn) channel(ctx context.Context, version string) (namedValues, error) {
	statements := []string{"SHOW REPLICA STATUS", "SHOW SLAVE STATUS"} // MySQL 8.4 has only the first, and 5.7 only the second
	if name, _ := parseVersion(version); name == mariadbName {
		statements = []string{"SHOW ALL SLAVES STATUS"} // includes named connections
	}
	for _, statement := range statements {
		channels, err := c.records(ctx, statement)
		if err != nil {
			return nil, err
		}
		if len(channels) > 0 {
			return channels[0], nil
		}
	}
	return nil, nil
}

// lag describes a replica only if its replication has stopped or is rejected, so that its position cannot change. Any other pause
// is inconclusive: by default, a replica tries to reconnect only once a minute.
func (s server) lag(ctx context.Context, n *nodes.Node) (catchup.Lag, bool) {
	c, err := s.withoutDatabase().connect(ctx, n)
	if err != nil {
		return catchup.Lag{}, false
	}
	defer func() { _ = c.Close() }()

	variables, err := c.show(ctx, "VARIABLES", "version")
	if err != nil {
		return catchup.Lag{}, false
	}
	channel, err := c.channel(ctx, variables["version"])
	lag, isBroken := lagOf(channel)
	lag.Node = n.Name()
	return lag, err == nil && isBroken
}

// lagOf says which thread of a replication channel cannot proceed, and why.
func lagOf(channel namedValues) (lag catchup.Lag, isBroken bool) {
	for _, thread := range []string{"io", "sql"} {
		if cmp.Or(channel["replica_"+thread+"_running"], channel["slave_"+thread+"_running"]) == "No" {
			lag.Fatal = channel["last_"+thread+"_error"]
			cause := cmp.Or(lag.Fatal, "no error is recorded")
			lag.Detail = fmt.Sprintf("its replication's %s thread has stopped (%s)", strings.ToUpper(thread), cause)
			return lag, true
		}
	}

	code, _ := strconv.ParseUint(channel["last_io_errno"], 10, 16) // 0 means no error
	if slices.Contains(deniedCodes, uint16(code)) {
		return catchup.Lag{Detail: "its primary rejects it (" + channel["last_io_error"] + ")"}, true
	}
	return lag, false
}

// groupName is the variable that is set on a member of Group Replication.
const groupName = "group_replication_group_name"

// groupRole returns the role of a member of Group Replication. If the login may not see the members, read_only marks the secondaries.
func (c conn) groupRole(ctx context.Context, variables namedValues) (sqlcluster.Role, error) {
	members, err := c.records(ctx, "SELECT * FROM performance_schema.replication_group_members")
	if err != nil {
		return sqlcluster.Role{}, err
	}

	var ids []string
	var primary string
	for _, member := range members {
		state := member["member_state"]
		isSelf := member["member_id"] == variables["server_uuid"] || len(members) == 1 // the id is empty until it first joins
		if isSelf && state != "ONLINE" {
			return sqlcluster.Role{}, fmt.Errorf("its state in Group Replication is %s", state)
		}
		if !isSelf && member["member_role"] == "PRIMARY" {
			primary = member["member_host"]
		}
		ids = append(ids, member["member_id"])
	}

	if isReadOnly(variables) {
		return sqlcluster.Role{IsReadOnly: true, Source: primary}, nil
	}
	slices.Sort(ids)
	return sqlcluster.Role{Peers: strings.Join(ids, " ")}, nil
}
