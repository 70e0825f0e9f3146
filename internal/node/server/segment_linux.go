package server

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// Sizes of headers, and offsets in them.
const (
	minHeaderV4, headerV6, minHeaderTCP = 20, 40, 20

	lengthV4, protocolV4, checksumV4 = 2, 9, 10
	lengthV6, protocolV6             = 4, 6
	sizeTCP, flagsTCP, checksumTCP   = 12, 13, 16
)

// segment is an IP packet with a TCP segment that this node sends.
type segment struct {
	connection
	packet        []byte
	tcpAt, dataAt int
}

// parseSegment returns false unless the bytes are a whole packet with a TCP segment. It does not read the extension headers of IPv6.
func parseSegment(packet []byte) (s segment, isWhole bool) {
	var source, destination netip.Addr
	var length int
	switch {
	case len(packet) >= minHeaderV4 && packet[0]>>4 == 4 && packet[protocolV4] == unix.IPPROTO_TCP:
		source = netip.AddrFrom4([4]byte(packet[sourceV4:]))
		destination = netip.AddrFrom4([4]byte(packet[destinationV4:]))
		s.tcpAt = 4 * int(packet[0]&0xf)
		length = int(binary.BigEndian.Uint16(packet[lengthV4:]))
	case len(packet) >= headerV6 && packet[0]>>4 == 6 && packet[protocolV6] == unix.IPPROTO_TCP:
		source = netip.AddrFrom16([16]byte(packet[sourceV6:]))
		destination = netip.AddrFrom16([16]byte(packet[destinationV6:]))
		s.tcpAt = headerV6
		length = headerV6 + int(binary.BigEndian.Uint16(packet[lengthV6:]))
	default:
		return segment{}, false
	}
	if length != len(packet) || length < s.tcpAt+minHeaderTCP {
		return segment{}, false
	}

	tcp := packet[s.tcpAt:]
	s.packet = packet
	s.local = netip.AddrPortFrom(source, binary.BigEndian.Uint16(tcp[sourcePort:]))
	s.remote = netip.AddrPortFrom(destination, binary.BigEndian.Uint16(tcp[destinationPort:]))
	s.dataAt = s.tcpAt + 4*int(tcp[sizeTCP]>>4)
	return s, s.dataAt <= length
}

func (s segment) tcp() []byte  { return s.packet[s.tcpAt:] }
func (s segment) data() []byte { return s.packet[s.dataAt:] }

// truncated returns a copy of the segment with only the first bytes of its data, and with other TCP flags.
func (s segment) truncated(size int, flags byte) segment {
	packet := slices.Clone(s.packet[:s.dataAt+size])
	header, tcp := packet[:s.tcpAt], packet[s.tcpAt:]
	if s.local.Addr().Is4() {
		binary.BigEndian.PutUint16(header[lengthV4:], uint16(len(packet)))
		setChecksum(header, checksumV4, 0)
	} else {
		binary.BigEndian.PutUint16(header[lengthV6:], uint16(len(tcp)))
	}

	tcp[flagsTCP] = flags
	pseudoHeader := sumOfWords(s.local.Addr().AsSlice()) + sumOfWords(s.remote.Addr().AsSlice()) + unix.IPPROTO_TCP + uint32(len(tcp))
	setChecksum(tcp, checksumTCP, pseudoHeader)
	s.packet = packet
	return s
}

// send uses a raw socket, because the kernel lets no process in a user namespace change a queued packet.
func (s segment) send() error {
	family, to := unix.AF_INET6, unix.Sockaddr(&unix.SockaddrInet6{Addr: s.remote.Addr().As16()})
	if s.remote.Addr().Is4() {
		family, to = unix.AF_INET, &unix.SockaddrInet4{Addr: s.remote.Addr().As4()}
	}
	fd, err := unix.Socket(family, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.IPPROTO_RAW)
	if err != nil {
		return err
	}
	return errors.Join(unix.Sendto(fd, s.packet, 0, to), unix.Close(fd))
}

// setChecksum stores the Internet checksum (RFC 1071) of some bytes in them. extra is the sum of what else it covers.
func setChecksum(covered []byte, offset int, extra uint32) {
	binary.BigEndian.PutUint16(covered[offset:], 0)
	sum := extra + sumOfWords(covered)
	for sum > 0xffff {
		sum = sum>>16 + sum&0xffff
	}
	binary.BigEndian.PutUint16(covered[offset:], ^uint16(sum))
}

func sumOfWords(b []byte) (sum uint32) {
	for i, value := range b {
		if i%2 == 0 {
			sum += uint32(value) << 8
		} else {
			sum += uint32(value)
		}
	}
	return sum
}
