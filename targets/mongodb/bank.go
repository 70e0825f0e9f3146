package mongodb

import (
	"context"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/capsize-dev/capsize/harness"
)

// The bank of a fresh cluster, as workloads.BankClient describes it.
const (
	accounts       = 8
	initialBalance = 10
)

func accountKey(account int64) string { return fmt.Sprint("account-", account) }

// openAccounts may be repeated.
func (c *Client) openAccounts(ctx context.Context) error {
	for account := range int64(accounts) {
		if _, err := c.write(ctx, accountKey(account), change("$setOnInsert", "value", initialBalance)); err != nil {
			return err
		}
	}
	return nil
}

// Transfer implements workloads.BankClient.
func (c *Client) Transfer(ctx context.Context, from, to, amount int64) error {
	return c.transact(ctx, func(ctx context.Context) error {
		source, err := c.find(ctx, accountKey(from))
		if err != nil {
			return err
		}
		if source.Value == nil || *source.Value < amount {
			return harness.ErrConditionFailed
		}
		if err := c.upsert(ctx, accountKey(from), increment(-amount)); err != nil {
			return err
		}
		return c.upsert(ctx, accountKey(to), increment(amount))
	})
}

// Balances implements workloads.BankClient. It leaves out an account whose document is missing.
func (c *Client) Balances(ctx context.Context) (balances [][2]int64, err error) {
	var keys []string
	for account := range int64(accounts) {
		keys = append(keys, accountKey(account))
	}

	var found []document
	err = c.transact(ctx, func(ctx context.Context) error {
		cursor, err := c.objects.Find(ctx, bson.D{{Key: "_id", Value: bson.D{{Key: "$in", Value: keys}}}})
		if err != nil {
			return err
		}
		return cursor.All(ctx, &found)
	})
	if err != nil {
		return nil, err
	}

	for _, d := range found {
		if d.Value != nil {
			balances = append(balances, [2]int64{int64(slices.Index(keys, d.Key)), *d.Value})
		}
	}
	slices.SortStableFunc(balances, func(a, b [2]int64) int { return int(a[0] - b[0]) })
	return balances, nil
}
