package redis

import (
	"context"
	"fmt"
	"net"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	known "github.com/capsize-dev/capsize/internal/datastore/product"
)

// launch returns a launch with variables of the form NAME=VALUE.
func launch(args []string, variables ...string) known.Launch {
	files := map[string]string{
		"/run/secrets/password": "from secret\n",
		"/etc/redis.conf":       "# requirepass comment\nrequirepass first\n  RequirePass \"from \\\"file\\\"\"\r\ndir '/var/lib/redis'\n",
		"/etc/sentinel.conf":    "sentinel auth-pass group other\nrequirepass of-sentinel\n",
	}
	l := known.Launch{Args: args, Env: map[string]string{}, ReadFile: func(path string) string { return files[path] }}
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		l.Env[name] = value
	}
	return l
}

func TestLoginOfALaunch(t *testing.T) {
	plain := []string{"redis-server"}
	for want, l := range map[string]known.Launch{
		"":            launch(plain, "REDIS_SENTINEL_PASSWORD=other"),
		"redis":       launch(plain, "REDIS_PASSWORD=redis"),
		"valkey":      launch(plain, "VALKEY_PASSWORD=valkey"),
		"stack":       launch(plain, "REDIS_ARGS=--appendonly yes --requirepass stack"),
		"flag":        launch([]string{"redis-server", "/etc/redis.conf", "--requirepass", "flag"}, "REDIS_PASSWORD=unused"),
		"expanded":    launch([]string{"sh", "-c", `exec redis-server --requirepass "$SECRET"`}, "SECRET=expanded"),
		"from secret": launch([]string{"sh", "-c", `redis-server --requirepass "$(cat /run/secrets/password)"`}),
		`from "file"`: launch([]string{"redis-server", "/etc/redis.conf"}),
		"of-sentinel": launch([]string{"redis-sentinel", "/etc/sentinel.conf"}, "REDIS_PASSWORD=other"),
		"bitnami":     launch([]string{"/scripts/redis-sentinel/run.sh"}, "REDIS_PASSWORD=other", "REDIS_SENTINEL_PASSWORD=bitnami"),
	} {
		if got := loginOf(l); got != (known.Login{Password: want}) {
			t.Errorf("%q: got %+v, want the password %q", l.Args, got, want)
		}
	}
}

func bulk(text string) string { return fmt.Sprintf("$%d\r\n%s\r\n", len(text), text) }

func pair(name, value string) string { return "*2\r\n" + bulk(name) + bulk(value) }

func examineFake(t *testing.T, answers map[string]string) (known.Facts, error) {
	server := newFake(t, answers)
	return examine(t.Context(), known.Server{
		Launch: launch([]string{"redis-server", "--dir", "/of/flag"}), Login: known.Login{Password: "secret"},
		Dial: func(ctx context.Context, _ int) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", server.Addr().String())
		},
	})
}

func TestExamineTellsTheProductsApart(t *testing.T) {
	const ok, noPassword = "+OK\r\n", "-ERR AUTH <password> called without any password configured for the default user.\r\n"
	nothing, ofFlag := []harness.Guarantee{harness.Nothing}, []string{"/of/flag"}
	for _, test := range []struct {
		answers map[string]string
		want    known.Facts
	}{
		{
			map[string]string{"auth": ok, "info": bulk("redis_version:8.0.2\r\nredis_mode:standalone"), "config": pair("dir", "/data")},
			known.Facts{Name: "Redis", Version: "8.0.2", Data: []string{"/data"}},
		},
		{
			map[string]string{"auth": ok, "info": bulk("redis_version:7.2.4\r\nvalkey_version:8.1.1\r\nserver_mode:standalone")},
			known.Facts{Name: "Valkey", Version: "8.1.1", Data: ofFlag},
		},
		{
			map[string]string{
				"auth": ok, "info": bulk("redis_version:8.0.2\r\nredis_mode:cluster"),
				"config": pair("cluster-node-timeout", "5000"),
			},
			known.Facts{Name: "Redis Cluster", Version: "8.0.2", Promises: nothing, Failover: 12 * time.Second, Data: ofFlag},
		},
		{
			map[string]string{
				"auth": noPassword, "info": bulk("redis_version:8.0.2\r\nredis_mode:sentinel"),
				"sentinel": "*2\r\n" + pair("down-after-milliseconds", "5000") + pair("down-after-milliseconds", "2000"),
			},
			known.Facts{Name: "Redis Sentinel", Version: "8.0.2", IsMonitor: true, Promises: nothing, Failover: 15 * time.Second},
		},
		{
			map[string]string{"auth": "-WRONGPASS\r\n", "info": bulk("redis_version:7.2.4\r\nvalkey_version:8.1.1\r\nserver_mode:sentinel")},
			known.Facts{Name: "Valkey Sentinel", Version: "8.1.1", IsMonitor: true, Promises: nothing, Failover: 40 * time.Second},
		},
		{
			map[string]string{"auth": ok},
			known.Facts{Name: "Redis-compatible server", Promises: nothing, Data: ofFlag},
		},
	} {
		if got, err := examineFake(t, test.answers); err != nil || !reflect.DeepEqual(got, test.want) {
			t.Errorf("got %+v, %v; want %+v", got, err, test.want)
		}
	}
}

func TestExamineReportsARefusal(t *testing.T) {
	info := bulk("redis_version:8.0.2")
	for message, answers := range map[string]map[string]string{
		"WRONGPASS invalid": {"auth": "-WRONGPASS invalid\r\n", "info": info},
		"LOADING the data":  {"auth": "+OK\r\n", "info": info, "config": "-LOADING the data\r\n"},
	} {
		if _, err := examineFake(t, answers); err == nil || !strings.Contains(err.Error(), message) {
			t.Errorf("got %v, want %s", err, message)
		}
	}
}

func TestOnlyClusterModeNeedsFixedAddresses(t *testing.T) {
	for _, c := range []struct {
		launch  known.Launch
		isFixed bool
	}{
		{launch([]string{"redis-server", "/etc/redis.conf"}), false},
		{launch([]string{"redis-server", "--cluster-enabled", "no"}), false},
		{launch([]string{"redis-server", "--cluster-enabled", "yes"}), true},
		{launch(nil, "REDIS_NODES=a b c"), true},
	} {
		if why := cannotMove(c.launch); (why != "") != c.isFixed {
			t.Errorf("%q with %v: got %q", c.launch.Args, c.launch.Env, why)
		}
	}
}
