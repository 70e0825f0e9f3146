package zookeeper

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const securedConfig = `dataDir=/data/snapshots
dataLogDir=/data/log
tickTime=3000
admin.enableServer=false
4lw.commands.whitelist=conf
secureClientPort=2281
serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
ssl.clientAuth=none
ssl.keyStore.location=` + securedtest.PEMFile + `
ssl.trustStore.location=` + securedtest.PEMFile + `
enforce.auth.enabled=true
enforce.auth.schemes=digest
`

// nettyFlag adds the libraries that TLS needs, some of which are not on the class path of the stand-in image.
func nettyFlag() string {
	flag := " -Xbootclasspath/a"
	const parts = "buffer codec common handler resolver transport transport-native-epoll transport-native-unix-common"
	for part := range strings.FieldsSeq(parts) {
		flag += ":/usr/share/java/netty-" + part + ".jar"
	}
	return flag
}

func TestProtocolWithALoginAndTLS(t *testing.T) {
	t.Parallel()
	access := nodes.Access{Port: 2281, User: "app", Password: "secret", Database: "apps/shop", Prefix: "own-"}
	servers := securedtest.Servers{
		Protocol: Protocol(), Access: access, Image: image, Nodes: 1,
		Process: func(m nodes.Member) nodes.Process {
			server := processes(m)[0]
			server.Files = map[string]string{"/data/zoo.cfg": securedConfig}
			server.Env["SERVER_JVMFLAGS"] += nettyFlag()
			return server
		},
	}
	cluster, err := servers.Start(t)
	if err != nil {
		t.Fatal(err)
	}
	ctx := containerstest.Within(t, time.Minute)
	leader, _ := containerstest.Leader(t, cluster)

	c := containerstest.Dial[*Client](t, leader)
	if _, err := c.Write(ctx, "x", 7); err != nil {
		t.Fatal(err)
	}
	if found, err := c.get(ctx, "/apps/shop/own-register-x"); err != nil || string(found.bytes) != "7" {
		t.Errorf("the znode under the login's path has %q: %v", found.bytes, err)
	}
	if _, _, err := c.Lease(ctx, "l", time.Second); !errors.Is(err, harness.ErrNotApplied) || !strings.Contains(err.Error(), "grants 6s") {
		t.Errorf("a lease that is shorter than the server allows: %v", err)
	}
	if _, acquired, err := c.Lease(ctx, "l", 4*time.Second); !acquired {
		t.Errorf("a lease that the server allows: %v", err)
	}

	facts, err := servers.Examine(t, cluster, product.Login{})
	if err != nil || !strings.HasPrefix(facts.Version, "3.") || !slices.Equal(facts.Data, []string{"/data/snapshots", "/data/log"}) {
		t.Errorf("got %+v, %v", facts, err)
	}

	if _, err := c.session.conn.SetACL("/apps/shop", zk.DigestACL(zk.PermAll, "app", "secret"), -1); err != nil {
		t.Fatal(err)
	}
	if err := cluster.(harness.Recoverer).Recovered(ctx); err != nil {
		t.Errorf("the right password: %v", err)
	}
	access.Password = "wrong"
	err = Protocol().Spec(access).Ready(ctx, leader.(*nodes.Node))
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), zk.ErrNoAuth.Error()) {
		t.Errorf("a wrong password: %v", err)
	}
}
