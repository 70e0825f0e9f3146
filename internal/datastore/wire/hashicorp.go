package wire

import "github.com/capsize-dev/capsize/harness"

// The first byte of a request of hashicorp/raft. A msgpack map follows it. A response is an error text and a map.
const (
	rpcAppendEntries = iota
	rpcRequestVote
	rpcInstallSnapshot
	rpcTimeoutNow
	rpcRequestPreVote
)

// NewHashicorpRaft returns a labeler for the network transport of hashicorp/raft. It labels nothing until it has seen a request with the
// library's fields. One byte may precede that request, because servers that share a port between protocols select one in this way.
func NewHashicorpRaft() harness.MessageLabeler {
	c := new(Connection)
	h := &hashicorpRaft{Connection: c}
	c.Dialer.Bytes(2, func(first []byte) {
		rpc, next := first[0], first[1]
		if next <= rpcRequestPreVote { // not the header of a map
			h.scanRequestOf(next)
			return
		}
		continueMsgpackToken(&c.Dialer.Scanner, next, func(header msgpackToken) { h.scanRequestFields(rpc, header) })
	})
	h.scanResponse()
	return c.Label
}

// ScanHashicorpRaft decodes the rest of a connection as the network transport of hashicorp/raft.
func ScanHashicorpRaft(c *Connection) {
	h := &hashicorpRaft{Connection: c, recognized: true}
	h.scanRequest()
	h.scanResponse()
}

type hashicorpRaft struct {
	*Connection
	recognized bool
	pending    []hashicorpRPC // requests without a response, oldest first
}

// hashicorpRPC has the fields of a request or a response that labels show.
type hashicorpRPC struct {
	rpc        byte
	hasVersion bool

	term, commit        uint64
	previous, entries   uint64
	lastIndex, lastTerm uint64
	snapshotSize        uint64
	isTransfer, success bool
}

func (m *hashicorpRPC) set(key string, value msgpackToken) {
	switch key {
	case "ProtocolVersion":
		m.hasVersion = true
	case "Term":
		m.term = value.number
	case "LeaderCommitIndex":
		m.commit = value.number
	case "PrevLogEntry":
		m.previous = value.number
	case "Entries":
		m.entries = value.number
	case "LastLogIndex", "LastLog":
		m.lastIndex = value.number
	case "LastLogTerm":
		m.lastTerm = value.number
	case "Size":
		m.snapshotSize = value.number
	case "LeadershipTransfer":
		m.isTransfer = value.number != 0
	case "Success", "Granted":
		m.success = value.number != 0
	}
}

func (h *hashicorpRaft) scanRequest() {
	h.Dialer.Bytes(1, func(rpc []byte) { h.scanRequestOf(rpc[0]) })
}

func (h *hashicorpRaft) scanRequestOf(rpc byte) {
	scanMsgpackToken(&h.Dialer.Scanner, func(header msgpackToken) { h.scanRequestFields(rpc, header) })
}

func (h *hashicorpRaft) scanRequestFields(rpc byte, header msgpackToken) {
	if rpc > rpcRequestPreVote || header.class != msgpackMap {
		return
	}

	request := hashicorpRPC{rpc: rpc}
	field := func(key string, value msgpackToken) {
		request.set(key, value)
		// The entries may fill several writes, and the other fields may follow them.
		if h.recognized && key == "Entries" && request.entries > 0 {
			h.Dialer.Set(AppendEntries(request.term))
		}
	}
	scanMsgpackFields(&h.Dialer.Scanner, header.number, field, func() { h.endRequest(request) })
}

func (h *hashicorpRaft) endRequest(request hashicorpRPC) {
	isValid := request.hasVersion && (request.term > 0 || request.rpc == rpcTimeoutNow)
	if !isValid || len(h.pending) == MaxPending {
		h.Stop()
		return
	}
	h.recognized = true
	h.pending = append(h.pending, request)

	// The content of a snapshot follows its request.
	h.Dialer.Set(request.label())
	h.Dialer.Pipe(request.snapshotSize, nil, func() {
		h.Dialer.End()
		h.scanRequest()
	})
}

func (h *hashicorpRaft) scanResponse() {
	s := &h.Acceptor.Scanner
	scanMsgpackToken(s, func(errorText msgpackToken) {
		if len(h.pending) == 0 || errorText.class != msgpackString {
			return
		}
		request := h.pending[0]
		h.pending = h.pending[1:]
		failure := string(errorText.text)

		// The response to a request that failed may be nil, which has no fields.
		scanMsgpackToken(s, func(header msgpackToken) {
			var response hashicorpRPC
			scanMsgpackFields(s, header.number, response.set, func() {
				response.success = response.success && failure == ""
				h.Acceptor.Add(request.responseLabel(response).With(failure))
				h.scanResponse()
			})
		})
	})
}

// isHeartbeat reports whether an append is one that the library handles as a heartbeat.
func (m hashicorpRPC) isHeartbeat() bool { return m.entries == 0 && m.previous == 0 && m.commit == 0 }

func (m hashicorpRPC) label() Label {
	switch {
	case m.rpc == rpcRequestVote && m.isTransfer:
		return VoteRequest(Vote, m.term, m.lastIndex, m.lastTerm).With("leadership transfer")
	case m.rpc == rpcRequestVote:
		return VoteRequest(Vote, m.term, m.lastIndex, m.lastTerm)
	case m.rpc == rpcRequestPreVote:
		return VoteRequest(PreVote, m.term, m.lastIndex, m.lastTerm)
	case m.rpc == rpcInstallSnapshot:
		return InstallSnapshot(m.term, m.lastIndex)
	case m.rpc == rpcTimeoutNow:
		return TimeoutNow(0)
	case m.isHeartbeat():
		return Heartbeat(m.term)
	}
	return Append(m.term, m.previous, m.entries, m.commit)
}

// responseLabel labels the response to the request m.
func (m hashicorpRPC) responseLabel(r hashicorpRPC) Label {
	switch {
	case m.rpc == rpcRequestVote:
		return VoteResponse(Vote, r.term, r.success)
	case m.rpc == rpcRequestPreVote:
		return VoteResponse(PreVote, r.term, r.success)
	case m.rpc == rpcInstallSnapshot:
		return response("snapshot", r.term, r.success, RankRecovery)
	case m.rpc == rpcTimeoutNow:
		return Label{Kind: "timeout now response", Rank: RankElection}
	case m.isHeartbeat():
		return HeartbeatResponse(r.term, r.success)
	}

	label := response("commit update", r.term, r.success, RankHeartbeat)
	if m.entries > 0 {
		label = AppendResponse(r.term, r.success).With(Entries(m.previous, m.entries))
	}
	if !r.success {
		label = label.With(LastEntry(r.lastIndex))
	}
	return label
}
