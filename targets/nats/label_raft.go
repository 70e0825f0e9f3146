package nats

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/internal/datastore/wire"
)

// The subject of a Raft message is this prefix, a verb, a dot, and a group or an inbox.
const raftPrefix = "$NRG."

// The sizes of Raft messages. Their numbers are little-endian, and a server's ID has 8 bytes.
const (
	appendHeaderSize   = 42 // leader, term, commit, previous term, previous index, and 2 bytes for the number of entries
	appendResponseSize = 25 // term, index, sender, success
	voteRequestSize    = 32 // term, last term, last index, candidate
	voteResponseSize   = 17 // term, sender, flags
)

// The types of entries that are not commands.
const (
	entryOldSnapshot    = 1
	entryLeaderTransfer = 5
	entrySnapshot       = 6
)

func isSnapshot(entryType byte) bool {
	return entryType == entrySnapshot || entryType == entryOldSnapshot
}

// raftGroup is the kind of a Raft group. Each group has its own leader and terms.
type raftGroup uint8

const (
	groupUnknown raftGroup = iota
	groupStream
	groupMeta
	groupConsumer
)

func groupNamed(name string) raftGroup {
	switch {
	case name == "_meta_":
		return groupMeta
	case strings.HasPrefix(name, "S-"):
		return groupStream
	case strings.HasPrefix(name, "C-"):
		return groupConsumer
	}
	return groupUnknown
}

// qualify marks the label of a message that is not of a stream's group, so that it is not taken for evidence of the stream's leader.
func (g raftGroup) qualify(label wire.Label) wire.Label {
	if g == groupStream || label.Kind == "" {
		return label
	}
	prefixes := [...]string{groupUnknown: "unknown group's ", groupMeta: "meta ", groupConsumer: "consumer "}
	label.Kind = prefixes[g] + label.Kind
	label.FromLeader = false
	if label.Term > 0 { // it cannot be compared with the stream's terms
		detail := fmt.Sprintf("its own term %d", label.Term)
		if label.Detail != "" {
			detail += ", " + label.Detail
		}
		label.Detail = detail
		label.Term = 0
	}

	// The routine traffic of other groups never hides a message of the stream's group.
	if label.Rank < wire.RankRecovery {
		label.Rank = wire.RankBackground
	} else {
		label.Rank = wire.RankRequest
	}
	return label
}

// raftInbox is the reply subject of a Raft message. Its name is random, so only the request shows what its messages mean.
type raftInbox struct {
	group     raftGroup
	isCatchUp bool // it receives appends, and not responses

	// A heartbeat and an append have the same response. These indexes tell whether a response accepts anything new.
	sent, accepted uint64
}

// inbox returns the state of a reply subject of a group.
func (r *route) inbox(subject string, group raftGroup) *raftInbox {
	const maxSubject = 256

	if known := r.inboxes[subject]; known != nil {
		return known
	}
	inbox := &raftInbox{group: group}
	if subject != "" && len(subject) <= maxSubject {
		wire.Remember(r.inboxes, strings.Clone(subject), inbox)
	}
	return inbox
}

// raftLabel labels a Raft message, given its payload or the beginning of it.
func (r *route) raftLabel(m routedMessage, payload []byte) wire.Label {
	verb, name, _ := strings.Cut(strings.TrimPrefix(m.subject, raftPrefix), ".")
	group := groupNamed(name)
	switch verb {
	case "AE":
		return group.qualify(appendLabel(payload, r.inbox(m.reply, group), false))
	case "V":
		r.inbox(m.reply, group)
		return group.qualify(voteRequestLabel(payload))
	case "P":
		return group.qualify(wire.Proposal())
	case "RP":
		return group.qualify(wire.Label{Kind: "peer removal request", Rank: wire.RankRecovery})
	case "R", "CR":
		inbox := r.inboxes[m.subject]
		if inbox == nil { // the request took an earlier connection
			inbox = &raftInbox{isCatchUp: verb == "CR"}
		}
		return inbox.group.qualify(r.inboxLabel(inbox, m, payload))
	}
	return subjectLabel(m.subject)
}

func (r *route) inboxLabel(inbox *raftInbox, m routedMessage, payload []byte) wire.Label {
	size := m.size - m.headerSize
	switch {
	case inbox.isCatchUp:
		return appendLabel(payload, r.inbox(m.reply, inbox.group), true)
	case uint64(len(payload)) < size:
		return wire.Label{}
	case size == voteResponseSize:
		return wire.VoteResponse(wire.Vote, word(payload, 0), payload[16]&1 != 0)
	case size != appendResponseSize:
		return subjectLabel(m.subject)
	}

	// On success this is the term of the follower's last entry, which is the leader's, because a new leader appends an entry at once.
	term := word(payload, 0)
	index := word(payload, 1)
	switch success := payload[24] != 0; {
	case !success && m.reply != "":
		r.inbox(m.reply, inbox.group).isCatchUp = true
		// The follower sends the term of its last entry here, and not its current term.
		return wire.Label{Kind: "catch-up request", Detail: fmt.Sprintf("%s of term %d", wire.LastEntry(index), term), Rank: wire.RankRecovery}
	case !success:
		return wire.AppendResponse(term, false).With(wire.LastEntry(index))
	case index > inbox.accepted && index <= inbox.sent:
		inbox.accepted = index
		return wire.AppendResponse(term, true).With(fmt.Sprint("up to entry ", index))
	}
	return wire.HeartbeatResponse(term, true).With(wire.LastEntry(index))
}

func voteRequestLabel(payload []byte) wire.Label {
	if len(payload) < voteRequestSize {
		return wire.Label{}
	}
	return wire.VoteRequest(wire.Vote, word(payload, 0), word(payload, 2), word(payload, 1))
}

// appendLabel labels an append, and notes its index in the inbox of its responses. All entries of one append share one index.
func appendLabel(payload []byte, responses *raftInbox, isCatchUp bool) wire.Label {
	if len(payload) < appendHeaderSize {
		return wire.Label{}
	}
	term := word(payload, 1)
	commit := word(payload, 2)
	previous := word(payload, 4)
	count := int(binary.LittleEndian.Uint16(payload[appendHeaderSize-2:]))
	entries := payload[appendHeaderSize:] // each is 4 bytes for its size, a type, and data

	switch {
	case count == 0 && isCatchUp:
		return wire.Label{Kind: "catch-up heartbeat", Detail: wire.Commit(commit), Rank: wire.RankRecovery}
	case count == 0:
		return wire.Heartbeat(term).With(wire.Commit(commit))
	case len(entries) < 5:
		return wire.Label{}
	case entries[4] == entryLeaderTransfer:
		return wire.TimeoutNow(term).With("leadership transfer")
	case isCatchUp && isSnapshot(entries[4]):
		responses.sent = previous
		responses.accepted = 0
		return wire.InstallSnapshot(term, previous)
	}

	responses.sent = previous + 1
	responses.accepted = min(responses.accepted, previous)
	if !isCatchUp {
		label := wire.Append(term, previous, 1, commit)
		if isSnapshot(entries[4]) { // it replaces the state of every follower
			label.Kind = "snapshot broadcast"
			label.Rank = wire.RankRecovery
		}
		return label
	}

	// A catch-up repeats stored appends, whose term may have had another leader.
	label := wire.Label{Kind: "catch-up entries", Term: senderTerm(entries, count), Rank: wire.RankRecovery}
	label.FromLeader = label.Term > 0
	return label.With(fmt.Sprintf("%s of term %d", wire.Entries(previous, 1), term))
}

// senderTerm returns the current term of the sender, which newer servers add after the entries of a catch-up, or else 0.
func senderTerm(entries []byte, count int) uint64 {
	for range count {
		if len(entries) < 4 {
			return 0
		}
		size := 4 + uint64(binary.LittleEndian.Uint32(entries))
		if size > uint64(len(entries)) {
			return 0
		}
		entries = entries[size:]
	}
	term, _ := binary.Uvarint(entries)
	return term
}

// word returns the 64-bit number at a position, counted in such numbers.
func word(payload []byte, position int) uint64 {
	return binary.LittleEndian.Uint64(payload[8*position:])
}
