package targets_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
)

func TestMain(m *testing.M) {
	local.Main(targets.Services())
	os.Exit(m.Run())
}

// Plans and scripts rely on the names of targets. Each target must describe itself.
func TestNamesThatPlansRelyOn(t *testing.T) {
	var names []string
	for _, target := range targets.All() {
		names = append(names, target.Name())
		about := target.(harness.Describer).About()
		if about.Summary == "" || about.Recommended.Workload == "" {
			t.Errorf("%s says too little of itself: %+v", target.Name(), about)
		}
		if slices.Contains(about.Runtimes, harness.ContainerRuntime) && target.Name() != "raft" &&
			!strings.HasPrefix(target.Name(), "raft/") && (len(about.Promises) == 0 || !strings.HasPrefix(about.Source, "https://")) {
			t.Errorf("%s does not say what its documentation promises, and where: %+v", target.Name(), about)
		}
	}
	for _, name := range []string{
		"raft", "etcd", "etcd/serializable", "redis", "redis/wait", "redis/min-replicas", "nats-kv", "nats-kv/direct-get",
		"nats-kv/sync-always", "zookeeper", "zookeeper/sync-read",
	} {
		if !slices.Contains(names, name) {
			t.Errorf("there is no %s", name)
		}
	}
}

// BenchmarkReady measures the start of a cluster of three nodes, with images that the engine has: go test ./targets
// -run '^$' -bench Ready -benchtime 5x.
func BenchmarkReady(b *testing.B) {
	containerstest.Need(b, targets.All()...)
	for _, name := range []string{"raft", "etcd", "redis", "nats-kv", "zookeeper"} {
		at := slices.IndexFunc(targets.All(), func(t harness.Target) bool { return t.Name() == name })
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				env := harness.Env{Nodes: 3, Run: "bench", Runtime: harness.ContainerRuntime}
				cluster, err := targets.All()[at].Start(b.Context(), env)
				if err != nil {
					b.Fatal(err)
				}
				b.StopTimer()
				if err := cluster.Stop(b.Context()); err != nil {
					b.Fatal(err)
				}
				b.StartTimer()
			}
		})
	}
}

func TestALadderNamesOtherSettingsOfTheSameProduct(t *testing.T) {
	byName := map[string]harness.About{}
	for _, target := range targets.All() {
		byName[target.Name()] = harness.AboutOf(target)
	}
	for name, about := range byName {
		system, _, _ := strings.Cut(name, "/")
		for _, safer := range about.Ladder {
			if rung, exists := byName[safer]; !exists || !strings.HasPrefix(safer, system+"/") || len(rung.Ladder) > 0 {
				t.Errorf("the ladder of %s has %s, which must be a setting of %s without a ladder of its own", name, safer, system)
			}
		}
	}
}
