package raft

import (
	"bytes"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/wire"
)

// newLabeler returns a labeler for a connection between two nodes. The preface says which protocol follows it.
func newLabeler() harness.MessageLabeler {
	c := new(wire.Connection)
	c.Dialer.Line(maxPreface, func(preface []byte) {
		var scanRest func(*wire.Connection)
		switch {
		case bytes.HasPrefix(preface, []byte(kindRaft+" ")):
			scanRest = wire.ScanHashicorpRaft
		case bytes.HasPrefix(preface, []byte(kindAPI+" ")):
			scanRest = scanForwardedCalls
		default:
			return
		}
		c.Dialer.Add(wire.Plumbing("preface"))

		// The dialer sends nothing more until the preface is accepted.
		c.Acceptor.Bytes(1, func(reply []byte) {
			if reply[0] == accepted {
				c.Acceptor.Add(wire.Plumbing("preface accepted"))
				scanRest(c)
			}
		})
	})
	return c.Label
}
