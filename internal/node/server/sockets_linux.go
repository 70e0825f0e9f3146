package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"

	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

// The parts of inet_diag that are used here. A request is an inet_diag_req_v2, a response an inet_diag_msg. Both
// contain the identity of a socket: ports, addresses, interface and a cookie.
const (
	diagRequestBytes  = 8 + diagIdentityBytes
	diagAnswerBytes   = 72
	diagIdentityBytes = 48
)

// listSockets falls back to /proc on a kernel without inet_diag. That is slower, because each read scans the host's whole hash table.
func listSockets() (Sockets, error) {
	all, err := querySockets()
	if err != nil {
		all, err = readSocketTables()
	}
	return summarizeSockets(all), err
}

// querySockets returns the listeners and the established connections of this network namespace.
func querySockets() (all []tcpSocket, err error) {
	conn, err := netlink.Dial(unix.NETLINK_SOCK_DIAG, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }()

	answers, err := dumpSockets(conn)
	for _, answer := range answers {
		all = append(all, answer.socket())
	}
	return all, err
}

// destroySockets closes the established TCP connections that match, and returns their number. The kernel sends a
// reset to the other end.
func destroySockets(chosen func(local, remote netip.AddrPort) bool) (int, error) {
	conn, err := netlink.Dial(unix.NETLINK_SOCK_DIAG, nil)
	if err != nil {
		return 0, fmt.Errorf("reset connections: %w", err)
	}
	defer func() { _ = conn.Close() }()
	answers, err := dumpSockets(conn)
	if err != nil {
		return 0, fmt.Errorf("list connections: %w", err)
	}

	destroyed := 0
	for _, answer := range answers {
		if s := answer.socket(); s.state != tcpEstablished || !chosen(s.local, s.remote) {
			continue
		}
		_, err := conn.Execute(diagMessage(unix.SOCK_DESTROY, netlink.Acknowledge, answer.family(), answer.identity()))
		if errors.Is(err, unix.ENOENT) {
			continue // the connection has ended meanwhile
		}
		if err != nil {
			return destroyed, fmt.Errorf("reset a connection: %w", err)
		}
		destroyed++
	}
	return destroyed, nil
}

func dumpSockets(conn *netlink.Conn) (answers []diagAnswer, err error) {
	for _, family := range []byte{unix.AF_INET, unix.AF_INET6} {
		found, err := conn.Execute(diagMessage(unix.SOCK_DIAG_BY_FAMILY, netlink.Dump, family, nil))
		if errors.Is(err, unix.ENOENT) && family == unix.AF_INET6 {
			continue // the kernel has no IPv6
		}
		if err != nil {
			return nil, err
		}
		for _, m := range found {
			if len(m.Data) >= diagAnswerBytes {
				answers = append(answers, m.Data)
			}
		}
	}
	return answers, nil
}

func diagMessage(kind netlink.HeaderType, flags netlink.HeaderFlags, family byte, identity []byte) netlink.Message {
	data := make([]byte, diagRequestBytes)
	data[0], data[1] = family, unix.IPPROTO_TCP
	binary.NativeEndian.PutUint32(data[4:], 1<<tcpEstablished|1<<tcpListening)
	copy(data[8:], identity)
	return netlink.Message{Header: netlink.Header{Type: kind, Flags: netlink.Request | flags}, Data: data}
}

// diagAnswer is an inet_diag_msg.
type diagAnswer []byte

func (a diagAnswer) family() byte { return a[0] }

func (a diagAnswer) identity() []byte { return a[4 : 4+diagIdentityBytes] }

func (a diagAnswer) socket() tcpSocket {
	address := func(b []byte) netip.Addr {
		if a.family() == unix.AF_INET {
			b = b[:4]
		}
		ip, _ := netip.AddrFromSlice(b)
		return ip.Unmap() // an IPv6 socket can have an IPv4 connection
	}
	identity := a.identity()
	local := netip.AddrPortFrom(address(identity[4:20]), binary.BigEndian.Uint16(identity))
	remote := netip.AddrPortFrom(address(identity[20:36]), binary.BigEndian.Uint16(identity[2:]))
	return tcpSocket{connection{local, remote}, tcpState(a[1])}
}
