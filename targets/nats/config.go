package nats

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// streamPrefix begins the options that configure the stream instead of the server.
const streamPrefix = "stream."

const (
	syncKey   = "jetstream.sync_interval"
	cipherKey = "jetstream.cipher"
)

// tunings make a short run reach code that the defaults seldom reach. A server refuses to start with a key that it does not know, so
// these are keys that every version since 2.10 has.
var tunings = []struct {
	key string
	harness.Setting
}{
	{"jetstream.max_outstanding_catchup", harness.Setting{
		Name: "catchup", Doc: "bytes in flight to a replica that catches up from a snapshot", Values: []string{"1KB"}}},
	{"ping_interval", harness.Setting{
		Name: "pings", Doc: "time between pings; two missed pings close a connection between servers", Values: []string{"500ms", "2s"}}},
	{syncKey, harness.Setting{
		Name: "syncs", Doc: "time between fsyncs, which also compact the stream's files", Values: []string{"100ms", "2s"}}},
	{cipherKey, harness.Setting{Name: "encryption", Doc: "cipher of the files", Values: []string{"chacha", "aes"}}},
	{streamPrefix + "compression", harness.Setting{Name: "compression", Doc: "compression of the stream's files", Values: []string{"s2"}}},
}

// configured returns the configuration keys that a member's tuning and options set. An option overrides a tuning parameter.
func (s setting) configured(m nodes.Member) map[string]string {
	values := map[string]string{}
	for _, t := range tunings {
		if value, isSet := m.Tuning[t.Name]; isSet {
			values[t.key] = value
		}
	}
	if values[cipherKey] != "" {
		values["jetstream.key"] = bucket
	}
	if s.sync {
		values[syncKey] = "always"
	}

	for name, value := range m.Options {
		if !strings.HasPrefix(name, streamPrefix) {
			name = strings.ToLower(name)
		}
		values[name] = value
	}
	return values
}

// settings returns the tuning parameters of a target.
func (s setting) settings() (all []harness.Setting) {
	for _, t := range tunings {
		if t.key != syncKey || !s.sync {
			all = append(all, t.Setting)
		}
	}
	return all
}

// overrides compares the configuration with the server's defaults, and a bucket with one that the key-value API creates.
func (s setting) overrides() []harness.Override {
	syncs := harness.Override{Name: syncKey, Value: "2m", Default: "2m"}
	if s.sync {
		syncs.Value = "always"
	}
	all := []harness.Override{syncs}

	if !s.queues {
		bucket, _ := s.streamConfig(nodes.Member{}) // only options can be invalid
		all = append(all,
			harness.Override{Name: "stream.max_age", Value: bucket.MaxAge.String(), Default: "0s"},
			harness.Override{Name: "stream.max_msgs_per_subject", Value: decimal(bucket.MaxMsgsPerSubject), Default: "1"},
			harness.Override{Name: "stream.allow_direct", Value: strconv.FormatBool(bucket.AllowDirect), Default: "true"},
		)
	}
	if s.work {
		all = append(all, harness.Override{Name: "stream.retention", Value: "workqueue", Default: "limits"})
	}
	return append(all, usualReplicas)
}

var usualReplicas = harness.Override{Name: "stream.num_replicas", Value: fmt.Sprintf("min(nodes, %d)", maxReplicas), Default: "1"}

// syntax implements containers.Target.Syntax.
func syntax(overrides []harness.Override, nodes int) []harness.Snippet {
	server := map[string]string{}
	var stream []string
	for _, o := range overrides {
		if o == usualReplicas {
			o.Value = strconv.Itoa(min(nodes, maxReplicas))
		}
		if field, isOfStream := strings.CutPrefix(o.Name, streamPrefix); isOfStream {
			stream = append(stream, fieldDocument(field, o.Value))
		} else {
			server[o.Name] = o.Value
		}
	}

	var c preset.Configuration
	if len(server) > 0 {
		c.Add("nats-server.conf", strings.Split(strings.TrimSpace(formatBlock(server, "")), "\n")...)
	}
	c.Add("fields of the stream's configuration", stream...)
	return c
}

// config returns the configuration of a server. Clients cannot reach the addresses of the other servers, so these are
// not advertised.
func (s setting) config(m nodes.Member) string {
	values := map[string]string{
		"server_name":          serverName(m),
		"listen":               fmt.Sprint("0.0.0.0:", clientPort),
		"http":                 fmt.Sprint("0.0.0.0:", monitorPort),
		"jetstream.store_dir":  data + "/jetstream",
		"cluster.name":         m.Cluster,
		"cluster.listen":       "0.0.0.0:6222",
		"cluster.no_advertise": "true",
		"cluster.routes":       "[" + strings.Join(m.Each(`"nats://%s:6222"`), ", ") + "]",
		// With no other account, clients without credentials still use the global one.
		`accounts."$SYS".users`: fmt.Sprintf("[{user: %q, password: %q}]", operator, operator),
	}
	if len(m.Names) == 1 { // clustered JetStream needs a second server
		maps.DeleteFunc(values, func(key, _ string) bool { return strings.HasPrefix(key, "cluster.") })
	}
	for key, value := range s.configured(m) {
		if !strings.HasPrefix(key, streamPrefix) {
			values[key] = value
		}
	}
	return formatBlock(values, "")
}

// formatBlock returns configuration lines. Keys with dots become nested blocks.
func formatBlock(values map[string]string, indent string) string {
	var text strings.Builder
	blocks := map[string]map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		block, rest, nested := strings.Cut(key, ".")
		if !nested {
			fmt.Fprintf(&text, "%s%s: %s\n", indent, key, formatValue(values[key]))
			continue
		}
		if blocks[block] == nil {
			blocks[block] = map[string]string{}
		}
		blocks[block][rest] = values[key]
	}
	for _, block := range slices.Sorted(maps.Keys(blocks)) {
		fmt.Fprintf(&text, "%s%s {\n%s%s}\n", indent, block, formatBlock(blocks[block], indent+"  "), indent)
	}
	return text.String()
}

// These match a well-formed array of words, strings and flat maps. Anything looser could end the array early or leave it open, and so set
// keys that checkOption has not seen.
const (
	quotedPattern = `"[^"\\]*"`
	scalarPattern = `([\w.:*>-]+|` + quotedPattern + `)`
	fieldPattern  = ` *\w+: *` + scalarPattern + ` *`
	itemPattern   = ` *(` + scalarPattern + `|\{` + fieldPattern + `(,` + fieldPattern + `)*\}) *`
	arrayPattern  = `\[(` + itemPattern + `(,` + itemPattern + `)*)?\]`
)

// literal matches the values that need no quotes: numbers, sizes, booleans, arrays and quoted strings. Durations do need them, because
// the server would read 2m as two million.
var literal = regexp.MustCompile(`^(-?\d+(\.\d+)?|\d+([KMGT]|(?i:[kmgt]i?b))|true|false|` + arrayPattern + `|` + quotedPattern + `)$`)

func formatValue(value string) string {
	if literal.MatchString(value) {
		return value
	}
	return strconv.Quote(value)
}

// streamConfig returns the configuration of the bucket, or of the stream that has the same name.
func (s setting) streamConfig(m nodes.Member) (jetstream.StreamConfig, error) {
	config := jetstream.StreamConfig{Name: stream, Subjects: []string{subject + ">"}, Replicas: min(len(m.Names), maxReplicas)}
	if !s.queues { // as the key-value API makes it, which has no option for direct gets
		config.MaxMsgsPerSubject = max(s.history, 1)
		config.Discard = jetstream.DiscardNew
		config.AllowRollup = true
		config.DenyDelete = true
		config.MaxAge = s.ttl
		config.AllowDirect = s.direct
	}
	if s.work {
		config.Retention = jetstream.WorkQueuePolicy
	}

	values := s.configured(m)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if field, found := strings.CutPrefix(name, streamPrefix); found {
			if err := setField(&config, field, values[name]); err != nil {
				return config, fmt.Errorf("invalid option %s: %w", name, err)
			}
		}
	}
	return config, nil
}

// replicas returns how many replicas the stream has.
func replicas(m nodes.Member) int {
	config, _ := setting{}.streamConfig(m) // checkOption has accepted the options
	return max(config.Replicas, 1)
}

// fieldDocument returns the JSON object that sets one field. A duration may have a unit.
func fieldDocument(field, value string) string {
	document := value
	if !json.Valid([]byte(value)) {
		document = strconv.Quote(value)
		if duration, err := time.ParseDuration(value); err == nil {
			document = decimal(duration.Nanoseconds())
		}
	}
	for _, name := range slices.Backward(strings.Split(field, ".")) {
		document = fmt.Sprintf("{%q:%s}", name, document)
	}
	return document
}

// setField sets a field of a stream's configuration by its name in the JetStream API.
func setField(config *jetstream.StreamConfig, field, value string) error {
	decoder := json.NewDecoder(strings.NewReader(fieldDocument(field, value)))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(config); err != nil {
		return fmt.Errorf("a stream's configuration has no field %s that can be %q (%w); "+
			"use a name from the JetStream API, as in stream.duplicate_window=10s", field, value, err)
	}
	return nil
}

// reservedOptions has configuration keys, with their synonyms. A reserved block includes its keys.
var reservedOptions = datastore.ReservedOptions{
	Wiring: []string{
		"server_name", "listen", "host", "net", "port", "http", "http_port", "monitor_port", "https", "https_port", "http_base_path", "tls",
		"accounts", "authorization", "system_account", "system", "no_auth_user", "operator", "log_file", "logfile", "store_dir", "storedir",
		"jetstream.store_dir", "jetstream.storedir", "jetstream.store", "jetstream.enable", "jetstream.enabled",
		"cluster.name", "cluster.listen", "cluster.host", "cluster.net", "cluster.port", "cluster.routes", "cluster.advertise",
		"cluster.cluster_advertise", "gateway", "leaf", "leafnodes", "resolver",
		"stream.name", "stream.subjects", "stream.mirror", "stream.no_ack",
	},
	Code: []string{"include"},
}

var optionName = regexp.MustCompile(`^\w+(\.\w+)*$`)

// checkOption returns an error for an option that would break the cluster, or that cannot be written as configuration. The server
// itself rejects unknown keys.
func checkOption(name, value string) error {
	key := strings.ToLower(name)
	switch {
	case !optionName.MatchString(name):
		return errors.New("expected a configuration key, with dots for blocks, as in jetstream.sync_interval=10s")
	case key == "jetstream" || key == "cluster" || key == "stream":
		return fmt.Errorf("%s is a block; name one of its keys, as in %s.KEY=VALUE", key, key)
	}

	path := strings.Split(key, ".")
	for depth := range path {
		if err := reservedOptions.Check(strings.Join(path[:depth+1], ".")); err != nil {
			return err
		}
	}
	if field, found := strings.CutPrefix(name, streamPrefix); found {
		return setField(new(jetstream.StreamConfig), field, value)
	}
	return nil
}
