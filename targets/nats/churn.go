package nats

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// churnLimit leaves time for about 30 requests and two elections.
const churnLimit = 5 * askLimit

// churn does what the other applications of a cluster do. Their streams share the metadata, the routes and the disks with the stream under
// test. No checker sees their messages, so only a crash, a failed assertion or harm to that stream is a finding.
func (d *deployment) churn(ctx context.Context, n *nodes.Node) (did string, err error) {
	name := d.access.Prefix + "SCRATCH-"
	applications := []scratch{
		{
			stream: jetstream.StreamConfig{Name: name + "FILE", MaxAge: time.Second, AllowDirect: true},
			copy:   jetstream.StreamConfig{Name: name + "MIRROR", Mirror: &jetstream.StreamSource{Name: name + "FILE"}},
		},
		{
			stream: jetstream.StreamConfig{Name: name + "MEMORY", Storage: jetstream.MemoryStorage, Retention: jetstream.InterestPolicy},
			copy:   jetstream.StreamConfig{Name: name + "SOURCED", Sources: []*jetstream.StreamSource{{Name: name + "MEMORY"}}},
		},
	}

	return "", harness.AtOnce(len(applications), func(i int) error {
		return with(ctx, churnLimit, d.client(n), func(ctx context.Context, c *Client) (err error) {
			s := applications[i]
			s.replicas = replicas(n.Member())
			if s.js, err = c.jetStream(ctx); err != nil {
				return err
			}
			return s.run(ctx)
		})
	})
}

// scratch is an application with a stream, and a second one that copies it.
type scratch struct {
	stream, copy jetstream.StreamConfig
	replicas     int
	js           jetstream.JetStream

	created  jetstream.Stream
	consumer jetstream.Consumer
}

const (
	scratchConsumer = "reader"
	scratchMessages = 6
)

func (s *scratch) run(ctx context.Context) error {
	for _, step := range []func(context.Context) error{s.create, s.fill, s.scale, s.consume, s.trim, s.remove} {
		if err := step(ctx); err != nil {
			return fmt.Errorf("%s: %w", s.stream.Name, err)
		}
	}
	return nil
}

// subject returns one of the stream's three subjects.
func (s *scratch) subject(i int) string { return fmt.Sprint(s.stream.Name, ".", i%3) }

// create starts with one replica. It also accepts what an interrupted command has left behind.
func (s *scratch) create(ctx context.Context) (err error) {
	s.stream.Subjects = []string{s.stream.Name + ".*"}
	s.stream.Replicas = 1
	if s.created, err = s.js.CreateOrUpdateStream(ctx, s.stream); err != nil {
		return err
	}
	s.consumer, err = s.created.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{
		Durable: scratchConsumer, FilterSubjects: []string{s.subject(0), s.subject(1)},
	})
	return err
}

func (s *scratch) fill(ctx context.Context) error {
	for i := range scratchMessages {
		if _, err := s.js.Publish(ctx, s.subject(i), []byte(s.stream.Name), jetstream.WithRetryAttempts(0)); err != nil {
			return err
		}
	}
	_, err := s.js.CreateOrUpdateStream(ctx, s.copy)
	return err
}

// scale adds replicas, which must catch up. It returns when the stream has a leader again.
func (s *scratch) scale(ctx context.Context) error {
	s.stream.Replicas = s.replicas
	s.stream.MaxMsgs = scratchMessages - 1
	if _, err := s.js.UpdateStream(ctx, s.stream); err != nil {
		return err
	}

	// This purges nothing, and only a leader responds to it.
	return untilAnswered(ctx, func(ctx context.Context) error {
		return s.created.Purge(ctx, jetstream.WithPurgeSubject(s.stream.Name+".unused"))
	})
}

// untilAnswered repeats a request that gets no response. NATS confirms a change of replicas before the new group has elected a leader, and
// drops that group's requests meanwhile.
func untilAnswered(ctx context.Context, request func(context.Context) error) error {
	for patience := 50 * time.Millisecond; ; patience *= 2 {
		attempt, cancel := context.WithTimeout(ctx, patience)
		err := request(attempt)
		isDropped := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, nats.ErrNoResponders)
		if isDropped {
			<-attempt.Done()
		}
		cancel()

		if !isDropped || ctx.Err() != nil {
			return err
		}
	}
}

// consume gives each kind of response to a delivery. The messages may have expired already.
func (s *scratch) consume(ctx context.Context) error {
	for _, respond := range []func(*nats.Msg, ...nats.AckOpt) error{(*nats.Msg).Nak, (*nats.Msg).Ack, (*nats.Msg).Term} {
		var message *nats.Msg
		err := untilAnswered(ctx, func(ctx context.Context) (err error) { // the consumer has an election of its own
			message, err = next(ctx, s.js.Conn(), s.stream.Name, scratchConsumer)
			return err
		})
		if err != nil || message == nil {
			return err
		}
		if err := respond(message); err != nil {
			return err
		}
	}
	return untilAnswered(ctx, func(ctx context.Context) error {
		_, err := s.consumer.Info(ctx)
		return err
	})
}

// trim removes messages in each way that the API has.
func (s *scratch) trim(ctx context.Context) error {
	last, err := s.created.GetLastMsgForSubject(ctx, s.subject(1))
	if err == nil {
		err = s.created.SecureDeleteMsg(ctx, last.Sequence)
	}
	hasExpired := errors.Is(err, jetstream.ErrMsgNotFound) || errors.Is(err, jetstream.ErrMsgDeleteUnsuccessful)
	if err != nil && !hasExpired {
		return err
	}
	if err := s.created.Purge(ctx, jetstream.WithPurgeSubject(s.subject(2))); err != nil {
		return err
	}
	return s.created.Purge(ctx)
}

func (s *scratch) remove(ctx context.Context) error {
	return errors.Join(s.js.DeleteStream(ctx, s.copy.Name), s.js.DeleteStream(ctx, s.stream.Name))
}
