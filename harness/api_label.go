package harness

// MessageLabeler describes what two nodes write to one connection. It is called for every write in both directions, in the order in which
// they were sent. fromDialer is true if the writer is the node that opened the connection.
//
// A write may hold several of the protocol's messages, or a part of one. The label should then describe the most significant message that
// begins in the write. The zero label means that the write was not recognized.
//
// A labeler runs after the simulation, so it cannot change the history. data is untrusted, and must not be kept after the call.
type MessageLabeler func(fromDialer bool, data []byte) MessageLabel

// MessageLabel describes a message between two nodes.
type MessageLabel struct {
	// Kind is the same for all messages that serve one purpose, such as "heartbeat" or "vote granted".
	Kind string `json:"label,omitempty"`
	// Term is the election term that the message carries, or 0. Reports compare the terms of all messages, so a system with several
	// consensus groups sets it for one group only.
	Term uint64 `json:"term,omitempty"`
	// Detail tells messages of one kind and term apart, such as "entries 12 to 14".
	Detail string `json:"detail,omitempty"`
	// FromLeader is true if only the leader of Term sends such a message. Reports infer from it who led in which term.
	FromLeader bool `json:"from_leader,omitempty"`
	// Plumbing is true for a message that only sets up a connection or keeps it alive. Diagrams avoid it.
	Plumbing bool `json:"plumbing,omitempty"`
}
