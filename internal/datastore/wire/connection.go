package wire

import "github.com/capsize-dev/capsize/harness"

// Direction is one direction of a connection.
type Direction struct {
	Scanner
	Labels
}

// Connection is the state that a decoder needs for any connection.
type Connection struct {
	Dialer   Direction // what the node that opened the connection writes
	Acceptor Direction
}

// Label is a [harness.MessageLabeler].
func (c *Connection) Label(fromDialer bool, data []byte) harness.MessageLabel {
	d := &c.Acceptor
	if fromDialer {
		d = &c.Dialer
	}

	d.Scan(data)
	label := d.Flush()
	if d.Stopped() {
		d.Labels = Labels{} // later writes do not continue an unfinished message
	}
	return label
}

// Stop ends the decoding in both directions.
func (c *Connection) Stop() {
	c.Dialer.Stop()
	c.Acceptor.Stop()
}

// FirstOf returns a labeler that gives every write to all labelers, and returns the first label.
func FirstOf(labelers ...harness.MessageLabeler) harness.MessageLabeler {
	return func(fromDialer bool, data []byte) (first harness.MessageLabel) {
		for _, labeler := range labelers {
			if label := labeler(fromDialer, data); first.Kind == "" {
				first = label
			}
		}
		return first
	}
}

// MaxPending limits the requests without a response that a decoder remembers for one connection.
const MaxPending = 1024

// Remember adds an entry to a table of at most [MaxPending] entries. A full table is emptied first.
func Remember[K comparable, V any](table map[K]V, key K, value V) {
	if _, known := table[key]; !known && len(table) >= MaxPending {
		clear(table)
	}
	table[key] = value
}
