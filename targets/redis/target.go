package redis

import (
	"context"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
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
	driver := redis.sentinelLayout(setting{suffix: "/driver", summary: "go-redis defaults (retries)", workload: "append", usesDriver: true})
	driver.Virtual = false // go-redis holds a mutex while it waits for a sentinel
	driver.HasOwnFaults = true
	driver.About.Recommended.Nemesis = "partition:leader,pause:all"
	driver.About.Recommended.OpTimeout = 2 * cutDuration

	return datastore.Targets(Protocol(), slices.Concat(
		redis.ladder(plain, wait, waitFsync), []datastore.Layout{redis.sentinelLayout(minReplicas), driver, redis.clusterLayout()},
		valkey.ladder(plain, wait, waitFsync), []datastore.Layout{valkey.clusterLayout()},
	)...)
}

// ladder returns the layout of the default setting, followed by those of the safer ones.
func (p product) ladder(usual setting, safer ...setting) []datastore.Layout {
	first := p.sentinelLayout(usual)
	var others []datastore.Layout
	for _, s := range safer {
		l := p.sentinelLayout(s)
		l.About.KnownViolations = map[harness.Guarantee]string{
			harness.Durable: "lost writes in version " + p.testedVersion + " (results/gallery/compared/sessions)",
		}
		first.About.Ladder = append(first.About.Ladder, l.Name)
		others = append(others, l)
	}
	return append([]datastore.Layout{first}, others...)
}

// setting is the difference between the targets that use Sentinel.
type setting struct {
	suffix, summary, workload string

	overrides  []harness.Override // directives of redis.conf
	wait       int                // number of replicas that must confirm a write
	usesDriver bool               // the clients are go-redis with its defaults
}

// layout returns what Sentinel and Redis Cluster have in common. The page says that acknowledged writes can be lost.
func (p product) layout(s setting, page string) datastore.Layout {
	return datastore.Layout{
		Name: p.name + s.suffix, Image: p.image, Memory: memoryLimit, Native: true, Virtual: true, Syntax: s.syntax,
		About: harness.About{
			Summary: s.summary, Promises: []harness.Guarantee{harness.Nothing},
			Source: page, Documented: map[string]string{"lost write": page},
			Settings: settings(), Startup: 3 * time.Second,
			Recommended: harness.Recommendation{
				Workload: s.workload, Nemesis: "partition:leader", Rate: 200,
				TimeLimit: limit, Interval: interval, Duration: cutDuration,
			},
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

func (p product) sentinelLayout(s setting) datastore.Layout {
	l := p.layout(s, p.sentinelPage)
	l.About.Summary = "Sentinel; " + s.summary
	l.About.Overrides = slices.Concat(s.overrides, sentinelOverrides, serverOverridesBeside(s.overrides))
	l.Nodes = 3
	l.OtherPorts = []int{sentinelPort}
	l.CheckOption = checkOption
	l.Failover = sentinelFailover
	l.Processes = func(m nodes.Member) []nodes.Process {
		return []nodes.Process{
			p.serverProcess(redisConfig(m, s.overrides)),
			{
				Name: "sentinel", Command: []string{p.program, "/data/sentinel.conf", "--sentinel"},
				Files: map[string]string{"/data/sentinel.conf": sentinelConfig(m)},
			},
		}
	}
	l.Adjust = func(spec *nodes.Spec) {
		// Each node has a sentinel, which its clients follow. There must be a quorum of them, and exactly one primary.
		spec.Form = awaitReplicas
		spec.Ready = ready
		spec.Leader = leader
		spec.Leaders = nil
		spec.Current = current
		spec.CurrentUnderLoad = true
		spec.Dial = s.dial
		spec.Admin = append(spec.Admin, switchoverCommand("make the node's sentinel promote a replica (SENTINEL FAILOVER)", switchover))
	}
	return l
}

func (s setting) dial(ctx context.Context, n *nodes.Node) (harness.Client, error) {
	if s.usesDriver {
		return asShipped(ctx, n)
	}
	return connect(ctx, &Client{conn: resp.NewConn(n.DialLeader), wait: s.wait, offsets: offsetsOf(n.Cluster())})
}
