package targets_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets"
)

func named(t *testing.T, fullName string) harness.Target {
	t.Helper()
	target, err := builtIn.Target(fullName)
	if err != nil {
		t.Fatal(err)
	}
	return target
}

func TestOptionsRestoreTheVendorsTimeouts(t *testing.T) {
	for _, target := range targets.All() {
		own := harness.AboutOf(target)
		defaults := harness.Options{}
		for _, o := range own.Overrides {
			if o.Default == "" || o.Value == o.Default {
				t.Errorf("%s lists %s", target.Name(), o)
			}
			if o.Timeout {
				defaults[o.Name] = o.Default
			}
		}

		name := defaults.After(target.Name())
		restored := harness.AboutOf(named(t, name))
		hasTimeout := slices.ContainsFunc(restored.Overrides, func(o harness.Override) bool { return o.Timeout })
		if hasTimeout || len(restored.Overrides) != len(own.Overrides)-len(defaults) {
			t.Errorf("%s lists %v", name, restored.Overrides)
		}
		if restored.Failover < own.Failover {
			t.Errorf("%s fails over in %s, but in %s with shorter timeouts", name, restored.Failover, own.Failover)
		}
	}
}

func TestOverridesAreInTheConfiguration(t *testing.T) {
	for _, name := range []string{"nats-kv/sync-always", "zookeeper", "postgres/sync", "postgres/patroni-sync", "mariadb/sync-wait", "rabbitmq"} {
		target := named(t, name)
		configuration := configurationOf(target, nil)
		for _, o := range harness.AboutOf(target).Overrides {
			pattern := regexp.QuoteMeta(strings.TrimPrefix(o.Name, "jetstream.")) + `[ =:"]+` + regexp.QuoteMeta(o.Value)
			switch {
			case strings.HasPrefix(o.Name, "stream."), o.Name == "default_transaction_isolation":
				continue // a client sends these
			case o.Name == "wal_segment_size":
				pattern = `wal-segsize[ =:"]+` + strings.TrimSuffix(o.Value, "MB")
			case strings.HasSuffix(o.Name, "ERL_ARGS"):
				pattern = regexp.QuoteMeta(o.Value)
			}
			if !regexp.MustCompile(pattern).MatchString(configuration) {
				t.Errorf("%s lists %s, but has:\n%s", name, o, configuration)
			}
		}
	}
}

func TestTheConfigurationIsInTheProductsSyntax(t *testing.T) {
	for name, want := range map[string][]string{
		"etcd":                       nil,
		"etcd,election-timeout=5000": {"flags: --election-timeout=5000"},
		"etcd/serializable":          {"clients: client.Get(ctx, key, clientv3.WithSerializable())"},
		"redis/wait-fsync":           {"redis.conf: appendfsync always", "sentinel.conf: sentinel down-after-milliseconds capsize 1000", "clients: WAIT 1"},
		"zookeeper/sync-read":        {"zoo.cfg: tickTime=500", "environment: ZK_SERVER_HEAP=192", "clients: sync(path)"},
		"nats-kv/sync-always":        {`nats-server.conf:   sync_interval: "always"`, `configuration: {"num_replicas":3}`},
		"postgres/sync":              {"postgresql.conf: synchronous_standby_names = 'ANY 1 (*)'", "clients: BEGIN ISOLATION LEVEL SERIALIZABLE"},
		"postgres/patroni-sync":      {"dcs: synchronous_mode_strict: true", "dcs:   use_pg_rewind: true", `dcs:     deadlock_timeout: "20ms"`},
		"mariadb/sync-wait":          {"]: wsrep_sync_wait=7", `]: wsrep_provider_options="gcache.size=16M;pc.wait_prim_timeout=PT1H"`},
		"rabbitmq":                   {"rabbitmq.conf: cluster_partition_handling = pause_minority"},
	} {
		var lines []string
		for _, snippet := range harness.AboutOf(named(t, name)).Configuration(3) {
			for _, line := range snippet.Lines {
				lines = append(lines, snippet.Place+": "+line)
			}
		}
		text := strings.Join(lines, "\n")
		if slices.ContainsFunc(want, func(line string) bool { return !strings.Contains(text, line) }) || want == nil && text != "" {
			t.Errorf("%s has\n%s\nwant %q", name, text, want)
		}
	}
}

func TestTheConfigurationOmitsNoOverride(t *testing.T) {
	for _, target := range targets.All() {
		about := harness.AboutOf(target)
		if about.Configuration == nil {
			if about.Image != "" {
				t.Errorf("%s has no configuration", target.Name())
			}
			continue
		}
		text := strings.ToLower(fmt.Sprint(about.Configuration(3)))
		for _, o := range about.Overrides {
			key := strings.ToLower(o.Name[strings.LastIndex(o.Name, ".")+1:])
			isSpelledDifferently := key == "default_transaction_isolation" || key == "wal_segment_size"
			if !strings.Contains(text, key) && !isSpelledDifferently {
				t.Errorf("%s lacks %s: %s", target.Name(), o, text)
			}
		}
	}
}

func TestFailoverFollowsTheTimeouts(t *testing.T) {
	for name, seconds := range map[string]int{
		"etcd":                                 0,
		"etcd,election-timeout=5000":           24,
		"etcd,election-timeout=soon":           0,
		"raft":                                 0,
		"raft,election=3s":                     16,
		"zookeeper":                            0,
		"zookeeper,syncLimit=5,tickTime=2000":  20,
		"postgres/patroni":                     30,
		"postgres/patroni,ttl=1":               30,
		"postgres/patroni,TTL=30,loop-wait=10": 56,
		"mariadb":                              10,
		"mariadb,evs.suspect_timeout=PT12S":    17,
		"rabbitmq":                             15,
		"rabbitmq,net_ticktime=60":             98,
	} {
		if got := harness.AboutOf(named(t, name)).Failover; got != time.Duration(seconds)*time.Second {
			t.Errorf("%s fails over in %s, want %ds", name, got, seconds)
		}
	}
}
