package redis

import (
	"context"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/internal/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// A failover takes about two seconds: one until the sentinels consider the primary down (down-after-milliseconds),
// the rest for their vote. A cut lasts a few seconds longer, so that there are writes to lose.
const (
	cutDuration = 7 * time.Second
	interval    = 14 * time.Second
	limit       = 40 * time.Second
)

// product is Redis or Valkey.
type product struct {
	name, program, image string
	testedVersion        string // that of the gallery
	// Both pages say that acknowledged writes can be lost during failures.
	sentinelPage, clusterPage string
}

var (
	redis = product{
		name: "redis", program: "redis-server", image: "redis:8.2.9", testedVersion: "8.0.2",
		sentinelPage: "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
		clusterPage:  "https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/",
	}
	valkey = product{
		name: "valkey", program: "valkey-server", image: "valkey/valkey:8.1.8", testedVersion: "8.1.1",
		sentinelPage: "https://valkey.io/topics/sentinel/",
		clusterPage:  "https://valkey.io/topics/cluster-spec/",
	}
)

// Targets returns Redis and Valkey in their settings.
func Targets() []harness.Target {
	plain := setting{summary: "asynchronous replication", workload: "set"}
	wait := setting{suffix: "/wait", summary: "WAIT 1 after each write", workload: "register", wait: 1}
	waitFsync := setting{
		suffix: "/wait-fsync", summary: "WAIT 1 and appendfsync always", workload: "register", wait: 1, overrides: fsyncOverrides,
	}
	minReplicas := setting{suffix: "/min-replicas", summary: "min-replicas-to-write 1", workload: "set", overrides: minReplicasOverrides}

	// The driver sends a command again when it has waited some seconds, and a list shows what was applied twice.
	driver := redis.sentinelTarget(setting{suffix: "/driver", summary: "go-redis defaults (retries)", workload: "append"})
	driver.Spec.Dial = asShipped
	driver.Virtual = false // go-redis holds a mutex while it waits for a sentinel
	driver.Doc.Recommended.Nemesis = "partition:leader,pause:all"
	driver.Doc.Recommended.OpTimeout = 2 * cutDuration

	return slices.Concat(
		redis.ladder(plain, wait, waitFsync), []harness.Target{redis.sentinelTarget(minReplicas), driver, redis.clusterTarget()},
		valkey.ladder(plain, wait, waitFsync), []harness.Target{valkey.clusterTarget()},
	)
}

// ladder returns the target of the default setting, followed by those of the safer ones.
func (p product) ladder(usual setting, safer ...setting) []harness.Target {
	first := p.sentinelTarget(usual)
	var others []harness.Target
	for _, s := range safer {
		target := p.sentinelTarget(s)
		target.Doc.KnownViolations = map[harness.Guarantee]string{
			harness.Durable: "lost writes in version " + p.testedVersion + " (results/gallery/compared/sessions)",
		}
		first.Doc.Ladder = append(first.Doc.Ladder, target.Title)
		others = append(others, target)
	}
	return append([]harness.Target{first}, others...)
}

// setting is the difference between the targets that use Sentinel.
type setting struct {
	suffix, summary, workload string

	overrides []harness.Override // directives of redis.conf
	wait      int                // number of replicas that must confirm a write
}

func (p product) sentinelTarget(s setting) containers.Target {
	doc := about("Sentinel; "+s.summary, s.workload, p.sentinelPage)
	doc.Overrides = slices.Concat(s.overrides, sentinelOverrides, serverOverridesBeside(s.overrides))
	return containers.Target{
		Title: p.name + s.suffix, Doc: doc, Spec: p.sentinelSpec(s), Native: true, Virtual: true, Failover: sentinelFailover, Syntax: s.syntax,
	}
}

func about(summary, workload, page string) harness.About {
	return harness.About{
		Summary: summary, Promises: []harness.Guarantee{harness.Nothing},
		Source: page, Documented: map[string]string{"lost write": page},
		Client: (*Client)(nil), Settings: settings(), KnownBugs: knownBugs(),
		Startup: 3 * time.Second,
		Recommended: harness.Recommendation{
			Workload: workload, Nemesis: "partition:leader", Rate: 200,
			TimeLimit: limit, Interval: interval, Duration: cutDuration,
		},
	}
}

// The ports of a node, and the sentinels' name for the primary.
const (
	redisPort    = 6379
	sentinelPort = 26379
	group        = "capsize"
)

const memoryLimit = 256 << 20

func (p product) serverProcess(config string) nodes.Process {
	const path = "/data/redis.conf"
	return nodes.Process{Name: "redis", Command: []string{p.program, path}, Files: map[string]string{path: config}}
}

func (p product) sentinelSpec(s setting) nodes.Spec {
	return nodes.Spec{
		Image: p.image,
		Processes: func(m nodes.Member) []nodes.Process {
			return []nodes.Process{
				p.serverProcess(redisConfig(m, s.overrides)),
				{
					Name: "sentinel", Command: []string{p.program, "/data/sentinel.conf", "--sentinel"},
					Files: map[string]string{"/data/sentinel.conf": sentinelConfig(m)},
				},
			}
		},
		Ports:       []int{redisPort, sentinelPort},
		Routed:      redisPort,
		Data:        "/data",
		Nodes:       3,
		Memory:      memoryLimit,
		Form:        awaitReplicas,
		Ready:       ready,
		Leader:      leader,
		Current:     current,
		Admin:       adminCommands("make the node's sentinel promote a replica (SENTINEL FAILOVER)", switchover),
		CheckOption: checkOption,
		Dial: func(ctx context.Context, n *nodes.Node) (harness.Client, error) {
			return connect(ctx, &Client{conn: resp.NewConn(n.DialLeader), wait: s.wait, offsets: offsetsOf(n.Cluster())})
		},
		Version: newServer(nodes.Access{Port: redisPort}).version,
		Clock:   newServer(nodes.Access{Port: redisPort}).clock,
	}
}
