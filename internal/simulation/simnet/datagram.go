package simnet

import (
	"io"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// Packet is what arrives at a port for datagrams.
type Packet struct {
	From Addr
	Data []byte
	// IsRejection marks an ICMP "port unreachable" message: a datagram from this port has found nobody listening at From.
	IsRejection bool
}

// datagram is an unreliable message in flight.
type datagram struct {
	Packet
	to      Addr
	link    *link
	outages int32  // of the link, when the datagram was sent
	number  uint32 // see replay.Send
}

func (d datagram) size() int64 { return headerSize + int64(len(d.Data)) }

// packetListener receives the datagrams for a port of a host.
type packetListener struct {
	host    *Host
	port    int
	receive func(Packet)
}

// ListenPacket calls receive for each packet that arrives at a port, even while the host is paused. receive owns its data, and runs in a
// goroutine of its own without the network's lock. The errors are those of [Host.Listen].
func (h *Host) ListenPacket(port int, receive func(Packet)) (io.Closer, error) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	if err := h.checkBind("udp", port, h.packetListeners[port] != nil); err != nil {
		return nil, err
	}

	l := &packetListener{host: h, port: port, receive: receive}
	h.packetListeners[port] = l
	return l, nil
}

func (l *packetListener) Close() error {
	l.host.network.mu.Lock()
	defer l.host.network.mu.Unlock()
	if l.host.packetListeners[l.port] == l {
		delete(l.host.packetListeners, l.port)
	}
	return nil
}

// SendPacket sends a copy of data as a datagram. Datagrams may be reordered. One is dropped if its link is cut or refused at any time
// before it arrives, or if shaping loses it. If nobody listens, a host that is on sends a rejection back, which can be dropped too.
func (h *Host) SendPacket(fromPort int, to Addr, data []byte) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.sendDatagram(Packet{From: Addr{h.name, fromPort}, Data: slices.Clone(data)}, to)
}

// RejectPacket tells a sender that the listener at a port had no receiver for its datagram.
func (h *Host) RejectPacket(port int, sender Addr) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.sendDatagram(Packet{From: Addr{h.name, port}, IsRejection: true}, sender)
}

func (h *Host) sendDatagram(p Packet, to Addr) {
	l := h.network.link(h.name, to.Host)
	if l == nil || h.crashed {
		return
	}
	if h.paused() && !p.IsRejection { // a pause does not stop the kernel
		h.onResume(func() { h.sendDatagram(p, to) })
		return
	}

	d := datagram{Packet: p, to: to, link: l, outages: l.outages}
	if !p.IsRejection {
		d.number = l.announce(replay.Datagram, p.From, to, p.Data)
	}
	if !l.open() {
		l.traffic.Held += d.size()
		replay.Report(d.number, replay.Dropped)
		return
	}
	if l.loses(d.size()) {
		replay.Report(d.number, replay.Dropped)
		return
	}

	alarm := h.network.setAlarm(l.transitTime(d.size(), time.Now(), false))
	alarm.datagram = d
}

// routeDatagram counts a datagram that is due, and returns its receiver, or nil if it is dropped.
func (n *Network) routeDatagram(d datagram) *packetListener {
	if d.link.outages != d.outages || replay.Withholds(d.number, replay.Endpoint(d.From), replay.Endpoint(d.to)) > 0 {
		d.link.traffic.Held += d.size()
		replay.Report(d.number, replay.Dropped)
		return nil
	}

	d.link.traffic.Passed += d.size()
	h := n.running(d.to.Host)
	if h != nil && h.packetListeners[d.to.Port] != nil {
		replay.Report(d.number, replay.Delivered)
		return h.packetListeners[d.to.Port]
	}

	replay.Report(d.number, replay.Dropped)
	if h != nil && !h.isOff && !d.IsRejection {
		h.sendDatagram(Packet{From: d.to, IsRejection: true}, d.From)
	}
	return nil
}
