package postgres

import (
	"context"
	"crypto/tls"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// startForeign runs a standby of n2 on n1, and unrelated primaries on the other nodes. The user app needs TLS, and is no superuser.
const startForeign = `cd /tmp
if [ "$0" = n1 ]; then
	until pg_basebackup -D pg -h n2 -p 6543 -R -c fast --no-sync; do sleep 0.1; done
else
	initdb -D pg --locale=C --wal-segsize=1 --no-sync
	openssl req -x509 -newkey ed25519 -nodes -subj /CN=pg -keyout pg/server.key -out pg/server.crt
	printf 'hostssl all app all scram-sha-256\nhostssl all postgres all trust\nhost replication all all trust\n' >pg/pg_hba.conf
	printf "CREATE USER app PASSWORD 'secret'\nGRANT CREATE ON SCHEMA public TO app\n" | postgres --single -F -D pg postgres
fi
exec postgres -D pg -h 0.0.0.0 -p 6543 -k /tmp -F -c ssl=on`

func TestProtocolOnAForeignCluster(t *testing.T) {
	access := nodes.Access{Port: 6543, User: "app", Password: "secret"}
	spec := Protocol().Spec(access)
	spec.Image = image
	spec.Ports = []int{access.Port}
	spec.Data = "/data"
	spec.TLS = &tls.Config{InsecureSkipVerify: true}
	spec.Processes = func(m nodes.Member) []nodes.Process {
		return []nodes.Process{{Name: "postgres", User: "postgres", Command: []string{"sh", "-ec", startForeign, m.Name}}}
	}
	target := containers.Target{Title: "foreign", Spec: spec}
	containerstest.Need(testtier.System(t), target)
	cluster := containerstest.Start(t, target)
	ctx := containerstest.Within(t, time.Minute)
	standby := cluster.Nodes()[0].(*nodes.Node)
	superuser := withDefaults(nodes.Access{Port: access.Port, User: "postgres"})
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	must(containerstest.Dial[*client](t, standby).Write(ctx, "x", 1))
	must(nil, spec.Form(ctx, standby.Cluster()))
	must(nil, cluster.(harness.Recoverer).Recovered(ctx))
	for i, isShared := range []bool{true, true, false} {
		if _, found, _, err := containerstest.Dial[*client](t, cluster.Nodes()[i]).Read(ctx, "x"); err != nil || found != isShared {
			t.Errorf("n%d: found is %t, with error %v", i+1, found, err)
		}
	}

	distributed := &distributedClient{client: containerstest.Dial[*client](t, standby)}
	must(distributed.Enqueue(ctx, "q", 8))
	must(distributed.Enqueue(ctx, "q", 7))
	if value, _, _, err := distributed.Dequeue(ctx, "q"); err != nil || value != 8 {
		t.Errorf("dequeued %d, %v; want 8", value, err)
	}

	examined := product.Server{Launch: launch(""), Port: access.Port, TLS: standby.TLS(), Dial: standby.DialPort}
	examined.Login = product.Login{User: "postgres"}
	if facts, err := examine(ctx, examined); err != nil || facts.Name != "PostgreSQL" || !slices.Equal(facts.Data, []string{"/tmp/pg"}) {
		t.Errorf("got %+v, %v", facts, err)
	}
	examined.Login = product.Login{User: "app", Password: "wrong"}
	if _, err := examine(ctx, examined); err == nil || !strings.Contains(err.Error(), "password authentication failed") {
		t.Errorf("a wrong password gives %v", err)
	}

	expectBehind := func(want string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if err := spec.Current(ctx, standby.Cluster()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	admin, err := connect(ctx, standby.Port(access.Port), superuser, standby.TLS())
	must(nil, err)
	defer func() { _ = admin.Close() }()
	must(admin.Query(ctx, "SELECT pg_wal_replay_pause()"))
	expectBehind("n1 has not caught up with n2: it has replayed the WAL only up to 0/")
	must(admin.Query(ctx, "SELECT pg_promote()"))
	expectBehind("the cluster has split")
}
