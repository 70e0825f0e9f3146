// Package mariadb runs MariaDB Galera Cluster as a system under test. Every node accepts writes, and a commit waits
// until a majority has certified the transaction. A node on the minority side of a partition rejects all statements.
//
// Transactions run at repeatable read, but the targets promise only read committed, because MariaDB documents lost
// updates in healthy clusters (MDEV-38977). A node serves reads from its local state, unless wsrep_sync_wait makes it
// catch up first.
//
// The UBI variants of the MariaDB image are not supported, because they do not run as root and install Galera at a
// different path.
//
// [Protocol] provides the same client for any other server that speaks the protocol of MySQL.
package mariadb

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const port = 3306

// own is how clients use the servers of these targets.
var own = server{nodes.Access{Port: port, User: "root", Database: "capsize"}}

const (
	reference   = "https://mariadb.com/docs/galera-cluster/reference" // promises that no data is lost
	limitations = reference + "/mariadb-galera-cluster-known-limitations"
	bootstrap   = "https://mariadb.com/docs/galera-cluster/high-availability/resetting-the-quorum-cluster-bootstrap"
)

const image = "mariadb:11.8.8"

// Targets returns MariaDB in its settings.
func Targets() []harness.Target {
	local := layout("mariadb", "Galera; reads from local state", 0)
	local.About.Ladder = []string{"mariadb/sync-wait"}
	local.About.Documented["stale read"] = limitations

	galera := Protocol()
	galera.Family.About.Routed = false // each node serves its own clients: see asPeers
	return datastore.Targets(galera, local, layout("mariadb/sync-wait", "Galera; wsrep_sync_wait=7", 7))
}

func layout(name, summary string, syncWait int) datastore.Layout {
	return datastore.Layout{
		Name: name, Image: image, Nodes: 3, Login: product.Login{User: own.User, Database: own.Database},
		Processes:   func(m nodes.Member) []nodes.Process { return processes(m, syncWait) },
		CheckOption: checkOption, Virtual: true, Failover: failover, Syntax: syntax, Adjust: asPeers,
		About: harness.About{
			Summary: summary, Source: limitations + " " + reference, Documented: map[string]string{"lost update": limitations},
			Settings: settings, Overrides: slices.Concat(serverPresets(syncWait), galeraPresets), Startup: 22 * time.Second,
			Recommended: harness.Recommendation{
				Workload: "list-append", Nemesis: "partition:one", Rate: 200, OpTimeout: time.Second,
				Duration: 10 * time.Second, Interval: 20 * time.Second, TimeLimit: 40 * time.Second,
			},
		},
	}
}

// asPeers removes the search for a primary, because every node accepts writes. Each node must be a synced member of Galera, which also
// means that it has caught up.
func asPeers(spec *nodes.Spec) {
	spec.Routed = 0
	spec.Leader = nil
	spec.Current = nil
	spec.Form = form
	spec.Ready = own.synced
	spec.Dial = func(_ context.Context, n *nodes.Node) (harness.Client, error) { return own.localClient(n), nil }
	spec.Admin = own.adminCommands(own.ownPort)
	spec.CannotWipe = "with an empty disk, the first node would bootstrap a second Galera cluster"
}

// install creates the system tables of a node.
var install = `mariadb-install-db --no-defaults --datadir=/data/new --skip-test-db --skip-name-resolve ` +
	strings.Join(flags(sizePresets), " ") + ` >/dev/null && mkdir /data/new/capsize && mv /data/new /data/db`

// installMember returns a script that gives a node the files of a member of an empty cluster whose nodes have all stopped together. Galera
// restores such a cluster without the state transfers that would be most of the cost of a simulated run.
// Unlike real nodes, simulated nodes therefore do not test a state transfer while they form the cluster.
func installMember(m nodes.Member) string {
	uuid := func(name string) string {
		return fmt.Sprintf("%08[1]x-0000-1000-8000-%012[1]x", 1+slices.Index(m.Names, name))
	}

	const position = "version: 2.1\nuuid: ca951ce0-0000-1000-8000-000000000000\nseqno: 0\nsafe_to_bootstrap: 0\n"
	view := fmt.Sprintf("my_uuid: %s\n#vwbeg\nview_id: 3 %s 1\nbootstrap: 0\n", uuid(m.Name), uuid(m.Names[0]))
	for _, name := range m.Names {
		view += fmt.Sprintf("member: %s 0\n", uuid(name))
	}
	view += "#vwend\n"
	return fmt.Sprintf("%s && cd /data/db && printf '%s' >grastate.dat && printf '%s' >gvwstate.dat", install, position, view)
}

// start runs the server with its arguments. The first node, whose $0 is "founder", founds the cluster, and the others copy its state. As
// an operator would, it finds the position of a node that has crashed, and lets the one found a new cluster that was the last to leave.
// A simulated node has only one user, whose name is "node".
var start = `if [ "$(id -u)" != 0 ] && [ "$(id -un)" != node ] || [ ! -e ` + provider + ` ]; then
	echo "unsupported image: it must run as root and contain ` + provider + `. The UBI variants do neither; use a tag without -ubi." >&2
	exit 1
fi
cd /data
rm -f db/*.pid # of a state transfer that was cut short; the next one would wait for whichever process has that number now
if [ ! -d db ]; then
	if [ "$0" = founder ]; then
		` + install + ` || exit
		how=--wsrep-new-cluster
	fi
	mkdir -p db
	[ "$(id -u)" != 0 ] || chown -R mysql /data
elif grep -q 'seqno: *-1' db/grastate.dat; then
	how=$(mariadbd "$@" --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: */--wsrep-start-position=/p')
elif grep -q 'safe_to_bootstrap: 1' db/grastate.dat; then
	how=--wsrep-new-cluster
fi
exec mariadbd "$@" $how`

// gaveUpJoining matches what Galera logs before it aborts because a state transfer has failed.
var gaveUpJoining = regexp.MustCompile(`Will never receive state|Failed to receive state|State transfer cannot be completed|` +
	`State transfer request failed unrecoverably|Receiving IST failed|SST failed for position|SST request callback failed`)

// harmless is Spec.Harmless. Galera only logs the first, and MariaDB has a fallback for the second.
var harmless = []string{"TCP_INFO", "O_TMPFILE"}

const provider = "/usr/lib/galera/libgalera_smm.so"

func processes(m nodes.Member, syncWait int) []nodes.Process {
	part := "joiner"
	if m.Name == m.Names[0] {
		part = "founder"
	}
	command := []string{
		"sh", "-c", start, part, "--no-defaults", "--user=mysql", "--datadir=/data/db", "--socket=/tmp/mariadb.sock",
		"--skip-grant-tables", "--skip-name-resolve",
		"--wsrep-on", "--wsrep-provider=" + provider,
		"--wsrep-cluster-address=gcomm://" + strings.Join(m.Names, ","),
		"--wsrep-node-name=" + m.Name, "--wsrep-node-address=" + m.Name,
	}
	return []nodes.Process{{
		Name: "mariadb", Runs: []string{"mariadbd"}, Initialize: []string{"sh", "-c", installMember(m)},
		Command: slices.Concat(command, flags(serverPresets(syncWait)), arguments(m)),
	}}
}

func form(ctx context.Context, c *nodes.Cluster) error {
	for _, n := range c.Members() {
		if err := n.Until(ctx, own.synced); err != nil {
			return err
		}
	}
	return c.Members()[0].Until(ctx, func(ctx context.Context, n *nodes.Node) error {
		first := own.localClient(n)
		return errors.Join(first.MakeTables(ctx), first.Close())
	})
}

// synced returns nil if the node is part of a majority, and has applied all that this has committed.
func (s server) synced(ctx context.Context, n *nodes.Node) error {
	state, err := s.ask(ctx, n, "SET wsrep_sync_wait = 15", "SHOW TABLES", "SHOW STATUS LIKE 'wsrep_local_state_comment'")
	if err == nil && !strings.HasSuffix(state, "Synced") {
		return errors.New(state)
	}
	return err
}

func (s server) clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	return nodes.UnixMilli(s.ask(ctx, n, "SELECT FLOOR(UNIX_TIMESTAMP(SYSDATE(3)) * 1000)"))
}
