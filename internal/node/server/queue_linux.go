package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"syscall"

	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

// The constants of linux/netfilter/nfnetlink_queue.h that are used here.
const (
	queueVerdict, queueConfig, queueVerdictBatch = 1, 2, 3 // messages

	configCommand, configParameters, configLength, configMask, configFlags = 1, 2, 3, 4, 5
	commandBind                                                            = 1
	copyPacket                                                             = 2
	verdictDrop, verdictAccept                                             = 0, 1
	flagFailOpen, flagGSO                                                  = 1, 4

	attributeHeader, attributeVerdict, attributeMark, attributePayload, attributeLength = 1, 2, 3, 10, 13
)

const (
	// kernelPackets is the capacity of the kernel's queue. It is larger than that of a shaper, so that the shaper
	// decides which packets are dropped. If it overflows all the same, packets pass.
	kernelPackets = 4 * shaperPackets
	queueBuffer   = 8 << 20 // socket buffer for messages that were not read yet
)

// queueMode says how the kernel passes packets to the agent.
type queueMode struct{ copiedBytes, flags uint32 }

var (
	// lengthsOnly copies one byte, because the kernel would not report the length of none. Merged segments stay merged.
	lengthsOnly = queueMode{copiedBytes: 1, flags: flagFailOpen | flagGSO}
	// wholePackets has each packet as it is on the wire, with its checksum.
	wholePackets = queueMode{copiedBytes: math.MaxUint16, flags: flagFailOpen}
)

// packet is a packet that waits in the kernel for a verdict.
type packet struct {
	queue uint16
	id    uint32
	mark  uint32
	bytes int
	// content has the bytes that the kernel has copied. It is valid until the function that was handed the packet returns.
	content []byte
}

// queues receives queued packets from the kernel and sends verdicts.
type queues struct {
	conn *netlink.Conn
	raw  syscall.RawConn
}

// openQueues binds the queues with these numbers. They must be empty.
func openQueues(numbers []uint16, mode queueMode) (*queues, error) {
	conn, err := netlink.Dial(unix.NETLINK_NETFILTER, nil)
	if err != nil {
		return nil, fmt.Errorf("open the packet queues: %w", err)
	}
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	q := &queues{conn: conn, raw: raw}
	if err := raw.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, queueBuffer) // or else the default size
	}); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	for _, number := range numbers {
		if err := q.bind(number, mode); err != nil {
			return nil, errors.Join(fmt.Errorf("bind packet queue %d: %w", number, err), conn.Close())
		}
	}
	return q, nil
}

func (q *queues) bind(number uint16, mode queueMode) error {
	for _, attributes := range [][]netlink.Attribute{
		{{Type: configCommand, Data: []byte{commandBind, 0, 0, 0}}},
		{
			{Type: configParameters, Data: append(binary.BigEndian.AppendUint32(nil, mode.copiedBytes), copyPacket)},
			{Type: configLength, Data: binary.BigEndian.AppendUint32(nil, kernelPackets)},
			{Type: configMask, Data: binary.BigEndian.AppendUint32(nil, flagFailOpen|flagGSO)},
			{Type: configFlags, Data: binary.BigEndian.AppendUint32(nil, mode.flags)},
		},
	} {
		data, err := netlink.MarshalAttributes(attributes)
		if err != nil {
			return err
		}
		if _, err := q.conn.Execute(netlink.Message{
			Header: netlink.Header{
				Type: unix.NFNL_SUBSYS_QUEUE<<8 | queueConfig, Flags: netlink.Request | netlink.Acknowledge,
			},
			Data: append(queueHeader(number), data...),
		}); err != nil {
			return err
		}
	}
	return nil
}

// queueHeader returns the nfgenmsg with which every message of a queue begins.
func queueHeader(number uint16) []byte {
	return binary.BigEndian.AppendUint16([]byte{unix.AF_UNSPEC, unix.NFNETLINK_V0}, number)
}

// read calls hand for each packet until the queues are closed. It goes on after an overrun, since the kernel lets
// those packets pass.
func (q *queues) read(hand func(packet)) {
	buffer := make([]byte, 128<<10) // for the largest packet with its attributes
	for {
		var n int
		var failed error
		err := q.raw.Read(func(fd uintptr) bool {
			n, _, failed = unix.Recvfrom(int(fd), buffer, unix.MSG_DONTWAIT)
			return !errors.Is(failed, unix.EAGAIN)
		})
		if err != nil {
			return
		}
		if failed == nil {
			eachPacket(buffer[:n], hand)
		}
	}
}

// eachPacket parses netlink messages and calls hand for each packet. It skips unknown messages.
func eachPacket(messages []byte, hand func(packet)) {
	const header, general = unix.NLMSG_HDRLEN, 4
	for len(messages) >= header+general {
		length := int(binary.NativeEndian.Uint32(messages))
		kind := binary.NativeEndian.Uint16(messages[4:])
		if length < header+general || length > len(messages) {
			return
		}
		if kind == unix.NFNL_SUBSYS_QUEUE<<8 { // | NFQNL_MSG_PACKET, which is 0
			p := packet{queue: binary.BigEndian.Uint16(messages[header+2:])}
			if p.take(messages[header+general : length]) {
				hand(p)
			}
		}
		messages = messages[min((length+3)&^3, len(messages)):]
	}
}

// take parses the attributes of a packet. It reports whether they had an id.
func (p *packet) take(attributes []byte) (known bool) {
	for len(attributes) >= unix.NLA_HDRLEN {
		length := int(binary.NativeEndian.Uint16(attributes))
		kind := binary.NativeEndian.Uint16(attributes[2:]) &^ (unix.NLA_F_NESTED | unix.NLA_F_NET_BYTEORDER)
		if length < unix.NLA_HDRLEN || length > len(attributes) {
			return false
		}
		switch data := attributes[unix.NLA_HDRLEN:length]; {
		case kind == attributeHeader && len(data) >= 4:
			p.id, known = binary.BigEndian.Uint32(data), true
		case kind == attributeMark && len(data) >= 4:
			p.mark = binary.BigEndian.Uint32(data)
		case kind == attributeLength && len(data) >= 4:
			p.bytes = int(binary.BigEndian.Uint32(data))
		case kind == attributePayload:
			p.content = data
			p.bytes = max(p.bytes, len(data)) // longer packets have a length attribute
		}
		attributes = attributes[min((length+3)&^3, len(attributes)):]
	}
	return known
}

// decide lets one packet pass, or drops it.
func (q *queues) decide(p packet, pass bool) { q.send(queueVerdict, p, pass) }

// decideUpTo does the same with the packet and all that were queued before it.
func (q *queues) decideUpTo(p packet, pass bool) { q.send(queueVerdictBatch, p, pass) }

func (q *queues) send(message uint16, p packet, pass bool) {
	verdict := uint32(verdictDrop)
	if pass {
		verdict = verdictAccept
	}
	const length = unix.NLMSG_HDRLEN + 4 + unix.NLA_HDRLEN + 8
	b := make([]byte, 0, length)
	b = binary.NativeEndian.AppendUint32(b, length)
	b = binary.NativeEndian.AppendUint16(b, unix.NFNL_SUBSYS_QUEUE<<8|message)
	b = binary.NativeEndian.AppendUint16(b, unix.NLM_F_REQUEST)
	b = append(b, make([]byte, 8)...) // sequence and port
	b = append(b, queueHeader(p.queue)...)
	b = binary.NativeEndian.AppendUint16(b, unix.NLA_HDRLEN+8)
	b = binary.NativeEndian.AppendUint16(b, attributeVerdict)
	b = binary.BigEndian.AppendUint32(b, verdict)
	b = binary.BigEndian.AppendUint32(b, p.id)
	// This fails only if the packet is gone or the queue is closed, and then no verdict is needed.
	_ = q.raw.Control(func(fd uintptr) {
		_ = unix.Sendto(int(fd), b, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK})
	})
}

// close unbinds the queues. The kernel drops the packets that are still queued.
func (q *queues) close() error { return q.conn.Close() }
