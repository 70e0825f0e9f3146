package raft

import (
	"bytes"
	"encoding/gob"
	"net/rpc"
	"strings"

	"github.com/capsize-dev/capsize/internal/datastore/wire"
)

// forwardedCalls labels the requests that a node forwards to the leader. net/rpc sends each header and each body as a gob value.
type forwardedCalls struct {
	requests, responses *gobScanner
	pending             map[uint64]wire.Label // by sequence number
}

func scanForwardedCalls(c *wire.Connection) {
	f := &forwardedCalls{requests: newGobScanner(&c.Dialer), responses: newGobScanner(&c.Acceptor), pending: map[uint64]wire.Label{}}
	f.scanRequest()
	f.scanResponse()
}

func (f *forwardedCalls) scanRequest() {
	var header rpc.Request
	var req request
	f.requests.scanValue(&header, func() {
		f.requests.scanValue(&req, func() {
			label := req.label()
			wire.Remember(f.pending, header.Seq, label)
			f.requests.Add(label)
			f.scanRequest()
		})
	})
}

func (f *forwardedCalls) scanResponse() {
	var header rpc.Response
	f.responses.scanValue(&header, func() {
		label, known := f.pending[header.Seq]
		if !known {
			label = wire.Label{Kind: "forwarded call", Rank: wire.RankRequest}
		}
		delete(f.pending, header.Seq)
		label.Kind += " response"
		f.responses.Set(label) // the body may fill several writes

		var body struct{ Outcome outcome }
		f.responses.scanValue(&body, func() {
			f.responses.Add(label.With(body.Outcome.label()))
			f.scanResponse()
		})
	})
}

func (r request) label() wire.Label {
	const maxDetail = 256

	label := wire.Label{Kind: "forwarded write", Rank: wire.RankRequest}
	if r.isRead() {
		label.Kind = "forwarded read"
	}
	if len(r.Op)+len(r.Key) <= maxDetail {
		label.Detail = strings.TrimSpace(r.Op + " " + r.Key)
	}
	return label
}

// label returns the outcome in the words of a history.
func (o outcome) label() string {
	switch o {
	case done:
		return "ok"
	case notApplied:
		return "fail"
	default:
		return "info"
	}
}

// The limits of a gob stream, in bytes.
const (
	maxGobMessage     = 1 << 20
	maxGobDefinitions = 16 << 10 // in total, because the decoder keeps them
)

// gobScanner collects the messages of a gob stream until they hold a whole value, since a [gob.Decoder] cannot resume after partial input.
type gobScanner struct {
	*wire.Direction
	buffer      bytes.Buffer
	decoder     *gob.Decoder // reads buffer
	definitions int          // their size so far
}

func newGobScanner(d *wire.Direction) *gobScanner {
	g := &gobScanner{Direction: d}
	g.decoder = gob.NewDecoder(&g.buffer)
	return g
}

// scanValue requests the next value, with the type definitions before it.
func (g *gobScanner) scanValue(value any, done func()) {
	g.scanMessage(func(isDefinition bool) {
		if !isDefinition {
			if g.decoder.Decode(value) == nil {
				done()
			}
			return
		}
		if g.definitions <= maxGobDefinitions {
			g.scanValue(value, done)
		}
	})
}

// scanMessage appends a message to the buffer. It consists of its size, a type ID, and the content.
func (g *gobScanner) scanMessage(done func(isDefinition bool)) {
	g.scanUint(func(size uint64) {
		start := g.buffer.Len()
		g.scanUint(func(id uint64) {
			idSize := uint64(g.buffer.Len() - start)
			if size < idSize || size > maxGobMessage {
				return
			}

			// The ID of a definition is negative, and the lowest bit is the sign.
			isDefinition := id&1 == 1
			if isDefinition {
				g.definitions += int(size)
			}
			g.Pipe(size-idSize, func(data []byte) { g.buffer.Write(data) }, func() { done(isDefinition) })
		})
	})
}

// scanUint appends a number to the buffer. It is one byte below 128, or else the negated count of the big-endian bytes that follow.
func (g *gobScanner) scanUint(done func(uint64)) {
	g.Bytes(1, func(first []byte) {
		g.buffer.Write(first)
		if first[0] < 128 {
			done(uint64(first[0]))
			return
		}
		g.Bytes(int(-first[0]), func(digits []byte) {
			g.buffer.Write(digits)
			done(wire.BigEndian(digits))
		})
	})
}
