package nats

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/wire"
)

// The limits of what is decoded, in bytes.
const (
	maxRouteLine = 64 << 10
	maxPayload   = 64 << 10
)

// newLabeler returns a labeler for a route, which is a connection between two servers. Routes are not compressed by default; if they are,
// only their first messages are labelled.
func newLabeler() harness.MessageLabeler {
	r := &route{inboxes: map[string]*raftInbox{}}
	r.scanOperation(&r.Dialer)
	r.scanOperation(&r.Acceptor)
	return r.Label
}

type route struct {
	wire.Connection
	greeted bool                  // INFO or CONNECT has been seen
	inboxes map[string]*raftInbox // by subject
}

func (r *route) scanOperation(d *wire.Direction) {
	d.Line(maxRouteLine, func(line []byte) {
		verb, arguments, _ := strings.Cut(string(line), " ")
		if (verb == "INFO" || verb == "CONNECT") && strings.HasPrefix(arguments, "{") {
			r.greeted = true
		}
		if !r.greeted {
			r.Stop()
			return
		}

		if verb == "RMSG" || verb == "HMSG" {
			r.scanMessage(d, strings.Fields(arguments), verb == "HMSG")
		} else if label := controlLabel(verb, arguments); label.Kind != "" {
			d.Add(label)
			r.scanOperation(d)
		}
	})
}

// controlLabel labels an operation without a payload. It omits the arguments of INFO and CONNECT, which may have credentials.
func controlLabel(verb, arguments string) wire.Label {
	switch verb {
	case "INFO":
		return wire.Plumbing("server info")
	case "CONNECT":
		return wire.Plumbing("route handshake")
	case "PING":
		return wire.Plumbing("ping")
	case "PONG":
		return wire.Plumbing("pong")
	case "+OK":
		return wire.Plumbing("ok")
	case "RS+", "LS+":
		return wire.Plumbing("subscribe").With(arguments)
	case "RS-", "LS-":
		return wire.Plumbing("unsubscribe").With(arguments)
	case "-ERR":
		return wire.Label{Kind: "route error", Detail: arguments, Rank: wire.RankBackground}
	}
	return wire.Label{}
}

// routedMessage is an RMSG or an HMSG.
type routedMessage struct {
	subject, reply string
	headerSize     uint64
	size           uint64 // including the header
}

// parseRoutedMessage parses the arguments "[account] subject [reply | + reply queues | '|' queues] [header size] size".
func parseRoutedMessage(arguments []string, hasHeader bool) (m routedMessage, ok bool) {
	sizes := []*uint64{&m.size}
	if hasHeader {
		sizes = append(sizes, &m.headerSize)
	}
	for _, size := range sizes {
		last := len(arguments) - 1
		if last < 1 {
			return m, false
		}
		var err error
		if *size, err = strconv.ParseUint(arguments[last], 10, 32); err != nil {
			return m, false
		}
		arguments = arguments[:last]
	}

	// A route that is dedicated to one account, as the system account's route is, omits the account. Unlike subjects, accounts have no dots.
	if len(arguments) > 1 && !strings.Contains(arguments[0], ".") {
		arguments = arguments[1:]
	}
	m.subject = arguments[0]
	switch {
	case len(arguments) == 2:
		m.reply = arguments[1]
	case len(arguments) > 2 && arguments[1] == "+":
		m.reply = arguments[2]
	}
	return m, m.headerSize <= m.size
}

func (r *route) scanMessage(d *wire.Direction, arguments []string, hasHeader bool) {
	m, ok := parseRoutedMessage(arguments, hasHeader)
	if !ok {
		return
	}

	// Raft messages are labelled by their payload, and all others by their subject.
	decode := func([]byte) {}
	if strings.HasPrefix(m.subject, raftPrefix) {
		decode = func(payload []byte) { d.Set(r.raftLabel(m, payload)) }
	} else {
		d.Set(subjectLabel(m.subject))
	}

	d.Pipe(m.headerSize, nil, func() {
		d.Head(m.size-m.headerSize, maxPayload, decode, func(payload []byte) {
			decode(payload)
			d.Bytes(len("\r\n"), func(end []byte) {
				if bytes.Equal(end, []byte("\r\n")) {
					d.End()
					r.scanOperation(d)
				}
			})
		})
	})
}

// subjectKinds names messages by the prefix of their subject. The first match counts.
var subjectKinds = [...]struct {
	prefix, kind string
	rank         wire.Rank
}{
	{"$KV.", "forwarded write", wire.RankRequest},
	{"$JS.API.DIRECT.GET.", "forwarded read", wire.RankRequest},
	{"$JS.API.STREAM.MSG.GET.", "forwarded read", wire.RankRequest},
	{"$JS.API.CONSUMER.MSG.NEXT.", "pull request", wire.RankRequest},
	{"$JS.API.", "api request", wire.RankRequest},
	{"$JS.ACK.", "client acknowledgement", wire.RankRequest},
	{"$JS.EVENT.", "advisory", wire.RankBackground},
	{"$JSC.SYNC.", "stream catch-up request", wire.RankRecovery},
	{"$JSC.ACK.", "stream catch-up acknowledgement", wire.RankRecovery},
	{"$JSC.R.", "cluster response", wire.RankRequest}, // including the messages of a stream catch-up
	{"$JSC.ARU.", "usage update", wire.RankPlumbing},
	{"$JSC.", "cluster request", wire.RankBackground},
	{"$SYS.", "system message", wire.RankBackground},
	{"_INBOX.", "response to client", wire.RankRequest},
	{"_R_.", "api response", wire.RankRequest},
}

func subjectLabel(subject string) wire.Label {
	for _, known := range subjectKinds {
		if strings.HasPrefix(subject, known.prefix) {
			return wire.Label{Kind: known.kind, Detail: subject, Rank: known.rank}
		}
	}
	return wire.Label{Kind: "routed message", Detail: subject, Rank: wire.RankRequest}
}
