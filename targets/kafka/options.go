package kafka

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Keys of server.properties.
const (
	minInSync           = "min.insync.replicas"
	uncleanElections    = "unclean.leader.election.enable"
	flushMessages       = "log.flush.interval.messages"
	brokerSession       = "broker.session.timeout.ms"
	offsetsReplicas     = "offsets.topic.replication.factor"
	transactionReplicas = "transaction.state.log.replication.factor"
)

const defaultBrokerSession = "9000"

// The tuning parameters reach code that the defaults reach only after a gigabyte of records, or 20 MB of metadata.
var (
	segmentSetting  = harness.Setting{Name: "segments", Doc: "milliseconds after which a log starts a new segment", Values: []string{"2000"}}
	snapshotSetting = harness.Setting{Name: "snapshots", Doc: "bytes of metadata between two snapshots of it", Values: []string{"2000"}}

	settings = []harness.Setting{segmentSetting, snapshotSetting}
)

var reservedOptions = datastore.ReservedOptions{
	Wiring: []string{
		"node.id", "broker.id", "process.roles", "listeners", "advertised.listeners", "listener.*", "inter.broker.listener.name",
		"controller.listener.names", "controller.quorum.voters", "controller.quorum.bootstrap.servers", "log.dir", "log.dirs",
		"metadata.log.dir", "security.*", "sasl.*", "ssl.*", "zookeeper.*",
	},
	Code: []string{"*.class", "*.class.name", "*.class.path", "*.reporters", "config.providers*", "*.assignors"},
}

func checkOption(name, _ string) error { return reservedOptions.Check(name) }

// presets are the keys that all settings have.
var presets = preset.Table{
	{Name: brokerSession, Value: "3000", Default: defaultBrokerSession, Timeout: true},
	{Name: "broker.heartbeat.interval.ms", Value: "500", Default: "2000", Timeout: true},
	{Name: "replica.lag.time.max.ms", Value: "5000", Default: "30000", Timeout: true},
	{Name: "transaction.abort.timed.out.transaction.cleanup.interval.ms", Value: "1000", Default: "10000", Timeout: true},
	{Name: "group.initial.rebalance.delay.ms", Value: "0", Default: "3000", Timeout: true},
	{Name: "offsets.topic.num.partitions", Value: "3", Default: "50"},
	{Name: "transaction.state.log.num.partitions", Value: "3", Default: "50"},
	{Name: "log.cleaner.dedupe.buffer.size", Value: "4194304", Default: "134217728"},
	{Name: "log.retention.hours", Value: "-1", Default: "168"}, // a skewed clock must not expire records
	{Name: "auto.create.topics.enable", Value: "false", Default: "true"},
}

// javaPresets are environment variables of Kafka's scripts, which let several nodes share a small host.
var javaPresets = preset.Table{
	{Name: "KAFKA_HEAP_OPTS", Value: "-Xms128m -Xmx384m", Default: "-Xmx1G -Xms1G"},
	{
		Name: "KAFKA_JVM_PERFORMANCE_OPTS", Default: "-XX:+UseG1GC",
		Value: "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:-UseDynamicNumberOfCompilerThreads",
	},
}

// failover allows for the loss of the active controller together with the leader: the new controller restarts the broker's session.
func failover(options record.Options) time.Duration {
	const electionAndServing = 6 * time.Second
	return presets.Duration(brokerSession, options, time.Millisecond) + electionAndServing
}

// isFeature reports whether an option is a feature level, such as transaction.version, which is set when a disk is formatted.
func isFeature(name string) bool { return strings.HasSuffix(name, ".version") }

const controllerPort = 9093

// config returns the content of server.properties.
func config(m nodes.Member, own preset.Table) string {
	var voters []string
	for i, name := range m.Names {
		voters = append(voters, fmt.Sprintf("%d@%s:%d", i+1, name, controllerPort))
	}
	all := record.Options{
		"node.id":                        strconv.Itoa(slices.Index(m.Names, m.Name) + 1),
		"process.roles":                  "broker,controller",
		"controller.quorum.voters":       strings.Join(voters, ","),
		"controller.listener.names":      "CONTROLLER",
		"inter.broker.listener.name":     "PLAINTEXT",
		"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
		"listeners":                      fmt.Sprintf("PLAINTEXT://:%d,CONTROLLER://:%d", port, controllerPort),
		"advertised.listeners":           fmt.Sprintf("PLAINTEXT://%s:%d", m.Name, port),
		"log.dirs":                       logDir,
	}
	maps.Copy(all, presets.Values())
	maps.Copy(all, own.Values())
	if interval, isSet := m.Tuning[segmentSetting.Name]; isSet {
		all["log.roll.ms"] = interval
		all["log.index.size.max.bytes"] = "4096" // each segment has two such files, which by default have 10 MB
	}
	if size, isSet := m.Tuning[snapshotSetting.Name]; isSet {
		all["metadata.log.max.record.bytes.between.snapshots"] = size
	}
	maps.Copy(all, m.Options)
	maps.DeleteFunc(all, func(name, _ string) bool { return isFeature(name) })

	// In a Java properties file, a backslash begins an escape or continues the line.
	return strings.ReplaceAll(strings.Join(all.Pairs(), "\n"), `\`, `\\`) + "\n"
}

// syntax returns containers.Target.Syntax for a setting whose clients need the given lines.
func syntax(clients []string) func([]harness.Override, int) []harness.Snippet {
	return func(overrides []harness.Override, _ int) []harness.Snippet {
		var c preset.Configuration
		for _, o := range overrides {
			switch {
			case javaPresets.Has(o.Name):
				c.AddVariable(o)
			case isFeature(o.Name):
				c.Add("kafka-storage.sh format", "--feature "+o.Name+"="+o.Value)
			default:
				c.Add("server.properties", o.Name+"="+o.Value)
			}
		}
		c.Add(preset.Clients, clients...)
		return c
	}
}
