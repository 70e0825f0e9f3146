// Package discover finds out how to talk to an unknown server: its protocol, and the HTTP requests that write and read a key. It sends
// guessed requests, so it must be given only servers that run in a sandbox. Whatever it returns, it has seen work.
package discover

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net"
	"regexp"
	"time"
)

// Dialer connects to one port of one node.
type Dialer = func(context.Context) (net.Conn, error)

const (
	// probeTimeout is how long a server may take to react to the first bytes of a connection.
	probeTimeout = 500 * time.Millisecond
	// greetingTimeout is how long a server gets to speak first. A later greeting is still recognized.
	greetingTimeout = 100 * time.Millisecond
)

// The first messages of the protocols.
const (
	redisPing       = "*1\r\n$4\r\nPING\r\n"
	httpVersion     = "GET /version HTTP/1.1\r\nHost: capsize\r\nConnection: close\r\n\r\n"
	etcdPeerProbe   = "GET /raft/probing HTTP/1.1\r\nHost: capsize\r\nConnection: close\r\n\r\n"
	http2Hello      = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	postgresTLS     = "\x00\x00\x00\x08\x04\xd2\x16\x2f"
	amqpHeader      = "AMQP\x00\x00\x09\x01"
	zookeeperHealth = "ruok"
)

// Protocol returns the name in a plan of the protocol that a port speaks to clients, or "". A server that is starting or overloaded may
// be recognized by a later call.
func Protocol(ctx context.Context, dial Dialer) string {
	// Redis comes first, because small Redis servers often crash on other input, whereas HTTP servers reject it.
	first := listenThenSend(ctx, dial, redisPing)
	if name, isGreeting := protocolOfGreeting(first.data); isGreeting {
		return name
	}
	if redisReply.Match(first.data) {
		return "redis"
	}
	if isSettingsFrame(first.data) {
		if speaksPostgres(ctx, dial) { // CockroachDB serves both on one port
			return "postgres"
		}
		return "grpc"
	}

	second := exchange(ctx, dial, httpVersion)
	if name, isGreeting := protocolOfGreeting(second.data); isGreeting {
		return name
	}
	switch {
	case bytes.Contains(second.data, []byte(`"etcdserver"`)):
		return protocolOfEtcdPort(ctx, dial)
	case isHTTP(second.data) && !bytes.Contains(second.data, []byte("HTTPS")):
		return "http"
	case first.timedOut && second.timedOut: // the remaining servers would have rejected one of the messages
		return ""
	}
	return binaryProtocol(ctx, dial)
}

// binaryProtocol tries the protocols whose servers wait for a message of their own.
func binaryProtocol(ctx context.Context, dial Dialer) string {
	switch {
	case speaksPostgres(ctx, dial):
		return "postgres"
	case isSettingsFrame(exchange(ctx, dial, http2Hello).data):
		return "grpc"
	case isConnectionStart(exchange(ctx, dial, amqpHeader).data):
		return "amqp"
	case zookeeperReply.Match(exchange(ctx, dial, zookeeperHealth).data):
		return "zookeeper"
	}
	return ""
}

var (
	// redisReply matches a status, an error or a string. The binary greeting of Galera's replication port also begins with "$".
	redisReply = regexp.MustCompile(`^([+-][^\x00]*|\$-?\d+)\r\n`)
	// zookeeperReply includes the refusal of a four-letter word. Unlike the handshake of a session, it needs no quorum.
	zookeeperReply = regexp.MustCompile(`^(imok|ruok is not executed)`)
)

// protocolOfGreeting recognizes the servers that speak first. The name is "" for a port that is not meant for clients.
func protocolOfGreeting(data []byte) (name string, isGreeting bool) {
	if isMySQLHandshake(data) || isMySQLRefusal(data) {
		return "mysql", true
	}
	info, isNATS := bytes.CutPrefix(data, []byte("INFO {"))
	if isNATS && isForNATSClients(append([]byte("{"), info...)) {
		return "nats", true
	}
	return "", isNATS
}

// isForNATSClients tells the INFO of the client port from those for routes and gateways, which assign no ID, and for leaf nodes.
func isForNATSClients(text []byte) bool {
	var info struct {
		ClientID uint64   `json:"client_id"`
		LeafURLs []string `json:"leafnode_urls"`
	}
	err := json.NewDecoder(bytes.NewReader(text)).Decode(&info)
	return err == nil && info.ClientID != 0 && len(info.LeafURLs) == 0
}

// protocolOfEtcdPort returns "etcd" unless the port is for the other members. Both ports report the version.
func protocolOfEtcdPort(ctx context.Context, dial Dialer) string {
	response := exchange(ctx, dial, etcdPeerProbe).data
	if !isHTTP(response) || bytes.HasPrefix(response, []byte("HTTP/1.1 200")) {
		return ""
	}
	return "etcd"
}

func speaksPostgres(ctx context.Context, dial Dialer) bool {
	response := string(exchange(ctx, dial, postgresTLS).data)
	return response == "S" || response == "N"
}

func isHTTP(data []byte) bool { return bytes.HasPrefix(data, []byte("HTTP/1.")) }

// isSettingsFrame reports whether a reply begins as that of an HTTP/2 server must.
func isSettingsFrame(data []byte) bool {
	const headerSize, settings = 9, 4
	return len(data) >= headerSize && data[0] == 0 && data[3] == settings
}

// isConnectionStart reports whether a reply begins as that of an AMQP 0-9-1 server must. A server of another version sends its own header.
func isConnectionStart(data []byte) bool {
	const headerSize, methodOnChannelZero, connectionStart = 7, "\x01\x00\x00", "\x00\x0a\x00\x0a"
	return len(data) > headerSize && bytes.HasPrefix(data, []byte(methodOnChannelZero)) &&
		bytes.HasPrefix(data[headerSize:], []byte(connectionStart))
}

// reply is the beginning of what a server has sent on a new connection.
type reply struct {
	data     []byte
	timedOut bool // it has neither sent anything nor closed the connection
}

// exchange sends a message on a new connection.
func exchange(ctx context.Context, dial Dialer, message string) reply {
	return converse(ctx, dial, probeTimeout, func(conn net.Conn) []byte { return roundTrip(conn, message) })
}

// listenThenSend is like exchange, but sends the message only if the server does not speak first.
func listenThenSend(ctx context.Context, dial Dialer, message string) reply {
	return converse(ctx, dial, greetingTimeout+probeTimeout, func(conn net.Conn) []byte {
		sending := time.AfterFunc(greetingTimeout, func() { _, _ = io.WriteString(conn, message) })
		data := receive(conn)
		if sending.Stop() && isMySQLHandshake(data) {
			finishMySQLHandshake(conn)
		}
		return data
	})
}

// converse opens a connection for a dialogue, and closes it afterwards or at the timeout.
func converse(ctx context.Context, dial Dialer, timeout time.Duration, dialogue func(net.Conn) []byte) reply {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := dial(ctx)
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
