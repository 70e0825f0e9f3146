package rabbitmq

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestMain(m *testing.M) {
	local.Main(containers.Services()) // cleans up after tests that are killed
	os.Exit(m.Run())
}

const securedConfig = `listeners.tcp = none
listeners.ssl.default = 5999
ssl_options.certfile = ` + securedtest.PEMFile + `
ssl_options.keyfile = ` + securedtest.PEMFile + `
default_user = app
default_pass = secret
default_vhost = shop
log.console = true
`

func TestProtocolWithALoginAndTLS(t *testing.T) {
	t.Parallel()
	servers := securedtest.Servers{
		Protocol: Protocol(), Access: nodes.Access{Port: 5999, User: "app", Password: "secret", Database: "shop", Prefix: "own-"},
		Image: layout().Image, Nodes: 1,
		Process: func(m nodes.Member) nodes.Process {
			server := processes(m)[0]
			server.Files["/data/rabbitmq.conf"] = securedConfig
			return server
		},
	}
	cluster, err := servers.Start(t)
	if err != nil {
		t.Fatal(err)
	}
	ctx := containerstest.Within(t, time.Minute)

	c := containerstest.Dial[*Client](t, cluster.Nodes()[0])
	if _, err := c.Enqueue(ctx, "q", 7); err != nil {
		t.Fatal(err)
	}
	application := &Client{dial: c.dial, login: c.login}
	defer func() { _ = application.Close() }()
	if _, found, _, err := application.Dequeue(ctx, "q"); found || err != nil {
		t.Errorf("the queue without the prefix: found is %t, error %v", found, err)
	}
	if value, _, _, err := c.Dequeue(ctx, "q"); value != 7 || err != nil {
		t.Errorf("dequeued %d, %v", value, err)
	}

	facts, err := servers.Examine(t, cluster, product.Login{})
	if err != nil || facts.Name != "RabbitMQ" || facts.Version == "" || !slices.Equal(facts.Data, []string{"/data"}) {
		t.Errorf("got %+v, %v", facts, err)
	}
	for message, login := range map[string]product.Login{
		"Login was refused":     {User: "app", Password: "wrong", Database: "shop"},
		"vhost other not found": {User: "app", Password: "secret", Database: "other"},
	} {
		if _, err := servers.Examine(t, cluster, login); !isAccessRefused(err) || !strings.Contains(fmt.Sprint(err), message) {
			t.Errorf("%+v: got %v, want the broker's message %q", login, err, message)
		}
	}
}
