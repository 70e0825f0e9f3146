package messages

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

// Reader converts the record of a replay to messages.
type Reader struct {
	Origin time.Time // the start of the load
	// NewLabeler is [harness.About].LabelMessages. It may be nil.
	NewLabeler func() harness.MessageLabeler
	Secrets    *secret.Redactor
}

var types = map[replay.Kind]Type{
	replay.Data: Data, replay.Datagram: Datagram, replay.Connect: Connect, replay.Accept: Accept, replay.Refuse: Refuse,
	replay.Close: Close, replay.Reset: Reset,
}

// Read reads a [replay.RecordFile]. The result is ordered by ID.
func (r Reader) Read(record io.ReadSeeker) ([]Message, error) {
	// A secret is noted only after the message that has brought it.
	if err := eachNote(record, learnSecret); err != nil {
		return nil, err
	}
	if _, err := record.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}

	d := decoder{Reader: r, connections: map[replay.Stream]*connection{}}
	if err := eachNote(record, d.apply); err != nil {
		return nil, err
	}
	return d.messages, nil
}

// eachNote calls apply for each note. apply must consume what follows the note.
func eachNote(record io.Reader, apply func(replay.Note, io.Reader) error) error {
	in := bufio.NewReaderSize(record, 1<<20)
	for {
		var note replay.Note
		_, err := io.ReadFull(in, note.Bytes())
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = apply(note, in)
		}
		if err != nil {
			return fmt.Errorf("cannot read the recorded messages: %w", err)
		}
	}
}

func learnSecret(note replay.Note, in io.Reader) error {
	switch note.Fate {
	case replay.Sent:
		return skip(in, len(new(replay.Stream).Bytes())+int(note.Recorded))
	case replay.Secret:
		content := make([]byte, note.Recorded)
		if _, err := io.ReadFull(in, content); err != nil {
			return err
		}
		placeholder, value, _ := strings.Cut(string(content), "\x00")
		secret.Learn(value, placeholder)
	default:
	}
	return nil
}

func skip(in io.Reader, size int) error {
	_, err := io.CopyN(io.Discard, in, int64(size))
	return err
}

// decoder is the state of one call of [Reader.Read].
type decoder struct {
	Reader
	messages    []Message
	connections map[replay.Stream]*connection // each under both of its directions
	content     []byte
}

func (d *decoder) apply(note replay.Note, in io.Reader) error {
	at := time.Unix(0, note.At).Sub(d.Origin)
	if note.Fate == replay.Sent {
		return d.add(note, at, in)
	}
	if note.Fate == replay.Secret {
		return skip(in, int(note.Recorded))
	}
	if note.Message == 0 || int(note.Message) > len(d.messages) {
		return fmt.Errorf("message %d was never sent", note.Message)
	}

	m := &d.messages[note.Message-1]
	switch note.Fate {
	case replay.Blocked:
		m.Held = cmp.Or(m.Held, &at)
	case replay.Arrived:
		m.Arrived = &at
	case replay.Delivered:
		m.Delivered = &at
		m.Dropped = nil // a server process still gets the data that it was taking when the connection was reset
		if m.Arrived != nil && *m.Arrived == at {
			m.Arrived = nil
		}
	default:
		m.Dropped = &at
	}
	return nil
}

func (d *decoder) add(note replay.Note, sent time.Duration, in io.Reader) error {
	var stream replay.Stream
	if _, err := io.ReadFull(in, stream.Bytes()); err != nil {
		return err
	}
	d.content = slices.Grow(d.content[:0], int(note.Recorded))[:note.Recorded]
	if _, err := io.ReadFull(in, d.content); err != nil {
		return err
	}

	m := Message{
		ID: len(d.messages) + 1, Type: types[note.Kind], Size: int(note.Size), Sent: sent,
		From: nodeName(stream.From), FromPort: int(stream.FromPort), To: nodeName(stream.To), ToPort: int(stream.ToPort),
	}
	c := d.connectionOf(m, stream)
	m.Connection = c.id
	if len(d.content) > 0 {
		c.describe(&m, stream == c.dialer, d.content, d.Secrets)
	}
	d.messages = append(d.messages, m)
	return nil
}

func nodeName(name replay.Name) string { return string(bytes.TrimRight(name[:], "\x00")) }

// connectionOf returns the connection of a message. A connection request replaces an earlier connection between the same ports.
func (d *decoder) connectionOf(m Message, stream replay.Stream) *connection {
	if c := d.connections[stream]; c != nil && m.Type != Connect {
		return c
	}

	c := &connection{id: m.ID, dialer: stream, earlier: map[bool]string{}}
	if m.Type == Connect {
		c.labelers = []harness.MessageLabeler{newDefaultLabeler()}
		if d.NewLabeler != nil {
			c.labelers = slices.Insert(c.labelers, 0, lazily(d.NewLabeler))
		}
	}
	d.connections[stream] = c
	d.connections[replay.Stream{From: stream.To, FromPort: stream.ToPort, To: stream.From, ToPort: stream.FromPort}] = c
	return c
}
