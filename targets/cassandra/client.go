package cassandra

import (
	"context"
	"errors"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
)

// client serves registers and sets.
type client struct {
	via      *coordinator
	keyspace keyspace
	// level is that of reads and writes. With SERIAL, every write is a lightweight transaction.
	level gocql.Consistency
}

// counterClient also serves counters, which lightweight transactions do not support.
type counterClient struct{ client }

// Close leaves the session open for the other clients of its node.
func (client) Close() error { return nil }

// errConditionFalse is indeterminate: the coordinator may have repeated its proposal, and found the effect of the first.
var errConditionFalse = errors.New("the server did not apply a write whose condition should always hold")

// write sends a statement. Paxos orders only conditional writes, so with SERIAL, it adds a condition that always holds.
func (c client) write(ctx context.Context, statement, condition string, values ...any) (revision int64, err error) {
	if c.level != gocql.Serial {
		return 0, c.via.execute(ctx, c.level, statement, values...)
	}
	isApplied, err := c.via.transact(ctx, statement+" IF "+condition, values...)
	if err == nil && !isApplied {
		return 0, errConditionFalse
	}
	return 0, err
}

func (c client) read(ctx context.Context, t table, key string) ([]int64, error) {
	return selectColumn[int64](ctx, c.via, c.level, "SELECT value FROM "+c.keyspace.qualify(t)+" WHERE key = ?", key)
}

func (c client) readOne(ctx context.Context, t table, key string) (value int64, found bool, err error) {
	values, err := c.read(ctx, t, key)
	if err != nil || len(values) == 0 {
		return 0, false, err
	}
	return values[0], true, nil
}

// Read implements workloads.RegisterClient.
func (c client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	value, found, err = c.readOne(ctx, registers, key)
	return value, found, 0, err
}

func (c client) update() string {
	return "UPDATE " + c.keyspace.qualify(registers) + " SET value = ? WHERE key = ?"
}

// Write implements workloads.RegisterClient.
func (c client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	return c.write(ctx, c.update(), alwaysTrue, value, key)
}

// CompareAndSet implements workloads.RegisterClient. It is atomic only if all other writes are lightweight transactions too.
func (c client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	isApplied, err := c.via.transact(ctx, c.update()+" IF value = ?", new, key, old)
	if err == nil && !isApplied {
		return 0, harness.ErrConditionFailed
	}
	return 0, err
}

// Delete implements workloads.DeleteClient.
func (c client) Delete(ctx context.Context, key string) (revision int64, err error) {
	return c.write(ctx, "DELETE FROM "+c.keyspace.qualify(registers)+" WHERE key = ?", alwaysTrue, key)
}

// AddMember implements workloads.SetClient. Each element is a row, so no timestamp can make one element replace another.
func (c client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	return c.write(ctx, "INSERT INTO "+c.keyspace.qualify(sets)+" (key, value) VALUES (?, ?)", "NOT EXISTS", key, element)
}

// Members implements workloads.SetClient.
func (c client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	elements, err = c.read(ctx, sets, key)
	return elements, 0, err
}

// Increment implements workloads.CounterClient.
func (c counterClient) Increment(ctx context.Context, key string, delta int64) (revision int64, err error) {
	return 0, c.via.execute(ctx, c.level, "UPDATE "+c.keyspace.qualify(counters)+" SET value = value + ? WHERE key = ?", delta, key)
}

// Counter implements workloads.CounterClient.
func (c counterClient) Counter(ctx context.Context, key string) (value int64, revision int64, err error) {
	value, _, err = c.readOne(ctx, counters, key)
	return value, 0, err
}
