// Package messages reads and labels the messages between nodes that a replay has recorded.
//
// A message is one write to a connection, one datagram, or a packet that opens or closes a connection. Its content comes from the system
// under test and is untrusted: every text of a [Message] is printable, short, and free of the run's secrets.
package messages

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Type is the role of a message in its connection.
type Type string

// The types of messages.
const (
	Data     Type = "data"
	Datagram Type = "datagram"
	Connect  Type = "connect"
	Accept   Type = "accept"
	Refuse   Type = "refuse"
	Close    Type = "close"
	Reset    Type = "reset"
)

// Message is a line of messages.jsonl. Its times count from the start of the load.
type Message struct {
	ID       int    `json:"id"` // counts from 1, in the order of sending
	From     string `json:"from"`
	FromPort int    `json:"from_port"`
	To       string `json:"to"`
	ToPort   int    `json:"to_port"`
	// Connection is the ID of the message that opened the connection, or of the first datagram between the two ports.
	Connection int  `json:"connection"`
	Type       Type `json:"type"`
	Size       int  `json:"size"` // in bytes

	Sent time.Duration `json:"sent_ns"`
	// Held is when a partition first blocked the message.
	Held *time.Duration `json:"held_ns,omitempty"`
	// Arrived is when data reached the receiver's socket, if it then had to wait there, for example because the process was paused.
	Arrived *time.Duration `json:"arrived_ns,omitempty"`
	// Delivered is when the receiver's process took the data. For the other types, it is when the message reached the machine.
	Delivered *time.Duration `json:"delivered_ns,omitempty"`
	Dropped   *time.Duration `json:"dropped_ns,omitempty"`

	harness.MessageLabel
	// Excerpt has printable parts of a message that has no label.
	Excerpt string `json:"excerpt,omitempty"`
}

// HasContent reports whether the sender's program wrote the message, rather than its network stack.
func (m *Message) HasContent() bool { return m.Type == Data || m.Type == Datagram }

// DeliveredBetween reports whether the message was delivered at some time from one moment up to and including another.
func (m *Message) DeliveredBetween(from, to time.Duration) bool {
	return m.Delivered != nil && *m.Delivered >= from && *m.Delivered <= to
}

// SlowTransit is the time from sending to delivery from which a message counts as late.
const SlowTransit = 50 * time.Millisecond

// IsLate reports whether the message was delivered, but only after a partition had held it or after [SlowTransit].
func (m *Message) IsLate() bool {
	return m.Delivered != nil && (m.Held != nil || *m.Delivered-m.Sent >= SlowTransit)
}

// WaitedInSocket reports whether the message reached the receiver's socket, and stayed unread for [SlowTransit] or forever.
func (m *Message) WaitedInSocket() bool {
	return m.Arrived != nil && (m.Delivered == nil || *m.Delivered-*m.Arrived >= SlowTransit)
}

// Route returns "n1 → n2".
func (m *Message) Route() string { return m.From + " → " + m.To }

// Title says in a few words what the message is, such as "heartbeat, term 4" or "87 bytes".
func (m *Message) Title() string {
	switch {
	case m.Kind != "" && m.Term > 0:
		return fmt.Sprintf("%s, term %d", m.Kind, m.Term)
	case m.Kind != "":
		return m.Kind
	case m.HasContent():
		return prose.Counted(m.Size, "byte")
	}
	return cmp.Or(packetTitles[m.Type], "message")
}

var packetTitles = map[Type]string{
	Connect: "connection request", Accept: "connection accepted", Refuse: "connection refused", Close: "connection closed",
	Reset: "connection reset",
}

// Note returns what else is known about the content, or "".
func (m *Message) Note() string {
	if m.Excerpt != "" {
		return "“" + m.Excerpt + "”"
	}
	return m.Detail
}

// Write writes messages as JSON lines.
func Write(w io.Writer, all []Message) error {
	buffered := bufio.NewWriter(w)
	encoder := json.NewEncoder(buffered)
	for i := range all {
		if err := encoder.Encode(&all[i]); err != nil {
			return err
		}
	}
	return buffered.Flush()
}
