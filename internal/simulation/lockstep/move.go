//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"errors"
	"net/netip"
	"slices"

	"github.com/capsize-dev/capsize/internal/node/resolver"
)

// Relocate gives a node its current address, and tells it those of the others.
func (h *host) Relocate(_ context.Context, view resolver.View) error {
	defer h.lock()()
	h.moves.Store(&view.Moves)
	m := h.machine(view.Node)
	if own, found := view.Moves.Of(m.address); found && own.Current != m.address {
		m.setAddress(own.Current)
	}

	err := view.UpdateRoot(m.root.dir)
	if m.image != nil {
		err = errors.Join(err, view.UpdateRoot(m.site().Layer())) // the image itself may be read-only
	}
	if m.clients.root.dir != "" {
		err = errors.Join(err, view.UpdateRoot(m.clients.root.dir))
	}
	return err
}

// setAddress is for a node whose processes have exited.
func (m *machine) setAddress(address netip.Addr) {
	m.stopSupervisor() // its kernel has the old address
	m.network.LeaveAddress()

	for _, sharer := range slices.Concat([]*machine{m, m.clients.supervised}, m.clients.idle) {
		if sharer != nil {
			sharer.address = address
			sharer.shared.Address = toWireIP(address)
		}
	}
}

// AddressOf returns the address that the kernel of a node has.
func (h *host) AddressOf(node string) netip.Addr {
	defer h.lock()()
	return h.machine(node).address
}

func (h *host) moveOf(ip netip.Addr) (_ resolver.Move, found bool) {
	if moves := h.moves.Load(); moves != nil {
		return moves.Of(ip)
	}
	return resolver.Move{}, false
}

// ownerOf is nameOf, but includes the addresses that a node has left.
func (h *host) ownerOf(ip netip.Addr) string {
	if m, found := h.moveOf(ip); found {
		return m.Node
	}
	return h.nameOf(ip)
}

// rootAddress returns the address with which a new root directory lists a node.
func (h *host) rootAddress(index int) netip.Addr {
	first := h.described.Addresses[index]
	if m, found := h.moveOf(first); found {
		return m.Current
	}
	return first
}
