package history

// Prerequisites says what must happen in a run before a fault's damage can show. A fault counts as tested only if they were met.
//
// Every fault also needs an operation while it is active, and a write and a read afterwards. The zero value needs nothing else.
type Prerequisites struct {
	// EarlierWrite means that the fault acts on stored data, so a write must have been acknowledged before it.
	EarlierWrite bool `json:"earlier_write,omitempty"`
	// ConcurrentWrite means that the fault disturbs writes in progress, so a write must have been attempted while it was active.
	ConcurrentWrite bool `json:"concurrent_write,omitempty"`
	// Restart means that a node's memory can hide the damage to its files. The harness kills and restarts the affected nodes before the
	// final reads.
	Restart bool `json:"restart,omitempty"`
}
