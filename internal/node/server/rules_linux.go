package server

import (
	"encoding/binary"
	"math"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/google/nftables/xt"
	"golang.org/x/sys/unix"
)

// The names of the counters. Those that end in a slash are followed by the name of a peer.
const (
	counterPassed        = "passed/"
	counterHeld          = "held/"
	counterLost          = "lost/"
	counterClientsPassed = "clients-passed"
	counterClientsHeld   = "clients-held"
)

// Offsets in the headers of packets.
const (
	sourcePort, destinationPort = 0, 2
	sourceV4, destinationV4     = 12, 16
	sourceV6, destinationV6     = 8, 24
)

// ownMark marks the agents' own packets when they are queued, so that the shaper does not count them.
const ownMark = 0x0cab517e

// lossScale is the resolution of a loss probability.
const lossScale = 1_000_000

// register is the nftables register that all expressions use.
const register = unix.NFT_REG_1

// link is the link from one address of a peer. The links of a peer share its counters and its queue.
type link struct {
	name    string
	address netip.Addr
	queue   uint16
}

// plan computes the rules of a state.
type plan struct {
	links     []link
	ports     []int // client ports
	state     State
	queuing   func(queue uint16) expr.Any
	canReject bool

	disconnectedPorts []uint16
}

func (p plan) rules() []rule {
	rules := []rule{
		{chainArrive, with(isInterface(expr.MetaKeyIIFNAME), accept())},
		{chainArrive, with(isHousekeeping(), accept())},
	}
	rules = append(rules, p.clientsArriving()...)
	rules = append(rules, p.peersArriving()...)
	rules = append(rules, p.arrived()...)
	return append(rules, p.leaving()...)
}

// peersArriving returns the rules for packets from peers. The agents' own packets take a separate chain, whose rules
// do not count.
func (p plan) peersArriving() []rule {
	var own, others []rule
	for _, l := range p.links {
		for _, exprs := range p.faultRules(l, false) {
			own = append(own, rule{chainOwn, exprs})
		}
		for _, exprs := range p.faultRules(l, true) {
			others = append(others, rule{chainArrive, exprs})
		}
	}
	if len(own) == 0 {
		return nil
	}
	var toOwn []rule
	for _, exprs := range isOwn() {
		toOwn = append(toOwn, rule{chainArrive, with(exprs, verdict(expr.VerdictGoto, chainOwn))})
	}
	return slices.Concat(toOwn, others, own)
}

func (p plan) faultRules(l link, counted bool) [][]expr.Any {
	from := isAddress(l.address, sourceV4, sourceV6)
	count := func(name string) []expr.Any {
		if !counted {
			return nil
		}
		return counter(name + l.name)
	}
	held := with(from, count(counterHeld))
	if slices.Contains(p.state.Drop, l.name) {
		return [][]expr.Any{with(held, drop())}
	}
	if slices.Contains(p.state.Refuse, l.name) {
		return append(acceptRefusals(from),
			with(from, isProtocol(unix.IPPROTO_TCP), count(counterHeld), resetTCP()),
			with(held, []expr.Any{&expr.Reject{
				Type: unix.NFT_REJECT_ICMPX_UNREACH, Code: unix.NFT_REJECT_ICMPX_PORT_UNREACH,
			}}),
		)
	}
	var rules [][]expr.Any
	shape := p.state.Shape[l.name]
	if shape.Loss > 0 {
		rules = append(rules, with(from, chance(shape.Loss), count(counterLost), drop()))
	}
	if queued(shape) {
		wait := []expr.Any{p.queuing(l.queue)}
		if !counted {
			wait = slices.Insert(wait, 0, setMark(ownMark)...)
		}
		rules = append(rules, with(from, wait))
	}
	return rules
}

// acceptRefusals lets through the packets with which a peer refuses. Two nodes that refuse each other would otherwise only time out.
func acceptRefusals(from []expr.Any) [][]expr.Any {
	const unreachableV4, unreachableV6 = 3, 1
	icmpType := &expr.Payload{DestRegister: register, Base: expr.PayloadBaseTransportHeader, Len: 1}
	return [][]expr.Any{
		with(from, hasTCPFlag(flagRST), accept()),
		with(from, isProtocol(unix.IPPROTO_ICMP), []expr.Any{icmpType, equal([]byte{unreachableV4})}, accept()),
		with(from, isProtocol(unix.IPPROTO_ICMPV6), []expr.Any{icmpType, equal([]byte{unreachableV6})}, accept()),
	}
}

// clientsArriving drops what clients send while they are cut off.
func (p plan) clientsArriving() []rule {
	if !p.state.ClientsCut {
		return nil
	}
	rules := p.toClients(chainArrive, destinationPort, verdict(expr.VerdictJump, chainInside))
	for _, l := range p.links {
		from := isAddress(l.address, sourceV4, sourceV6)
		rules = append(rules, rule{chainInside, with(from, verdict(expr.VerdictReturn, ""))})
	}
	return append(rules, rule{chainInside, with(counter(counterClientsHeld), drop())})
}

// arrived counts the packets that were not dropped.
func (p plan) arrived() []rule {
	rules := []rule{
		{chainArrived, with(isInterface(expr.MetaKeyIIFNAME), accept())},
		{chainArrived, with(isHousekeeping(), accept())},
	}
	for _, exprs := range isOwn() {
		rules = append(rules, rule{chainArrived, with(exprs, accept())})
	}
	for _, l := range p.links {
		from := isAddress(l.address, sourceV4, sourceV6)
		if p.state.PoweredOff {
			rules = append(rules, rule{chainArrived, with(from, drop())})
		}
		if slices.Contains(p.state.Refuse, l.name) { // a refusal is no traffic
			for _, exprs := range acceptRefusals(from) {
				rules = append(rules, rule{chainArrived, exprs})
			}
		}
		rules = append(rules, rule{chainArrived, with(from, counter(counterPassed+l.name), accept())})
	}
	return append(rules, p.toClients(chainArrived, destinationPort, counter(counterClientsPassed))...)
}

// leaving counts the packets that go to clients, or drops them while clients are cut off.
func (p plan) leaving() []rule {
	rules := []rule{{chainLeave, with(isInterface(expr.MetaKeyOIFNAME), accept())}}
	if p.state.PoweredOff {
		rules = append(rules, p.leavingWithoutPower()...)
	}
	rules = append(rules, p.disconnecting()...)
	rules = append(rules, p.toClients(chainLeave, sourcePort, verdict(expr.VerdictGoto, chainOutside))...)
	for _, l := range p.links {
		to := isAddress(l.address, destinationV4, destinationV6)
		rules = append(rules, rule{chainOutside, with(to, accept())})
	}
	if p.state.ClientsCut {
		return append(rules, rule{chainOutside, with(counter(counterClientsHeld), drop())})
	}
	if p.state.ResponsesCut {
		for _, isResponse := range [][]expr.Any{isPush(), isProtocol(unix.IPPROTO_UDP)} {
			rules = append(rules, rule{chainOutside, with(isResponse, counter(counterClientsHeld), drop())})
		}
	}
	return append(rules, rule{chainOutside, with(counter(counterClientsPassed), accept())})
}

// leavingWithoutPower lets only the agent's own packets reach peers. The reset that rejects a segment goes to the local socket and destroys
// it. If the segment were only dropped, the socket of a killed process would retransmit its FIN after the restart.
func (p plan) leavingWithoutPower() []rule {
	var rules []rule
	for _, exprs := range append(isOwn(), isHousekeeping()) {
		rules = append(rules, rule{chainLeave, with(exprs, accept())})
	}
	for _, l := range p.links {
		to := isAddress(l.address, destinationV4, destinationV6)
		if p.canReject {
			rules = append(rules, rule{chainLeave, with(to, isProtocol(unix.IPPROTO_TCP), resetTCP())})
		}
		rules = append(rules, rule{chainLeave, with(to, drop())})
	}
	return rules
}

// toClients returns a rule for each client port and protocol.
func (p plan) toClients(chain string, offset uint32, then []expr.Any) []rule {
	var rules []rule
	for _, port := range p.ports {
		for _, protocol := range []byte{unix.IPPROTO_TCP, unix.IPPROTO_UDP} {
			rules = append(rules, rule{chain, with(isProtocol(protocol), isPort(port, offset), then)})
		}
	}
	return rules
}

// isOwn matches the agents' own packets.
func isOwn() [][]expr.Any {
	return [][]expr.Any{
		with(isProtocol(unix.IPPROTO_UDP), isPort(peerPort, sourcePort)),
		with(isProtocol(unix.IPPROTO_UDP), isPort(peerPort, destinationPort)),
	}
}

func with(parts ...[]expr.Any) []expr.Any { return slices.Concat(parts...) }

func isInterface(key expr.MetaKey) []expr.Any {
	name := make([]byte, unix.IFNAMSIZ)
	copy(name, "lo")
	return []expr.Any{&expr.Meta{Key: key, Register: register}, equal(name)}
}

func isProtocol(protocol byte) []expr.Any {
	return []expr.Any{&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: register}, equal([]byte{protocol})}
}

// isHousekeeping matches the messages with which IPv6 finds neighbours and joins groups. For IPv4, ARP does that, which no
// rule sees. If a cut dropped them, the kernel would soon say that there is no such host, and a cut without any traffic
// would seem to hold some.
func isHousekeeping() []expr.Any {
	const first = 130 // of these types of ICMPv6; errors and echoes are below
	return with(isProtocol(unix.IPPROTO_ICMPV6), []expr.Any{
		&expr.Payload{DestRegister: register, Base: expr.PayloadBaseTransportHeader, Len: 1},
		&expr.Cmp{Op: expr.CmpOpGte, Register: register, Data: []byte{first}},
	})
}

// isPush matches the TCP segments that end a write, which Linux marks with PSH. Handshakes and acknowledgements have no such mark.
func isPush() []expr.Any { return hasTCPFlag(flagPSH) }

// Some flags of a TCP segment.
const flagFIN, flagRST, flagPSH, flagACK = 0x01, 0x04, 0x08, 0x10

// hasTCPFlag matches the TCP segments that have any of the flags.
func hasTCPFlag(flags byte) []expr.Any {
	return with(isProtocol(unix.IPPROTO_TCP), []expr.Any{
		&expr.Payload{DestRegister: register, Base: expr.PayloadBaseTransportHeader, Offset: flagsTCP, Len: 1},
		&expr.Bitwise{SourceRegister: register, DestRegister: register, Len: 1, Mask: []byte{flags}, Xor: []byte{0}},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: register, Data: []byte{0}},
	})
}

func isPort(port int, offset uint32) []expr.Any {
	return []expr.Any{
		&expr.Payload{
			DestRegister: register, Base: expr.PayloadBaseTransportHeader, Offset: offset, Len: 2,
		},
		equal(binary.BigEndian.AppendUint16(nil, uint16(port))),
	}
}

func isAddress(address netip.Addr, offsetV4, offsetV6 uint32) []expr.Any {
	address = address.Unmap()
	family, offset := byte(unix.NFPROTO_IPV4), offsetV4
	if address.Is6() {
		family, offset = unix.NFPROTO_IPV6, offsetV6
	}
	bytes := address.AsSlice()
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: register}, equal([]byte{family}),
		&expr.Payload{
			DestRegister: register, Base: expr.PayloadBaseNetworkHeader, Offset: offset, Len: uint32(len(bytes)),
		},
		equal(bytes),
	}
}

func equal(data []byte) expr.Any { return &expr.Cmp{Op: expr.CmpOpEq, Register: register, Data: data} }

// chance matches packets at random, with this probability. The random number must be converted, because nftables
// compares in network byte order.
func chance(share float64) []expr.Any {
	return []expr.Any{
		&expr.Numgen{Register: register, Modulus: lossScale, Type: unix.NFT_NG_RANDOM},
		&expr.Byteorder{
			SourceRegister: register, DestRegister: register, Op: expr.ByteorderHton, Len: 4, Size: 4,
		},
		&expr.Cmp{
			Op: expr.CmpOpLt, Register: register,
			Data: binary.BigEndian.AppendUint32(nil, uint32(math.Round(share*lossScale))),
		},
	}
}

func setMark(mark uint32) []expr.Any {
	return []expr.Any{
		&expr.Immediate{Register: register, Data: binary.NativeEndian.AppendUint32(nil, mark)},
		&expr.Meta{Key: expr.MetaKeyMARK, SourceRegister: true, Register: register},
	}
}

func counter(name string) []expr.Any {
	return []expr.Any{&expr.Objref{Type: int(nftables.ObjTypeCounter), Name: name}}
}

func verdict(kind expr.VerdictKind, chain string) []expr.Any {
	return []expr.Any{&expr.Verdict{Kind: kind, Chain: chain}}
}

func drop() []expr.Any   { return verdict(expr.VerdictDrop, "") }
func accept() []expr.Any { return verdict(expr.VerdictAccept, "") }

func resetTCP() []expr.Any { return []expr.Any{&expr.Reject{Type: unix.NFT_REJECT_TCP_RST}} }

// nativeQueue queues packets with nftables' own expression. They pass if no process reads the queue.
func nativeQueue(queue uint16) expr.Any {
	return &expr.Queue{Num: queue, Total: 1, Flag: expr.QueueFlagBypass}
}

// compatQueue does the same with iptables' NFQUEUE, revision 3, for kernels that have only that. Its data are the
// number of the queue, the number of queues and flags, padded to 8 bytes.
func compatQueue(queue uint16) expr.Any {
	const bypass = 1
	info := xt.Unknown{}
	for _, v := range []uint16{queue, 1, bypass, 0} {
		info = binary.NativeEndian.AppendUint16(info, v)
	}
	return &expr.Target{Name: "NFQUEUE", Rev: 3, Info: &info}
}
