package redis

import (
	"cmp"
	"crypto/sha1"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// redisConfig returns the initial configuration of the server. Sentinels change it later.
func redisConfig(m nodes.Member, own []harness.Override) string {
	wiring := []string{"replica-announce-ip " + m.Name}
	if first := m.Names[0]; m.Name != first {
		wiring = append(wiring, "replicaof "+first+" 6379")
	}
	return serverConfig(m, wiring, own)
}

// serverConfig returns a redis.conf with the given lines, a target's own overrides and those of all targets, the tuning and the options.
func serverConfig(m nodes.Member, wiring []string, own []harness.Override) string {
	lines := append([]string{"port 6379", "bind 0.0.0.0", "protected-mode no", "dir /data"}, wiring...)
	for _, o := range slices.Concat(own, serverOverridesBeside(own)) {
		lines = setDirective(lines, o.Name, o.Value)
	}
	for _, t := range tunings {
		if value, isSet := m.Tuning[t.Name]; isSet {
			lines = setDirective(lines, t.directive, value)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.Options)) {
		if !strings.HasPrefix(name, sentinelPrefix) {
			lines = setDirective(lines, name, m.Options[name])
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// sentinelConfig returns the configuration of a sentinel that already knows all replicas and sentinels.
func sentinelConfig(m nodes.Member) string {
	quorum := cmp.Or(m.Options[sentinelPrefix+quorumOption], strconv.Itoa(len(m.Names)/2+1))
	lines := []string{
		"port 26379", "bind 0.0.0.0", "protected-mode no", "dir /data",
		"sentinel resolve-hostnames yes", "sentinel announce-hostnames yes", "sentinel announce-ip " + m.Name,
		"sentinel myid " + sentinelID(m, m.Name),
		fmt.Sprintf("sentinel monitor %s %s 6379 %s", group, m.Names[0], quorum),
	}
	for _, o := range sentinelOverrides {
		lines = setDirective(lines, sentinelDirective(strings.TrimPrefix(o.Name, sentinelPrefix)), o.Value)
	}
	for i, name := range m.Names {
		if i > 0 {
			lines = append(lines, fmt.Sprintf("sentinel known-replica %s %s 6379", group, name))
		}
		if name != m.Name {
			lines = append(lines,
				fmt.Sprintf("sentinel known-sentinel %s %s 26379 %s", group, name, sentinelID(m, name)))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.Options)) {
		if directive, found := strings.CutPrefix(name, sentinelPrefix); found && directive != quorumOption {
			lines = setDirective(lines, sentinelDirective(directive), m.Options[name])
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// sentinelID returns a unique id of 40 hexadecimal digits for the sentinel of a node.
func sentinelID(m nodes.Member, name string) string {
	return fmt.Sprintf("%x", sha1.Sum([]byte(m.Cluster+" "+name)))
}
