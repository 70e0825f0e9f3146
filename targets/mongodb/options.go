package mongodb

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// An option is a key of mongod.conf or of the replica set's configuration, with dots between its parts.
const (
	parameterPrefix = "setParameter."
	settingsPrefix  = "settings."
	electionTimeout = settingsPrefix + "electionTimeoutMillis"
)

// isOfReplicaSet reports whether an option belongs to the replica set's configuration. Each key of mongod.conf is in a section.
func isOfReplicaSet(name string) bool {
	return strings.HasPrefix(name, settingsPrefix) || !strings.Contains(name, ".")
}

// A short election timeout alone does not make a failover fast if a partition drops packets.
var presets = preset.Table{
	{Name: electionTimeout, Value: "2000", Default: "10000", Timeout: true},
	// A secondary can wait 30 s to report its position to the old primary. Meanwhile, each majority write waits for a heartbeat.
	{Name: settingsPrefix + "heartbeatIntervalMillis", Value: "200", Default: "2000", Timeout: true},
	// An arbiter refuses its vote until a heartbeat to the old primary has timed out.
	{Name: settingsPrefix + "heartbeatTimeoutSecs", Value: "1", Default: "10", Timeout: true},
	// A secondary fetches nothing from the new primary until it has given up on the old one.
	{Name: parameterPrefix + "oplogNetworkTimeoutBufferSeconds", Value: "1", Default: "5", Timeout: true},
	{Name: parameterPrefix + "oplogFetcherSteadyStateMaxFetcherRestarts", Value: "0", Default: "1", Timeout: true},
	// An abandoned transaction blocks its keys for this long.
	{Name: parameterPrefix + "transactionLifetimeLimitSeconds", Value: "5", Default: "60", Timeout: true},
	// After SIGTERM, a member keeps running for this long.
	{Name: parameterPrefix + "shutdownTimeoutMillisForSignaledShutdown", Value: "1000", Default: "15000", Timeout: true},
	{Name: parameterPrefix + "diagnosticDataCollectionEnabled", Value: "false", Default: "true"},
	{Name: "storage.wiredTiger.engineConfig.cacheSizeGB", Value: "0.25", Default: "half of the memory"},
	{Name: "replication.oplogSizeMB", Value: "128", Default: "5% of the disk"},
	{Name: "systemLog.quiet", Value: "true", Default: "false"},
}

// The official image turns off glibc's use of rseq, so that the allocator can use it for its per-CPU caches. With those, the server
// refuses to start on Linux 6.19 or later.
const (
	tunablesVariable = "GLIBC_TUNABLES"
	withoutCPUCaches = "glibc.pthread.rseq=1"
)

// variables are the presets in the server's environment.
var variables = preset.Table{{Name: tunablesVariable, Value: withoutCPUCaches, Default: "glibc.pthread.rseq=0"}}

// With the default of a minute, few runs would recover from any checkpoint but the first.
var checkpointSetting = harness.Setting{Name: "checkpoints", Doc: "seconds between two checkpoints", Values: []string{"1"}}

var reservedOptions = datastore.ReservedOptions{
	Wiring: []string{
		"_id", "members", "members.*", "configsvr", "net.port", "net.bindIp*", "net.tls.*", "net.ssl.*", "net.unixDomainSocket.*", "storage.dbPath",
		"replication.replSet*", "security.*", "sharding.*", "processManagement.*", "systemLog.destination", "systemLog.path",
	},
	Code: []string{"*.configString", "*.__exec", "*.__rest"}, // WiredTiger can load extensions
}

func checkOption(name, _ string) error {
	if name == "settings" || name == "setParameter" {
		return errors.New("it is a section; name one of its keys after a dot")
	}
	if variables.Has(name) {
		return errors.New("it is an environment variable, which only a Compose project can change")
	}
	return reservedOptions.Check(name)
}

// After an election, majority writes resume within one of these times. The second applies to the vendor's other timeouts.
const (
	quickCatchUp = 3 * time.Second
	usualCatchUp = 25 * time.Second
)

func failover(options record.Options) time.Duration {
	election := presets.Duration(electionTimeout, options, time.Millisecond)
	for _, p := range presets {
		if value, isSet := options[p.Name]; isSet && p.Timeout && p.Name != electionTimeout && value != p.Value {
			return election + usualCatchUp
		}
	}
	return election + quickCatchUp
}

// optionsOf returns the presets and the tuning of a node, with the user's options.
func optionsOf(m nodes.Member) record.Options {
	all := presets.Values()
	if interval, isSet := m.Tuning[checkpointSetting.Name]; isSet {
		all["storage.syncPeriodSecs"] = interval
	}
	maps.Copy(all, m.Options)
	return all
}

const configFile = datastore.Data + "/mongod.conf"

func processes(m nodes.Member) []nodes.Process {
	options := optionsOf(m)
	maps.Copy(options, record.Options{
		"net.bindIpAll":                "true",
		"net.unixDomainSocket.enabled": "false",
		"storage.dbPath":               datastore.Data,
		"replication.replSetName":      replicaSet,
	})
	return []nodes.Process{{
		Name: "mongod", Command: []string{"mongod", "--config", configFile}, Env: variables.Values(),
		Files: map[string]string{configFile: strings.Join(configLines(options), "\n") + "\n"},
	}}
}

// configLines returns those options that belong in mongod.conf. The server accepts dots for every section but that of the parameters.
func configLines(options record.Options) []string {
	var keys, parameters []string
	for _, name := range slices.DeleteFunc(options.Names(), isOfReplicaSet) {
		if parameter, isParameter := strings.CutPrefix(name, parameterPrefix); isParameter {
			parameters = append(parameters, "  "+preset.YAMLLine(parameter, options[name]))
		} else {
			keys = append(keys, preset.YAMLLine(name, options[name]))
		}
	}
	if len(parameters) > 0 {
		keys = append(keys, "setParameter:")
	}
	return append(keys, parameters...)
}

// syntax is containers.Target.Syntax.
func (s setting) syntax(overrides []harness.Override, _ int) []harness.Snippet {
	var c preset.Configuration
	options := record.Options{}
	for _, o := range overrides {
		if variables.Has(o.Name) {
			c.AddVariable(o)
			continue
		}
		options[o.Name] = o.Value
		if isOfReplicaSet(o.Name) {
			c.Add("rs.conf()", o.Name+": "+o.Value)
		}
	}
	if s.hasArbiter {
		c.Add("rs.conf()", "arbiterOnly: true, for one member")
	}
	c.Add("mongod.conf", configLines(options)...)
	c.Add(preset.Clients, s.style.connectionOptions()...)
	return c
}
