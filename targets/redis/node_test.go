package redis

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func member(name string) nodes.Member {
	return nodes.Member{Name: name, Names: []string{"n1", "n2", "n3"}, Cluster: "c"}
}

func has(t *testing.T, text string, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if !strings.Contains("\n"+text, "\n"+line+"\n") {
			t.Errorf("there is no line %q in\n%s", line, text)
		}
	}
}

func TestConfigs(t *testing.T) {
	if text := redisConfig(member("n1"), nil); strings.Contains(text, "replicaof") {
		t.Errorf("the first node begins as a replica:\n%s", text)
	}
	text := redisConfig(member("n3"), minReplicasOverrides)
	has(t, text, "replicaof n1 6379", "replica-announce-ip n3", "appendonly yes", "min-replicas-to-write 1")
	text = sentinelConfig(member("n2"))
	has(t, text, "sentinel monitor capsize n1 6379 2", "sentinel known-replica capsize n2 6379",
		"sentinel known-replica capsize n3 6379", "sentinel myid "+sentinelID(member("n2"), "n2"),
		"sentinel known-sentinel capsize n1 26379 "+sentinelID(member("n1"), "n1"))
	if strings.Contains(text, "known-sentinel capsize n2") || strings.Contains(text, "known-replica capsize n1") {
		t.Errorf("a sentinel that knows itself, or the primary as a replica:\n%s", text)
	}
}

func TestBehind(t *testing.T) {
	at := func(offset string) replication { return replication{"master_repl_offset": offset} }
	said := replication(resp.Fields("# Replication\r\nrole:slave\r\nmaster_host:n1\r\nmaster_link_status:up\r\n" +
		"slave_repl_offset:100\r\n"))
	if err := behind("n3", said, "n1", at("100")); err != nil {
		t.Error(err)
	}
	if behind("n3", said, "n1", at("101")) == nil || behind("n3", said, "n2", at("100")) == nil {
		t.Error("a replica that lacks something, or follows another, is current")
	}
	var lag catchup.Lag
	if err := behind("n3", said, "n1", at("101")); !errors.As(err, &lag) || lag.Node != "n3" || lag.Position.Applied != 100 {
		t.Errorf("the position of a replica that is behind: %#v", err)
	}
	said["master_link_status"] = "down"
	said["master_sync_in_progress"] = "1"
	if !errors.As(behind("n3", said, "n1", at("101")), &lag) {
		t.Error("a replica that cannot connect has no position")
	}
	preparing := replication{"connected_slaves": "1", "slave0": "ip=n3,port=6379,state=wait_bgsave,offset=0,lag=0"}
	if err := behind("n3", said, "n1", preparing); err == nil || errors.As(err, &lag) {
		t.Errorf("a replica that waits for a snapshot: %#v", err)
	}
	said["master_sync_read_bytes"] = "4096"
	if errors.As(behind("n3", said, "n1", at("101")), &lag) {
		t.Error("a replica has a position during a full synchronization, which does not change it")
	}
	if behind("n3", said, "n1", at("100")) == nil {
		t.Error("a replica without a link is current")
	}
}

func TestTargets(t *testing.T) {
	names := map[string]bool{}
	for _, target := range Targets() {
		about := target.(harness.Describer).About()
		names[target.Name()] = true
		size := 3
		if strings.HasSuffix(target.Name(), "/cluster") {
			size = 6
		}
		if !slices.Equal(about.Promises, []harness.Guarantee{harness.Nothing}) || about.Recommended.Nodes != size || about.Recommended.Workload == "" {
			t.Errorf("%s: %+v", target.Name(), about)
		}
	}
	if !names["redis"] || !names["redis/wait"] || !names["redis/min-replicas"] || len(names) != 10 {
		t.Errorf("the targets are %v", names)
	}
}
