package etcd

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

// The bank of workloads.BankClient. An account has no key until its first transfer.
const (
	accounts       = 8
	initialBalance = 10
	accountsInPage = 4
)

func accountKey(account int64) string { return "account/" + decimal(account) }

// Transfer reads both balances, and writes the new ones in a Txn that requires them to be unchanged. If one has changed, the error wraps
// harness.ErrAborted.
func (c *Client) Transfer(ctx context.Context, from, to, amount int64) error {
	before, err := c.readSnapshot(ctx, accountKey(from), accountKey(to))
	if err != nil {
		return err
	}

	var requests []clientv3.Op
	for i, change := range []int64{-amount, amount} {
		key := before.keys[i]
		balance, err := balanceOf(before.entries[key])
		if err != nil {
			return harness.NotApplied(err)
		}
		if change < 0 && balance < amount {
			return fmt.Errorf("%w: the balance is %d", harness.ErrConditionFailed, balance)
		}
		requests = append(requests, clientv3.OpPut(key, decimal(balance+change)))
	}
	_, err = c.commit(ctx, before.unchanged(), requests)
	return err
}

// Balances reads the accounts in pages, as Kubernetes lists objects: each later page is read at the revision of the first. It fails if
// that revision is compacted in between.
func (c *Client) Balances(ctx context.Context) (balances [][2]int64, err error) {
	var revision int64 // 0 is the current one
	for start := int64(0); start < accounts; start += accountsInPage {
		page := []clientv3.OpOption{clientv3.WithRange(accountKey(start + accountsInPage)), clientv3.WithRev(revision)}
		response, err := c.get(ctx, accountKey(start), append(page, c.reads...)...)
		if err != nil {
			return nil, err
		}
		if revision == 0 {
			revision = revisionOf(response)
		}

		for account := start; account < start+accountsInPage; account++ {
			var entry *mvccpb.KeyValue
			if i := slices.IndexFunc(response.Kvs, func(kv *mvccpb.KeyValue) bool { return string(kv.Key) == accountKey(account) }); i >= 0 {
				entry = response.Kvs[i]
			}
			balance, err := balanceOf(entry)
			if err != nil {
				balance = padding.Substitute(ctx, string(entry.GetValue()), corrupt)
			}
			balances = append(balances, [2]int64{account, balance})
		}
	}
	return balances, nil
}

func balanceOf(entry *mvccpb.KeyValue) (int64, error) {
	if entry == nil {
		return initialBalance, nil
	}
	balance, err := strconv.ParseInt(string(entry.Value), 10, 64)
	if err != nil {
		return 0, parse.Malformed("a balance", entry.Value)
	}
	return balance, nil
}
