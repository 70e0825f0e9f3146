package postgres

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// launch returns a launch with a command and NAME=VALUE pairs, which mounts a secret and a configuration for Patroni.
func launch(command string, variables ...string) product.Launch {
	files := map[string]string{
		"/secret":      "filed\n",
		"/patroni.yml": "postgresql: {data_dir: /pg, authentication: {superuser: {username: boss, password: 123}}}",
	}
	env := map[string]string{}
	for _, pair := range variables {
		name, value, _ := strings.Cut(pair, "=")
		env[name] = value
	}
	return product.Launch{Env: env, Args: strings.Fields(command), ReadFile: func(path string) string { return files[path] }}
}

func TestLogin(t *testing.T) {
	for want, l := range map[string]product.Launch{
		"postgres:/":                 launch("postgres"),
		"shop:filed/orders":          launch("postgres", "POSTGRES_USER=shop", "POSTGRES_PASSWORD_FILE=/secret", "POSTGRES_DB=orders"),
		"app:own/db":                 launch("run.sh", "POSTGRESQL_USERNAME=app", "POSTGRESQL_PASSWORD=own", "POSTGRESQL_DATABASE=db"),
		"postgres:super/":            launch("run.sh", "POSTGRESQL_USERNAME=app", "POSTGRESQL_POSTGRES_PASSWORD=super"),
		"boss:123/":                  launch("patroni /patroni.yml", "POSTGRES_PASSWORD=ignored"),
		"boss:variable/":             launch("patroni /patroni.yml", "PATRONI_SUPERUSER_PASSWORD=variable"),
		"postgres:zalando/":          launch("/launch.sh init", "PGROOT=/home/postgres/pgdata/pgroot"),
		"postgres:spilo/":            launch("/launch.sh init", "PGROOT=/home/postgres/pgdata/pgroot", "PGPASSWORD_SUPERUSER=spilo"),
		"root:/defaultdb":            launch("/cockroach/cockroach.sh start --insecure"),
		"yugabyte:yugabyte/yugabyte": launch("bin/yugabyted start"),
	} {
		if got := login(l); got.User+":"+got.Password+"/"+got.Database != want {
			t.Errorf("got %+v, want %s", got, want)
		}
	}
}

// listenAs starts a server that responds to version() with a text, and to any other statement with no rows.
func listenAs(t *testing.T, version string) net.Listener {
	return containerstest.Listen(t, func(client net.Conn) {
		defer func() { _ = client.Close() }()
		server := pgproto3.NewBackend(client, client)
		_, _ = server.ReceiveStartupMessage()
		server.Send(&pgproto3.AuthenticationOk{})
		for {
			server.Send(&pgproto3.ReadyForQuery{TxStatus: 'I'})
			_ = server.Flush()
			message, _ := server.Receive()
			query, isQuery := message.(*pgproto3.Query)
			if !isQuery {
				return
			}
			server.Send(&pgproto3.RowDescription{Fields: []pgproto3.FieldDescription{{Name: []byte("value")}}})
			if query.String == "SELECT version()" {
				server.Send(&pgproto3.DataRow{Values: [][]byte{[]byte(version)}})
			}
			server.Send(&pgproto3.CommandComplete{CommandTag: []byte("SELECT")})
		}
	})
}

func TestExamineTellsTheProductsApart(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		bodies := map[string]string{"/patroni": `{"patroni": {"version": "4.0.7"}}`, "/config": `{"ttl": 40, "loop_wait": 5}`}
		_, _ = io.WriteString(w, bodies[r.URL.Path])
	}))
	defer api.Close()

	for _, c := range []struct {
		version string
		launch  product.Launch
		ports   []int
		want    product.Facts
	}{
		{"PostgreSQL 17.2 on x86_64", launch("postgres", "PGDATA=/data/"), nil,
			product.Facts{Name: "PostgreSQL", Version: "17.2", Data: []string{"/data"}}},
		{"PostgreSQL 16.1", launch("patroni /patroni.yml", "PGDATA=/ignored"), []int{port, patroniPort},
			product.Facts{Name: "PostgreSQL with Patroni", Version: "16.1", Data: []string{"/pg"}, Failover: 62 * time.Second}},
		{"CockroachDB CCL v24.3.1 (x86_64)", launch("cockroach start --store=attrs=ssd,path=n1"), nil,
			product.Facts{Name: "CockroachDB", Version: "24.3.1", Data: []string{"/cockroach/n1"}, Failover: cockroachFailover}},
		{"PostgreSQL 15.2-YB-2.25.0.0-b0 on x86_64", launch("yb-tserver --fs_data_dirs=/a,/b"), nil,
			product.Facts{Name: "YugabyteDB", Version: "2.25.0.0", Data: []string{"/a", "/b"}, Failover: yugabyteFailover}},
	} {
		listeners := map[int]net.Listener{port: listenAs(t, c.version), patroniPort: api.Listener}
		dial := func(_ context.Context, port int) (net.Conn, error) {
			return net.Dial("tcp", listeners[port].Addr().String())
		}
		got, err := examine(t.Context(), product.Server{Launch: c.launch, Port: port, Ports: c.ports, Dial: dial})
		if err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, %v; want %+v", c.version, got, err, c.want)
		}
	}
}

func TestErrorsOfCompatibleServers(t *testing.T) {
	for code, want := range map[string]error{
		"40001": harness.ErrAborted, "40P01": harness.ErrAborted, "40003": nil, "XX000": nil,
		"0A000": harness.ErrUnsupported, "42883": harness.ErrUnsupported, "42704": harness.ErrUnsupported,
	} {
		err := outcome(&pgconn.PgError{Code: code, Message: "the server's message"})
		isAborted := errors.Is(err, harness.ErrNotApplied)
		isUnsupported := errors.Is(err, harness.ErrUnsupported)
		if isAborted != (want == harness.ErrAborted) || isUnsupported != (want == harness.ErrUnsupported) ||
			!strings.Contains(err.Error(), "the server's message") {
			t.Errorf("%s: got %v, want %v", code, err, want)
		}
	}
}
