package mongodb

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/capsize-dev/capsize/harness"
)

// abortTimeout is short because the server also aborts a transaction when its session begins the next one.
const abortTimeout = 200 * time.Millisecond

// transact runs a body in one transaction. It avoids Session.WithTransaction, which would run the body again after a conflict.
func (c *Client) transact(ctx context.Context, body func(context.Context) error) error {
	if err := c.session.StartTransaction(c.style.transaction()); err != nil {
		return err
	}
	err := body(mongo.NewSessionContext(ctx, c.session))
	if err == nil {
		// The driver repeats a commit even if retries are off, so its last error does not say what happened.
		return indeterminate(c.session.CommitTransaction(ctx))
	}

	// Without a commit, the transaction has no effect even if the abort does not arrive.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
	defer cancel()
	_ = c.session.AbortTransaction(ctx)
	switch {
	case errors.Is(err, harness.ErrConditionFailed):
		return err
	case hasCode(err, writeConflict):
		return fmt.Errorf("%w: write conflict", harness.ErrAborted)
	}
	return harness.NotApplied(indeterminate(err))
}

// Transact implements workloads.TxnClient.
func (c *Client) Transact(ctx context.Context, steps []any) ([]any, error) {
	results := make([]any, len(steps))
	err := c.transact(ctx, func(ctx context.Context) (err error) {
		for i, step := range steps {
			if results[i], err = c.performStep(ctx, step.([]any)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return results, nil
}

// performStep runs a step [f key value], and returns it with its result.
func (c *Client) performStep(ctx context.Context, step []any) ([]any, error) {
	key := fmt.Sprint(step[1])
	switch step[0] {
	case "append":
		return step, c.upsert(ctx, key, push(step[2].(int64)))
	case "w":
		return step, c.upsert(ctx, key, set(step[2].(int64)))
	}

	d, err := c.find(ctx, key)
	result := []any{step[0], step[1], nil}
	if d.Value != nil {
		result[2] = *d.Value
	} else if d.Elements != nil {
		result[2] = d.Elements
	}
	return result, err
}
