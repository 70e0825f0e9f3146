package cassandra

import (
	"context"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/internal/product"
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
	got := dataOf(harness.Options{
		"data_file_directories": `["/disk1", "/disk2"]`, "commitlog_directory": "/opt/cassandra/bin/../data/commitlog", "hints_directory": "null",
	})
	if want := []string{"/disk1", "/disk2", "/var/lib/cassandra/commitlog"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheNotesNameTheDefaultsThatMatter(t *testing.T) {
	risky := defaults{
		level: gocql.Quorum, nodes: 4, tested: harness.Options{"class": "NetworkTopologyStrategy", "east": "3", "west": "1"},
		logins:   harness.Options{"class": "SimpleStrategy", "replication_factor": "1"},
		settings: harness.Options{commitLogSync: periodic, commitLogPeriod: "10000ms", "authenticator.class_name": "PasswordAuthenticator"},
	}
	notes := strings.Join(risky.describe(), "\n")
	for _, want := range []string{"QUORUM, with 4 replicas", "up to 10000ms before", "system_auth has one replica"} {
		if !strings.Contains(notes, want) {
			t.Errorf("%q lacks %q", notes, want)
		}
	}

	safe := risky
	safe.level = gocql.Serial
	safe.settings = harness.Options{commitLogSync: "batch", paxosVariant: "v2", "authenticator": "AllowAllAuthenticator"}
	if notes := safe.describe(); len(notes) != 1 || !strings.Contains(notes[0], "lightweight transactions (Paxos v2)") {
		t.Errorf("got %q", notes)
	}
}

func TestSchema(t *testing.T) {
	const k = keyspace("Shop")
	for got, want := range map[string]string{
		k.create(map[string]int{"east": 5, "o'west": 1}): `"Shop" WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 3, 'o''west': 1}`,
		k.createTable(counters, harness.Options{"table.gc_grace_seconds": "5", "table.read_repair": "NONE", paxosVariant: "v2"}): "counter) " +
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
