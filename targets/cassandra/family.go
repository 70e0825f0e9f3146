package cassandra

import (
	"bytes"
	"cmp"
	"context"
	"path"
	"strings"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

const (
	manual         = "https://cassandra.apache.org/doc/stable/cassandra/"
	dynamoPage     = manual + "architecture/dynamo.html"
	guaranteesPage = manual + "architecture/guarantees.html"
	readRepairPage = manual + "managing/operating/read_repair.html"
	configPage     = manual + "managing/configuration/cass_yaml_file.html"
	storagePage    = manual + "architecture/storage-engine.html"
)

const cannotWipe = "a Cassandra node with an empty disk has to be replaced and repaired"

// The faults that the promises may exclude.
var (
	clockSkew = harness.Exclusion{Fault: "clock", Source: dynamoPage}
	powerLoss = harness.Exclusion{Fault: "unplug", Source: configPage}
	// With periodic syncs, even a killed process loses writes, because the replay ends at the last marker in the commit log.
	processKill = harness.Exclusion{Fault: "kill", Window: defaultSyncPeriod, Source: storagePage}
)

// A frame of version 4 has the version, flags, a stream ID, an opcode and the length of its body.
const (
	optionsRequest    = "\x04\x00\x00\x01\x05\x00\x00\x00\x00"
	supportedResponse = "\x84\x00\x00\x01\x06"
)

func family() *product.Family {
	return &product.Family{
		Manual: notesForUsers,
		Title:  "CQL",
		Words:  []string{"cassandra", "scylla"},
		Probe: product.Probe{
			Request: optionsRequest,
			Matches: func(reply []byte) bool { return bytes.HasPrefix(reply, []byte(supportedResponse)) },
		},
		PeerPorts: []int{7199}, // JMX; the port of gossip, 7000, is also the usual one for the clients of Redis Cluster
		About: harness.About{
			Promises:    []harness.Guarantee{harness.Durable, harness.Converges, harness.ReadYourWrites, harness.MonotonicReads},
			Source:      dynamoPage + " " + readRepairPage,
			Exclusions:  []harness.Exclusion{clockSkew, powerLoss, processKill},
			KnownBugs:   knownBugs(),
			NoSnapshots: true,
			Startup:     30 * time.Second,
			Failover:    failover(record.Options{phiThreshold: defaultPhiThreshold}),
			Recommended: harness.Recommendation{Workload: "set", Rate: 50, OpTimeout: 2 * time.Second},
		},
		JoinTime:    2 * time.Minute, // it waits twice for 30 s, and twice for gossip to settle
		CannotWipe:  cannotWipe,
		CannotMove:  func(product.Launch) string { return identifiedByAddress },
		Login:       login,
		Examine:     examine,
		IsRejection: func(err error) bool { return hasCode(err, gocql.ErrCodeCredentials) },
	}
}

// login reads the variables of Bitnami's image. The official image has none.
func login(l product.Launch) product.Login {
	return product.Login{User: l.Variable("CASSANDRA_USER"), Password: l.Variable("CASSANDRA_PASSWORD")}
}

// orDefault completes a login with that of the superuser whom a new ring creates.
func orDefault(l product.Login) product.Login {
	return product.Login{User: cmp.Or(l.User, "cassandra"), Password: cmp.Or(l.Password, "cassandra")}
}

func examine(ctx context.Context, server product.Server) (facts product.Facts, err error) {
	c := &coordinator{dial: server.Dialer(), login: orDefault(server.Login)}
	defer func() { _ = c.Close() }()
	if facts.Name, facts.Version, err = c.release(ctx); err != nil {
		return facts, err
	}
	settings, err := c.settings(ctx)
	if err != nil {
		return facts, err
	}

	facts.Failover = failover(record.Options{phiThreshold: cmp.Or(settings[phiThreshold], defaultPhiThreshold)})
	facts.Data = dataOf(settings)
	if found, err := c.defaults(ctx, settings, keyspaceOf(server.Login.Database)); err == nil { // the login may not see the ring
		facts.Settings = found.describe()
	}
	return facts, nil
}

// dataOf returns the directories that a server reports.
func dataOf(settings record.Options) (dirs []string) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(`[]", `, r) } // a list has the syntax of Java or of JSON
	for _, name := range []string{"data_file_directories", "commitlog_directory", "hints_directory"} {
		for dir := range strings.FieldsFuncSeq(settings[name], isSeparator) {
			if path.IsAbs(dir) {
				dirs = append(dirs, followLink(path.Clean(dir)))
			}
		}
	}
	return dirs
}

// followLink resolves the link by which the official image puts the default directories on its volume.
func followLink(dir string) string {
	if rest, isLinked := strings.CutPrefix(dir, "/opt/cassandra/data/"); isLinked {
		return "/var/lib/cassandra/" + rest
	}
	return dir
}

const identifiedByAddress = "Cassandra's ring, its gossip and its drivers identify each node by IP address"

const scylla = "ScyllaDB"
