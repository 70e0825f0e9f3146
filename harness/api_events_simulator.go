package harness

// The kinds of events in which a simulator says where it may differ from Linux.
const (
	CallRefused  EventKind = "call-refused"
	NodeThreaded EventKind = "threaded"
)
