package mariadb

import (
	"maps"
	"regexp"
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

// The tuning parameters reach code that a short run with few clients never does.
var (
	cacheSetting = harness.Setting{
		// A smaller cache can lose the write sets that the donor needs during the transfer itself, which then fails.
		Name: "gcache", Doc: "size of the write-set cache; with a small one, a returning node needs a full state transfer", Values: []string{"512K"},
	}
	applierSetting = harness.Setting{Name: "appliers", Doc: "number of threads that apply replicated transactions", Values: []string{"4"}}
	flowSetting    = harness.Setting{Name: "flow-control", Doc: "queued transactions at which a node pauses the others", Values: []string{"1"}}

	settings = []harness.Setting{cacheSetting, applierSetting, flowSetting}
)

var reservedOptions = datastore.ReservedOptions{
	Wiring: []string{
		"port", "socket", "bind_address", "networking", "datadir", "user", "grant_tables", "name_resolve", "wsrep_on", "wsrep_new_cluster",
		"wsrep_cluster_address", "wsrep_node_name", "wsrep_node_address", "wsrep_start_position", "wsrep_recover", "gmcast.listen_addr",
		"wsrep_sst_receive_address", "wsrep_sst_auth", // these also reach the shell that runs a state transfer
	},
	Code: []string{
		"wsrep_provider", "wsrep_notify_cmd", "plugin_dir", "plugin_load", "plugin_load_add", "init_file", "defaults_file", "defaults_extra_file",
	},
}

// modifiers matches the prefixes that the server accepts before the name of any option.
var modifiers = regexp.MustCompile(`^((loose|skip|enable|disable|maximum|autoset)_)+`)

// canonical returns one spelling for the names that the server treats as the same.
func canonical(name string) string { return strings.ToLower(strings.ReplaceAll(name, "-", "_")) }

func checkOption(name, _ string) error {
	name = modifiers.ReplaceAllString(canonical(name), "")
	for _, full := range slices.Concat(reservedOptions.Wiring, reservedOptions.Code) {
		if strings.HasPrefix(full, name) { // the server accepts abbreviations
			return reservedOptions.Check(full)
		}
	}
	return nil
}

// providerOptions is the option that holds those of Galera, as NAME=VALUE pairs between semicolons.
const providerOptions = "wsrep_provider_options"

// serverPresets are options of the server.
func serverPresets(syncWait int) preset.Table {
	return slices.Concat(preset.Table{
		{Name: "wsrep_sync_wait", Value: strconv.Itoa(syncWait), Default: "0"},
		preset.Unchanged("innodb_flush_log_at_trx_commit", "1"),
		preset.Unchanged("transaction_isolation", "REPEATABLE-READ"),
	}, sizePresets, preset.Table{
		// Galera requires these two.
		{Name: "binlog_format", Value: "ROW", Default: "MIXED"},
		{Name: "innodb_autoinc_lock_mode", Value: "2", Default: "1"},
	})
}

// sizePresets keep the state small that a joining node must copy.
var sizePresets = preset.Table{
	{Name: "innodb_buffer_pool_size", Value: "32M", Default: "128M"},
	{Name: "innodb_log_file_size", Value: "8M", Default: "96M"},
	{Name: "innodb_undo_tablespaces", Value: "0", Default: "3"},
}

// suspectTimeout is the time after which the majority evicts a silent node.
const suspectTimeout = "evs.suspect_timeout"

// galeraPresets are options of the Galera provider.
var galeraPresets = preset.Table{
	{Name: suspectTimeout, Value: "PT5S", Default: "PT5S", Timeout: true},
	{Name: "gcache.size", Value: "16M", Default: "128M"},
	// A starting node exits if it finds no majority in this time. It has no effect on failover.
	{Name: "pc.wait_prim_timeout", Value: "PT1H", Default: "PT30S"},
}

func flags(presets preset.Table) []string {
	var all []string
	for _, pair := range presets.Values().Pairs() {
		all = append(all, "--"+pair)
	}
	return all
}

func failover(options record.Options) time.Duration {
	const defaultDetection = 5 * time.Second
	const serving = 5 * time.Second

	_, galera := splitOptions(options)
	// Galera writes durations as in ISO 8601: PT1M30S.
	detection, _ := time.ParseDuration(strings.TrimPrefix(strings.ToLower(galera[suspectTimeout]), "pt"))
	return max(detection, defaultDetection) + serving
}

// arguments returns the server's arguments for the tuning and the options. They follow all others, and the last value of a name counts.
func arguments(m nodes.Member) []string {
	var server []string
	galera := galeraPresets.Values()

	if size, isSet := m.Tuning[cacheSetting.Name]; isSet {
		galera["gcache.size"] = size
	}
	if limit, isSet := m.Tuning[flowSetting.Name]; isSet {
		galera["gcs.fc_limit"] = limit
	}
	if threads, isSet := m.Tuning[applierSetting.Name]; isSet {
		server = append(server, "--wsrep-slave-threads="+threads)
	}

	serverOptions, galeraOptions := splitOptions(m.Options)
	server = append(server, serverOptions...)
	maps.Copy(galera, galeraOptions)
	return append(server, "--"+providerOptions+"="+strings.Join(galera.Pairs(), ";"))
}

// splitOptions separates the server's flags from Galera's options, which have a dot in their name.
func splitOptions(options record.Options) (server []string, galera record.Options) {
	galera = record.Options{}
	for _, name := range options.Names() {
		switch value := options[name]; {
		case canonical(name) == providerOptions:
			for pair := range strings.SplitSeq(value, ";") {
				if key, value, _ := strings.Cut(pair, "="); strings.TrimSpace(key) != "" {
					galera[strings.TrimSpace(key)] = strings.TrimSpace(value)
				}
			}
		case strings.Contains(name, "."):
			galera[name] = value
		default:
			server = append(server, "--"+name+"="+value)
		}
	}
	return server, galera
}

// syntax implements containers.Target.Syntax.
func syntax(overrides []harness.Override, _ int) []harness.Snippet {
	const place = "my.cnf, under [mariadb]"
	options := record.Options{}
	for _, o := range overrides {
		options[o.Name] = o.Value
	}
	server, galera := splitOptions(options)

	var c preset.Configuration
	for _, flag := range server {
		c.Add(place, strings.TrimPrefix(flag, "--"))
	}
	c.Add(place, providerOptions+"="+strconv.Quote(strings.Join(galera.Pairs(), ";")))
	return c
}
