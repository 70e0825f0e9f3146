//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// networkInterface is an interface of the node, with its IPv4 address.
type networkInterface struct {
	index           uint32
	name            string
	flags, mtu      uint32
	ip              wire.IP
	prefix, scope   uint8
	hardwareType    uint16
	hardwareAddress [6]byte
}

// queueLength is the length of each interface's transmit queue, which is the default of Linux.
const queueLength uint32 = 1000

// interfaces returns the loopback interface, and the one in the cluster's network.
func interfaces() [2]networkInterface {
	const up = syscall.IFF_UP | syscall.IFF_RUNNING
	own := ipBytes(shared.Address)
	return [2]networkInterface{
		{
			index: 1, name: "lo", flags: up | syscall.IFF_LOOPBACK, mtu: 65536, ip: loopbackIP,
			prefix: 8, scope: syscall.RT_SCOPE_HOST, hardwareType: syscall.ARPHRD_LOOPBACK,
		},
		{
			index: 2, name: "eth0", flags: up | syscall.IFF_BROADCAST | syscall.IFF_MULTICAST, mtu: 1500, ip: shared.Address,
			prefix: networkPrefix, scope: syscall.RT_SCOPE_UNIVERSE, hardwareType: syscall.ARPHRD_ETHER,
			hardwareAddress: [6]byte{2, 0, own[0], own[1], own[2], own[3]},
		},
	}
}

// answerNetlink answers the requests for the network interfaces and their addresses. Any other request gets an empty list.
func (s *socket) answerNetlink(data []byte) (int, syscall.Errno) {
	if len(data) < syscall.NLMSG_HDRLEN {
		return 0, syscall.EINVAL
	}
	request := wire.Value[syscall.NlMsghdr](data)
	body := data[syscall.NLMSG_HDRLEN:]

	if !isAccepted(abi.NetlinkRequest, uintptr(request.Type)) {
		ignored(syscall.SYS_SENDTO, abi.NetlinkRequest, uintptr(request.Type))
	}

	reply := netlinkReply{request: request}
	if request.Type == syscall.RTM_GETLINK && request.Flags&syscall.NLM_F_DUMP == 0 {
		reply.addRequestedLink(body)
	} else {
		reply.addList(body, s.isSet(abi.SolNetlink, abi.StrictChecks))
	}

	s.deliverDatagram(reply.messages, address{})
	return len(data), 0
}

type netlinkReply struct {
	request  syscall.NlMsghdr
	flags    uint16 // of each message
	messages []byte
}

func (r *netlinkReply) add(kind uint16, body []byte) {
	header := syscall.NlMsghdr{
		Len: uint32(syscall.NLMSG_HDRLEN + len(body)), Type: kind, Flags: r.flags, Seq: r.request.Seq, Pid: processID,
	}
	r.messages = append(r.messages, wire.Bytes(&header)...)
	r.messages = append(r.messages, body...)
}

// addRequestedLink answers a request for one interface, which has its index or its name.
func (r *netlinkReply) addRequestedLink(body []byte) {
	index := uint32(wire.Value[syscall.IfInfomsg](body).Index)
	name := findAttribute(body[min(len(body), syscall.SizeofIfInfomsg):], syscall.IFLA_IFNAME)
	for _, i := range interfaces() {
		if i.index == index || index == 0 && i.name+"\x00" == string(name) {
			r.addLink(i)
			return
		}
	}
	r.add(syscall.NLMSG_ERROR, wire.Bytes(&syscall.NlMsgerr{Error: -int32(syscall.ENODEV), Msg: r.request}))
}

func (r *netlinkReply) addList(body []byte, isStrict bool) {
	r.flags = syscall.NLM_F_MULTI
	switch r.request.Type {
	case syscall.RTM_GETLINK:
		for _, i := range interfaces() {
			r.addLink(i)
		}

	case syscall.RTM_GETADDR:
		filter := wire.Value[syscall.IfAddrmsg](body)
		if !isStrict {
			filter.Index = 0
		}
		r.addAddresses(filter)
	}
	r.add(syscall.NLMSG_DONE, make([]byte, 4))
}

func (r *netlinkReply) addLink(i networkInterface) {
	queue := queueLength
	body := wire.Bytes(&syscall.IfInfomsg{Type: i.hardwareType, Index: int32(i.index), Flags: i.flags})
	body = appendAttribute(body, syscall.IFLA_IFNAME, []byte(i.name+"\x00"))
	body = appendAttribute(body, syscall.IFLA_TXQLEN, wire.Bytes(&queue))
	body = appendAttribute(body, syscall.IFLA_MTU, wire.Bytes(&i.mtu))
	body = appendAttribute(body, syscall.IFLA_ADDRESS, i.hardwareAddress[:])
	r.add(syscall.RTM_NEWLINK, body)
}

// addAddresses lists the addresses that have the family and the interface of a filter. A zero field matches all.
func (r *netlinkReply) addAddresses(filter syscall.IfAddrmsg) {
	isWanted := func(i networkInterface) bool { return filter.Index == 0 || filter.Index == i.index }
	all := interfaces()
	for _, i := range all {
		if isWanted(i) && filter.Family != syscall.AF_INET6 {
			ip := ipBytes(i.ip)
			body := i.describeAddress(syscall.AF_INET, ip[:], i.prefix)
			body = appendAttribute(body, syscall.IFA_LOCAL, ip[:])
			body = appendAttribute(body, syscall.IFA_LABEL, []byte(i.name+"\x00"))
			r.add(syscall.RTM_NEWADDR, body)
		}
	}
	if loopback := all[0]; isWanted(loopback) && filter.Family != syscall.AF_INET {
		ip := ip6Bytes(loopbackIP6)
		r.add(syscall.RTM_NEWADDR, loopback.describeAddress(syscall.AF_INET6, ip[:], 128))
	}
}

// describeAddress returns the part of an RTM_NEWADDR that both families have.
func (i networkInterface) describeAddress(family uint8, ip []byte, prefix uint8) []byte {
	header := syscall.IfAddrmsg{Family: family, Prefixlen: prefix, Flags: syscall.IFA_F_PERMANENT, Scope: i.scope, Index: i.index}
	return appendAttribute(wire.Bytes(&header), syscall.IFA_ADDRESS, ip)
}

// findAttribute returns the value of an attribute, or nil.
func findAttribute(attributes []byte, kind uint16) []byte {
	for {
		header := wire.Value[syscall.RtAttr](attributes)
		size := int(header.Len)
		if size < syscall.SizeofRtAttr || size > len(attributes) {
			return nil
		}
		if header.Type == kind {
			return attributes[syscall.SizeofRtAttr:size]
		}
		padded := (size + syscall.RTA_ALIGNTO - 1) &^ (syscall.RTA_ALIGNTO - 1)
		attributes = attributes[min(padded, len(attributes)):]
	}
}

func appendAttribute(body []byte, kind uint16, value []byte) []byte {
	body = append(body, wire.Bytes(&syscall.RtAttr{Len: uint16(syscall.SizeofRtAttr + len(value)), Type: kind})...)
	body = append(body, value...)
	for len(body)%syscall.RTA_ALIGNTO != 0 {
		body = append(body, 0)
	}
	return body
}
