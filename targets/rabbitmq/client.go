package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Client is a connection to one node. It sends each message once. After an error, the next call opens a new one.
type Client struct {
	padding.Queues

	dial    nodes.Dialer
	login   product.Login // an empty field means the default of RabbitMQ
	prefix  string        // of the name of every queue
	session *session      // nil if there is none
}

// session is a channel on a connection of its own.
type session struct {
	raw      *parse.WatchedConn
	conn     *amqp.Connection
	channel  *amqp.Channel    // nil until it is open
	returned chan amqp.Return // the messages that no queue took; the broker confirms these, too
	closed   chan *amqp.Error // says why the driver closed the connection
	declared map[string]bool
}

// Close ends the connection.
func (c *Client) Close() error {
	s := c.session
	if c.session = nil; s != nil {
		_ = s.raw.Close() // the driver may have done it
	}
	return nil
}

// try makes a call, which ends with ctx although the driver knows nothing of that.
func (c *Client) try(ctx context.Context, do func(*session) error) error {
	if c.session != nil && c.session.channel.IsClosed() {
		_ = c.Close()
	}
	if c.session == nil {
		raw, err := c.dial(ctx)
		if err != nil {
			return err
		}
		c.session = &session{raw: &parse.WatchedConn{Conn: raw}, declared: map[string]bool{}}
	}
	s := c.session
	defer context.AfterFunc(ctx, func() { _ = s.raw.Close() })()
	err := harness.NotApplied(s.open(c.login))
	if err == nil {
		err = s.explain(ctx, do(s))
	}
	if err != nil {
		_ = c.Close()
	}
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w: %w", ctx.Err(), err)
	}
	return err
}

func (s *session) open(login product.Login) (err error) {
	if s.channel != nil {
		return nil
	}
	if s.conn, err = amqp.Open(s.raw, connectionConfig(login)); err != nil {
		return err
	}
	s.closed = s.conn.NotifyClose(make(chan *amqp.Error, 1))
	if s.channel, err = s.conn.Channel(); err != nil {
		return err
	}
	s.returned = s.channel.NotifyReturn(make(chan amqp.Return, 1))
	return s.channel.Confirm(false)
}

func connectionConfig(login product.Login) amqp.Config {
	auth := explainedAuth{
		PlainAuth:  &amqp.PlainAuth{Username: cmp.Or(login.User, "guest"), Password: cmp.Or(login.Password, "guest")},
		properties: amqp.NewConnectionProperties(),
	}
	return amqp.Config{SASL: []amqp.Authentication{auth}, Properties: auth.properties, Vhost: cmp.Or(login.Database, "/"), Locale: "en_US"}
}

// explainedAuth asks the broker to say why it rejects a login. By default, the broker waits for three seconds and closes the connection.
type explainedAuth struct {
	*amqp.PlainAuth
	properties amqp.Table // of the connection
}

// Response also adds a capability. The driver calls it after it has overwritten the capabilities, and before it sends them.
func (a explainedAuth) Response() string {
	if capabilities, isSet := a.properties["capabilities"].(amqp.Table); isSet {
		capabilities["authentication_failure_close"] = true
	}
	return a.PlainAuth.Response()
}

// property returns what the broker has said about itself, such as its "version".
func (s *session) property(name string) string {
	value, _ := s.conn.Properties[name].(string)
	return value
}

// once opens a connection for one request.
func (c *Client) once(ctx context.Context, do func(*session) error) error {
	defer func() { _ = c.Close() }()
	return c.try(ctx, do)
}

// version returns the version of the broker, as nodes.Spec.Version does.
func (c *Client) version(ctx context.Context) (name, number string, err error) {
	err = c.once(ctx, func(s *session) error {
		number = s.property("version")
		return nil
	})
	return "rabbitmq", number, err
}

// explain marks the error of a call as malformed if the driver could not decode the response. It has the same code for that as for a
// broken connection.
func (s *session) explain(ctx context.Context, err error) error {
	if err == nil || errors.Is(err, harness.ErrNotApplied) {
		return err
	}
	select {
	case cause := <-s.closed:
		if cause != nil && !cause.Server && cause.Code == amqp.FrameError {
			return s.raw.Blame(ctx, err)
		}
	default:
	}
	return err
}

// declare makes a quorum queue, unless there is one. Its error wraps harness.ErrNotApplied.
func (s *session) declare(queue string) error {
	if s.declared[queue] {
		return nil
	}
	_, err := s.channel.QueueDeclare(queue, true, false, false, false, amqp.Table{amqp.QueueTypeArg: amqp.QueueTypeQuorum})
	s.declared[queue] = err == nil
	return harness.NotApplied(err)
}

// CreateQueue declares a quorum queue, whose leader is the client's node.
func (c *Client) CreateQueue(ctx context.Context, queue string) error {
	return c.try(ctx, func(s *session) error { return s.declare(c.prefix + queue) })
}

// Enqueue publishes the value, and waits until that is confirmed.
func (c *Client) Enqueue(ctx context.Context, queue string, value int64) (revision int64, err error) {
	queue = c.prefix + queue
	return 0, c.try(ctx, func(s *session) error {
		if err := s.declare(queue); err != nil {
			return err
		}
		message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: []byte(padding.Number(ctx, value))}
		tape := wiretap.Of(ctx)
		tape.Sent("basic.publish routing-key=%s mandatory persistent %q", queue, message.Body)
		confirm, err := s.channel.PublishWithDeferredConfirm("", queue, true, false, message)
		if err != nil {
			return err
		}
		if confirmed, _ := confirm.WaitContext(ctx); !confirmed {
			return errors.New("the broker did not confirm the message")
		}
		tape.Received("basic.ack delivery-tag=%d", confirm.DeliveryTag)
		if len(s.returned) > 0 { // a return comes before its confirm
			return fmt.Errorf("%w: the broker returned the message: %s", harness.ErrNotApplied, (<-s.returned).ReplyText)
		}
		return nil
	})
}

// Dequeue takes a message, or returns found = false if the queue is empty.
func (c *Client) Dequeue(ctx context.Context, queue string) (value int64, found bool, revision int64, err error) {
	queue = c.prefix + queue
	err = c.try(ctx, func(s *session) error {
		if err := s.declare(queue); err != nil {
			return err
		}
		tape := wiretap.Of(ctx)
		tape.Sent("basic.get queue=%s no-ack", queue)
		message, some, err := s.channel.Get(queue, true)
		if found = some; !found {
			tape.Result(err, "basic.get-empty")
			return err
		}
		tape.Received("basic.get-ok redelivered=%t message-count=%d %q",
			message.Redelivered, message.MessageCount, message.Body)
		value, err = parse.PaddedInteger(ctx, message.Body)
		return err
	})
	return value, found, 0, err
}
