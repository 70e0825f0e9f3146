package etcd_test

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/logrecord"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/etcd"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program"
)

const (
	tlsPort  = 12379
	password = "open-sesame"
)

// writeCertificate writes a self-signed certificate and its key into one file.
func writeCertificate(t *testing.T) (path string) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}

	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	text = append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	path = filepath.Join(t.TempDir(), "server.pem")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// startWithTLS starts three members without authentication. Neither their names nor their URLs are spelled like those of the nodes.
func startWithTLS(t *testing.T) harness.Cluster {
	nativetest.Need(testtier.System(t), "etcd")
	certificate := writeCertificate(t)
	flags := "--name member-{name} --data-dir {data}/etcd --bcrypt-cost 4 " +
		"--listen-client-urls https://0.0.0.0:12379 --advertise-client-urls https://localhost:12379 " +
		"--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://N{number}:2380 " +
		"--initial-cluster member-n1=http://N1:2380,member-n2=http://N2:2380,member-n3=http://N3:2380"
	target, err := program.Target(plans.Plan{
		Speaks: "etcd", Port: tlsPort, Login: ":" + password, TLS: []string{"ca=" + certificate},
		Run: append([]string{"etcd", "--cert-file", certificate, "--key-file", certificate}, strings.Fields(flags)...),
	})
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := target.Start(containerstest.Within(t, time.Minute), harness.Env{Nodes: 3})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
	return cluster
}

func enableAuthentication(ctx context.Context, t *testing.T, n *nodes.Node) {
	dial := func(ctx context.Context, _ string) (net.Conn, error) { return n.SecurePort(tlsPort, "h2")(ctx) }
	admin, err := clientv3.New(clientv3.Config{
		Endpoints: []string{"http://node"}, Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(dial), grpc.WithNoProxy()},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = admin.Close() }()

	_, addErr := admin.UserAdd(ctx, "root", password)
	_, grantErr := admin.UserGrantRole(ctx, "root", "root")
	_, enableErr := admin.AuthEnable(ctx)
	if err := errors.Join(addErr, grantErr, enableErr); err != nil {
		t.Fatal(err)
	}
}

func TestARestartWithALoginAndTLS(t *testing.T) {
	t.Parallel()
	cluster := startWithTLS(t)
	ctx := containerstest.Within(t, time.Minute)
	if _, hasLeaders := cluster.(harness.Leaders); !hasLeaders {
		t.Fatal("no leader was found")
	}
	_, followers := containerstest.Leader(t, cluster)
	n := followers[0].(*nodes.Node)
	client := containerstest.Dial[*etcd.Client](t, n)

	enableAuthentication(ctx, t, n)
	if _, err := client.Write(ctx, "k", 1); !errors.Is(err, harness.ErrNotApplied) {
		t.Fatalf("the first write after authentication was enabled: %v", err)
	}
	if _, err := client.Write(ctx, "k", 2); err != nil {
		t.Fatalf("the second write: %v", err)
	}
	testExamine(ctx, t, n)
	testPrefix(ctx, t, n, client)

	if err := errors.Join(n.Kill(ctx), n.Restart(ctx), cluster.(harness.Recoverer).Recovered(ctx)); err != nil {
		t.Fatal(err)
	}
	containerstest.Eventually(t, func(ctx context.Context) error {
		_, err := client.CompareAndSet(ctx, "k", 2, 2)
		return err
	})
	if _, err := client.Subscribe(ctx, "log", 1); err != nil {
		t.Errorf("a watch: %v", err)
	}
}

func testExamine(ctx context.Context, t *testing.T, n *nodes.Node) {
	examine := etcd.Protocol().Family.Examine
	server := product.Server{Login: product.Login{Password: password}, Port: tlsPort, TLS: n.TLS(), Dial: n.DialPort}
	if facts, err := examine(ctx, server); err != nil || facts.Name != "etcd" || !strings.HasPrefix(facts.Version, "3.") {
		t.Errorf("got %+v, %v", facts, err)
	}

	server.Login.Password = "wrong"
	if _, err := examine(ctx, server); err == nil || !strings.Contains(err.Error(), "invalid user ID or password") {
		t.Errorf("with a wrong password: %v", err)
	}
}

// testPrefix needs the key "k" to exist.
func testPrefix(ctx context.Context, t *testing.T, n *nodes.Node, plain *etcd.Client) {
	dialed, err := etcd.Protocol().Spec(nodes.Access{Password: password, Prefix: "own-"}).Dial(ctx, n)
	if err != nil {
		t.Fatal(err)
	}
	own := dialed.(*etcd.Client)
	defer func() { _ = own.Close() }()

	if _, found, _, err := own.Read(ctx, "k"); found || err != nil {
		t.Errorf("the application's key: found is %t, error %v", found, err)
	}
	if err := own.Transfer(ctx, 0, 1, 3); err != nil {
		t.Fatal(err)
	}
	for client, want := range map[*etcd.Client]int64{own: 7, plain: 10} {
		if balances, err := client.Balances(ctx); err != nil || balances[0][1] != want {
			t.Errorf("got %v, %v; want a first balance of %d", balances, err, want)
		}
	}

	_, plainErr := plain.AppendRecord(ctx, "events", 4)
	_, ownErr := own.AppendRecord(ctx, "events", 5)
	_, watchErr := own.Subscribe(ctx, "events", 1)
	if err := errors.Join(plainErr, ownErr, watchErr); err != nil {
		t.Fatal(err)
	}
	containerstest.Eventually(t, func(ctx context.Context) error {
		records, err := own.Poll(ctx, 10)
		records = slices.DeleteFunc(records, func(r [2]int64) bool { return r[1] == logrecord.Progress })
		if len(records) != 1 || records[0][1] != 5 {
			return fmt.Errorf("the watch returned %v, %v", records, err)
		}
		return nil
	})
}
