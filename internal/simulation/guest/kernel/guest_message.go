//go:build capsize_guest

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// passedDescriptors is empty, because a single process has no use for sending descriptors.
type passedDescriptors struct{}

func (*passedDescriptors) consume(available int, _ bool) int { return available }

func (*passedDescriptors) deliver(m *messageHeader, _ int) { m.controlSize = 0 }

func (*passedDescriptors) discard() {}

func (c *call) sendWithControl(_ *socket, _, control []byte, _ int) (uintptr, syscall.Errno) {
	return c.unsupported(uintptr(wire.Value[syscall.Cmsghdr](control).Type))
}

// queryResolver returns false, because only a node with an image has a DNS server.
func (*socket) queryResolver([]byte, address) bool { return false }
