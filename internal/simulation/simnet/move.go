package simnet

import "net"

// LeaveAddress is for a host whose processes have exited, and that is about to get another address. Whatever other nodes have sent to
// the old one can no longer reach a listener, and what a link holds of the host's own segments is lost. Peers get a reset when they
// next send something.
func (h *Host) LeaveAddress() {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	for _, l := range h.network.links {
		switch {
		case !l.betweenNodes():
		case l.To == h.name:
			l.outages++ // drops the datagrams in flight
		case l.From == h.name:
			for _, s := range l.streams {
				s.sender.vanish(net.ErrClosed)
			}
		}
	}
}
