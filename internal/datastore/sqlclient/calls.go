package sqlclient

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/padding"
)

// The accounts of workloads.BankClient.
const accounts, firstBalance = 8, 10

// MakeTables makes the tables that all calls need. It can be repeated until the first of these. Their names have a prefix,
// because they may share a database with the tables of an application.
func (c *Client) MakeTables(ctx context.Context) error {
	err := c.run(ctx, func(t *txn) {
		t.query("CREATE TABLE IF NOT EXISTS capsize_objects (k VARCHAR(64) PRIMARY KEY, n BIGINT, list TEXT)")
		// Only TiDB reads the comment. Without it, each of its servers would take ids from a range of its own, and reorder the queue.
		t.query("CREATE TABLE IF NOT EXISTS capsize_queues (id SERIAL PRIMARY KEY, k VARCHAR(64), n BIGINT) " +
			"/*T![auto_id_cache] AUTO_ID_CACHE=1 */")
		t.query("CREATE TABLE IF NOT EXISTS capsize_accounts (k BIGINT PRIMARY KEY, n BIGINT)")
	})
	if err != nil {
		return err
	}
	return c.run(ctx, func(t *txn) {
		for account := range accounts {
			t.query("INSERT INTO capsize_accounts (k, n) VALUES (%v, %v) "+c.Dialect.Upsert+" n = %[2]v", account, firstBalance)
		}
	})
}

// write keeps the padding of a register in the column of lists, which a register does not use.
func (t *txn) write(key string, value int64) {
	if padding.IsOn(t.ctx) {
		t.query("INSERT INTO capsize_objects (k, n, list) VALUES (%v, %v, %v) "+t.client.Dialect.Upsert+" n = %[2]v, list = %[3]v",
			key, value, padding.Number(t.ctx, value))
		return
	}
	t.query("INSERT INTO capsize_objects (k, n) VALUES (%v, %v) "+t.client.Dialect.Upsert+" n = %[2]v", key, value)
}

func (t *txn) append(key string, element int64) {
	t.query("INSERT INTO capsize_objects (k, list) VALUES (%v, %v) "+t.client.Dialect.Upsert+" list = CONCAT(capsize_objects.list, %[2]v)",
		key, fmt.Sprint(" ", element))
}

// read returns an int64 for a register, a []int64 for a list, and nil for a key without a row.
func (t *txn) read(key string) any {
	row := slices.Concat(t.query("SELECT n, list FROM capsize_objects WHERE k = %v", key)...)
	if padding.IsOn(t.ctx) && len(row) == 2 {
		if number := t.parse(row[0]); len(number) == 1 {
			return padding.Verify(t.ctx, number[0], row[1])
		}
	}
	switch all := t.parse(row...); {
	case len(row) == 0:
		return nil
	case len(row) == 2 && row[1] == "" && len(all) == 1:
		return all[0]
	case len(row) == 2 && row[0] == "" && len(all) > 0:
		return all
	}
	t.reject("one row with either a number or a list", row)
	return nil
}

// readAs is read for a key whose datatype is known.
func readAs[T int64 | []int64](t *txn, key string) (value T, found bool) {
	stored := t.read(key)
	if value, found = stored.(T); !found && stored != nil {
		t.reject("a value of the key's datatype", []string{fmt.Sprint(stored)})
	}
	return value, found
}

// Read returns the value of the register, or found = false if it was never written.
func (c *Client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	err = c.run(ctx, func(t *txn) { value, found = readAs[int64](t, key) })
	return value, found, 0, err
}

// Write sets the register.
func (c *Client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	return 0, c.run(ctx, func(t *txn) { t.write(key, value) })
}

// CompareAndSet sets the register to new if it is old. A mismatch wraps harness.ErrConditionFailed.
func (c *Client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	return 0, c.runIf(ctx, func(t *txn) bool {
		same := slices.Contains(slices.Concat(t.table(1, "SELECT n FROM capsize_objects WHERE k = %v FOR UPDATE", key)...), old)
		if same {
			t.write(key, new)
		}
		return same
	})
}

// Append adds the element to the end of the list.
func (c *Client) Append(ctx context.Context, key string, element int64) (revision int64, err error) {
	return 0, c.run(ctx, func(t *txn) { t.append(key, element) })
}

// List returns the list.
func (c *Client) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	err = c.run(ctx, func(t *txn) { elements, _ = readAs[[]int64](t, key) })
	return elements, 0, err
}

// AddMember adds the element to the set, which is a list.
func (c *Client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	return c.Append(ctx, key, element)
}

// Members returns the elements of the set.
func (c *Client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	return c.List(ctx, key)
}

// Increment adds delta to the counter.
func (c *Client) Increment(ctx context.Context, key string, delta int64) (revision int64, err error) {
	return 0, c.run(ctx, func(t *txn) {
		t.query("INSERT INTO capsize_objects (k, n) VALUES (%v, %v) "+c.Dialect.Upsert+" n = capsize_objects.n + %[2]v", key, delta)
	})
}

// Counter returns the sum of all increments.
func (c *Client) Counter(ctx context.Context, key string) (value, revision int64, err error) {
	value, _, _, err = c.Read(ctx, key)
	return value, 0, err
}

// Enqueue puts the value at the end of the queue.
func (c *Client) Enqueue(ctx context.Context, key string, value int64) (revision int64, err error) {
	return 0, c.run(ctx, func(t *txn) { t.query("INSERT INTO capsize_queues (k, n) VALUES (%v, %v)", key, value) })
}

// Dequeue takes the first value of the queue, or returns found = false if it is empty. It waits for a row that is
// locked: with SKIP LOCKED, a queue would seem empty or out of order whenever a transaction is rolled back.
func (c *Client) Dequeue(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	err = c.run(ctx, func(t *txn) {
		first := t.table(2, "SELECT id, n FROM capsize_queues WHERE k = %v ORDER BY id LIMIT 1 FOR UPDATE", key)
		if found = len(first) > 0; found {
			value = first[0][1]
			t.query("DELETE FROM capsize_queues WHERE id = %v", first[0][0])
		}
	})
	return value, found, 0, err
}

// Transact runs the steps of workloads.TxnClient, with a statement for each.
func (c *Client) Transact(ctx context.Context, steps []any) (done []any, err error) {
	err = c.run(ctx, func(t *txn) {
		for _, s := range steps {
			step := slices.Clone(s.([]any))
			switch key := step[1].(string); step[0] {
			case "w":
				t.write(key, step[2].(int64))
			case "append":
				t.append(key, step[2].(int64))
			default:
				step[2] = t.read(key)
			}
			done = append(done, step)
		}
	})
	return done, err
}

// Transfer reads both balances and writes the new ones, as an application does that relies on its isolation level.
func (c *Client) Transfer(ctx context.Context, from, to, amount int64) error {
	return c.runIf(ctx, func(t *txn) bool {
		const balance, set = "SELECT n FROM capsize_accounts WHERE k = %v", "UPDATE capsize_accounts SET n = %v WHERE k = %v"
		had := slices.Concat(t.table(1, balance, from), t.table(1, balance, to))
		if len(had) != 2 || had[0][0] < amount {
			return false
		}
		t.query(set, had[0][0]-amount, from)
		t.query(set, had[1][0]+amount, to)
		return true
	})
}

// Balances returns each account with its balance.
func (c *Client) Balances(ctx context.Context) (balances [][2]int64, err error) {
	err = c.run(ctx, func(t *txn) {
		for _, row := range t.table(2, "SELECT k, n FROM capsize_accounts ORDER BY k") {
			balances = append(balances, [2]int64(row))
		}
	})
	return balances, err
}
