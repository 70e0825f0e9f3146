package grpccall

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"
)

// bufferedMessages is how many messages of a stream are kept until they are taken. After that, the server sees a slow reader.
const bufferedMessages = 10_000

// Stream is a server stream that stays open between operations. It is for one goroutine.
type Stream struct {
	call   *activeCall
	cancel func()

	messages chan proto.Message // closed at the end of the stream
	end      error              // valid once messages is closed
	first    proto.Message      // received by Await, but not taken yet
	hasEnded bool               // all messages have left the channel
}

// Open starts a server stream. The context limits only the start. The errors are those of [Conn.Call].
func (c *Conn) Open(ctx context.Context, r Request) (*Stream, error) {
	lasting, cancel := context.WithCancel(context.Background())
	defer context.AfterFunc(ctx, cancel)()
	call, err := c.start(lasting, r)
	if err != nil {
		cancel()
		return nil, err
	}

	// A bidirectional stream is not half-closed, because many servers would take that for the end of the subscription.
	s := &Stream{call: call, cancel: cancel, messages: make(chan proto.Message, bufferedMessages)}
	go s.receive(lasting)
	return s, nil
}

func (s *Stream) receive(ctx context.Context) {
	defer close(s.messages)
	for {
		message, err := s.call.receive()
		if err != nil {
			s.end = err
			return
		}
		select {
		case s.messages <- message:
		case <-ctx.Done():
			s.end = ctx.Err()
			return
		}
	}
}

// Await waits up to a timeout for a message or for the end of the stream, and reports whether there is a message to take.
func (s *Stream) Await(ctx context.Context, timeout time.Duration) bool {
	if s.first != nil || s.hasEnded {
		return s.first != nil
	}

	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case message, isOpen := <-s.messages:
		s.first = message
		s.hasEnded = !isOpen
	case <-timer.C:
	case <-ctx.Done():
	}
	return s.first != nil
}

// Take returns the message that Await has found, and all that have arrived since.
func (s *Stream) Take() []proto.Message {
	if s.first == nil {
		return nil
	}
	messages := []proto.Message{s.first}
	s.first = nil
	for range len(s.messages) {
		messages = append(messages, <-s.messages)
	}
	return messages
}

// HasEnded reports whether Await has found the end of the stream.
func (s *Stream) HasEnded() bool { return s.hasEnded }

// Outcome returns how a stream that has ended did so, as [Conn.Call] would.
func (s *Stream) Outcome() (result Result, err error) {
	result.Status, err = s.call.outcome(s.end)
	return result, err
}

// Close cancels the stream.
func (s *Stream) Close() { s.cancel() }
