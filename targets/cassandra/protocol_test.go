package cassandra

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/workloads"
)

func TestMain(m *testing.M) {
	local.Main(containers.Services()) // cleans up after tests that are killed
	os.Exit(m.Run())
}

const securedConfig = `authenticator: PasswordAuthenticator
native_transport_port: 9142
client_encryption_options:
  enabled: true
  optional: false
  ssl_context_factory: {class_name: org.apache.cassandra.security.PEMBasedSslContextFactory}
  keystore: ` + securedtest.PEMFile + "\n"

func TestProtocolWithALoginAndTLS(t *testing.T) {
	servers := securedtest.Servers{
		Protocol: Protocol(), Access: nodes.Access{Port: 9142, Database: "Shop"}, Image: image, Nodes: 1, Workload: workloads.Counter(),
		Process: func(m nodes.Member) nodes.Process {
			server := processes(m, nil)[0]
			server.Files[configFile] += securedConfig
			server.Env["JVM_EXTRA_OPTS"] += " -Dcassandra.superuser_setup_delay_ms=1000"
			return server
		},
	}
	cluster, err := servers.Start(t)
	if err != nil {
		t.Fatal(err)
	}

	c := containerstest.Dial[counterClient](t, cluster.Nodes()[0])
	if _, err := c.Increment(t.Context(), "k", 7); err != nil {
		t.Fatal(err)
	}
	if value, _, err := c.Counter(t.Context(), "k"); value != 7 || err != nil {
		t.Errorf("got %d, %v, want 7", value, err)
	}

	if facts, err := servers.Examine(t, cluster, product.Login{}); facts.Version == "" || len(facts.Data) != 3 || err != nil {
		t.Errorf("got %+v, %v", facts, err)
	}
	if _, err := servers.Examine(t, cluster, product.Login{Password: "wrong"}); !family().IsRejection(err) {
		t.Errorf("a wrong password: got %v, want a rejection", err)
	}
}
