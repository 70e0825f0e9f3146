package redis

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// progressInterval is the time between two requests for the progress of a command.
const progressInterval = 20 * time.Millisecond

// adminCommands returns the commands that every server has, however it replicates.
func (s server) adminCommands() []nodes.AdminCommand {
	running := func(job backgroundJob) func(context.Context, *nodes.Node) (string, error) {
		return func(ctx context.Context, n *nodes.Node) (string, error) { return job.run(ctx, s.Direct(n)) }
	}
	return []nodes.AdminCommand{
		{Name: "rewrite-aof", Doc: "rewrite the append-only file (BGREWRITEAOF)", Run: running(rewriteAOF)},
		{Name: "save", Doc: "write a snapshot (BGSAVE)", Run: running(save)},
	}
}

func switchoverCommand(doc string, run func(context.Context, *nodes.Node) (string, error)) nodes.AdminCommand {
	return nodes.AdminCommand{Name: "switchover", Doc: doc, Run: run, NeedsPeers: true}
}

// backgroundJob is a command that a server runs in a child process.
type backgroundJob struct {
	command string
	did     string
	// The fields of INFO persistence that are 1 until the job ends, and the one that is then "ok".
	pending []string
	status  string
}

var (
	rewriteAOF = backgroundJob{"BGREWRITEAOF", "rewrote the append-only file",
		[]string{"aof_rewrite_scheduled", "aof_rewrite_in_progress"}, "aof_last_bgrewrite_status"}
	save = backgroundJob{"BGSAVE", "saved a snapshot", []string{"rdb_bgsave_in_progress"}, "rdb_last_bgsave_status"}
)

// run starts the job, waits until it has ended, and closes the connection.
func (j backgroundJob) run(ctx context.Context, conn *resp.Conn) (did string, err error) {
	defer func() { _ = conn.Close() }()
	if _, err := conn.Do(ctx, j.command); err != nil {
		return "", err
	}

	for harness.Wait(ctx, progressInterval) {
		text, err := driver.String(conn.Do(ctx, "INFO", "persistence"))
		if err != nil {
			return "", err
		}
		fields := resp.Fields(text)
		if slices.ContainsFunc(j.pending, func(field string) bool { return fields[field] == "1" }) {
			continue
		}
		if fields[j.status] != "ok" {
			return "", fmt.Errorf("%s failed: %s is %q", j.command, j.status, fields[j.status])
		}
		return j.did, nil
	}
	return "", fmt.Errorf("%s did not finish: %w", j.command, ctx.Err())
}

// switchover forces a failover, and waits until the node's sentinel names another primary.
func switchover(ctx context.Context, n *nodes.Node) (did string, err error) {
	var old string
	err = resp.Ask(ctx, n.Port(sentinelPort), func(l *resp.Line) (err error) {
		if old, _, err = primaryOf(l); err != nil {
			return err
		}
		_, err = l.Do("SENTINEL", "failover", group)
		return err
	})
	if err != nil {
		return "", err
	}

	for harness.Wait(ctx, progressInterval) {
		successor, err := leader(ctx, n)
		if err != nil {
			return "", err
		}
		if successor != old {
			return fmt.Sprintf("switched the primary from %s to %s", old, successor), nil
		}
	}
	return "", fmt.Errorf("%s is still the primary: %w", old, ctx.Err())
}

// clusterSwitchover starts a manual failover in the node's shard, and waits until the replica has become the primary.
func clusterSwitchover(ctx context.Context, n *nodes.Node) (did string, err error) {
	replica, err := replicaInShard(ctx, n)
	if err != nil {
		return "", err
	}
	if _, err := send(ctx, replica, "CLUSTER", "FAILOVER"); err != nil {
		return "", err
	}

	for harness.Wait(ctx, progressInterval) {
		r, err := replicationOf(ctx, replica)
		if err != nil {
			return "", err
		}
		if r["role"] == "master" {
			return "made " + replica.Name() + " the primary of its shard", nil
		}
	}
	return "", fmt.Errorf("%s is still a replica: %w", replica.Name(), ctx.Err())
}

// replicaInShard returns the node if it is a replica, and otherwise its first replica.
func replicaInShard(ctx context.Context, n *nodes.Node) (*nodes.Node, error) {
	r, err := replicationOf(ctx, n)
	if err != nil || r["role"] != "master" {
		return n, err
	}
	host, _, _ := strings.Cut(strings.TrimPrefix(r["slave0"], "ip="), ",")
	replica := n.Cluster().Node(n.Cluster().NameOf(host))
	if replica == nil {
		return nil, fmt.Errorf("%s has no connected replica", n.Name())
	}
	return replica, nil
}
