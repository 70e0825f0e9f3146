package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Protocol is how to talk to any RabbitMQ broker over AMQP 0-9-1. The database of the login is the virtual host. Clients declare quorum
// queues with the broker's default number of replicas, and wait for publisher confirms.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "amqp", Port: port, Client: (*Client)(nil), Family: family(), Spec: func(a nodes.Access) nodes.Spec {
		b := &brokers{access: a}
		return nodes.Spec{
			CannotWipe: cannotWipe, Form: b.form, Ready: b.ready, Admin: b.adminCommands(),
			Current: new(replicaCheck).current, CurrentTimeout: commandTimeout,
			Dial:    b.dial,
			Version: func(ctx context.Context, n *nodes.Node) (string, string, error) { return b.client(n).version(ctx) },
		}
	}}
}

// Scripts often create the users and join the nodes after the brokers have started.
const (
	loginTimeout     = 30 * time.Second // how long a broker may reject the login
	joinTimeout      = 15 * time.Second // how long all brokers may serve without being one cluster
	joinPollInterval = 500 * time.Millisecond
	checkTimeout     = 5 * time.Second // for one check of the membership
)

// brokers are RabbitMQ nodes that capsize has not configured. Only their AMQP port is known.
type brokers struct {
	access nodes.Access
	probes atomic.Int64 // the number of queues that ready has declared
}

func (b *brokers) client(n *nodes.Node) *Client {
	login := product.Login{User: b.access.User, Password: b.access.Password, Database: b.access.Database}
	return &Client{dial: n.SecurePort(b.access.Port), login: login}
}

// dial returns a client for the workload, whose queues get the prefix. The names of the temporary queues have one already.
func (b *brokers) dial(_ context.Context, n *nodes.Node) (harness.Client, error) {
	c := b.client(n)
	c.prefix = b.access.Prefix
	return c, nil
}

// form waits until the members are one cluster, because a quorum queue gets no replicas on nodes that join after it was declared.
// It also returns nil if they stay separate.
func (b *brokers) form(ctx context.Context, c *nodes.Cluster) error {
	var separate time.Duration // excludes the time in which a node is stopped to join
	for {
		for _, n := range c.Members() {
			if err := b.awaitLogin(ctx, n); err != nil {
				return err
			}
		}

		began := time.Now()
		joined, err := b.areJoined(ctx, c)
		isConclusive := err == nil || isAccessRefused(err) // ready reports a missing permission
		if joined || isConclusive && separate > joinTimeout {
			return nil
		}
		if !harness.Wait(ctx, joinPollInterval) {
			return errors.Join(ctx.Err(), err)
		}
		separate += time.Since(began)
	}
}

// awaitLogin waits until the node accepts the login.
func (b *brokers) awaitLogin(ctx context.Context, n *nodes.Node) error {
	var firstRejection time.Time
	return n.Until(ctx, func(ctx context.Context, n *nodes.Node) error {
		err := b.client(n).once(ctx, func(*session) error { return nil })
		if !isAccessRefused(err) {
			return err
		}
		if firstRejection.IsZero() {
			firstRejection = time.Now()
		}
		if time.Since(firstRejection) > loginTimeout {
			return advice.Refuse("%s rejected the login: %s", n.Name(), brokerError(err).Reason).
				Try("set the login to USER:PASSWORD/VHOST, with a user that has permissions in that virtual host")
		}
		harness.Wait(ctx, joinPollInterval) // the broker logs each rejection
		return err
	})
}

// brokerError returns the error that the broker has sent, or the zero value.
func brokerError(err error) amqp.Error {
	var sent *amqp.Error
	if errors.As(err, &sent) && sent.Server {
		return *sent
	}
	return amqp.Error{}
}

// isAccessRefused reports whether the broker has rejected the user, the virtual host, or an operation that the user may not perform.
func isAccessRefused(err error) bool {
	code := brokerError(err).Code
	return code == amqp.AccessRefused || code == amqp.NotAllowed
}

// areJoined reports whether every member sees an exclusive queue of the first. That queue vanishes with its connection.
func (b *brokers) areJoined(ctx context.Context, c *nodes.Cluster) (joined bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	err = b.client(c.Members()[0]).once(ctx, func(s *session) error {
		marker, err := s.channel.QueueDeclare("", false, false, true, false, amqp.Table{amqp.QueueTypeArg: amqp.QueueTypeClassic})
		if err != nil {
			return err
		}
		for _, n := range c.Members()[1:] {
			if found, err := b.seesExclusiveQueue(ctx, n, marker.Name); !found {
				return err
			}
		}
		joined = true
		return nil
	})
	return joined, err
}

func (b *brokers) seesExclusiveQueue(ctx context.Context, n *nodes.Node, queue string) (bool, error) {
	err := b.client(n).once(ctx, func(s *session) error {
		_, err := s.channel.QueueDeclarePassive(queue, false, false, true, false, nil)
		return err
	})
	switch brokerError(err).Code {
	case amqp.ResourceLocked:
		return true, nil
	case amqp.NotFound:
		return false, nil
	}
	return err == nil, err
}

// ready returns nil if the node can declare, read and delete a quorum queue. The queue is new each time, because an older one would
// have only the replicas of its time, and might not have survived a power loss.
func (b *brokers) ready(ctx context.Context, n *nodes.Node) error {
	queue := fmt.Sprint(readyPrefix, b.probes.Add(1))
	return b.client(n).once(ctx, func(s *session) error {
		if err := s.declare(queue); err != nil {
			return err
		}
		if _, _, err := s.channel.Get(queue, true); err != nil {
			return err
		}
		_, err := s.channel.QueueDelete(queue, false, false, false)
		return err
	})
}
