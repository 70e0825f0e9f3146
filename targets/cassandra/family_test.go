package cassandra

import (
	"context"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

func (s *fakeServer) examine(t *testing.T, login product.Login) (product.Facts, error) {
	dial := func(ctx context.Context, _ int) (net.Conn, error) { return s.dial(ctx) }
	return examine(t.Context(), product.Server{Login: login, Dial: dial})
}

func TestExamineAServerThatHidesItsSettings(t *testing.T) {
	server := &fakeServer{responses: map[string]frame{
		"system.local": row(textType, "3.11.4", "release_version"), "system_views": failure(gocql.ErrCodeUnauthorized),
	}}
	facts, err := server.examine(t, product.Login{})
	if err != nil || facts.Name != "Cassandra" || facts.Version != "3.11.4" || facts.Failover != 22*time.Second {
		t.Errorf("got %+v, %v", facts, err)
	}
	if _, err := server.examine(t, product.Login{Password: "wrong"}); !family().IsRejection(err) {
		t.Errorf("a wrong password: got %v, want a rejection", err)
	}

	server.isDown.Store(true)
	if _, err := server.examine(t, product.Login{}); err == nil || family().IsRejection(err) {
		t.Errorf("a server that is down: got %v, want another error than a rejection", err)
	}
}

func TestScyllaIsNotTakenForCassandra(t *testing.T) {
	server := &fakeServer{responses: map[string]frame{
		"system.local": row(textType, "3.0.8", "release_version"), "system.versions": row(textType, "6.2.0", "version"),
	}}
	if facts, err := server.examine(t, product.Login{}); err != nil || facts.Name != "ScyllaDB" || facts.Version != "6.2.0" {
		t.Errorf("got %+v, %v", facts, err)
	}
}

func TestDataDirectories(t *testing.T) {
	got := dataOf(record.Options{
		"data_file_directories": `["/disk1", "/disk2"]`, "commitlog_directory": "/opt/cassandra/bin/../data/commitlog", "hints_directory": "null",
	})
	if want := []string{"/disk1", "/disk2", "/var/lib/cassandra/commitlog"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheSettingsThatAreRisky(t *testing.T) {
	risksOf := func(d defaults) (risky []string) {
		for _, s := range d.describe() {
			if s.Risk != nil {
				risky = append(risky, s.String())
			}
		}
		return risky
	}
	ring := defaults{
		nodes: 4, tested: record.Options{"class": "NetworkTopologyStrategy", "east": "1", "west": "1"},
		logins:   record.Options{"class": "SimpleStrategy", "replication_factor": "1"},
		settings: record.Options{commitLogSync: periodic, "authenticator.class_name": "PasswordAuthenticator"},
	}
	want := []string{"commitlog_sync=periodic", "replication factor=2", "replication factor of system_auth=1"}
	if got := risksOf(ring); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	ring.tested["east"] = "3"
	ring.settings = record.Options{commitLogSync: "batch", paxosVariant: "v2", "authenticator": "AllowAllAuthenticator"}
	if got := risksOf(ring); got != nil {
		t.Errorf("a safe ring has the risks %q", got)
	}
}

func TestTabletsAreDisabledOnlyWhereTheyLackAFeature(t *testing.T) {
	for version, want := range map[string]bool{"5.4.9": false, "6.0.0": true, "2024.1.5": false, "2024.2.0": true, "2025.3.1": true} {
		if got := tabletsClause(scylla, version, true) != ""; got != want || tabletsClause(scylla, version, false) != "" {
			t.Errorf("%s: got %t", version, got)
		}
	}
	if clause := tabletsClause("Cassandra", "6.0.0", true); clause != "" {
		t.Errorf("Cassandra gets %q", clause)
	}
}

func TestSchema(t *testing.T) {
	const k = keyspace("Shop")
	for got, want := range map[string]string{
		k.create(map[string]int{"east": 5, "o'west": 1}): `"Shop" WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 3, 'o''west': 1}`,
		k.createTable(counters, record.Options{"table.gc_grace_seconds": "5", "table.read_repair": "NONE", paxosVariant: "v2"}): "counter) " +
			"WITH gc_grace_seconds = 5 AND read_repair = 'NONE'",
	} {
		if !strings.HasSuffix(got, want) {
			t.Errorf("got %s, want the end %s", got, want)
		}
	}
}

func TestARingSyncsOnlyIfEveryNodeDoes(t *testing.T) {
	for modes, want := range map[string]string{
		"batch,batch":    "commitlog_sync: batch",
		"group,batch":    "commitlog_sync: batch or group",
		"batch,periodic": "",
		"batch,":         "", // a node hides its settings
	} {
		if setting, isSynced := describeSync(strings.Split(modes, ",")); setting != want || isSynced != (want != "") {
			t.Errorf("%s: got %q, %t", modes, setting, isSynced)
		}
	}
}
