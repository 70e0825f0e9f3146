package nodes

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"

	"github.com/capsize-dev/capsize/harness"
)

// TLS returns the configuration for a connection to this node's first client port, or nil if that port expects no TLS.
func (n *Node) TLS() *tls.Config {
	config := n.cluster.spec.TLS.Clone()
	if config != nil {
		config.ServerName = n.name
	}
	return config
}

// Secure adds the handshake to a dialer for the first client port of a node, if that port expects TLS. The protocols are offered by ALPN.
// Errors wrap harness.ErrNotApplied.
func (n *Node) Secure(dial Dialer, protocols ...string) Dialer {
	config := n.TLS()
	if config == nil {
		return dial
	}
	config.NextProtos = protocols

	return func(ctx context.Context) (net.Conn, error) {
		plain, err := dial(ctx)
		if err != nil {
			return nil, err
		}
		conn := tls.Client(plain, config)
		if err := conn.HandshakeContext(ctx); err != nil {
			_ = plain.Close()
			return nil, harness.NotApplied(fmt.Errorf("the TLS handshake failed: %w", err))
		}
		return conn, nil
	}
}

// SecurePort is [Node.Port], with [Node.Secure] if the port is the first client port.
func (n *Node) SecurePort(port int, protocols ...string) Dialer {
	if !n.ExpectsTLS(port) {
		return n.Port(port)
	}
	return n.Secure(n.Port(port), protocols...)
}

// ExpectsTLS reports whether a client port of the node expects TLS.
func (n *Node) ExpectsTLS(port int) bool {
	return n.cluster.spec.TLS != nil && port == n.cluster.spec.Ports[0]
}
