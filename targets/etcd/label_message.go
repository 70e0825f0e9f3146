package etcd

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/capsize-dev/capsize/internal/datastore/wire"
)

// The values of raftpb.MessageType that members send to each other.
const (
	msgProp           = 2
	msgApp            = 3
	msgAppResp        = 4
	msgVote           = 5
	msgVoteResp       = 6
	msgSnap           = 7
	msgHeartbeat      = 8
	msgHeartbeatResp  = 9
	msgTransferLeader = 13
	msgTimeoutNow     = 14
	msgReadIndex      = 15
	msgReadIndexResp  = 16
	msgPreVote        = 17
	msgPreVoteResp    = 18
)

// The field numbers of raftpb.Message, and the path to the index within its snapshot.
const (
	fieldType       = 1
	fieldFrom       = 3
	fieldTerm       = 4
	fieldLogTerm    = 5
	fieldIndex      = 6
	fieldEntries    = 7
	fieldCommit     = 8
	fieldSnapshot   = 9
	fieldReject     = 10
	fieldRejectHint = 11
	fieldContext    = 12

	fieldSnapshotMetadata = 2
	fieldMetadataIndex    = 2
)

// raftMessage has the fields of a raftpb.Message that labels show.
type raftMessage struct {
	kind, from           uint64
	term, logTerm        uint64
	index, commit        uint64
	entries              uint64 // their count
	snapshotIndex        uint64
	rejectHint           uint64
	isReject, hasContext bool

	isPartial bool // later fields are missing
}

// parseRaftMessage decodes a message, or its beginning.
func parseRaftMessage(data []byte) (m raftMessage) {
	isWhole := eachField(data, func(field protowire.Number, number uint64, content []byte) {
		switch field {
		case fieldType:
			m.kind = number
		case fieldFrom:
			m.from = number
		case fieldTerm:
			m.term = number
		case fieldLogTerm:
			m.logTerm = number
		case fieldIndex:
			m.index = number
		case fieldEntries:
			m.entries++
		case fieldCommit:
			m.commit = number
		case fieldSnapshot:
			m.snapshotIndex = snapshotIndex(content)
		case fieldReject:
			m.isReject = number != 0
		case fieldRejectHint:
			m.rejectHint = number
		case fieldContext:
			m.hasContext = len(content) > 0
		}
	})
	m.isPartial = !isWhole
	return m
}

func snapshotIndex(snapshot []byte) (index uint64) {
	eachField(snapshot, func(field protowire.Number, _ uint64, metadata []byte) {
		if field != fieldSnapshotMetadata {
			return
		}
		eachField(metadata, func(field protowire.Number, number uint64, _ []byte) {
			if field == fieldMetadataIndex {
				index = number
			}
		})
	})
	return index
}

// eachField visits the numbers and byte strings of a protobuf message, and reports whether it reached the end. A byte string that is cut off
// is visited without its content.
func eachField(data []byte, visit func(field protowire.Number, number uint64, content []byte)) bool {
	for len(data) > 0 {
		field, wireType, size := protowire.ConsumeTag(data)
		if size < 0 {
			return false
		}
		data = data[size:]

		switch wireType {
		case protowire.VarintType:
			var number uint64
			number, size = protowire.ConsumeVarint(data)
			visit(field, number, nil)
		case protowire.BytesType:
			var content []byte
			content, size = protowire.ConsumeBytes(data)
			visit(field, 0, content)
		default:
			return false
		}
		if size < 0 {
			return false
		}
		data = data[size:]
	}
	return true
}

func linkHeartbeat() wire.Label { return wire.Plumbing("link heartbeat") }

// label returns the zero label for an unknown type, and for a message of which too little has been seen.
func (m raftMessage) label() wire.Label {
	if m.isPartial {
		return m.partialLabel()
	}

	switch m.kind {
	case msgHeartbeat:
		if m.from == 0 {
			return linkHeartbeat()
		}
		return wire.Heartbeat(m.term).With(wire.Commit(m.commit)).With(m.ifContext("for a read index"))
	case msgHeartbeatResp:
		return wire.HeartbeatResponse(m.term, true).With(m.ifContext("for a read index"))
	case msgApp:
		return wire.Append(m.term, m.index, m.entries, m.commit)
	case msgAppResp:
		return m.appendResponseLabel()
	case msgVote:
		return wire.VoteRequest(wire.Vote, m.term, m.index, m.logTerm).With(m.ifContext("leadership transfer"))
	case msgVoteResp:
		return wire.VoteResponse(wire.Vote, m.term, !m.isReject)
	case msgPreVote:
		return wire.VoteRequest(wire.PreVote, m.term, m.index, m.logTerm)
	case msgPreVoteResp:
		return wire.VoteResponse(wire.PreVote, m.term, !m.isReject)
	case msgSnap:
		return wire.InstallSnapshot(m.term, m.snapshotIndex)
	case msgTimeoutNow:
		return wire.TimeoutNow(m.term)
	case msgTransferLeader:
		return wire.Label{Kind: "leadership transfer request", Term: m.term, Rank: wire.RankElection}
	case msgProp:
		return wire.Proposal()
	case msgReadIndex:
		return wire.Label{Kind: "read index", Term: m.term, Rank: wire.RankRequest}
	case msgReadIndexResp:
		return wire.Label{Kind: "read index response", Term: m.term, Detail: wire.Commit(m.index), Rank: wire.RankRequest}
	}
	return wire.Label{}
}

// partialLabel labels the beginning of a long message. Fields are encoded in the order of their numbers.
func (m raftMessage) partialLabel() wire.Label {
	switch {
	case m.kind == msgApp && m.entries > 0:
		return wire.AppendEntries(m.term).With(fmt.Sprint("from entry ", m.index+1))
	case m.kind == msgSnap && m.term > 0:
		label := wire.InstallSnapshot(m.term, 0)
		label.Detail = "" // the index follows the data
		return label
	case m.kind == msgProp:
		return wire.Proposal()
	}
	return wire.Label{}
}

func (m raftMessage) appendResponseLabel() wire.Label {
	switch {
	case m.isReject:
		return wire.AppendResponse(m.term, false).With(fmt.Sprintf("no match at entry %d, retry from %d", m.index, m.rejectHint+1))
	case m.index == 0:
		// This is the response to an append or a heartbeat from an earlier term. It only tells the sender the current term.
		return wire.Label{Kind: "stale leader rejected", Term: m.term, Rank: wire.RankRecovery}
	}
	return wire.AppendResponse(m.term, true).With(fmt.Sprint("up to entry ", m.index))
}

func (m raftMessage) ifContext(detail string) string {
	if m.hasContext {
		return detail
	}
	return ""
}
