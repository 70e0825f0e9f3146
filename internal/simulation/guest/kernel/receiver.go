//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// findReceiver returns the listener or datagram socket that gets what a sender sends to an address of this node, or nil.
//
// As on Linux, the most specific sockets win. If there are several, SO_REUSEPORT spreads the senders over them, and otherwise the one
// that was bound last gets everything.
func findReceiver(kind int, to, from address) *socket {
	var room [8]*socket
	best := room[:0]
	for _, s := range boundSockets {
		switch {
		case s.kind != kind || !s.receives(to, from):
		case len(best) == 0 || s.specificity() > best[0].specificity():
			best = append(best[:0], s)
		case s.specificity() == best[0].specificity():
			best = append(best, s)
		}
	}

	if len(best) == 0 {
		return nil
	}
	if last := best[len(best)-1]; !last.isSet(syscall.SOL_SOCKET, abi.ReusePort) {
		return last
	}
	return best[flowHash(from)%uint64(len(best))]
}

// receives reports whether a bound socket can get a connection or a datagram.
func (s *socket) receives(to, from address) bool {
	if s.kind == syscall.SOCK_STREAM {
		return s.connection == listening && s.accepts(to)
	}
	return s.accepts(to) && (s.connection != connected || s.remote == from)
}

// specificity ranks the sockets that could get the same traffic.
func (s *socket) specificity() (rank int) {
	if s.connection == connected {
		rank += 4
	}
	if s.local.ip != anyIP {
		rank += 2
	}
	if s.family == syscall.AF_INET {
		rank++
	}
	return rank
}

// flowHash is the same for all traffic from one address. The node's seed stands for the secret that Linux chooses when it boots.
func flowHash(from address) uint64 {
	const multiplier = 0x9e3779b97f4a7c15 // 2^64 divided by the golden ratio

	hash := wire.Value[uint64](shared.Seed[:]) ^ uint64(wire.Endpoint(from.ip, from.port))
	for range 2 {
		hash *= multiplier
		hash ^= hash >> 32
	}
	return hash
}
