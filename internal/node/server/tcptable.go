package server

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io/fs"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
)

// Sockets is the output of the command [ListSockets].
type Sockets struct {
	Listeners []netip.AddrPort `json:"listeners"`
	// Contacted has the addresses to which the node has opened a connection, each once.
	Contacted []netip.Addr `json:"contacted"`
}

// tcpState is the state of a socket, as Linux numbers it.
type tcpState uint8

const (
	tcpEstablished tcpState = 1
	tcpListening   tcpState = 10
)

// connection is a TCP connection as this node sees it.
type connection struct{ local, remote netip.AddrPort }

type tcpSocket struct {
	connection
	state tcpState
}

func summarizeSockets(all []tcpSocket) (found Sockets) {
	for _, s := range all {
		if s.state != tcpListening {
			continue
		}
		if s.local.Addr().IsUnspecified() { // Go listens on [::] if it is asked for 0.0.0.0
			s.local = netip.AddrPortFrom(netip.IPv4Unspecified(), s.local.Port())
		}
		found.Listeners = append(found.Listeners, s.local)
	}

	for _, s := range all {
		wasAccepted := slices.ContainsFunc(found.Listeners, func(l netip.AddrPort) bool { return l.Port() == s.local.Port() })
		if s.state == tcpEstablished && !wasAccepted && !slices.Contains(found.Contacted, s.remote.Addr()) {
			found.Contacted = append(found.Contacted, s.remote.Addr())
		}
	}
	return found
}

// readSocketTables returns the TCP sockets of this network namespace from /proc.
func readSocketTables() (all []tcpSocket, err error) {
	for _, name := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		table, err := os.ReadFile(name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // the kernel may have no IPv6
			return nil, err
		}
		all = append(all, parseSockets(string(table))...)
	}
	return all, nil
}

func parseSockets(table string) (all []tcpSocket) {
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		if len(fields) < 4 {
			continue
		}
		ends := connection{parseSocketAddress(fields[1]), parseSocketAddress(fields[2])}
		state, err := strconv.ParseUint(fields[3], 16, 8)
		if err == nil && ends.local.IsValid() && ends.remote.IsValid() {
			all = append(all, tcpSocket{ends, tcpState(state)})
		}
	}
	return all
}

// parseSocketAddress reads an address such as 0100007F:1F90, or returns the zero value. The kernel prints an IP address as 32-bit words in
// the host's byte order.
func parseSocketAddress(text string) netip.AddrPort {
	ipText, portText, _ := strings.Cut(text, ":")
	ip, ipErr := hex.DecodeString(ipText)
	port, portErr := strconv.ParseUint(portText, 16, 16)
	if ipErr != nil || portErr != nil || len(ip) != 4 && len(ip) != 16 {
		return netip.AddrPort{}
	}
	for word := range slices.Chunk(ip, 4) {
		binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
	}
	address, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}
