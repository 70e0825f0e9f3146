package server

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
)

// dialOwn connects to a port of this node, for the command [Tunnel]. It connects to no other machine.
func dialOwn(ctx context.Context, input json.RawMessage) (net.Conn, error) {
	var to netip.AddrPort
	if err := json.Unmarshal(input, &to); err != nil {
		return nil, fmt.Errorf("malformed request: %w", err)
	}
	own, err := addresses()
	if err != nil {
		return nil, err
	}
	if !slices.Contains(own, to.Addr()) {
		return nil, fmt.Errorf("%s is not an address of this node", to.Addr())
	}
	return new(net.Dialer).DialContext(ctx, "tcp", to.String())
}

// tunnel responds to the command [Tunnel], and then carries the bytes of both directions until one side closes its connection.
func tunnel(ctx context.Context, client net.Conn, input json.RawMessage) {
	server, err := dialOwn(ctx, input)
	if err != nil {
		_ = json.NewEncoder(client).Encode(Answer{Error: err.Error()}) // this fails only if the client has hung up
		return
	}
	defer func() { _ = server.Close() }()
	if json.NewEncoder(client).Encode(Answer{}) != nil {
		return
	}

	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}
