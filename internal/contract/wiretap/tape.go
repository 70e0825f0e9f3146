// Package wiretap records the requests and responses of each operation, in the terms of the server's own protocol.
//
// The harness puts a [Tape] into the context of each call, and the client notes its messages there. A [Writer] appends
// the tapes to a file of the run. Once the run has a verdict, [Keep] reduces that file to the operations of the proofs.
package wiretap

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// The limits of one operation.
const (
	MaxText     = 1500 // bytes of a message
	maxMessages = 24   // beyond these, the ones in the middle are left out
)

// Message is a request or a response. It has exactly one of its fields.
type Message struct {
	Sent     string `json:"sent,omitempty"`
	Received string `json:"received,omitempty"`
}

// Operation is a line of the file.
type Operation struct {
	Index    int       `json:"index"` // of the invocation in the history
	Messages []Message `json:"messages"`
	Omitted  int       `json:"omitted,omitempty"` // the number of messages that are missing in the middle
}

// Tape collects the messages of one operation. A nil Tape ignores them.
type Tape struct {
	mu       sync.Mutex // a driver may note a message after its call has returned
	op       Operation
	hasEnded bool
}

type tapeKey struct{}

// Start returns a context with a new tape.
func Start(ctx context.Context) (context.Context, *Tape) {
	t := new(Tape)
	return context.WithValue(ctx, tapeKey{}, t), t
}

// Without returns a context for requests that must not be shown, such as a login.
func Without(ctx context.Context) context.Context {
	return context.WithValue(ctx, tapeKey{}, (*Tape)(nil))
}

// Of returns the tape of a context, or nil.
func Of(ctx context.Context) *Tape {
	t, _ := ctx.Value(tapeKey{}).(*Tape)
	return t
}

// IsOn reports whether the tape still takes messages. A client asks before it does costly work to describe one.
func (t *Tape) IsOn() bool {
	if t == nil {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.hasEnded
}

// Sent notes a request.
func (t *Tape) Sent(format string, args ...any) {
	if t.IsOn() {
		t.add(Message{Sent: clip(fmt.Sprintf(format, args...))})
	}
}

// Received notes a response.
func (t *Tape) Received(format string, args ...any) {
	if t.IsOn() {
		t.add(Message{Received: clip(fmt.Sprintf(format, args...))})
	}
}

// Result notes the error of a request if it has one, and otherwise its response.
func (t *Tape) Result(err error, format string, args ...any) {
	if err != nil {
		t.Received("error: %v", err)
		return
	}
	t.Received(format, args...)
}

// clip ends a shortened text with the ellipsis by which a redactor recognizes the beginning of a secret.
func clip(text string) string {
	if len(text) <= MaxText {
		return text
	}
	return text[:MaxText] + "…"
}

func (t *Tape) add(m Message) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.hasEnded || m == (Message{}) {
		return
	}
	if len(t.op.Messages) == maxMessages {
		t.op.Messages = slices.Delete(t.op.Messages, maxMessages/2, maxMessages/2+1)
		t.op.Omitted++
	}
	t.op.Messages = append(t.op.Messages, m)
}

// IsEmpty reports whether the client has noted nothing.
func (t *Tape) IsEmpty() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.op.Messages) == 0
}

func (t *Tape) end() Operation {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.hasEnded = true
	return t.op
}
