package etcd

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/namespace"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/datastore/feed"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/internal/datastore/strictgrpc"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Client is a connection to one node. It sends each request once.
type Client struct {
	padding.Registers
	padding.Lists
	padding.Logs

	etcd  *clientv3.Client
	reads []clientv3.OpOption // options of reads, except those within an append
	lease clientv3.LeaseID    // with which it last asked for a lock
	feed  *feed.Feed          // the events of its watch

	requestProgress func() error // of its watch; nil if it has none, or cannot ask
	polls           int

	resumesWatches bool   // it uses the library's watches
	prefix         string // see usePrefix
}

// A client reconnects to a restarted node within half a second. gRPC's default back-off of up to two minutes would
// look like unavailability of the node.
const (
	firstPause     = 50 * time.Millisecond
	longestPause   = 500 * time.Millisecond
	connectTimeout = 2 * time.Second
)

// newClient makes a client that connects with dial on its first call.
func newClient(dial func(context.Context) (net.Conn, error), login *session, reads ...clientv3.OpOption) (*Client, error) {
	pauses := backoff.Config{BaseDelay: firstPause, Multiplier: 1.6, Jitter: 0.2, MaxDelay: longestPause}
	conn, err := clientv3.New(clientv3.Config{
		Endpoints: []string{"http://node"}, // any name, since the dialer ignores it
		Logger:    zap.NewNop(),
		DialOptions: []grpc.DialOption{
			grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return dial(ctx) }),
			grpc.WithConnectParams(grpc.ConnectParams{Backoff: pauses, MinConnectTimeout: connectTimeout}),
			grpc.WithDisableRetry(),
			grpc.WithUnaryInterceptor(once), // replaces the client's own interceptor, which retries
			grpc.WithChainUnaryInterceptor(strictly),
			grpc.WithChainStreamInterceptor(login.intercept), // also sees the unary calls, because strictly makes them as streams
			strictgrpc.Streams(),
			grpc.WithStatsHandler(sentTracker{}),
			grpc.WithNoProxy(),
		},
	})
	if err != nil {
		return nil, fmt.Errorf("cannot create the etcd client: %w", err)
	}
	return &Client{etcd: conn, reads: reads}, nil
}

// asShipped returns a client that leaves it to the driver to choose among all nodes, and to retry.
func asShipped(_ context.Context, n *nodes.Node) (harness.Client, error) {
	conn, err := clientv3.New(clientv3.Config{
		Endpoints: n.AndOthers("http://%s:" + strconv.Itoa(clientPort)), Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{
			grpc.WithContextDialer(func(ctx context.Context, to string) (net.Conn, error) { return n.DialContext(ctx, "tcp", to) }),
			grpc.WithStatsHandler(sentTracker{}), grpc.WithNoProxy(), grpc.WithChainUnaryInterceptor(strictly), strictgrpc.Streams(),
		},
	})
	if err != nil {
		return nil, fmt.Errorf("cannot create the etcd client: %w", err)
	}

	// The library's watch waits on a package-level channel, which stops virtual time.
	return &Client{etcd: conn, resumesWatches: !virtualtime.IsChild()}, nil
}

// usePrefix begins every key with a prefix. Watches bypass the library, so they add it themselves.
func (c *Client) usePrefix(prefix string) {
	c.prefix = prefix
	c.etcd.KV = namespace.NewKV(c.etcd.KV, prefix)
}

// Close ends the connection.
func (c *Client) Close() error {
	c.feed.Close()
	_ = c.etcd.Close() // its error is always "context canceled"
	return nil
}

func (c *Client) get(ctx context.Context, key string, options ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	var answer *clientv3.GetResponse
	err := attempt(ctx, func(ctx context.Context) (err error) {
		answer, err = c.etcd.Get(ctx, key, options...)
		return err
	})
	return answer, err
}

func (c *Client) put(ctx context.Context, key, value string) (revision int64, err error) {
	err = attempt(ctx, func(ctx context.Context) error {
		answer, err := c.etcd.Put(ctx, key, value)
		if err == nil {
			revision = answer.Header.Revision
		}
		return err
	})
	return revision, err
}

// doIf changes a key in a transaction if the condition holds. Otherwise its error wraps harness.ErrConditionFailed.
func (c *Client) doIf(ctx context.Context, condition clientv3.Cmp, change clientv3.Op) (revision int64, err error) {
	var held bool
	err = attempt(ctx, func(ctx context.Context) error {
		answer, err := c.etcd.Txn(ctx).If(condition).Then(change).Commit()
		if err == nil {
			revision, held = answer.Header.Revision, answer.Succeeded
		}
		return err
	})
	if err == nil && !held {
		err = fmt.Errorf("%w: compare failed", harness.ErrConditionFailed)
	}
	return revision, err
}

// Read returns the value of the key, or found = false if the key does not exist.
func (c *Client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	answer, err := c.get(ctx, key, c.reads...)
	if err != nil || len(answer.Kvs) == 0 {
		return 0, false, revisionOf(answer), err
	}
	return numberOf(ctx, padding.Remove(ctx, answer.Kvs[0].Value)), true, revisionOf(answer), nil
}

// Write sets the value of the key.
func (c *Client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	return c.put(ctx, key, padding.Number(ctx, value))
}

// CompareAndSet sets the value to new if it is old, in one transaction. A mismatch wraps harness.ErrConditionFailed.
func (c *Client) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	isOld := clientv3.Compare(clientv3.Value(key), "=", padding.Number(ctx, old))
	return c.doIf(ctx, isOld, clientv3.OpPut(key, padding.Number(ctx, new)))
}

// Append adds the element to the end of the list. It reads the list and writes it back; if the list was changed in
// between, the error wraps harness.ErrConditionFailed.
func (c *Client) Append(ctx context.Context, key string, element int64) (revision int64, err error) {
	answer, err := c.get(ctx, key) // always a linearizable read: with a stale list the transaction could only fail
	if err != nil {
		return 0, fmt.Errorf("%w: cannot read the list: %w", harness.ErrNotApplied, err)
	}
	list, written, err := listOf(ctx, answer)
	if err != nil {
		return 0, fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
	}
	text, err := json.Marshal(append(list, element))
	if err != nil {
		return 0, fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
	}
	return c.doIf(ctx, clientv3.Compare(clientv3.ModRevision(key), "=", written), clientv3.OpPut(key, padding.Add(ctx, string(text))))
}

// List returns the list.
func (c *Client) List(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	answer, err := c.get(ctx, key, c.reads...)
	if err != nil {
		return nil, 0, err
	}
	if elements, _, err = listOf(ctx, answer); err != nil {
		elements = []int64{padding.Substitute(ctx, padding.Remove(ctx, answer.Kvs[0].Value), corrupt)}
	}
	return elements, revisionOf(answer), nil
}

// AddMember adds the element to the set.
func (c *Client) AddMember(ctx context.Context, key string, element int64) (revision int64, err error) {
	return c.put(ctx, key+"/"+decimal(element), "")
}

// Members returns all elements of the set, read in one range.
func (c *Client) Members(ctx context.Context, key string) (elements []int64, revision int64, err error) {
	all := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithKeysOnly()}
	answer, err := c.get(ctx, key+"/", append(all, c.reads...)...)
	if err != nil {
		return nil, 0, err
	}
	for _, kv := range answer.Kvs {
		elements = append(elements, numberOf(ctx, strings.TrimPrefix(string(kv.Key), key+"/")))
	}
	return elements, revisionOf(answer), nil
}

// corrupt is the result of a read whose value is not one that a client can have written.
const corrupt int64 = -1

func numberOf(ctx context.Context, text string) int64 {
	number, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return padding.Substitute(ctx, text, corrupt)
	}
	return number
}

// listOf decodes a list. It also returns the revision at which the list was last written, or 0 if there is none.
func listOf(ctx context.Context, answer *clientv3.GetResponse) (list []int64, written int64, err error) {
	if len(answer.Kvs) == 0 {
		return nil, 0, nil
	}
	kv := answer.Kvs[0]
	list, err = parse.List([]byte(padding.Remove(ctx, kv.Value)))
	return list, kv.ModRevision, err
}

func revisionOf(answer *clientv3.GetResponse) int64 {
	if answer == nil {
		return 0
	}
	return answer.Header.Revision
}

func decimal(value int64) string { return strconv.FormatInt(value, 10) }
