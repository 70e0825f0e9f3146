package simnet

import (
	"io"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/replay"
)

// datagram is an unreliable message in flight.
type datagram struct {
	from, to Addr
	data     []byte
	link     *link
	outages  int32  // of the link, when the datagram was sent
	number   uint32 // see replay.Send
}

func (d datagram) size() int64 { return headerSize + int64(len(d.data)) }

// packetListener receives the datagrams for a port of a host.
type packetListener struct {
	host    *Host
	port    int
	receive func(from Addr, data []byte)
}

// ListenPacket calls receive for each datagram that arrives at a port, even while the host is paused. receive owns data, and runs in a
// goroutine of its own without the network's lock. The errors are those of [Host.Listen].
func (h *Host) ListenPacket(port int, receive func(from Addr, data []byte)) (io.Closer, error) {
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
// before it arrives, if shaping loses it, or if nobody listens.
func (h *Host) SendPacket(fromPort int, to Addr, data []byte) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.sendDatagram(Addr{h.name, fromPort}, to, slices.Clone(data))
}

func (h *Host) sendDatagram(from, to Addr, data []byte) {
	l := h.network.link(from.Host, to.Host)
	if l == nil || h.crashed {
		return
	}
	if h.paused() {
		h.onResume(func() { h.sendDatagram(from, to, data) })
		return
	}

	d := datagram{from: from, to: to, data: data, link: l, outages: l.outages}
	d.number = l.announce(replay.Datagram, from, to, data)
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
	if d.link.outages != d.outages || replay.Withholds(d.number, replay.Endpoint(d.from), replay.Endpoint(d.to)) > 0 {
		d.link.traffic.Held += d.size()
		replay.Report(d.number, replay.Dropped)
		return nil
	}

	d.link.traffic.Passed += d.size()
	h := n.running(d.to.Host)
	if h == nil || h.packetListeners[d.to.Port] == nil {
		replay.Report(d.number, replay.Dropped)
		return nil
	}
	replay.Report(d.number, replay.Delivered)
	return h.packetListeners[d.to.Port]
}
