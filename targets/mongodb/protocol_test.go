package mongodb

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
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

// standalone returns one server with TLS, whose image's entrypoint gets some variables.
func standalone(access nodes.Access, added map[string]string) securedtest.Servers {
	env := map[string]string{tunablesVariable: withoutCPUCaches}
	maps.Copy(env, added)
	return securedtest.Servers{
		Protocol: Protocol(), Access: access, Image: image, Nodes: 1,
		Process: func(nodes.Member) nodes.Process {
			return nodes.Process{Name: "mongod", Env: env, Files: map[string]string{}, Args: []string{
				"--port", fmt.Sprint(access.Port), "--tlsMode", "requireTLS", "--tlsCertificateKeyFile", securedtest.PEMFile,
				"--tlsCAFile", securedtest.PEMFile, "--tlsAllowConnectionsWithoutCertificates",
			}}
		},
	}
}

func TestProtocolWithALoginAndTLS(t *testing.T) {
	servers := standalone(nodes.Access{Port: 27999, User: "app", Password: "secret"},
		map[string]string{"MONGO_INITDB_ROOT_USERNAME": "app", "MONGO_INITDB_ROOT_PASSWORD": "secret"})
	cluster, err := servers.Start(t)
	if err != nil {
		t.Fatal(err)
	}
	wantCounter(t, containerstest.Dial[*Client](t, cluster.Nodes()[0]))

	if facts, err := servers.Examine(t, cluster, product.Login{}); facts.Version == "" || err != nil {
		t.Errorf("got %+v, %v", facts, err)
	}
	if _, err := servers.Examine(t, cluster, product.Login{User: "app", Password: "wrong"}); !isRejection(err) {
		t.Errorf("a wrong password: got %v, want a rejection", err)
	}
}

func TestALoginIsNotSentToAServerWithoutUsers(t *testing.T) {
	cluster, err := standalone(nodes.Access{Port: port, User: "app", Password: "secret"}, nil).Start(t)
	if err != nil {
		t.Fatal(err)
	}
	wantCounter(t, containerstest.Dial[*Client](t, cluster.Nodes()[0]))
}

func TestAMisspelledSettingIsRefused(t *testing.T) {
	target := Targets()[0].(containers.Target)
	containerstest.Need(testtier.System(t), target)
	target.Spec.Options = record.Options{"settings.electionTimeoutMilis": "1"}
	cluster, err := target.Start(containerstest.Within(t, 2*time.Minute), harness.Env{Nodes: 1, Run: "test"})
	if err == nil {
		_ = cluster.Stop(t.Context())
	}
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "electionTimeoutMilis") {
		t.Errorf("got %v", err)
	}
}

func wantCounter(t *testing.T, c *Client) {
	t.Helper()
	ctx := containerstest.Within(t, time.Minute)
	for _, delta := range []int64{3, 4} {
		if _, err := c.Increment(ctx, "k", delta); err != nil {
			t.Fatal(err)
		}
	}
	if value, _, err := c.Counter(ctx, "k"); value != 7 || err != nil {
		t.Errorf("read %d, %v; want 7", value, err)
	}
}

func TestAStandaloneServerIsRefusedForTransactions(t *testing.T) {
	servers := standalone(nodes.Access{Port: port}, nil)
	servers.Workload = workloads.Bank()
	if _, err := servers.Start(t); !strings.Contains(fmt.Sprint(err), "needs transactions") {
		t.Errorf("got %v", err)
	}
}
