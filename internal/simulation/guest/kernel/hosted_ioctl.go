//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"bytes"
	"encoding/binary"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// ownIoctl answers the requests that only this build has.
func (c *call) ownIoctl() (errno syscall.Errno, isAnswered bool) {
	c.args[1] = uintptr(uint32(c.args[1])) // musl extends its sign
	d := lookUp(c.int(0))
	if d == nil {
		return syscall.EBADF, true
	}

	_, isSocket := d.object.(*socket)
	switch request := c.args[1]; {
	case request == abi.SetNonblocking:
		d.state().setFlag(syscall.O_NONBLOCK, *need[int32](c.pointer(2)) != 0)
	case request == abi.SetAsync && (isSocket || namedPipeOf(c.int(0)) != nil):
		d.state().setFlag(syscall.O_ASYNC, *need[int32](c.pointer(2)) != 0)
	case request == abi.SetCloseOnExec, request == abi.ClearCloseOnExec:
		d.closeOnExec = request == abi.SetCloseOnExec
	case request == unix.SIOCGIFCONF && isSocket:
		listInterfaces(need[interfaceList](c.pointer(2)))
	case request >= unix.SIOCGIFNAME && request <= unix.SIOCGIFTXQLEN && isSocket && isAccepted(abi.IoctlRequest, request):
		return need[interfaceRequest](c.pointer(2)).answer(request), true
	default:
		return 0, false
	}
	return 0, true
}

func (s *openState) setFlag(flag int, isSet bool) {
	s.flags &^= flag
	if isSet {
		s.flags |= flag
	}
}

// interfaceList is a struct ifconf.
type interfaceList struct {
	size     int32
	requests pointer
}

// interfaceRequest is a struct ifreq.
type interfaceRequest struct {
	name  [unix.IFNAMSIZ]byte
	value [24]byte
}

func listInterfaces(list *interfaceList) {
	var encoded []byte
	for _, i := range interfaces() {
		var r interfaceRequest
		copy(r.name[:], i.name)
		r.setAddress(i.ip)
		if list.requests == null || len(encoded)+len(wire.Bytes(&r)) <= int(list.size) {
			encoded = append(encoded, wire.Bytes(&r)...)
		}
	}

	list.size = int32(len(encoded))
	if list.requests != null {
		copyOut(list.requests, encoded)
	}
}

func (r *interfaceRequest) answer(request uintptr) syscall.Errno {
	name, _, _ := bytes.Cut(r.name[:], []byte{0})
	all := interfaces()
	found := slices.IndexFunc(all[:], func(i networkInterface) bool {
		if request == unix.SIOCGIFNAME {
			return i.index == binary.LittleEndian.Uint32(r.value[:])
		}
		return i.name == string(name)
	})
	if found < 0 {
		return syscall.ENODEV
	}

	i := all[found]
	mask := ^wire.IP(0) << (32 - i.prefix)
	switch request {
	case unix.SIOCGIFNAME:
		copy(r.name[:], i.name+"\x00")
	case unix.SIOCGIFINDEX:
		binary.LittleEndian.PutUint32(r.value[:], i.index)
	case unix.SIOCGIFFLAGS:
		binary.LittleEndian.PutUint32(r.value[:], i.flags)
	case unix.SIOCGIFMTU:
		binary.LittleEndian.PutUint32(r.value[:], i.mtu)
	case unix.SIOCGIFTXQLEN:
		binary.LittleEndian.PutUint32(r.value[:], queueLength)
	case unix.SIOCGIFADDR:
		r.setAddress(i.ip)
	case unix.SIOCGIFNETMASK:
		r.setAddress(mask)
	case unix.SIOCGIFBRDADDR:
		r.setAddress(i.ip | ^mask)
	case unix.SIOCGIFHWADDR:
		binary.LittleEndian.PutUint16(r.value[:], i.hardwareType)
		copy(r.value[2:], i.hardwareAddress[:])
	}
	return 0
}

func (r *interfaceRequest) setAddress(ip wire.IP) {
	copy(r.value[:], wire.Bytes(&syscall.RawSockaddrInet4{Family: syscall.AF_INET, Addr: ipBytes(ip)}))
}
