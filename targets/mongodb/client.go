package mongodb

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/capsize-dev/capsize/harness"
)

const collection = "capsize"

// Client serves registers, lists, sets, counters and transactions, in one session.
type Client struct {
	style    style
	isRouted bool // its server is a mongos
	objects  *mongo.Collection
	session  *mongo.Session
}

// document holds a register, a counter or a balance in Value, and a list or a set in Elements.
type document struct {
	Key      string  `bson:"_id"`
	Value    *int64  `bson:"value"`
	Elements []int64 `bson:"elements"`
}

func newClient(database *mongo.Database, s style, isRouted bool) (*Client, error) {
	session, err := database.Client().StartSession(options.Session().SetCausalConsistency(s.isCausal))
	if err != nil {
		return nil, err
	}
	return &Client{style: s, isRouted: isRouted, objects: database.Collection(collection), session: session}, nil
}

// Close ends the session. The driver stays open for the other clients beside its node.
func (c *Client) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), abortTimeout)
	defer cancel()
	c.session.EndSession(ctx)
	return nil
}

// perform runs one operation outside a transaction, and decides whether it may have taken effect after an error. The driver's error types
// cannot tell, because a timeout looks the same before and after a command was sent.
func (c *Client) perform(ctx context.Context, operation func(context.Context) error) error {
	var sent atomic.Int64
	err := operation(mongo.NewSessionContext(context.WithValue(ctx, commandCounter{}, &sent), c.session))

	// A mongos may have made earlier attempts of its own.
	wasRefused := sent.Load() == 1 && isNotPrimary(err) && !c.isRouted
	if sent.Load() == 0 || wasRefused {
		return harness.NotApplied(indeterminate(err))
	}
	return indeterminate(err)
}

func byKey(key string) bson.D { return bson.D{{Key: "_id", Value: key}} }

func change(operator, field string, value int64) bson.D {
	return bson.D{{Key: operator, Value: bson.D{{Key: field, Value: value}}}}
}

func set(value int64) bson.D       { return change("$set", "value", value) }
func increment(delta int64) bson.D { return change("$inc", "value", delta) }
func push(element int64) bson.D    { return change("$push", "elements", element) }

// find returns the zero value for a key without a document.
func (c *Client) find(ctx context.Context, key string) (found document, err error) {
	err = c.objects.FindOne(ctx, byKey(key)).Decode(&found)
	if errors.Is(err, mongo.ErrNoDocuments) {
		return document{}, nil
	}
	return found, err
}

func (c *Client) upsert(ctx context.Context, key string, update bson.D) error {
	_, err := c.objects.UpdateOne(ctx, byKey(key), update, options.UpdateOne().SetUpsert(true))
	return err
}

func (c *Client) read(ctx context.Context, key string) (found document, err error) {
	err = c.perform(ctx, func(ctx context.Context) (err error) {
		found, err = c.find(ctx, key)
		return err
	})
	return found, err
}

func (c *Client) write(ctx context.Context, key string, update bson.D) (revision int64, err error) {
	return 0, c.perform(ctx, func(ctx context.Context) error { return c.upsert(ctx, key, update) })
}

// Read implements workloads.RegisterClient.
func (c *Client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	d, err := c.read(ctx, key)
	if err != nil || d.Value == nil {
		return 0, false, 0, err
	}
	return *d.Value, true, 0, nil
}

// Write implements workloads.RegisterClient.
func (c *Client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	return c.write(ctx, key, set(value))
}

// CompareAndSet implements workloads.RegisterClient.
func (c *Client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	var result *mongo.UpdateResult
	err = c.perform(ctx, func(ctx context.Context) (err error) {
		result, err = c.objects.UpdateOne(ctx, append(byKey(key), bson.E{Key: "value", Value: old}), set(new))
		return err
	})
	switch {
	case err != nil || result.MatchedCount > 0:
		return 0, err
	case c.style.read == nil:
		return 0, harness.ErrConditionFailed
	}

	// An update that matches nothing has nothing to replicate, so a deposed primary can acknowledge it. A mismatch is checked like a read,
	// so a read with the setting's concern has to confirm it.
	value, found, _, err := c.Read(ctx, key)
	switch {
	case err != nil:
		return 0, harness.NotApplied(fmt.Errorf("cannot confirm the mismatch: %w", err))
	case found && value == old:
		return 0, fmt.Errorf("%w: a read did not confirm the mismatch", harness.ErrAborted)
	}
	return 0, harness.ErrConditionFailed
}

// Append implements workloads.ListClient.
func (c *Client) Append(ctx context.Context, key string, element int64) (revision int64, err error) {
	return c.write(ctx, key, push(element))
}

// List implements workloads.ListClient.
func (c *Client) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	d, err := c.read(ctx, key)
	return d.Elements, 0, err
}

// AddMember implements workloads.SetClient. It appends, because $addToSet would hide a write that was applied twice.
func (c *Client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	return c.Append(ctx, key, element)
}

// Members implements workloads.SetClient.
func (c *Client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	return c.List(ctx, key)
}

// Increment implements workloads.CounterClient.
func (c *Client) Increment(ctx context.Context, key string, delta int64) (revision int64, err error) {
	return c.write(ctx, key, increment(delta))
}

// Counter implements workloads.CounterClient.
func (c *Client) Counter(ctx context.Context, key string) (value int64, revision int64, err error) {
	value, _, _, err = c.Read(ctx, key)
	return value, 0, err
}
