//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/abi"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

// The indexes of the node's network interfaces.
const (
	loopbackIndex = 1
	ethernetIndex = 2
)

// answerNetlink answers the requests with which package net lists the network interfaces and their addresses. Any other request
// gets an empty list.
func (s *socket) answerNetlink(data []byte) (int, syscall.Errno) {
	if len(data) < syscall.NLMSG_HDRLEN {
		return 0, syscall.EINVAL
	}
	var request syscall.NlMsghdr
	copy(wire.Bytes(&request), data)

	if !abi.IsAccepted(abi.NetlinkRequest, uintptr(request.Type)) {
		ignored(syscall.SYS_SENDTO, abi.NetlinkRequest, uintptr(request.Type))
	}

	reply := netlinkReply{sequence: request.Seq}
	own := ipBytes(shared.Address)
	switch request.Type {
	case syscall.RTM_GETLINK:
		reply.addLink(loopbackIndex, "lo", syscall.IFF_LOOPBACK, 65536, make([]byte, 6))
		reply.addLink(ethernetIndex, "eth0", syscall.IFF_BROADCAST|syscall.IFF_MULTICAST, 1500, append([]byte{2, 0}, own[:]...))

	case syscall.RTM_GETADDR:
		loopback := ipBytes(loopbackIP)
		loopback6 := ip6Bytes(loopbackIP6)
		reply.addAddress(loopbackIndex, syscall.AF_INET, loopback[:], 8)
		reply.addAddress(ethernetIndex, syscall.AF_INET, own[:], networkPrefix)
		reply.addAddress(loopbackIndex, syscall.AF_INET6, loopback6[:], 128)
	}
	reply.add(syscall.NLMSG_DONE, make([]byte, 4))

	s.deliverDatagram(reply.messages, address{})
	return len(data), 0
}

type netlinkReply struct {
	sequence uint32
	messages []byte
}

func (r *netlinkReply) add(kind uint16, body []byte) {
	header := syscall.NlMsghdr{
		Len: uint32(syscall.NLMSG_HDRLEN + len(body)), Type: kind, Flags: syscall.NLM_F_MULTI, Seq: r.sequence, Pid: processID,
	}
	r.messages = append(r.messages, wire.Bytes(&header)...)
	r.messages = append(r.messages, body...)
}

func (r *netlinkReply) addLink(index int32, name string, flags, mtu uint32, hardwareAddress []byte) {
	body := wire.Bytes(&syscall.IfInfomsg{Type: syscall.ARPHRD_ETHER, Index: index, Flags: flags | syscall.IFF_UP | syscall.IFF_RUNNING})
	body = appendAttribute(body, syscall.IFLA_IFNAME, []byte(name+"\x00"))
	body = appendAttribute(body, syscall.IFLA_MTU, wire.Bytes(&mtu))
	body = appendAttribute(body, syscall.IFLA_ADDRESS, hardwareAddress)
	r.add(syscall.RTM_NEWLINK, body)
}

func (r *netlinkReply) addAddress(index uint32, family uint8, ip []byte, prefix uint8) {
	body := wire.Bytes(&syscall.IfAddrmsg{Family: family, Prefixlen: prefix, Index: index})
	r.add(syscall.RTM_NEWADDR, appendAttribute(body, syscall.IFA_ADDRESS, ip))
}

func appendAttribute(body []byte, kind uint16, value []byte) []byte {
	body = append(body, wire.Bytes(&syscall.RtAttr{Len: uint16(syscall.SizeofRtAttr + len(value)), Type: kind})...)
	body = append(body, value...)
	for len(body)%syscall.RTA_ALIGNTO != 0 {
		body = append(body, 0)
	}
	return body
}
