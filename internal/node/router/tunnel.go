package router

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
)

// A request for a tunnel is a line with tunnelPrefix and the name of a node. The response is an empty line, or a line with an error.
const (
	tunnelPrefix = ">"
	longestError = 512
)

// Tunnel turns a connection to [ControlPort] into a connection from the router's node to the server on another node. If it returns an
// error, it has closed the connection.
func Tunnel(ctx context.Context, conn net.Conn, node string) error {
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	err := requestTunnel(conn, node)
	if !stop() {
		return ctx.Err()
	}
	if err != nil {
		_ = conn.Close()
	}
	return err
}

func requestTunnel(conn net.Conn, node string) error {
	if _, err := fmt.Fprintln(conn, tunnelPrefix+node); err != nil {
		return err
	}
	response, err := readLine(conn, longestError)
	if err == nil && response != "" {
		return errors.New(response)
	}
	return err
}

// tunnel connects a client to a server. A change of the leader does not end the connection.
func (r *Router) tunnel(ctx context.Context, client net.Conn, address string) {
	server, err := r.dial(ctx, address)
	if err != nil {
		_, _ = fmt.Fprintln(client, err)
		return
	}
	_, _ = fmt.Fprintln(client)
	relay(client, server)
}

// readLine reads a line without a buffer, because what follows the line belongs to the tunnel.
func readLine(from io.Reader, limit int) (string, error) {
	var line []byte
	for len(line) < limit {
		var b [1]byte
		if _, err := io.ReadFull(from, b[:]); err != nil {
			return "", err
		}
		if b[0] == '\n' {
			return string(line), nil
		}
		line = append(line, b[0])
	}
	return "", fmt.Errorf("a line is longer than %d bytes", limit)
}
