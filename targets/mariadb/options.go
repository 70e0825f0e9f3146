package mariadb

import (
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/internal/reserved"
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

var reservedOptions = reserved.Options{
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

// arguments returns the server's arguments for the tuning and the options. They follow all others, and the last value of a name counts.
// Options with a dot in their name belong to Galera.
func arguments(m nodes.Member) []string {
	var server []string
	// A node that starts waits for a majority however long that takes.
	galera := harness.Options{"gcache.size": "16M", "pc.wait_prim_timeout": "PT1H"}

	if size, isSet := m.Tuning[cacheSetting.Name]; isSet {
		galera["gcache.size"] = size
	}
	if limit, isSet := m.Tuning[flowSetting.Name]; isSet {
		galera["gcs.fc_limit"] = limit
	}
	if threads, isSet := m.Tuning[applierSetting.Name]; isSet {
		server = append(server, "--wsrep-slave-threads="+threads)
	}

	for _, name := range m.Options.Names() {
		switch value := m.Options[name]; {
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
	return append(server, "--"+providerOptions+"="+strings.Join(galera.Pairs(), ";"))
}
