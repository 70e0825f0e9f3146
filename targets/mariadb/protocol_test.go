package mariadb

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestMain(m *testing.M) {
	local.Main(containers.Services())
	os.Exit(m.Run())
}

// startForeign runs a primary on n2, and replicas of it on the other nodes. The user app needs TLS, for which the server creates a
// certificate. It may ask about the replication only on n3, which is not read-only.
const startForeign = `cd /tmp
echo "SET sql_log_bin = 0;
CREATE USER app IDENTIFIED BY 'secret' REQUIRE SSL;
GRANT ALL ON capsize.* TO app;
CREATE USER copier IDENTIFIED BY 'other';
GRANT REPLICATION SLAVE ON *.* TO copier;" >init.sql
[ "$0" = n2 ] || echo "CHANGE MASTER TO MASTER_HOST = 'n2', MASTER_PORT = 3307, MASTER_USER = 'copier', MASTER_PASSWORD = 'other',
MASTER_CONNECT_RETRY = 1;
START SLAVE;" >>init.sql
[ "$0" != n3 ] || echo "GRANT SLAVE MONITOR ON *.* TO app;" >>init.sql
[ "$0" != n1 ] || echo "SET GLOBAL read_only = ON;" >>init.sql
mariadb-install-db --no-defaults --datadir=/tmp/db --skip-test-db --skip-name-resolve "$@" >/dev/null
exec mariadbd --no-defaults --datadir=/tmp/db --socket=/tmp/socket --port=3307 --skip-name-resolve --init-file=/tmp/init.sql \
	--log-bin=bin --server-id="${0#n}" "$@"`

func TestProtocolOnAForeignCluster(t *testing.T) {
	access := nodes.Access{Port: 3307, User: "app", Password: "secret"}
	foreign := Protocol().Spec(access)
	foreign.Image = image
	foreign.Ports = []int{access.Port}
	foreign.Data = "/data"
	foreign.TLS = &tls.Config{InsecureSkipVerify: true}
	foreign.Processes = func(m nodes.Member) []nodes.Process {
		command := append([]string{"sh", "-ec", startForeign, m.Name, "--debug-no-sync"}, flags(sizePresets)...)
		return []nodes.Process{{Name: "mariadb", User: "mysql", Command: command}}
	}
	target := containers.Target{Title: "foreign", Spec: foreign}
	containerstest.Need(testtier.System(t), target)
	cluster := containerstest.Start(t, target)
	ctx := containerstest.Within(t, time.Minute)
	replica := cluster.Nodes()[0].(*nodes.Node)

	if leader, _ := containerstest.Leader(t, cluster); leader.Name() != "n2" {
		t.Errorf("the leader is %s, want n2", leader.Name())
	}
	for _, n := range cluster.Nodes() {
		if _, err := containerstest.Dial[*sqlclient.Client](t, n).Increment(ctx, "x", 1); err != nil {
			t.Fatal(err)
		}
	}
	if err := cluster.(harness.Recoverer).Recovered(ctx); err != nil {
		t.Fatal(err)
	}
	access.Database = "capsize"
	if count, err := (server{access}).ask(ctx, replica, "SELECT n FROM capsize_objects WHERE k = 'x'"); err != nil || count != "3" {
		t.Errorf("the replica has %q, %v; want 3", count, err)
	}

	examined := product.Server{Launch: launch(""), Port: access.Port, TLS: replica.TLS(), Dial: replica.DialPort}
	examined.Login = product.Login{User: "app", Password: "secret"}
	if facts, err := examine(ctx, examined); err != nil || facts.Name != "MariaDB" || !slices.Equal(facts.Data, []string{"/tmp/db"}) {
		t.Errorf("got %+v, %v", facts, err)
	}
	examined.Login.Password = "wrong"
	if _, err := examine(ctx, examined); err == nil || !strings.Contains(err.Error(), "Access denied for user 'app'") {
		t.Errorf("a wrong password gives %v", err)
	}

	// A missing table stops the replication for good.
	if _, err := (server{access}).ask(ctx, replica.Cluster().Node("n3"), "DROP TABLE capsize_queues"); err != nil {
		t.Fatal(err)
	}
	if _, err := containerstest.Dial[*sqlclient.Client](t, replica).Enqueue(ctx, "q", 1); err != nil {
		t.Fatal(err)
	}
	containerstest.Eventually(t, func(context.Context) error {
		var lag catchup.Lag
		err := foreign.Current(containerstest.Within(t, time.Second), replica.Cluster())
		if !errors.As(err, &lag) || lag.Node != "n3" || !strings.Contains(lag.Detail, "SQL thread has stopped") {
			return fmt.Errorf("got %v, want the stopped replication of n3", err)
		}
		return nil
	})
}
