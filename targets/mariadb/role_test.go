package mariadb

import (
	"context"
	"database/sql/driver"
	"io"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/capsize-dev/capsize/internal/datastore/sqlcluster"
)

// scripted is a connection that responds by the beginning of a statement, with an error or a table. The table has semicolons between
// its rows, of which the first names the columns. Any other statement is a syntax error.
type scripted struct {
	driver.Conn
	responses map[string]any
}

func (s scripted) QueryContext(_ context.Context, statement string, _ []driver.NamedValue) (driver.Rows, error) {
	for beginning, response := range s.responses {
		if !strings.HasPrefix(statement, beginning) {
			continue
		}
		if err, isError := response.(error); isError {
			return nil, err
		}
		lines := strings.Split(response.(string), ";")
		return &scriptedRows{strings.Fields(lines[0]), lines[1:]}, nil
	}
	return nil, &mysql.MySQLError{Number: 1064}
}

type scriptedRows struct{ columns, lines []string }

func (r *scriptedRows) Columns() []string { return r.columns }
func (r *scriptedRows) Close() error      { return nil }

func (r *scriptedRows) Next(values []driver.Value) error {
	if len(r.lines) == 0 {
		return io.EOF
	}
	for i, cell := range strings.Fields(r.lines[0]) {
		values[i] = cell
	}
	r.lines = r.lines[1:]
	return nil
}

func TestRolesOfCompatibleServers(t *testing.T) {
	const (
		status    = "SHOW GLOBAL STATUS"
		variables = "SHOW GLOBAL VARIABLES"
		members   = "SELECT * FROM performance_schema"
		pairs     = "Variable_name Value;"
		inGroup   = pairs + groupName + " g; server_uuid b; read_only "
		group     = "MEMBER_ID MEMBER_HOST MEMBER_STATE MEMBER_ROLE; a one ONLINE PRIMARY; b two "
	)
	for name, c := range map[string]struct {
		responses map[string]any
		want      sqlcluster.Role
		fails     bool
	}{
		"TiDB": {responses: map[string]any{variables: pairs + "version 8.0.11-TiDB-v8.5.0; read_only OFF"}},
		"Galera": {
			responses: map[string]any{status: pairs + "wsrep_provider_name Galera; wsrep_cluster_state_uuid u; wsrep_cluster_conf_id 3"},
			want:      sqlcluster.Role{Peers: "u/3"},
		},
		"a replica of MySQL 8.4": {
			responses: map[string]any{variables: pairs + "read_only ON", "SHOW REPLICA": "Source_Host; one"},
			want:      sqlcluster.Role{IsReadOnly: true, Source: "one"},
		},
		"a writable replica of 5.7": {responses: map[string]any{"SHOW SLAVE": "Master_Host; one"}, want: sqlcluster.Role{Source: "one"}},
		"a login without privileges": {
			responses: map[string]any{variables: pairs + "read_only ON", "SHOW REPLICA": &mysql.MySQLError{Number: operationDenied}},
			want:      sqlcluster.Role{IsReadOnly: true},
		},
		"a broken connection": {responses: map[string]any{"SHOW REPLICA": mysql.ErrInvalidConn}, fails: true},
		"a secondary in a group": {
			responses: map[string]any{variables: inGroup + "ON", members: group + "ONLINE SECONDARY"},
			want:      sqlcluster.Role{IsReadOnly: true, Source: "one"},
		},
		"one of several primaries": {
			responses: map[string]any{variables: inGroup + "OFF", members: group + "ONLINE PRIMARY"},
			want:      sqlcluster.Role{Peers: "a b"},
		},
		"a member that is offline": {responses: map[string]any{variables: inGroup + "OFF", members: "MEMBER_STATE; OFFLINE"}, fails: true},
	} {
		got, err := conn{scripted{responses: c.responses}}.role(t.Context())
		if got != c.want || (err != nil) != c.fails {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, c.want)
		}
	}
}

func TestOnlyBrokenReplicationIsALag(t *testing.T) {
	for want, channel := range map[string]namedValues{
		"":                                {"slave_io_running": "Connecting", "slave_sql_running": "Yes", "last_io_errno": "2003"},
		"its primary rejects it (denied)": {"slave_io_running": "Connecting", "last_io_errno": "1045", "last_io_error": "denied"},
		"its replication's IO thread has stopped (fatal error 1236)":      {"slave_io_running": "No", "last_io_error": "fatal error 1236"},
		"its replication's SQL thread has stopped (no error is recorded)": {"replica_io_running": "Yes", "replica_sql_running": "No"},
	} {
		got, isBroken := lagOf(channel)
		if got.Detail != want || isBroken != (want != "") || (got.Fatal != "") != strings.Contains(want, "fatal") {
			t.Errorf("got %#v, want %q", got, want)
		}
	}
}
