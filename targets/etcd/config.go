package etcd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// presets only names defaults: etcd runs as it is shipped.
var presets = preset.Table{
	{Name: "election-timeout", Value: "1000", Default: "1000", Timeout: true},
	{Name: "heartbeat-interval", Value: "100", Default: "100", Timeout: true},
	preset.Unchanged("unsafe-no-fsync", "false"),
	preset.Unchanged("pre-vote", "true"),
}

func failover(options record.Options) time.Duration {
	return preset.RaftFailover(presets.Duration("election-timeout", options, time.Millisecond))
}

// syntax returns containers.Target.Syntax for a setting whose clients need the given lines.
func syntax(clients ...string) func([]harness.Override, int) []harness.Snippet {
	return func(overrides []harness.Override, _ int) []harness.Snippet {
		var c preset.Configuration
		for _, o := range overrides {
			c.Add("flags", "--"+o.Name+"="+o.Value)
		}
		c.Add(preset.Clients, clients...)
		return c
	}
}

// Process returns a member of etcd for the node of another datastore, whose disk is at /data. The member's options and tuning belong
// to that datastore, and are ignored.
func Process(m nodes.Member) nodes.Process {
	m.Options = nil
	m.Tuning = nil
	p := processes(m)[0]
	p.Image = image
	return p
}

func processes(m nodes.Member) []nodes.Process {
	command := append([]string{"etcd"}, wiring(m)...)
	for _, option := range m.Options.Pairs() {
		command = append(command, "--"+option)
	}
	return []nodes.Process{{Name: "etcd", Env: tuningVariables(m), Command: command}}
}

// wiring returns the flags that connect a member to its cluster, each followed by its value.
func wiring(m nodes.Member) []string {
	state := "new"
	if m.Joining {
		state = "existing"
	}
	return []string{
		"--name", m.Name, "--data-dir", data + "/etcd",
		"--listen-client-urls", fmt.Sprintf("http://0.0.0.0:%d", clientPort),
		"--advertise-client-urls", fmt.Sprintf("http://%s:%d", m.Name, clientPort),
		"--listen-peer-urls", "http://0.0.0.0:" + peerPort,
		"--initial-advertise-peer-urls", peerURL(m.Name),
		"--initial-cluster", strings.Join(m.Each("%s="+peerURL("%s")), ","),
		"--initial-cluster-token", m.Cluster,
		"--initial-cluster-state", state,
	}
}

func peerURL(name string) string { return "http://" + name + ":" + peerPort }

// reservedOptions has the flags of wiring, and those that would override them, move the log off the node's disk or split the cluster.
var reservedOptions = datastore.ReservedOptions{Wiring: []string{
	"name", "data-dir", "listen-client-urls", "advertise-client-urls", "listen-peer-urls", "initial-advertise-peer-urls", "initial-cluster*",
	"config-file", "wal-dir", "force-new-cluster", "proxy", "discovery*",
}}

// checkOption refuses the flags that would break the wiring. etcd itself rejects unknown flags and invalid values.
func checkOption(name, _ string) error { return reservedOptions.Check(name) }

// setting is a tuning parameter, and how to tell etcd about it.
type setting struct {
	name, doc string
	values    []string
	flags     func(value string) map[string]string
}

// allSettings make a short run reach code that etcd's defaults reach only after thousands of writes, or in a narrow window of time.
func allSettings() []setting {
	return []setting{
		{"snapshots", "number of log entries between snapshots, and kept after each", []string{"10", "100"}, snapshotFlags},
		{"compaction", "number of revisions that a compaction deletes in one batch", []string{"1", "10"}, compactionFlags},
		{"commits", "time between commits of the database, or always: after every change", []string{"always", "10ms", "1s"}, commitFlags},
		{"elections", "election timeout; heartbeats are ten times as frequent", []string{"300ms"}, electionFlags},
		{"pre-vote", "a node starts an election without first asking whether it could win", []string{"off"}, preVoteFlags},
		{joinsSetting, "a new member does not vote until it has caught up", []string{"learner"}, noFlags},
	}
}

// snapshotFlags cannot set the number of kept entries in version 3.5.2, which always keeps 5,000.
func snapshotFlags(entries string) map[string]string {
	return map[string]string{"snapshot-count": entries, "snapshot-catchup-entries": entries}
}

func compactionFlags(revisions string) map[string]string {
	return map[string]string{"compaction-batch-limit": revisions}
}

func commitFlags(interval string) map[string]string {
	if interval == "always" {
		return map[string]string{"backend-batch-limit": "1"}
	}
	return map[string]string{"backend-batch-interval": interval}
}

func electionFlags(timeout string) map[string]string {
	duration, _ := time.ParseDuration(timeout) // one of the setting's values
	milliseconds := duration.Milliseconds()
	return map[string]string{"election-timeout": decimal(milliseconds), "heartbeat-interval": decimal(milliseconds / 10)}
}

func noFlags(string) map[string]string { return nil }

func preVoteFlags(string) map[string]string { return map[string]string{"pre-vote": "false"} }

// settings describes allSettings, for harness.About.
func settings() []harness.Setting {
	var described []harness.Setting
	for _, s := range allSettings() {
		described = append(described, harness.Setting{Name: s.name, Doc: s.doc, Values: s.values, AnyRuntime: true})
	}
	return described
}

// experimental is the prefix that some flags have in version 3.5. Version 3.6 accepts either name but not both.
const experimental = "experimental-"

var experimentalIn35 = []string{"snapshot-catchup-entries", "compaction-batch-limit"}

// tuningVariables returns environment variables rather than flags, because a version that lacks a flag ignores its variable. It leaves
// out what an option sets, since etcd exits if it gets both the variable and the flag.
func tuningVariables(m nodes.Member) map[string]string {
	isOption := func(flag string) bool {
		return slices.ContainsFunc(m.Options.Names(), func(option string) bool { return strings.TrimPrefix(option, experimental) == flag })
	}

	variables := map[string]string{}
	for _, s := range allSettings() {
		value, isSet := m.Tuning[s.name]
		if !isSet {
			continue
		}
		if s.name == "elections" && (isOption("election-timeout") || isOption("heartbeat-interval")) {
			continue // etcd refuses to start unless the two are in proportion
		}
		for flag, value := range s.flags(value) {
			if isOption(flag) {
				continue
			}
			if strings.HasPrefix(m.Version, "3.5.") && slices.Contains(experimentalIn35, flag) {
				flag = experimental + flag
			}
			variables["ETCD_"+strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))] = value
		}
	}
	return variables
}
