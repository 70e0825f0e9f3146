package nats

import (
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func member(options record.Options) nodes.Member {
	return nodes.Member{Name: "n2", Names: nodes.Names(3), Cluster: "c", Options: options}
}

func TestOptionsReplaceOwnValuesAndTuning(t *testing.T) {
	m := member(record.Options{
		"jetstream.sync_interval": "2m", "ping_interval": "7s", "jetstream.limits.max_ack_pending": "5",
		"max_payload": "2MB", "server_tags": `["a"]; port: [1]`, "stream.compression": "s2",
	})
	m.Tuning = harness.Tuning{"pings": "2s", "catchup": "1KB"}
	text := setting{sync: true}.config(m)

	for _, want := range []string{
		"  sync_interval: \"2m\"\n", "\nping_interval: \"7s\"\n", "  limits {\n    max_ack_pending: 5\n  }\n", "\nmax_payload: 2MB\n",
		"  max_outstanding_catchup: 1KB\n", `server_tags: "[\"a\"]; port: [1]"`,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from\n%s", want, text)
		}
	}
	for _, unwanted := range []string{"always", `"2s"`, "compression"} {
		if strings.Contains(text, unwanted) {
			t.Errorf("%q is in\n%s", unwanted, text)
		}
	}
}

func TestAValueEndsOnItsLine(t *testing.T) {
	for value, isLiteral := range map[string]bool{
		`["az:a", b]`: true, `[]`: true, `["]`: false, `[']`: false, `[#]`: false, `[//]`: false, `[(]`: false, `[{a: 1]`: false,
		`[a"], port: 1, b: [c"]`: false, `["nats://n1:6222", "nats://n2:6222"]`: true, `[{user: "a", password: "a"}]`: true,
	} {
		if got := formatValue(value); (got == value) != isLiteral {
			t.Errorf("%s is written as %s", value, got)
		}
	}
}

func TestTuningCannotWeakenSyncAlways(t *testing.T) {
	for _, s := range (setting{sync: true}).settings() {
		if s.Name == "syncs" {
			t.Error("a search could choose another sync interval")
		}
	}
}

func TestStreamOptions(t *testing.T) {
	m := member(record.Options{
		"stream.compression": "s2", "stream.duplicate_window": "10s", "stream.num_replicas": "1",
		"stream.allow_direct": "false", "stream.consumer_limits.max_ack_pending": "7",
	})
	config, err := setting{direct: true}.streamConfig(m)
	if err != nil || config.Compression != jetstream.S2Compression || config.Duplicates != 10*time.Second || config.AllowDirect ||
		config.ConsumerLimits.MaxAckPending != 7 || config.MaxMsgsPerSubject != 1 {
		t.Errorf("got %+v, %v", config, err)
	}
	if replicas(m) != 1 || replicas(member(nil)) != 3 {
		t.Errorf("got %d replicas with the option and %d without", replicas(m), replicas(member(nil)))
	}
}

func TestCheckOption(t *testing.T) {
	for option, want := range map[string]string{
		"jetstream.sync_interval=always": "",
		"cluster.pool_size=-1":           "",
		"stream.max_age=1h":              "",
		"Cluster.Routes=[]":              "to connect the nodes",
		"accounts.a.jetstream=true":      "to connect the nodes",
		"stream.name=x":                  "to connect the nodes",
		"jetstream=false":                "is a block",
		"sync-interval=1s":               "expected a configuration key",
		"stream.replicas=1":              "has no field replicas",
		"stream.storage=tape":            "has no field storage",
	} {
		name, value, _ := strings.Cut(option, "=")
		err := checkOption(name, value)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", option, err, want)
		}
	}
}

func TestARemovedServerReturnsUnderANewName(t *testing.T) {
	m := member(nil)
	names := map[string]bool{}
	for m.Joined = range 3 {
		name := serverName(m)
		names[name] = true
		if nodeName(name) != m.Name || !strings.Contains(setting{}.config(m), `server_name: "`+name+`"`) {
			t.Errorf("the server %s belongs to %s, and has the configuration\n%s", name, nodeName(name), setting{}.config(m))
		}
	}
	if len(names) != 3 {
		t.Errorf("three servers have the names %v", names)
	}
}
