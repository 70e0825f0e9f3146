package cassandra

import (
	"context"
	"fmt"
	"io"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// repairTimeout allows for a read of all data through every node.
const repairTimeout = 30 * time.Second

// hintsTimeout is how long replicas may differ before they are repaired. A node looks for hints to deliver every ten seconds, and sends
// them only once gossip says that their destination is up.
const hintsTimeout = 30 * time.Second

// nodeLocal is the consistency level that reads only the coordinator's own data. Even a read at ONE may go to another replica. A server
// refuses this level by default.
const nodeLocal gocql.Consistency = 0x0b

// readFromAll reads all data at ALL, so that read repair updates every replica. Every node coordinates such a read, which shows that it
// knows all replicas to be up.
func (r ring) readFromAll(ctx context.Context, c *nodes.Cluster) error {
	query := "SELECT value FROM " + r.keyspace().qualify(tableOf(c.Workload()))
	for _, n := range c.Members() {
		if _, err := selectColumn[int64](ctx, r.coordinatorOn(n, observer), gocql.All, query); err != nil {
			return fmt.Errorf("%s cannot read from all replicas: %w", n.Name(), err)
		}
	}
	return nil
}

// repair makes the replicas agree. Hints are best effort, and Cassandra promises convergence only with a repair.
func (r ring) repair(ctx context.Context, c *nodes.Cluster) error { return r.repairAfter(ctx, c, 0) }

func (r ring) repairAfter(ctx context.Context, c *nodes.Cluster, differedFor time.Duration) error {
	if err := r.readFromAll(ctx, c); err != nil {
		return err
	}
	c.ReportRepair("capsize read all data at ALL", differedFor)
	return nil
}

// disagreement is a period in which the replicas of a cluster differ.
type disagreement struct {
	io.Closer
	began time.Time // zero while they agree
}

// repairUnlessConverging lets hints deliver the missing writes first, so that the run shows whether the cluster needed a repair.
func (r ring) repairUnlessConverging(ctx context.Context, c *nodes.Cluster) error {
	kept, _ := c.Members()[0].Keep("cassandra-disagreement", func() (io.Closer, error) {
		return &disagreement{Closer: io.NopCloser(nil)}, nil
	})
	current := kept.(*disagreement)

	differing, err := r.countDifferingRows(ctx, c)
	switch {
	case err != nil:
		return err
	case differing == 0:
		current.began = time.Time{}
		return r.readFromAll(ctx, c)
	case current.began.IsZero():
		current.began = time.Now()
	case time.Since(current.began) >= hintsTimeout:
		return r.repairAfter(ctx, c, time.Since(current.began))
	}
	return fmt.Errorf("%d rows are missing on some of their replicas", differing)
}

// countDifferingRows counts the rows that some replicas have, but not all. It does not cause a read repair.
func (r ring) countDifferingRows(ctx context.Context, c *nodes.Cluster) (int, error) {
	type row struct {
		key   string
		value int64
	}
	columns := func(to *row) []any { return []any{&to.key, &to.value} }
	query := "SELECT key, value FROM " + r.keyspace().qualify(tableOf(c.Workload()))

	copies := map[row]int{}
	for _, n := range c.Members() {
		rows, err := selectRows(ctx, r.coordinatorOn(n, observer), nodeLocal, columns, query)
		if err != nil {
			return 0, fmt.Errorf("cannot read the data of %s: %w", n.Name(), err)
		}
		for _, own := range rows {
			copies[own]++
		}
	}

	differing := 0
	for _, count := range copies {
		if count < min(len(c.Members()), maxReplicas) {
			differing++
		}
	}
	return differing, nil
}
