package redis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
)

// downAfter is how long a primary must be unreachable before the sentinels replace it.
var downAfter = harness.Override{Name: sentinelPrefix + "down-after-milliseconds", Value: "1000", Default: "30000", Timeout: true}

// nodeTimeout is the same in cluster mode, where it is also how long an isolated primary keeps accepting writes.
var nodeTimeout = harness.Override{Name: "cluster-node-timeout", Value: "3000", Default: "15000", Timeout: true}

// These tables are the source of both the configuration files and harness.About.Overrides. Redis and Valkey have the same defaults.
var (
	sentinelOverrides = []harness.Override{
		downAfter,
		{Name: sentinelPrefix + "failover-timeout", Value: "3000", Default: "180000", Timeout: true},
	}
	clusterOverrides = []harness.Override{
		nodeTimeout,
		{Name: "cluster-require-full-coverage", Value: "yes", Default: "yes"},
	}
	minReplicasOverrides = []harness.Override{
		{Name: "min-replicas-to-write", Value: "1", Default: "0"},
		{Name: "min-replicas-max-lag", Value: "2", Default: "10", Timeout: true},
	}
	fsyncOverrides  = []harness.Override{{Name: "appendfsync", Value: "always", Default: "everysec"}}
	serverOverrides = []harness.Override{
		{Name: "appendonly", Value: "yes", Default: "no"},
		{Name: "appendfsync", Value: "everysec", Default: "everysec"},
		{Name: "save", Value: `""`, Default: "3600 1 300 100 60 10000"},
		{Name: "repl-timeout", Value: "5", Default: "60", Timeout: true},
		{Name: "repl-ping-replica-period", Value: "1", Default: "10", Timeout: true},
		{Name: "repl-diskless-sync-delay", Value: "0", Default: "5", Timeout: true},
	}
)

// serverOverridesBeside returns the overrides of all targets, except for those that a target replaces with its own.
func serverOverridesBeside(own []harness.Override) []harness.Override {
	return slices.DeleteFunc(slices.Clone(serverOverrides), func(shared harness.Override) bool {
		return slices.ContainsFunc(own, func(o harness.Override) bool { return o.Name == shared.Name })
	})
}

// electionMargin covers an election, which takes about two seconds, and leaves time to observe that the new primary serves.
const electionMargin = 10 * time.Second

// sentinelFailover implements containers.Target.Failover. It returns 0, which means a few seconds, unless an option raises the timeout.
func sentinelFailover(options record.Options) time.Duration {
	timeout := milliseconds(downAfter, options)
	if timeout <= milliseconds(downAfter, nil) {
		return 0
	}
	return timeout + electionMargin
}

// clusterFailover implements containers.Target.Failover. Nodes ping each other every half timeout, so up to half a timeout passes before
// the first ping is lost, and another half until the primaries have exchanged their suspicions. The election follows.
func clusterFailover(options record.Options) time.Duration {
	return failoverWithNodeTimeout(milliseconds(nodeTimeout, options))
}

func failoverWithNodeTimeout(timeout time.Duration) time.Duration { return 2*timeout + 2*time.Second }

// milliseconds returns the value that a timeout has with these options.
func milliseconds(timeout harness.Override, options record.Options) time.Duration {
	return preset.Table{timeout}.Duration(timeout.Name, options, time.Millisecond)
}

// syntax implements containers.Target.Syntax.
func (s setting) syntax(overrides []harness.Override, _ int) []harness.Snippet {
	var c preset.Configuration
	for _, o := range overrides {
		if directive, isOfSentinel := strings.CutPrefix(o.Name, sentinelPrefix); !isOfSentinel {
			c.Add("redis.conf", o.Name+" "+o.Value)
		} else if directive == quorumOption {
			c.Add("sentinel.conf", "sentinel monitor "+group+" HOST PORT "+o.Value)
		} else {
			c.Add("sentinel.conf", sentinelDirective(directive)+" "+o.Value)
		}
	}
	if s.wait > 0 {
		c.Add(preset.Clients, fmt.Sprintf("WAIT %d TIMEOUT  # after each write; a lower reply is no success", s.wait))
	}
	return c
}
