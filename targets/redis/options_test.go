package redis

import (
	"context"
	"errors"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

func TestOptionsReplaceOwnValuesAndTuning(t *testing.T) {
	m := member("n2")
	m.Tuning = harness.Tuning{"backlog": "16kb", "rewrites": "1kb"}
	m.Options = record.Options{
		"appendfsync": "always", "save": "60 1", "repl-backlog-size": "2mb", "min-replicas-to-write": "2", "notify-keyspace-events": "",
		"sentinel.down-after-milliseconds": "300", "sentinel.quorum": "1", "sentinel.loglevel": "debug",
	}
	server := redisConfig(m, minReplicasOverrides)
	sentinel := sentinelConfig(m)

	has(t, server, "appendfsync always", "save 60 1", "repl-backlog-size 2mb", "auto-aof-rewrite-min-size 1kb", "min-replicas-to-write 2",
		`notify-keyspace-events ""`, "appendonly yes")
	has(t, sentinel, "sentinel down-after-milliseconds capsize 300", "sentinel monitor capsize n1 6379 1", "loglevel debug")
	for _, unwanted := range []string{"everysec", `save ""`, "16kb", "to-write 1", "sentinel", "loglevel"} {
		if strings.Contains(server, unwanted) {
			t.Errorf("%q is in\n%s", unwanted, server)
		}
	}
	for _, unwanted := range []string{"capsize 1000", "appendfsync", "quorum"} {
		if strings.Contains(sentinel, unwanted) {
			t.Errorf("%q is in\n%s", unwanted, sentinel)
		}
	}
}

func TestCheckOption(t *testing.T) {
	for name, want := range map[string]string{
		"appendfsync":                      "",
		"sentinel.down-after-milliseconds": "",
		"down-after-milliseconds":          "use sentinel.down-after-milliseconds=1",
		"port":                             "to connect the nodes",
		"sentinel.monitor":                 "to connect the nodes",
		"sentinel":                         "to connect the nodes",
		"PORT":                             "lower case",
		"loadmodule":                       "can run other code",
		"sentinel.notification-script":     "can run other code",
	} {
		err := checkOption(name, "1")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
	}
}

func TestABackgroundJobIsAwaited(t *testing.T) {
	run := func(timeout time.Duration, info string) (string, error) {
		server := newFake(t, map[string]string{"bgrewriteaof": "+started\r\n", "info": "$" + strconv.Itoa(len(info)) + "\r\n" + info + "\r\n"})
		return rewriteAOF.run(containerstest.Within(t, timeout), resp.NewConn(func(ctx context.Context) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", server.Addr().String())
		}))
	}

	if did, err := run(10*time.Second, "aof_rewrite_in_progress:0\r\naof_last_bgrewrite_status:ok"); did == "" || err != nil {
		t.Errorf("a finished job: got %q, %v", did, err)
	}
	if _, err := run(10*time.Second, "aof_last_bgrewrite_status:err"); err == nil || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a failed job: got %v", err)
	}
	if did, err := run(100*time.Millisecond, "aof_rewrite_scheduled:1\r\naof_last_bgrewrite_status:ok"); err == nil {
		t.Errorf("a job that has not begun: got %q", did)
	}
}
