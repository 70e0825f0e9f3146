package zookeeper

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// The documentation promises one order of the writes, and that each client sees it in that order, perhaps late. A sync
// does not add a promise: the leader answers it without asking a majority.
var promises = []harness.Guarantee{
	harness.Sequential, harness.LinearizableWrites, harness.ReadYourWrites, harness.MonotonicReads,
	harness.Durable, harness.DefiniteErrors, harness.Leases,
}

const (
	guarantees = "https://zookeeper.apache.org/doc/r3.9.3/zookeeperInternals.html#sc_consistency"
	lockRecipe = "https://zookeeper.apache.org/doc/r3.9.3/recipes.html" // no two clients think that they hold one lock
)

// Targets returns ZooKeeper in its settings.
func Targets() []harness.Target {
	return []harness.Target{
		containers.Target{
			Title: "zookeeper", Spec: spec(false), Native: true, Virtual: true, Failover: failover, Syntax: syntax(),
			Doc: harness.About{
				Summary:    "reads from each node's local state",
				Ladder:     []string{"zookeeper/sync-read"},
				Promises:   promises,
				Source:     guarantees + " " + lockRecipe,
				Documented: map[string]string{"stale read": guarantees},
				Client:     (*Client)(nil),
				Settings:   settings,
				Overrides:  slices.Concat(presets, javaPresets),
				KnownBugs:  knownBugs(),
				Startup:    5 * time.Second,
				Recommended: harness.Recommendation{
					Workload: "register", Nemesis: "partition:one", Rate: 200, Interval: 6 * time.Second,
				},
				KnownViolations: map[harness.Guarantee]string{
					harness.Linearizable: "returned stale reads in version 3.9.3 (results/gallery/zookeeper)",
				},
			},
		},
		containers.Target{
			Title: "zookeeper/sync-read", Spec: spec(true), Native: true, Virtual: true, Failover: failover,
			Syntax: syntax("sync(path)  // before each getData(path)"),
			Doc: harness.About{
				Summary:    "calls sync before each read",
				Promises:   promises,
				Source:     guarantees + " " + lockRecipe,
				Documented: map[string]string{"stale read": guarantees},
				Client:     (*Client)(nil),
				Settings:   settings,
				Overrides:  slices.Concat(presets, javaPresets),
				KnownBugs:  knownBugs(),
				Startup:    5 * time.Second,
				Recommended: harness.Recommendation{
					Workload: "register", Nemesis: "partition,pause,kill", Rate: 200, Interval: 8 * time.Second,
				},
			},
		},
	}
}

const clientPort = 2181

func spec(syncReads bool) nodes.Spec {
	e := ensemble{Port: clientPort}
	return nodes.Spec{
		Image: "zookeeper:3.9.5",
		Processes: func(m nodes.Member) []nodes.Process {
			variables := javaPresets.Values()
			variables["ZOO_LOG_DIR"] = "/tmp"
			return []nodes.Process{{
				Name: "zookeeper", Command: []string{"zkServer.sh", "start-foreground", "/data/zoo.cfg"},
				Runs:  []string{"zkServer.sh", "java"},
				Env:   variables,
				Files: map[string]string{"/data/zoo.cfg": config(m), "/data/myid": fmt.Sprintln(number(m))},
			}}
		},
		Ports:   []int{clientPort},
		Data:    "/data",
		Nodes:   3,
		Memory:  512 << 20,
		Ready:   e.ready,
		Leader:  e.leader,
		Current: e.current,
		Dial: func(ctx context.Context, n *nodes.Node) (harness.Client, error) {
			connect := func(ctx context.Context, timeout time.Duration) (*session, error) { return e.open(ctx, n, timeout) }
			client, err := newClient(ctx, connect, syncReads)
			if err != nil {
				return nil, err
			}
			client.checkTimeout = func(timeout time.Duration) error { return checkSessionTimeout(timeout, n.Member().Options) }
			return client, nil
		},
		Version: e.version,
		Clock:   e.clock,

		CheckOption: checkOption,
	}
}

// number returns the server's id, counting from 1.
func number(m nodes.Member) int { return slices.Index(m.Names, m.Name) + 1 }
