// Package listening describes where a server listens.
package listening

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Reachable returns the ports at which other machines can connect. The listeners must be sorted by port.
func Reachable(listeners []netip.AddrPort) (ports []int) {
	for _, l := range listeners {
		if !l.Addr().IsLoopback() {
			ports = append(ports, int(l.Port()))
		}
	}
	return slices.Compact(ports)
}

// Describe returns a text such as "127.0.0.1:80 and 0.0.0.0:81".
func Describe(listeners []netip.AddrPort) string {
	var texts []string
	for _, l := range listeners {
		texts = append(texts, l.String())
	}
	return prose.And(texts)
}

// Error says that a server listens, but not where its clients connect.
type Error struct {
	Node      string
	Port      int // of the clients
	Listeners []netip.AddrPort
}

func (e Error) Error() string {
	if e.OnlyLoopback() {
		return fmt.Sprintf("%s listens on %s, but clients cannot reach a loopback address", e.Node, Describe(e.Listeners))
	}
	return fmt.Sprintf("%s listens on %s, but clients connect to port %d", e.Node, Describe(e.Listeners), e.Port)
}

// OnlyLoopback reports whether the port is right, and only the address is wrong.
func (e Error) OnlyLoopback() bool {
	return slices.ContainsFunc(e.Listeners, func(l netip.AddrPort) bool { return int(l.Port()) == e.Port })
}
