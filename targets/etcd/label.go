package etcd

import (
	"math"
	"net/http"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/wire"
)

// The paths of rafthttp. A node receives most messages in the endless responses to its two stream requests to each peer.
const (
	streamPrefix        = "/raft/stream/"
	appendStreamPrefix  = streamPrefix + "msgapp/"
	messageStreamPrefix = streamPrefix + "message/"
	pipelinePath        = "/raft" // one message, while there is no stream
	snapshotPath        = "/raft/snapshot"
	probePath           = "/raft/probing"
)

// newLabeler returns a labeler for a connection between two members. It leaves other requests and error responses to the labeler of HTTP.
func newLabeler() harness.MessageLabeler {
	return wire.VisitHTTP1(func(head wire.HTTPHead, labels *wire.Labels) func([]byte) {
		body := &peerBody{Labels: labels}
		switch head.Status {
		case 0:
			body.beginRequest(head.Path())
		case http.StatusOK, http.StatusNoContent:
			body.beginResponse(head.Path())
		}
		return body.Scan
	})
}

// peerBody decodes the body of a request or a response of rafthttp.
type peerBody struct {
	wire.Scanner
	*wire.Labels

	// The append stream omits the term and the index if they follow from the previous message.
	term, index uint64
}

func (b *peerBody) beginRequest(path string) {
	switch {
	case strings.HasPrefix(path, streamPrefix):
		b.Set(wire.Plumbing("stream request"))
	case path == probePath:
		b.Set(wire.Plumbing("probe"))
	case path == pipelinePath:
		b.scanPipelineMessage()
	case path == snapshotPath:
		// The database follows the message, so the message ends only with the request.
		b.scanMessage(func(raftMessage) {})
	}
}

func (b *peerBody) beginResponse(path string) {
	switch {
	case strings.HasPrefix(path, messageStreamPrefix):
		b.Add(wire.Plumbing("stream opened"))
		b.scanMessageStream()
	case strings.HasPrefix(path, appendStreamPrefix):
		b.Add(wire.Plumbing("stream opened"))
		b.scanAppendStream()
	case path == probePath:
		b.Set(wire.Plumbing("probe response"))
	case path == pipelinePath:
		b.Set(wire.Plumbing("message received"))
	case path == snapshotPath:
		b.Set(wire.Label{Kind: "snapshot received", Rank: wire.RankRecovery})
	}
}

// maxDecoded is how many bytes of a message are decoded. Only entries and snapshots make a message longer.
const maxDecoded = 64 << 10

// scanPipelineMessage requests a message that fills the body. Its size is not given, so it is labelled from the first write that has a part
// of it.
func (b *peerBody) scanPipelineMessage() {
	b.Head(math.MaxUint64, maxDecoded, func(head []byte) { b.Set(parseRaftMessage(head).label()) }, func([]byte) {})
}

// scanMessage requests a message with its size before it, and labels it.
func (b *peerBody) scanMessage(done func(raftMessage)) {
	b.scanNumber(func(size uint64) {
		decode := func(head []byte) raftMessage {
			m := parseRaftMessage(head)
			m.isPartial = m.isPartial || uint64(len(head)) < size
			b.Set(m.label())
			return m
		}
		b.Head(size, maxDecoded, func(head []byte) { decode(head) }, func(head []byte) { done(decode(head)) })
	})
}

func (b *peerBody) scanNumber(done func(uint64)) {
	b.Bytes(8, func(data []byte) { done(wire.BigEndian(data)) })
}

func (b *peerBody) scanMessageStream() {
	b.scanMessage(func(raftMessage) {
		b.End()
		b.scanMessageStream()
	})
}

// The first byte of each item of an append stream, whose encoding etcd calls msgappv2.
const (
	itemLinkHeartbeat = iota
	itemEntries       // their count, each entry with its size before it, and the commit index
	itemMessage
)

func (b *peerBody) scanAppendStream() {
	b.Bytes(1, func(item []byte) {
		switch item[0] {
		case itemLinkHeartbeat:
			b.Add(linkHeartbeat())
			b.scanAppendStream()
		case itemEntries:
			b.scanNumber(b.scanEntries)
		case itemMessage:
			b.scanMessage(func(m raftMessage) {
				b.term = m.term
				b.index = m.index + m.entries
				if m.isPartial {
					b.index = unknownIndex
				}
				b.End()
				b.scanAppendStream()
			})
		}
	})
}

// unknownIndex is the index of an append stream after a message that was too long to count its entries.
const unknownIndex = math.MaxUint64

// scanEntries requests an append in the short encoding, after its count.
func (b *peerBody) scanEntries(count uint64) {
	label := wire.AppendEntries(b.term)
	if count > 0 {
		if b.index != unknownIndex {
			label = label.With(wire.Entries(b.index, count))
			b.index += count
		}
		b.Set(label)
	}

	b.skipEntries(count, func() {
		b.scanNumber(func(commit uint64) {
			if count == 0 {
				b.Add(wire.CommitUpdate(b.term, commit))
			} else {
				b.Add(label.With(wire.Commit(commit)))
			}
			b.scanAppendStream()
		})
	})
}

func (b *peerBody) skipEntries(count uint64, done func()) {
	if count == 0 {
		done()
		return
	}
	b.scanNumber(func(size uint64) {
		b.Pipe(size, nil, func() { b.skipEntries(count-1, done) })
	})
}
