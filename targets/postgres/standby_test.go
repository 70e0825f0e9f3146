package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestMain(m *testing.M) {
	local.Main(containers.Services())
	os.Exit(m.Run())
}

func TestStandbyReads(t *testing.T) {
	plain := datastore.Target(Protocol(), standbyReads())
	containerstest.Need(testtier.System(t), plain)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	target, err := plain.WithOptions(record.Options{standbyNames: "ANY 2 (*)", "max_standby_streaming_delay": "0"})
	must(nil, err)
	cluster := containerstest.Start(t, target)
	ctx := containerstest.Within(t, time.Minute)
	primary := cluster.Nodes()[0].(*nodes.Node)
	standby := cluster.Nodes()[1].(*nodes.Node)
	client := containerstest.Dial[*standbyClient](t, standby)
	expect := func(when string, want int64) {
		t.Helper()
		if got, _, _, err := client.Read(ctx, "x"); err != nil || got != want {
			t.Fatalf("%s: read %d, %v; want %d", when, got, err, want)
		}
		if steps, err := client.Transact(ctx, []any{[]any{"r", "x", nil}}); err != nil || steps[0].([]any)[2] != want {
			t.Fatalf("%s: a transaction read %v, %v; want %d", when, steps, err, want)
		}
	}

	// With remote_apply, a client reads its own writes.
	must(client.Numbers(ctx, "SET synchronous_commit = remote_apply"))
	for value := range int64(10) {
		must(client.Write(ctx, "x", value))
		expect("with remote_apply", value)
	}

	// Otherwise a standby that lags returns stale data, and the cluster does not count as recovered.
	must(client.Numbers(ctx, "SET synchronous_commit = on"))
	must(own.ask(ctx, standby, "SELECT pg_wal_replay_pause()"))
	containerstest.Eventually(t, func(ctx context.Context) error {
		if state, _ := own.ask(ctx, standby, "SELECT pg_get_wal_replay_pause_state()"); state != "paused" {
			return errors.New("replay has not paused")
		}
		return nil
	})
	must(client.Transact(ctx, []any{[]any{"w", "x", int64(10)}}))
	expect("while replay is paused", 9)
	if cluster.(harness.Recoverer).Recovered(containerstest.Within(t, time.Second)) == nil {
		t.Error("the cluster counts as recovered while a standby lags")
	}
	must(own.ask(ctx, standby, "SELECT pg_wal_replay_resume()"))
	must(nil, cluster.(harness.Recoverer).Recovered(ctx))
	expect("after recovery", 10)

	// A read that conflicts with recovery is aborted.
	reader, err := connect(ctx, standby.Port(port), own.Access, nil)
	must(nil, err)
	defer func() { _ = reader.Close() }()
	must(reader.Query(ctx, "BEGIN; SELECT * FROM capsize_objects"))
	must(own.ask(ctx, primary, "TRUNCATE capsize_objects"))
	if _, err := reader.Query(ctx, "SELECT pg_sleep(30)"); !errors.Is(err, harness.ErrAborted) {
		t.Errorf("a recovery conflict returned %v", err)
	}

	// A standby that cannot connect is reported with its position.
	must(own.ask(ctx, standby, "ALTER SYSTEM SET primary_conninfo = 'host=n1 user=nobody'"))
	must(own.ask(ctx, standby, "SELECT pg_reload_conf()"))
	containerstest.Eventually(t, func(ctx context.Context) error {
		var lag catchup.Lag
		if err := own.current(ctx, primary.Cluster()); !errors.As(err, &lag) || lag.Node != "n2" || lag.Position.Applied == 0 {
			return fmt.Errorf("got %v at %+v, want the position of n2", err, lag.Position)
		}
		return nil
	})
}
