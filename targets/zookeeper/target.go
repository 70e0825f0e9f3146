package zookeeper

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const clientPort = 2181

// Targets returns ZooKeeper in its settings.
func Targets() []harness.Target {
	local := layout("zookeeper", "reads from each node's local state", false)
	local.About.Ladder = []string{"zookeeper/sync-read"}
	local.About.Recommended = harness.Recommendation{Workload: "register", Nemesis: "partition:one", Rate: 200, Interval: 6 * time.Second}
	local.About.KnownViolations = map[harness.Guarantee]string{
		harness.Linearizable: "returned stale reads in version 3.9.3 (results/gallery/zookeeper)",
	}

	synced := layout("zookeeper/sync-read", "calls sync before each read", true)
	synced.Syntax = syntax("sync(path)  // before each getData(path)")
	synced.About.Recommended = harness.Recommendation{Workload: "register", Nemesis: "partition,pause,kill", Rate: 200, Interval: 8 * time.Second}

	return datastore.Targets(Protocol(), local, synced)
}

const image = "zookeeper:3.9.5"

func layout(name, summary string, syncReads bool) datastore.Layout {
	e := ensemble{Port: clientPort}
	return datastore.Layout{
		Name: name, Image: image, Nodes: 3, Memory: 512 << 20, Processes: processes, CheckOption: checkOption,
		Native: true, Virtual: true, Failover: failover, Syntax: syntax(),
		About: harness.About{Summary: summary, Settings: settings, Overrides: slices.Concat(presets, javaPresets)},
		Adjust: func(spec *nodes.Spec) {
			// These need four-letter words that a user's servers may not allow. Unlike the protocol's probes, they reject a standalone server.
			spec.Ready = e.ready
			spec.Current = e.current
			spec.Clock = e.clock

			spec.Dial = func(ctx context.Context, n *nodes.Node) (harness.Client, error) {
				client, err := e.client(ctx, n, syncReads)
				if err != nil {
					return nil, err
				}
				client.checkTimeout = func(timeout time.Duration) error { return checkSessionTimeout(timeout, n.Member().Options) }
				return client, nil
			}
		},
	}
}

// classArchive has the server's classes in the form that a JVM maps, which makes each start cheaper. It is not on the
// disk, where faults would damage it.
const classArchive = "/tmp/zookeeper.jsa"

// debianClassPath replaces that of Debian's script, which has no logger. It also begins with a directory, after which a
// JVM archives no class.
const debianClassPath = `[ "$(command -v zkServer.sh)" != /usr/share/zookeeper/bin/zkServer.sh ] ||
  export SERVER_JVMFLAGS="$SERVER_JVMFLAGS -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar"
`

// archiveScript runs an ensemble of one server for a moment. Its JVM writes the archive when it exits.
const archiveScript = debianClassPath + `set -e
mkdir /tmp/alone
echo 1 >/tmp/alone/myid
printf '%s\n' dataDir=/tmp/alone clientPort=2181 initLimit=5 syncLimit=5 standaloneEnabled=false \
  admin.enableServer=false server.1=127.0.0.1:2888:3888 >/tmp/alone/zoo.cfg
export SERVER_JVMFLAGS="$SERVER_JVMFLAGS -XX:ArchiveClassesAtExit=` + classArchive + `"
zkServer.sh start-foreground /tmp/alone/zoo.cfg >/dev/null 2>&1 &
sleep 5
kill $!
wait
rm -r /tmp/alone
`

// startScript names no missing archive, because the JVM would then also do without that of its own classes.
const startScript = debianClassPath + `if [ -f ` + classArchive + ` ]; then
  export SERVER_JVMFLAGS="$SERVER_JVMFLAGS -XX:SharedArchiveFile=` + classArchive + `"
fi
exec zkServer.sh start-foreground /data/zoo.cfg
`

func processes(m nodes.Member) []nodes.Process {
	variables := javaPresets.Values()
	variables["ZOO_LOG_DIR"] = "/tmp"
	return []nodes.Process{{
		Name: "zookeeper", Command: []string{"sh", "-c", startScript},
		Initialize: []string{"sh", "-c", archiveScript}, InitializesBare: true,
		Runs:  []string{"zkServer.sh", "java"},
		Env:   variables,
		Files: map[string]string{"/data/zoo.cfg": config(m), "/data/myid": fmt.Sprintln(number(m))},
	}}
}

// number returns the server's id, counting from 1.
func number(m nodes.Member) int { return slices.Index(m.Names, m.Name) + 1 }
