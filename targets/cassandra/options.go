package cassandra

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// tablePrefix begins an option that is a property of the tested table. Any other option is a key of cassandra.yaml.
const tablePrefix = "table."

// Keys of cassandra.yaml, and their values.
const (
	commitLogSync   = "commitlog_sync"
	commitLogPeriod = "commitlog_sync_period"
	paxosVariant    = "paxos_variant"
	phiThreshold    = "phi_convict_threshold"

	periodic            = "periodic"
	defaultPhiThreshold = "8"
)

// defaultSyncPeriod is the value of commitlog_sync_period in the vendor's file.
const defaultSyncPeriod = 10 * time.Second

// presets are the keys that all settings have.
var presets = preset.Table{
	{Name: phiThreshold, Value: "5", Default: defaultPhiThreshold, Timeout: true}, // the lowest value that the server accepts
	{Name: "read_request_timeout", Value: "1000ms", Default: "5000ms", Timeout: true},
	{Name: "write_request_timeout", Value: "1000ms", Default: "2000ms", Timeout: true},
	{Name: "counter_write_request_timeout", Value: "1000ms", Default: "5000ms", Timeout: true},
	{Name: "num_tokens", Value: "1", Default: "16"},
}

// vendorFile has the keys whose values in the vendor's cassandra.yaml are not those that the server assumes without them.
var vendorFile = record.Options{
	"partitioner":         "org.apache.cassandra.dht.Murmur3Partitioner",
	"endpoint_snitch":     "SimpleSnitch",
	"disk_failure_policy": "stop",
	commitLogSync:         periodic,
}

// With the defaults, the data of a run would never leave the memtable, so no run would compact it or recover it from SSTables.
var flushSetting = harness.Setting{Name: "flushes", Doc: "milliseconds between two flushes of the tested table", Values: []string{"2000"}}

var reservedOptions = datastore.ReservedOptions{
	Wiring: []string{
		"cluster_name", "seed_provider*", "*_address", "*_interface", "*_port", "*_port_ssl", "*_directory", "*_directories", "*_dir",
		"initial_token", "num_tokens", "allocate_tokens_*", "auto_bootstrap", "start_native_transport", "*_encryption_options*",
	},
	Code: []string{
		"*class_name", "*authenticator*", "*authorizer*", "role_manager*", "partitioner", "endpoint_snitch", "failure_detector", "*_provider*",
		"*_command", "*user_defined_function*",
	},
}

var propertyName = regexp.MustCompile(`^[a-z_]+$`)

func checkOption(name, _ string) error {
	property, isOfTable := strings.CutPrefix(name, tablePrefix)
	if !isOfTable {
		return reservedOptions.Check(name)
	}
	if !propertyName.MatchString(property) {
		return errors.New("only a table's properties with a single value can be set, such as " + tablePrefix + "gc_grace_seconds")
	}
	return nil
}

// failover returns the time after which the other nodes know that one is down. They need no failover to serve, but until then, they
// wait for that node instead of refusing a request or choosing another replica.
func failover(options record.Options) time.Duration {
	const gossipInterval, spread = time.Second, 4 * time.Second
	threshold, err := strconv.ParseFloat(options[phiThreshold], 64)
	if err != nil {
		threshold = float64(presets.Number(phiThreshold, nil))
	}
	silence := time.Duration(threshold * math.Ln10 * float64(gossipInterval))
	return silence.Round(time.Second) + spread
}

// optionsOf returns the tuning of a node, with the user's options.
func optionsOf(m nodes.Member) record.Options {
	all := record.Options{}
	if interval, isSet := m.Tuning[flushSetting.Name]; isSet {
		all[tablePrefix+"memtable_flush_period_in_ms"] = interval
	}
	maps.Copy(all, m.Options)
	return all
}

// config returns the content of cassandra.yaml. With fixed tokens and no bootstrap, all nodes can start at once.
func config(m nodes.Member, own preset.Table) string {
	token := int64(uint64(slices.Index(m.Names, m.Name)) * (math.MaxUint64 / uint64(len(m.Names))))
	all := record.Options{
		"cluster_name":          "capsize",
		"initial_token":         fmt.Sprint(token),
		"auto_bootstrap":        "false",
		"listen_address":        m.Name,
		"rpc_address":           "0.0.0.0",
		"broadcast_rpc_address": m.Name,
	}
	for _, more := range []record.Options{vendorFile, presets.Values(), own.Values(), optionsOf(m)} {
		maps.Copy(all, more)
	}
	if all[commitLogSync] == periodic && all[commitLogPeriod] == "" {
		all[commitLogPeriod] = fmt.Sprintf("%dms", defaultSyncPeriod.Milliseconds()) // the other modes reject this key
	}

	seeds := fmt.Sprintf("seed_provider: [{class_name: org.apache.cassandra.locator.SimpleSeedProvider, parameters: [{seeds: %q}]}]",
		strings.Join(m.Names, ","))
	return strings.Join(append(configLines(all), seeds), "\n") + "\n"
}

// configLines returns those options that belong in cassandra.yaml.
func configLines(options record.Options) (lines []string) {
	for _, name := range options.Names() {
		if !strings.HasPrefix(name, tablePrefix) {
			lines = append(lines, preset.YAMLLine(name, options[name]))
		}
	}
	return lines
}

// syntax is containers.Target.Syntax.
func (s setting) syntax(overrides []harness.Override, _ int) []harness.Snippet {
	var c preset.Configuration
	options := record.Options{}
	for _, o := range overrides {
		if javaPresets.Has(o.Name) {
			c.AddVariable(o)
		} else {
			options[o.Name] = o.Value
		}
	}
	c.Add("cassandra.yaml", configLines(options)...)
	c.Add("CREATE TABLE", tableProperties(options)...)

	if s.level == gocql.Serial {
		c.Add(preset.Clients, "reads at SERIAL", "writes at QUORUM, each with an IF clause")
	} else {
		c.Add(preset.Clients, "reads and writes at "+s.level.String())
	}
	return c
}
