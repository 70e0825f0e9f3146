package redis_test

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program"
	"github.com/capsize-dev/capsize/targets/redis"
)

const (
	tlsPort  = 7001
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

// startWithTLS starts three unrelated servers.
func startWithTLS(t *testing.T) harness.Cluster {
	nativetest.Need(testtier.System(t), "redis-server")
	certificate := writeCertificate(t)
	target, err := program.Target(plans.Plan{
		Speaks: "redis", Port: tlsPort, Login: ":" + password, TLS: []string{"ca=" + certificate},
		Run: append(strings.Fields("redis-server --port 0 --tls-port 7001 --tls-replication yes --tls-auth-clients no"),
			"--repl-diskless-sync-delay", "0", "--dir", "{data}", "--requirepass", password, "--masterauth", password,
			"--tls-cert-file", certificate, "--tls-key-file", certificate, "--tls-ca-cert-file", certificate),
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

func replicaOf(t *testing.T, n *nodes.Node, source ...any) {
	t.Helper()
	conn := resp.NewConn(n.SecurePort(tlsPort), password)
	defer func() { _ = conn.Close() }()
	if _, err := conn.Do(t.Context(), "REPLICAOF", source...); err != nil {
		t.Fatal(err)
	}
}

func TestAFailoverWithALoginAndTLS(t *testing.T) {
	t.Parallel()
	cluster := startWithTLS(t)
	members := cluster.Nodes()[0].(*nodes.Node).Cluster().Members()
	n1, n2, n3 := members[0], members[1], members[2]
	ctx := containerstest.Within(t, time.Minute)
	recovered := cluster.(harness.Recoverer).Recovered
	testExamine(t, n1)
	if err := recovered(ctx); err != nil {
		t.Fatalf("unrelated servers: %v", err)
	}

	replicaOf(t, n2, "n1", tlsPort)
	replicaOf(t, n3, n1.IP().String(), tlsPort)
	for _, n := range []*nodes.Node{n2, n3} {
		awaitWrite(t, n, n1, "before-"+n.Name())
	}
	if err := recovered(ctx); err != nil {
		t.Fatalf("two replicas: %v", err)
	}

	replicaOf(t, n2, "NO", "ONE")
	if err := recovered(containerstest.Within(t, 2*time.Second)); err == nil || !strings.Contains(err.Error(), "n1 and n2 both claim") {
		t.Fatalf("before the old primary is demoted: %v", err)
	}

	replicaOf(t, n1, "n2", tlsPort)
	awaitWrite(t, n3, n2, "after") // n3 still follows n1
	if err := recovered(ctx); err != nil {
		t.Fatalf("after the demotion: %v", err)
	}
}

// awaitWrite waits until a write by a client of one node reaches the primary.
func awaitWrite(t *testing.T, n, primary *nodes.Node, key string) {
	t.Helper()
	reader := resp.NewConn(primary.SecurePort(tlsPort), password)
	defer func() { _ = reader.Close() }()
	containerstest.Eventually(t, func(ctx context.Context) error {
		writer, err := n.Dial(ctx) // the router ends all connections when it learns of the new primary
		if err != nil {
			return err
		}
		defer func() { _ = writer.Close() }()
		if _, err := writer.(*redis.Client).Write(ctx, key, 1); err != nil {
			return err
		}
		_, err = reader.Do(ctx, "RENAME", "register:"+key, "seen") // fails if the key is missing
		return err
	})
}

func testExamine(t *testing.T, n *nodes.Node) {
	examine := redis.Protocol().Family.Examine
	server := product.Server{
		Launch: product.Launch{ReadFile: func(string) string { return "" }},
		Login:  product.Login{Password: password}, Port: tlsPort, TLS: n.TLS(), Dial: n.DialPort,
	}
	facts, err := examine(t.Context(), server)
	if err != nil || facts.Name != "Redis" || facts.Version == "" || !slices.ContainsFunc(facts.Data, filepath.IsAbs) {
		t.Errorf("got %+v, %v", facts, err)
	}

	server.Login.Password = "wrong"
	if _, err := examine(t.Context(), server); err == nil || !strings.Contains(err.Error(), "WRONGPASS") {
		t.Errorf("with a wrong password: %v", err)
	}
}
