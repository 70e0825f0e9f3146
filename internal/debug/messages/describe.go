package messages

import (
	"strings"
	"sync"
	"unicode"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/datastore/wire"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

// The longest texts of a message, in characters.
const (
	maxKind    = 60
	maxDetail  = 100
	maxExcerpt = 60
)

// connection labels the messages between two ports.
type connection struct {
	id       int
	dialer   replay.Stream            // the direction of the first message
	labelers []harness.MessageLabeler // the first one that recognizes a message labels it; nil after it has panicked
	earlier  map[bool]string          // by whether the dialer sent them: the last bytes of each direction, if there are secrets
}

// newDefaultLabeler returns a labeler for the protocols that are recognized on any target's connections.
func newDefaultLabeler() harness.MessageLabeler {
	return wire.FirstOf(wire.NewHTTP1(), wire.NewHTTP2(), wire.NewHashicorpRaft())
}

// lazily returns a labeler that creates the real one at its first call, where a panic is contained.
func lazily(newLabeler func() harness.MessageLabeler) harness.MessageLabeler {
	labeler := sync.OnceValue(newLabeler)
	return func(fromDialer bool, data []byte) harness.MessageLabel { return labeler()(fromDialer, data) }
}

// describe sets the label of a message, or else its excerpt.
func (c *connection) describe(m *Message, fromDialer bool, content []byte, secrets *secret.Redactor) {
	// Every labeler must see every write to keep its place in the stream.
	for i := range c.labelers {
		if label := c.label(i, fromDialer, content); m.Kind == "" && label.Kind != "" {
			m.MessageLabel = label
		}
	}

	continued, placeholder := c.continuedSecret(fromDialer, content, secrets)
	if m.Kind == "" {
		m.Excerpt = excerpt(placeholder, content[continued:], secrets)
		return
	}
	if continued > 0 {
		m.Detail = placeholder // a labeler may have quoted the rest of the secret
	}
	m.Kind = printable(secrets.Redact(m.Kind), maxKind)
	m.Detail = printable(secrets.Redact(m.Detail), maxDetail)
}

// continuedSecret returns how many bytes at the start of a message are the rest of a secret, and their replacement.
func (c *connection) continuedSecret(fromDialer bool, content []byte, secrets *secret.Redactor) (length int, placeholder string) {
	if secrets.IsEmpty() {
		return 0, ""
	}
	earlier := c.earlier[fromDialer]
	length, placeholder = secrets.Continuation(earlier, string(content[:min(len(content), secret.StreamContext)]))

	earlier += string(content[max(len(content)-secret.StreamContext, 0):])
	c.earlier[fromDialer] = earlier[max(len(earlier)-secret.StreamContext, 0):]
	return length, placeholder
}

// label calls a labeler. One that panics on what a server wrote is not called again, and the messages keep their excerpts.
func (c *connection) label(i int, fromDialer bool, content []byte) harness.MessageLabel {
	if c.labelers[i] == nil {
		return harness.MessageLabel{}
	}
	defer func() {
		if recover() != nil {
			c.labelers[i] = nil
		}
	}()
	return c.labelers[i](fromDialer, content)
}

// printable shortens a text, and replaces everything in it that a terminal would not display as it is.
func printable(text string, limit int) string {
	var runes []rune
	for _, r := range text {
		if len(runes) == limit {
			return string(runes[:limit-1]) + "…"
		}
		if !unicode.IsPrint(r) {
			r = unicode.ReplacementChar
		}
		runes = append(runes, r)
	}
	return string(runes)
}

// excerpt returns the first runs of printable ASCII in a message, as strings(1) finds them.
func excerpt(prefix string, content []byte, secrets *secret.Redactor) string {
	const (
		searched    = 1 << 10
		shortestRun = 4
	)
	// Secrets are replaced first, because a part of one could no longer be recognized. Like a log, the text may end within one.
	text := prefix + secrets.RedactLog(string(content[:min(len(content), searched)]))

	var runs []string
	for run := range strings.FieldsFuncSeq(text, func(r rune) bool { return r < ' ' || r > '~' }) {
		if run = strings.TrimSpace(run); len(run) >= shortestRun || len(run) == len(strings.TrimSpace(text)) && run != "" {
			runs = append(runs, run)
		}
	}
	return printable(strings.Join(runs, " · "), maxExcerpt)
}
