package zookeeper

import (
	"context"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

func TestLogin(t *testing.T) {
	env := map[string]string{"ZOO_CLIENT_PASSWORD_FILE": "/run/secrets/zk"}
	launch := securedtest.Launch(env, map[string]string{"/run/secrets/zk": "secret\n"})
	if got := login(launch); got != (product.Login{}) {
		t.Errorf("without a user: got %+v", got)
	}
	env["ZOO_CLIENT_USER"] = "app"
	if got := login(launch); got != (product.Login{User: "app", Password: "secret"}) {
		t.Errorf("got %+v", got)
	}
}

// respondingToConf returns a server that allows no other four-letter word.
func respondingToConf(t *testing.T, launch product.Launch, response string) product.Server {
	listener := containerstest.Listen(t, func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		word := make([]byte, 4)
		_, _ = io.ReadFull(conn, word)
		if string(word) == "conf" && response != "" {
			_, _ = io.WriteString(conn, response)
			return
		}
		_, _ = io.WriteString(conn, string(word)+" is not executed because it is not in the whitelist.\n")
	})
	dial := func(context.Context, int) (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) }
	return product.Server{Launch: launch, Dial: dial}
}

func TestExamine(t *testing.T) {
	official := map[string]string{"ZOO_DATA_DIR": "/data", "ZOO_DATA_LOG_DIR": "/datalog", "ZOO_TICK_TIME": "200", "ZOO_SYNC_LIMIT": "5"}
	mounted := map[string]string{"/conf/zoo.cfg": "# tickTime=1\ndataDir = /mounted\ntickTime=4000\n"}
	for name, c := range map[string]struct {
		env, files map[string]string
		conf       string
		data       []string
		failover   time.Duration
	}{
		"official": {official, nil, "", []string{"/data", "/datalog"}, 4 * time.Second},
		"mounted":  {official, mounted, "", []string{"/mounted"}, 30 * time.Second},
		"Bitnami":  {map[string]string{"BITNAMI_APP_NAME": "zookeeper"}, nil, "", []string{"/bitnami/zookeeper/data"}, 20 * time.Second},
		"reported": {official, nil, "dataDir=/a/version-2\ndataLogDir=/a/version-2\ntickTime=1000\n", []string{"/a"}, 15 * time.Second},
	} {
		facts, err := examine(t.Context(), respondingToConf(t, securedtest.Launch(c.env, c.files), c.conf))
		if err != nil || !slices.Equal(facts.Data, c.data) || facts.Failover != c.failover {
			t.Errorf("%s: got %+v, %v, want %q and %s", name, facts, err, c.data, c.failover)
		}
	}
}
