package postgres

import (
	"bytes"
	"cmp"
	"context"
	_ "embed" // for the Dockerfile
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
	"github.com/capsize-dev/capsize/targets/etcd"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const patroniPort = 8008

//go:embed Dockerfile
var dockerfile string

const replicationModes = "https://patroni.readthedocs.io/en/latest/replication_modes.html"

// failover returns how long the leader lock lasts, plus the time until a successor has served writes. The successor may have to retry a
// request to etcd. It needs one cycle to promote itself, and another to choose a synchronous standby.
func failover(options record.Options) time.Duration {
	seconds := func(name string) time.Duration {
		return patroniTimeouts.Duration(name, canonicalOptions(options), time.Second)
	}
	const minTTL = 20 * time.Second // Patroni raises a lower value
	const margin = 2 * time.Second
	return max(seconds("ttl"), minTTL) + seconds("retry_timeout") + 2*seconds("loop_wait") + margin
}

// withPatroni returns the layouts in which Patroni promotes a standby.
func withPatroni() []datastore.Layout {
	asynchronous := patroniLayout("postgres/patroni", "Patroni; asynchronous standbys", false, harness.Nothing)
	asynchronous.About.Ladder = []string{"postgres/patroni-sync"}
	asynchronous.About.Documented = map[string]string{"lost write": replicationModes}

	synchronous := patroniLayout("postgres/patroni-sync", "Patroni; synchronous_mode_strict", true,
		harness.Serializable, harness.Durable, harness.DefiniteErrors)

	// Patroni's documentation warns that a commit which is cancelled while it waits can be read, and lost later.
	driver := patroniLayout("postgres/driver", "patroni-sync with pgx defaults", true, harness.Nothing)
	driver = driver.Also(func(spec *nodes.Spec) { spec.Dial = own.asShipped })

	return []datastore.Layout{asynchronous, synchronous, driver}
}

func patroniLayout(name, summary string, synchronous bool, promises ...harness.Guarantee) datastore.Layout {
	doc := about(summary, replicationModes, harness.Recommendation{
		Nemesis: "partition:leader", Duration: failover(nil) * 10 / 7, Interval: 70 * time.Second, TimeLimit: 70 * time.Second,
	}, promises...)
	doc.Overrides = own.overrides(patroniPresets(synchronous))
	doc.Startup = 15 * time.Second
	if synchronous {
		doc.KnownBugs = synchronousPatroniBugs()
	}

	l := own.layout(name, doc)
	l.Image = "capsize-patroni:17"
	l.Nodes = 3
	l.OtherPorts = []int{patroniPort}
	l.Failover = failover
	l.Syntax = patroniSyntax
	l.Processes = func(m nodes.Member) []nodes.Process {
		return []nodes.Process{patroniProcess(m, synchronous), etcd.Process(m)}
	}
	l.Adjust = func(spec *nodes.Spec) {
		own.tighten(spec)
		spec.Build = "docker build -t capsize-patroni:17 targets/postgres  # in a clone of the capsize repository"
		spec.Dockerfile = dockerfile
		spec.Form = func(ctx context.Context, c *nodes.Cluster) error { return formPatroni(ctx, c, synchronous) }
		spec.GaveUpJoining = etcdFailedAtStart.MatchString
		spec.CannotWipe = "each node runs an etcd member for Patroni, and etcd cannot restart with an empty disk"
		spec.Admin = append(spec.Admin, nodes.AdminCommand{
			Name: "switchover", Doc: "make Patroni promote a standby", Run: own.switchover, NeedsPeers: true,
		})
	}
	return l
}

// awaitEtcd is a bash script that waits until the etcd member on the node $0 knows the cluster's version. Patroni exits if it does not.
const awaitEtcd = `hasVersion() {
	printf 'GET /version HTTP/1.0\r\n\r\n' >&3
	read -rd '' response <&3
	[[ $response == *'etcdcluster":"'[0-9]* ]]
}
until hasVersion 3<>"/dev/tcp/$0/2379"; do sleep 0.5 || exit; done`

// startPatroni runs the script $1, and then Patroni with the configuration $2. In an image without bash, Patroni starts at once, and again
// if it has exited. If the configuration were in Process.Files, a simulation would run install again for each tuning.
const startPatroni = `bash -c "$1" "$0" 2>/dev/null; printf %s "$2" >/tmp/patroni.yml; exec patroni /tmp/patroni.yml`

// headStart is a line for awaitEtcd that usually lets the first node win the race to bootstrap the cluster.
const headStart = "\n[ -e /data/pg ] || sleep 1"

// install creates the database with which a node can bootstrap the cluster.
const install = "cd /data && rm -rf new && " + initdb + " && mv new installed"

// bootstrap replaces Patroni's own call of initdb, so that a simulated search needs to run that only once.
const bootstrap = "cd /data; [ -d installed ] || { " + install + "; } && rm -rf pg && mv installed pg"

// etcdFailedAtStart matches the traceback with which Patroni exits if its first request to etcd fails nevertheless.
var etcdFailedAtStart = regexp.MustCompile(`(?s)dcs/etcd3\.py", line \d+, in __init__.*(MaxRetryError|EtcdConnectionFailed|'not_decided')`)

// formPatroni waits until the cluster could fail over.
func formPatroni(ctx context.Context, c *nodes.Cluster, synchronous bool) error {
	if err := own.form(ctx, c); err != nil {
		return err
	}
	first := c.Members()[0]
	needsStandby := !isOff(configuration(first.Member(), patroniPresets(synchronous))["synchronous_mode"])
	err := first.Until(ctx, func(ctx context.Context, n *nodes.Node) error {
		_, members, err := nodes.Get(ctx, n.Port(patroniPort), "/cluster")
		if err == nil && needsStandby && !bytes.Contains(members, []byte("sync_standby")) {
			return errors.New("no synchronous standby has been chosen yet, and Patroni needs one to fail over")
		}
		return cmp.Or(err, own.current(ctx, c))
	})
	if err != nil {
		return err
	}
	return own.checkApplied(ctx, first)
}

func patroniProcess(m nodes.Member, synchronous bool) nodes.Process {
	wait := awaitEtcd + headStart
	var initialize []string
	if m.Name == m.Names[0] {
		wait = awaitEtcd
		initialize = []string{"sh", "-c", install}
	}

	return nodes.Process{
		Name: "patroni", User: "postgres", Children: []string{"postgres"},
		Command:    []string{"sh", "-c", startPatroni, m.Name, wait, patroniConfig(m, synchronous)},
		Initialize: initialize,
		Runs: []string{
			"postgres", "patroni", "initdb", "pg_ctl", "pg_basebackup", "pg_controldata", "pg_isready", "pg_rewind", "pg_waldump",
		},
		StopSignal: "SIGTERM", // the only one that Patroni handles; its image inherits SIGINT from PostgreSQL's
	}
}

func patroniConfig(m nodes.Member, synchronous bool) string {
	return fmt.Sprintf(`scope: capsize
name: %[1]s
restapi: {listen: "0.0.0.0:8008", connect_address: "%[1]s:8008"}
etcd3: {hosts: "%[1]s:2379", use_proxies: true}
bootstrap:
  dcs: %[2]s
  method: script
  script: {command: "sh -c '%[3]s'", no_params: true}
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "%[1]s:5432"
  data_dir: /data/pg
  pgpass: /tmp/pgpass
  basebackup: [{checkpoint: fast}, no-sync]
  pg_hba: [local all all trust, host all all all trust, host replication all all trust]
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
`, m.Name, dynamicConfiguration(configuration(m, patroniPresets(synchronous))), bootstrap)
}

// asShipped returns a client that leaves it to the driver to find the primary. It asks its own node first.
func (s server) asShipped(_ context.Context, n *nodes.Node) (harness.Client, error) {
	config, err := configure(s.Access, n.AndOthers("%s")...)
	if err != nil {
		return nil, err
	}
	config.DialFunc, config.ValidateConnect = n.DialContext, pgconn.ValidateConnectTargetSessionAttrsReadWrite
	client := s.client(n)
	client.Connect = func(ctx context.Context) (sqlclient.Conn, error) {
		opened, err := pgconn.ConnectConfig(ctx, config)
		return conn{PgConn: opened}, err
	}
	return client, nil
}
