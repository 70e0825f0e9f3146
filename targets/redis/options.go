package redis

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
)

const (
	// sentinelPrefix begins the options that configure the sentinels instead of the servers.
	sentinelPrefix = "sentinel."
	// quorumOption is not a directive but the last argument of "sentinel monitor". SENTINEL SET has the same name for it.
	quorumOption = "quorum"
)

// tunings make a short run reach code that the defaults reach only with megabytes of data.
var tunings = []struct {
	directive string
	harness.Setting
}{
	{"repl-backlog-size", harness.Setting{
		Name: "backlog", Doc: "size of the replication backlog; a replica that misses more needs a full sync", Values: []string{"16kb"}}},
	{"auto-aof-rewrite-min-size", harness.Setting{
		Name: "rewrites", Doc: "size from which the append-only file is rewritten whenever it has doubled", Values: []string{"1kb", "32kb"}}},
	{"repl-diskless-load", harness.Setting{
		Name: "full-sync", Doc: "a replica loads a full sync from the socket instead of a file", Values: []string{"swapdb"}}},
	{"stream-node-max-entries", harness.Setting{
		Name: "stream-nodes", Doc: "number of entries in each node of a stream's tree", Values: []string{"2"}}},
}

func settings() (all []harness.Setting) {
	for _, t := range tunings {
		all = append(all, t.Setting)
	}
	return all
}

// setDirective replaces the lines of a directive. Appending would not do: the values of some directives, such as save, accumulate.
func setDirective(lines []string, directive, value string) []string {
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, directive+" ") })
	return append(lines, directive+" "+cmp.Or(value, `""`))
}

// groupDirectives are the directives of a sentinel that take the name of the monitored primary.
var groupDirectives = []string{"down-after-milliseconds", "failover-timeout", "parallel-syncs", "master-reboot-down-after-period",
	"primary-reboot-down-after-period"}

// sentinelDirective returns how a line of sentinel.conf begins. A sentinel also has some directives of a server, such as loglevel.
func sentinelDirective(name string) string {
	if slices.Contains(groupDirectives, name) {
		return "sentinel " + name + " " + group
	}
	return name
}

// reservedOptions has directives of servers and of sentinels, with their synonyms.
var reservedOptions = datastore.ReservedOptions{
	Wiring: []string{
		"port", "bind", "protected-mode", "dir", "daemonize", "logfile", "cluster-enabled", "requirepass", "user", "aclfile",
		"replicaof", "slaveof", "replica-announce-ip", "slave-announce-ip", "replica-announce-port", "slave-announce-port",
		"sentinel", "monitor", "myid", "announce-ip", "announce-port", "announce-hostnames", "resolve-hostnames",
		"known-replica", "known-sentinel",
	},
	Code: []string{"include", "loadmodule", "enable-module-command", "notification-script", "client-reconfig-script"},
}

var directiveName = regexp.MustCompile(`^[a-z][a-z0-9_-]*$`)

// checkOption returns an error for an option that would break the cluster or run code. The server itself rejects
// unknown directives.
func checkOption(name, value string) error {
	directive, isSentinel := strings.CutPrefix(name, sentinelPrefix)
	switch {
	case !directiveName.MatchString(directive):
		return errors.New("expected a directive in lower case, as in appendfsync=always or sentinel.down-after-milliseconds=500")
	case !isSentinel && (directive == quorumOption || slices.Contains(groupDirectives, directive)):
		return fmt.Errorf("it configures the sentinels; use %s%s=%s", sentinelPrefix, name, value)
	}
	return reservedOptions.Check(directive)
}

var reservedInCluster = datastore.ReservedOptions{
	Wiring: []string{"cluster-config-file", "cluster-port", "cluster-announce-*", "cluster-preferred-endpoint-type"},
}

// checkClusterOption is [checkOption] for a server in cluster mode.
func checkClusterOption(name, value string) error {
	if strings.HasPrefix(name, sentinelPrefix) || name == quorumOption || slices.Contains(groupDirectives, name) {
		return fmt.Errorf("this target has no sentinels; its failure detection depends on %s", nodeTimeout.Name)
	}
	return cmp.Or(checkOption(name, value), reservedInCluster.Check(name))
}
