package targets_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

var builtIn = plans.Parts{Targets: targets.All()}

// configurationOf returns the commands, variables and files of a node as one text.
func configurationOf(target harness.Target, tuning harness.Tuning) string {
	spec := target.(containers.Target).Spec
	return fmt.Sprint(spec.Processes(nodes.Member{Name: "n1", Names: []string{"n1", "n2", "n3"}, Tuning: tuning, Options: spec.Options}))
}

func TestEveryTargetTakesOptions(t *testing.T) {
	for _, target := range targets.All() {
		_, configurable := target.(harness.Configurable)
		if server, is := target.(containers.Target); !configurable || is && server.Spec.CheckOption == nil {
			t.Errorf("%s takes no options", target.Name())
		}
	}
}

func TestOptionsReplaceOwnValuesAndTuning(t *testing.T) {
	for _, c := range []struct{ name, tuning, replaced, want string }{
		{"postgres,Shared-Buffers=1MB", "buffers=512kB", "512kB", "shared_buffers=1MB"},
		{"postgres/sync,synchronous_standby_names=ANY 2 (n2,,n3)", "none", "ANY 1 (*)", "synchronous_standby_names=ANY 2 (n2,n3)"},
		{"postgres/patroni,shared_buffers=1MB", "buffers=512kB", "512kB", `shared_buffers: "1MB"`},
		{"postgres/patroni,ttl=30", "none", "ttl: 20", "ttl: 30"},
		{"mariadb,gcache.size=1M", "gcache=512K", "512K", "gcache.size=1M;pc.wait_prim_timeout"},
		{"mariadb,wsrep_provider_options=gcache.size=1M; gcs.fc_limit=2", "none", "16M", "gcache.size=1M;gcs.fc_limit=2;pc.wait_prim_timeout"},
		{"zookeeper,snapCount=7", "snapshots=100", "snapCount=100", "snapCount=7"},
		{`zookeeper,syncLimit=9\`, "none", "syncLimit=4", `syncLimit=9\\` + "\n"},
		{"rabbitmq,raft.wal_max_entries=7", "wal=50", "entries = 50", "raft.wal_max_entries = 7"},
		{"rabbitmq,net_ticktime=20", "none", "net_ticktime 5", "net_ticktime = 20"},
	} {
		target, err := builtIn.Target(c.name)
		if err != nil || target.Name() != c.name {
			t.Fatalf("%s: got %v, %v", c.name, target, err)
		}
		name, _ := harness.SplitOptions(c.name)
		plain, _ := builtIn.Target(name)
		tuning, _ := harness.ParseTuning(c.tuning)

		if without := configurationOf(plain, tuning); !strings.Contains(without, c.replaced) {
			t.Errorf("%s lacks %q:\n%s", name, c.replaced, without)
		}
		if with := configurationOf(target, tuning); strings.Contains(with, c.replaced) || !strings.Contains(with, c.want) {
			t.Errorf("%s should have %q instead of %q:\n%s", c.name, c.want, c.replaced, with)
		}
	}
}

func TestReservedOptionsAreRefused(t *testing.T) {
	for _, name := range []string{
		"postgres,port=1", "postgres,Archive-Command=true", "postgres/patroni,shared_preload_libraries=x",
		"postgres,log_filename=postgresql.auto.conf", "mariadb,wsrep-sst-receive-address=x",
		"mariadb,datadir=/tmp", "mariadb,loose-wsrep-notify-c=true", "mariadb,skip_networking=1",
		"zookeeper,server.4=n4:1:2", "rabbitmq,listeners.tcp.default=1", "raft,data=/tmp", "raft,bug=lease", "lww,send-once=true",
	} {
		if _, err := builtIn.Target(name); !errors.Is(err, harness.ErrRefused) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestReadsOptionHasThePromisesOfTheSetting(t *testing.T) {
	for withOption, setting := range map[string]string{"raft,reads=local": "raft/reads=local", "raft/reads=leader,reads=consensus": "raft"} {
		var promises [2]string
		for i, name := range []string{withOption, setting} {
			target, err := builtIn.Target(name)
			if err != nil {
				t.Fatal(err)
			}
			promises[i] = fmt.Sprint(harness.AboutOf(target).Promises)
		}
		if promises[0] != promises[1] {
			t.Errorf("%s promises %s, but %s promises %s", withOption, promises[0], setting, promises[1])
		}
	}
}
