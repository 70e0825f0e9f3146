package nats

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
)

func configured(text string) product.Launch {
	files := map[string]string{"/etc/nats/main.conf": text, "/etc/nats/more/auth.conf": "authorization: {token: 'in#cluded'}"}
	return securedtest.Launch(map[string]string{"SECRET": "from-env"}, files, "nats-server", "-c", "/etc/nats/main.conf")
}

func TestLogin(t *testing.T) {
	variables := func(env map[string]string) product.Launch { return securedtest.Launch(env, nil) }
	command := func(args ...string) product.Launch { return securedtest.Launch(nil, nil, args...) }
	for name, c := range map[string]struct {
		launch         product.Launch
		user, password string
	}{
		"nothing":           {command("nats-server", "-js"), "", ""},
		"Bitnami":           {variables(map[string]string{"NATS_ENABLE_AUTH": "yes", "NATS_PASSWORD": "p"}), "nats", "p"},
		"Bitnami's token":   {variables(map[string]string{"NATS_ENABLE_AUTH": "yes", "NATS_TOKEN": "t"}), "", "t"},
		"Bitnami, disabled": {variables(map[string]string{"NATS_PASSWORD": "p"}), "", ""},
		"flags":             {command("--user", "u", "-pass=p"), "u", "p"},
		"script":            {command("sh", "-c", "exec nats-server --auth t"), "", "t"},
		"block":             {configured("authorization {\n  user: u # who\n  // password: old\n  password = \"p#1\"\n}"), "u", "p#1"},
		"routes only":       {configured("cluster { authorization { user: route, password: p }, routes: [nats://a:6222] }"), "", ""},
		"variables":         {configured("USER: u\nauthorization {user: $USER; password: $SECRET}"), "u", "from-env"},
		"include":           {configured("include ./more/auth.conf"), "", "in#cluded"},
		"JSON":              {configured(`{"authorization": {"users": [{"user": "u", "password": "p"}]}}`), "u", "p"},
		"hash":              {configured("authorization {users: [{user: a, password: $2a$11$x}, {user: b, password: p}]}"), "b", "p"},
		"accounts": {configured(`accounts {
			$SYS {users: [{user: admin, password: a}]}
			A {users: [{user: plain, password: b}]}
			B {jetstream: enabled, users: [{user: u, pass: p}]}
		}`), "u", "p"},
		"system account only": {configured("system_account: SYS\naccounts {SYS {users: [{user: admin, password: a}]}}"), "", ""},
		"endless include":     {configured("include main.conf\ninclude main.conf"), "", ""},
		"deep nesting":        {configured("a: " + strings.Repeat("[{a ", 1000)), "", ""},
		"stray brackets":      {configured("a: [ } ] ] {"), "", ""},
	} {
		if got := login(c.launch); got != (product.Login{User: c.user, Password: c.password}) {
			t.Errorf("%s: got %+v, want %q and %q", name, got, c.user, c.password)
		}
	}
}

func TestConfiguredStore(t *testing.T) {
	for want, launch := range map[string]product.Launch{
		"/tmp/nats/jetstream":     securedtest.Launch(nil, nil, "-js"),
		"/flag/jetstream":         securedtest.Launch(nil, nil, "-js", "-sd", "/flag"),
		"/var/lib/nats/jetstream": configured("jetstream { store_dir: /var/lib/nats, sync_interval: always }"),
	} {
		if got := configuredStore(launch); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestReportedStore(t *testing.T) {
	monitoring := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"config": {"store_dir": "/store/jetstream"}}`)
	}))
	defer monitoring.Close()
	server := product.Server{Port: 4222, Ports: []int{4222, 6222, 8222}, Dial: func(_ context.Context, port int) (net.Conn, error) {
		if port != 8222 {
			return nil, net.ErrClosed
		}
		return net.Dial("tcp", monitoring.Listener.Addr().String())
	}}
	if got := reportedStore(t.Context(), server); got != "/store/jetstream" {
		t.Errorf("got %q", got)
	}
}
