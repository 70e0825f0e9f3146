package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/workloads"
)

var (
	_ workloads.LogTransactionClient = (*Client)(nil)
	_ workloads.GroupClient          = (*Client)(nil)
)

// network connects clients to imitated brokers, and can lose the response to a produce request.
type network struct {
	*kfake.Cluster
	loseResponse atomic.Bool // applies to the next produce request
	failAfter    atomic.Bool // the lost response also takes the network down
	isDown       atomic.Bool
}

func newNetwork(t *testing.T, options ...kfake.Opt) *network {
	t.Helper()
	cluster, err := kfake.NewCluster(append(options, kfake.NumBrokers(maxReplicas))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return &network{Cluster: cluster}
}

func (n *network) dialer(id brokerID) nodes.Dialer {
	return func(ctx context.Context) (net.Conn, error) {
		if n.isDown.Load() {
			return nil, harness.NotApplied(errors.New("the network is down"))
		}
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", n.ListenAddrs()[id])
		if err != nil {
			return nil, harness.NotApplied(err)
		}
		return &lossyConn{Conn: conn, network: n}, nil
	}
}

func (n *network) client(t *testing.T, s style) *Client {
	r := route{addresses: map[brokerID]string{}, dialers: map[brokerID]nodes.Dialer{}}
	for i, address := range n.ListenAddrs() {
		id := brokerID(i)
		r.replicas = append(r.replicas, id)
		r.addresses[id] = address
		r.dialers[id] = n.dialer(id)
	}
	c := newClient(s, r)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

type lossyConn struct {
	net.Conn
	network  *network
	isDoomed atomic.Bool
}

func (c *lossyConn) Write(request []byte) (int, error) {
	if kmsg.Key(binary.BigEndian.Uint16(request[4:])) == kmsg.Produce && c.network.loseResponse.Swap(false) {
		c.isDoomed.Store(true)
	}
	return c.Conn.Write(request)
}

func (c *lossyConn) Read(buffer []byte) (int, error) {
	n, err := c.Conn.Read(buffer)
	if c.isDoomed.Load() {
		c.network.isDown.Store(c.network.failAfter.Load())
		return 0, io.EOF
	}
	return n, err
}
