package kafka

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/internal/datastore/product"
)

type variables = map[string]string

func launch(env, files variables, args ...string) product.Launch {
	return product.Launch{Env: env, Args: args, ReadFile: func(path string) string { return files[path] }}
}

func TestTheLoginIsFoundInTheConfiguration(t *testing.T) {
	const listener = "KAFKA_LISTENER_NAME_HOST_PLAIN_SASL_JAAS_CONFIG"
	const file = `Client { Module required username="zookeeper" password="z"; };
		KafkaServer { Module required user_shop="s"; };`
	for name, c := range map[string]struct {
		launch product.Launch
		want   product.Login
	}{
		"none":   {launch(nil, nil), product.Login{}},
		"a user": {launch(variables{listener: `Module required user_shop="s";`}, nil), product.Login{User: "shop", Password: "s"}},
		"the broker's own": {
			launch(variables{listener: `Module required user_shop="s" username="admin" password="a";`}, nil), product.Login{User: "admin", Password: "a"},
		},
		"a JAAS file": {
			launch(variables{"KAFKA_OPTS": "-Djava.security.auth.login.config=/jaas.conf -Dother"}, variables{"/jaas.conf": file}),
			product.Login{User: "shop", Password: "s"},
		},
		"Bitnami": {launch(variables{"KAFKA_CLIENT_USERS": "a,b", "KAFKA_CLIENT_PASSWORDS": "1,2"}, nil), product.Login{User: "a", Password: "1"}},
	} {
		if got := login(c.launch); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestAControllerIsAMonitorWithItsOwnDataAndTimeout(t *testing.T) {
	const file = "process.roles=controller\nbroker.session.timeout.ms = 20000\nlog.dirs=/a, /b/\n"
	for name, c := range map[string]struct {
		launch   product.Launch
		data     []string
		failover time.Duration
	}{
		"variables": {launch(variables{"KAFKA_PROCESS_ROLES": "controller"}, nil), []string{"/tmp/kafka-logs"}, 15 * time.Second},
		"Bitnami": {
			launch(variables{"BITNAMI_APP_NAME": "kafka", "KAFKA_CFG_PROCESS_ROLES": "controller", "KAFKA_CFG_METADATA_LOG_DIR": "/meta"}, nil),
			[]string{"/bitnami/kafka/data", "/meta"}, 15 * time.Second,
		},
		"a file": {launch(nil, variables{"/c.properties": file}, "sh", "-c", "start /c.properties"), []string{"/a", "/b"}, 26 * time.Second},
	} {
		facts, err := examine(t.Context(), product.Server{Launch: c.launch})
		if err != nil || !facts.IsMonitor || !slices.Equal(facts.Data, c.data) || facts.Failover != c.failover {
			t.Errorf("%s: got %+v, %v", name, facts, err)
		}
	}
}

func (n *network) server(login product.Login) product.Server {
	dial := func(ctx context.Context, _ int) (net.Conn, error) { return n.dialer(0)(ctx) }
	return product.Server{Launch: launch(nil, nil), Login: login, Dial: dial}
}

func TestTheListenerOfAControllerIsPassedOver(t *testing.T) {
	n := newNetwork(t)
	n.ControlKey(kmsg.ApiVersions.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		n.KeepControl()
		response := request.ResponseKind().(*kmsg.ApiVersionsResponse)
		response.ApiKeys = []kmsg.ApiVersionsResponseApiKey{{ApiKey: kmsg.ApiVersions.Int16(), MaxVersion: 3}, {ApiKey: kmsg.Vote.Int16()}}
		return response, nil, true
	})
	server := n.server(product.Login{})
	if _, err := examine(t.Context(), server); !errors.Is(err, product.ErrPeerPort) {
		t.Errorf("got %v", err)
	}

	// The imitation would wait for the rest of a TLS handshake, which a broker rejects as too long.
	plain := server.Dial
	dials := 0
	server.TLS = &tls.Config{ServerName: "kafka"}
	server.Dial = func(ctx context.Context, port int) (net.Conn, error) {
		dials++
		if dials == 1 {
			return nil, io.EOF
		}
		return plain(ctx, port)
	}
	if _, err := examine(t.Context(), server); !errors.Is(err, product.ErrPeerPort) {
		t.Errorf("if the clients use TLS: %v", err)
	}
}

func TestAListenerThatRequiresALoginRejectsItsAbsence(t *testing.T) {
	n := newNetwork(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "shop", "secret"))
	if facts, err := examine(t.Context(), n.server(product.Login{User: "shop", Password: "secret"})); err != nil || facts.Name != "Kafka" || facts.IsMonitor {
		t.Errorf("with the login: %+v, %v", facts, err)
	}
	if _, err := examine(t.Context(), n.server(product.Login{})); !isRejection(err) {
		t.Errorf("without a login: %v", err)
	}
}
