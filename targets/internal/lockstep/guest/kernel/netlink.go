//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/abi"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

// networkInterface is an interface of the node, with its IPv4 address.
type networkInterface struct {
	index           uint32
	name            string
	flags, mtu      uint32
	ip              wire.IP
	prefix          uint8
	hardwareAddress [6]byte
}

// interfaces returns the loopback interface, and the one in the cluster's network.
func interfaces() [2]networkInterface {
	const up = syscall.IFF_UP | syscall.IFF_RUNNING
	own := ipBytes(shared.Address)
	return [2]networkInterface{
		{index: 1, name: "lo", flags: up | syscall.IFF_LOOPBACK, mtu: 65536, ip: loopbackIP, prefix: 8},
		{
			index: 2, name: "eth0", flags: up | syscall.IFF_BROADCAST | syscall.IFF_MULTICAST, mtu: 1500, ip: shared.Address,
			prefix: networkPrefix, hardwareAddress: [6]byte{2, 0, own[0], own[1], own[2], own[3]},
		},
	}
}

// answerNetlink answers the requests with which package net lists the network interfaces and their addresses. Any other request
// gets an empty list.
func (s *socket) answerNetlink(data []byte) (int, syscall.Errno) {
	if len(data) < syscall.NLMSG_HDRLEN {
		return 0, syscall.EINVAL
	}
	var request syscall.NlMsghdr
	copy(wire.Bytes(&request), data)

	if !isAccepted(abi.NetlinkRequest, uintptr(request.Type)) {
		ignored(syscall.SYS_SENDTO, abi.NetlinkRequest, uintptr(request.Type))
	}

	reply := netlinkReply{sequence: request.Seq}
	all := interfaces()
	switch request.Type {
	case syscall.RTM_GETLINK:
		for _, i := range all {
			reply.addLink(i)
		}

	case syscall.RTM_GETADDR:
		for _, i := range all {
			ip := ipBytes(i.ip)
			reply.addAddress(i.index, syscall.AF_INET, ip[:], i.prefix)
		}
		loopback6 := ip6Bytes(loopbackIP6)
		reply.addAddress(all[0].index, syscall.AF_INET6, loopback6[:], 128)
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

func (r *netlinkReply) addLink(i networkInterface) {
	body := wire.Bytes(&syscall.IfInfomsg{Type: syscall.ARPHRD_ETHER, Index: int32(i.index), Flags: i.flags})
	body = appendAttribute(body, syscall.IFLA_IFNAME, []byte(i.name+"\x00"))
	body = appendAttribute(body, syscall.IFLA_MTU, wire.Bytes(&i.mtu))
	body = appendAttribute(body, syscall.IFLA_ADDRESS, i.hardwareAddress[:])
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
