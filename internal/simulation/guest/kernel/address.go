//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// The IP addresses with a special meaning. IPv6 exists only as far as a host without IPv6 neighbors has it: the wildcard address,
// the loopback address and mapped IPv4 addresses.
const (
	anyIP       wire.IP = 0
	loopbackIP  wire.IP = 127<<24 | 1
	loopbackIP6 wire.IP = 1 // stands for ::1
	foreignIP6  wire.IP = 2 // stands for any other IPv6 address

	networkPrefix = 16 // the length in bits of the prefix of the cluster's network
)

// address is the address of a socket: an IP address with a port, or the path of a Unix socket.
type address struct {
	ip   wire.IP
	port uint16
	path string
	// file identifies the file at path, to which many paths may lead. It is nil for a name in the abstract namespace.
	file *inode
}

// endpointAddress returns the address for a [wire.Endpoint].
func endpointAddress(endpoint int64) address {
	ip, port := wire.SplitEndpoint(endpoint)
	return address{ip: ip, port: port}
}

// ownAddress returns the address at which other hosts reach a port of the node.
func ownAddress(port uint16) address { return address{ip: shared.Address, port: port} }

func (a address) isAbstract() bool { return a.path == "" || a.path[0] == 0 }

// resolve returns the address of a Unix socket with its file.
func (a address) resolve() (address, syscall.Errno) {
	if a.isAbstract() {
		return a, 0
	}
	status, errno := statAt(atCurrentDir, a.path, 0)
	if errno == 0 {
		a.file = inodeOf(&status)
	}
	return a, errno
}

func isLoopback(ip wire.IP) bool { return ip>>24 == 127 || ip == loopbackIP6 }

func isLocal(ip wire.IP) bool { return ip == anyIP || ip == shared.Address || isLoopback(ip) }

func inNetwork(ip wire.IP) bool { return (ip^shared.Address)>>(32-networkPrefix) == 0 }

func isOutside(ip wire.IP) bool { return !isLocal(ip) && !inNetwork(ip) }

func isBroadcast(ip wire.IP) bool {
	const hostBits = 1<<(32-networkPrefix) - 1
	return ip == ^wire.IP(0) || ip == shared.Address|hostBits
}

// sourceFor returns the address from which the node reaches another.
func sourceFor(destination wire.IP) wire.IP {
	switch {
	case destination == loopbackIP6:
		return loopbackIP6
	case isLoopback(destination):
		return loopbackIP
	}
	return shared.Address
}

func ipFromBytes(b [4]byte) wire.IP {
	return wire.IP(b[0])<<24 | wire.IP(b[1])<<16 | wire.IP(b[2])<<8 | wire.IP(b[3])
}

func ipBytes(ip wire.IP) [4]byte {
	return [4]byte{byte(ip >> 24), byte(ip >> 16), byte(ip >> 8), byte(ip)}
}

func ip6Bytes(ip wire.IP) [16]byte {
	var b [16]byte
	*(*[4]byte)(b[12:]) = ipBytes(ip)
	if ip != anyIP && ip != loopbackIP6 {
		b[10] = 0xff
		b[11] = 0xff
	}
	return b
}

func swapBytes(port uint16) uint16 { return port>>8 | port<<8 }

// readAddress decodes a struct sockaddr.
func readAddress(p pointer, size uintptr) address {
	raw := bytesAt(p, min(uintptr(uint32(size)), syscall.SizeofSockaddrAny))
	switch wire.Value[uint16](raw) {
	case syscall.AF_INET:
		a := wire.Value[syscall.RawSockaddrInet4](raw)
		return address{ip: ipFromBytes(a.Addr), port: swapBytes(a.Port)}

	case syscall.AF_INET6:
		a := wire.Value[syscall.RawSockaddrInet6](raw)
		ip := ipFromBytes([4]byte(a.Addr[12:]))
		if ip6Bytes(ip) != a.Addr {
			ip = foreignIP6
		}
		return address{ip: ip, port: swapBytes(a.Port)}

	case syscall.AF_UNIX:
		return address{path: socketPath(raw[min(2, len(raw)):])}
	}
	return address{}
}

// socketPath returns the path of a Unix socket without what follows it. An abstract name begins with a zero byte, and may have more.
func socketPath(path []byte) string {
	for len(path) > 0 && path[len(path)-1] == 0 {
		path = path[:len(path)-1]
	}
	for i := 1; i < len(path) && path[0] != 0; i++ {
		if path[i] == 0 {
			return string(path[:i])
		}
	}
	return string(path)
}

// write encodes the address as a struct sockaddr, if raw is not null. size holds the room, and receives the full size.
func (a address) write(family int, raw pointer, size *uint32) {
	if raw == null {
		return
	}

	var encoded syscall.RawSockaddrAny
	var length int
	switch target := unsafe.Pointer(&encoded); family {
	case syscall.AF_INET:
		*(*syscall.RawSockaddrInet4)(target) = syscall.RawSockaddrInet4{Port: swapBytes(a.port), Addr: ipBytes(a.ip)}
		length = syscall.SizeofSockaddrInet4
	case syscall.AF_INET6:
		*(*syscall.RawSockaddrInet6)(target) = syscall.RawSockaddrInet6{Port: swapBytes(a.port), Addr: ip6Bytes(a.ip)}
		length = syscall.SizeofSockaddrInet6
	case syscall.AF_NETLINK:
		*(*syscall.RawSockaddrNetlink)(target) = syscall.RawSockaddrNetlink{Pid: uint32(a.port)}
		length = syscall.SizeofSockaddrNetlink
	default:
		length = 2 + copy((*[syscall.SizeofSockaddrUnix]byte)(target)[2:], a.path)
		if !a.isAbstract() {
			length++
		}
	}

	encoded.Addr.Family = uint16(family)
	copyOut(raw, wire.Bytes(&encoded)[:min(length, int(*size))])
	*size = uint32(length)
}
