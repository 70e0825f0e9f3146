// Package detect finds out which protocol a port speaks. It sends guessed requests, so it must be given only servers that run in a sandbox.
package detect

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	// probeTimeout is how long a server may take to react to the first bytes of a connection.
	probeTimeout = 500 * time.Millisecond
	// greetingTimeout is how long a server gets to speak first. A later greeting is still recognized.
	greetingTimeout = 100 * time.Millisecond
)

// The first messages of HTTP and gRPC.
const (
	httpVersion = "GET /version HTTP/1.1\r\nHost: capsize\r\nConnection: close\r\n\r\n"
	http2Hello  = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00"
)

// Protocol returns the name in a plan of the protocol that a port speaks to clients, or "". That is HTTP, gRPC, or the protocol of one of
// the datastores, which must each have a Family. A server that is starting or overloaded may be recognized by a later call.
func Protocol(ctx context.Context, dial nodes.Dialer, datastores []nodes.Protocol) string {
	p := port{dial, datastores}
	first := p.listenThenSend(ctx)
	if name, isKnown := p.recognize(ctx, first.data, product.Greeting, product.Fragile); isKnown {
		return name
	}
	if isSettingsFrame(first.data) {
		return cmp.Or(p.try(ctx, product.BesideGRPC), "grpc")
	}

	second := p.exchange(ctx, httpVersion)
	if name, isKnown := p.recognize(ctx, second.data, product.Greeting, product.OverHTTP); isKnown {
		return name
	}
	if bytes.HasPrefix(second.data, []byte("HTTP/1.")) && !bytes.Contains(second.data, []byte("HTTPS")) {
		return "http"
	}
	if first.timedOut && second.timedOut { // the remaining servers would have rejected one of the messages
		return ""
	}

	if name := p.try(ctx, product.BesideGRPC); name != "" {
		return name
	}
	if isSettingsFrame(p.exchange(ctx, http2Hello).data) {
		return "grpc"
	}
	return p.try(ctx, product.Ordinary, product.Short)
}

// port is a port of a server, with the datastores that it may belong to.
type port struct {
	dial       nodes.Dialer
	datastores []nodes.Protocol
}

// ranked returns the datastores whose probes have some ranks, in the order of those ranks.
func (p port) ranked(ranks ...product.Rank) []nodes.Protocol {
	var found []nodes.Protocol
	for _, rank := range ranks {
		for _, datastore := range p.datastores {
			if datastore.Family.Probe.Rank == rank {
				found = append(found, datastore)
			}
		}
	}
	return found
}

// recognize matches a reply against the probes of some ranks. The name is "" for a known port that is not meant for clients.
func (p port) recognize(ctx context.Context, data []byte, ranks ...product.Rank) (name string, isKnown bool) {
	for _, datastore := range p.ranked(ranks...) {
		if datastore.Family.Probe.Matches(data) {
			return p.nameForClients(ctx, datastore, data), true
		}
	}
	return "", false
}

// try sends the requests of some ranks, each on a new connection, until a reply matches.
func (p port) try(ctx context.Context, ranks ...product.Rank) (name string) {
	for _, datastore := range p.ranked(ranks...) {
		probe := datastore.Family.Probe
		if data := p.exchange(ctx, probe.Request).data; probe.Matches(data) {
			return p.nameForClients(ctx, datastore, data)
		}
	}
	return ""
}

// nameForClients returns the protocol of a datastore that has sent a reply, or "" if the port is for its peers.
func (p port) nameForClients(ctx context.Context, datastore nodes.Protocol, data []byte) string {
	send := func(message string) []byte { return p.exchange(ctx, message).data }
	if isForClients := datastore.Family.Probe.IsForClients; isForClients != nil && !isForClients(data, send) {
		return ""
	}
	return datastore.Name
}

// isSettingsFrame reports whether a reply begins as that of an HTTP/2 server must.
func isSettingsFrame(data []byte) bool {
	const headerSize, settings = 9, 4
	return len(data) >= headerSize && data[0] == 0 && data[3] == settings
}

// reply is the beginning of what a server has sent on a new connection.
type reply struct {
	data     []byte
	timedOut bool // it has neither sent anything nor closed the connection
}

// exchange sends a message on a new connection.
func (p port) exchange(ctx context.Context, message string) reply {
	return p.converse(ctx, probeTimeout, func(conn net.Conn) []byte { return roundTrip(conn, message) })
}

// listenThenSend waits for a greeting, and sends the request of the fragile datastore if there is none.
func (p port) listenThenSend(ctx context.Context) reply {
	var message string
	if fragile := p.ranked(product.Fragile); len(fragile) > 0 {
		message = fragile[0].Family.Probe.Request
	}

	return p.converse(ctx, greetingTimeout+probeTimeout, func(conn net.Conn) []byte {
		sending := time.AfterFunc(greetingTimeout, func() { _, _ = io.WriteString(conn, message) })
		data := receive(conn)
		if sending.Stop() {
			p.finish(conn, data)
		}
		return data
	})
}

// finish ends the dialogue that a server has begun with a greeting.
func (p port) finish(conn net.Conn, greeting []byte) {
	for _, datastore := range p.ranked(product.Greeting) {
		if probe := datastore.Family.Probe; probe.Finish != nil && probe.Matches(greeting) {
			probe.Finish(greeting, func(message string) []byte { return roundTrip(conn, message) })
		}
	}
}

// converse opens a connection for a dialogue, and closes it afterwards or at the timeout.
func (p port) converse(ctx context.Context, timeout time.Duration, dialogue func(net.Conn) []byte) reply {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := p.dial(ctx)
	if err != nil {
		return reply{timedOut: ctx.Err() != nil}
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()

	data := dialogue(conn)
	return reply{data: data, timedOut: len(data) == 0 && ctx.Err() != nil}
}

func roundTrip(conn net.Conn, message string) []byte {
	_, _ = io.WriteString(conn, message) // a server may reply and hang up before it has read everything
	return receive(conn)
}

func receive(conn net.Conn) []byte {
	data := make([]byte, 4096)
	n, _ := conn.Read(data)
	return data[:n]
}
