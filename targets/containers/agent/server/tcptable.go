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

// listSockets reads Linux's tables of the TCP sockets in this network namespace.
func listSockets() (Sockets, error) {
	var tables string
	for _, name := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		table, err := os.ReadFile(name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // the kernel may have no IPv6
			return Sockets{}, err
		}
		tables += string(table)
	}
	return parseSockets(tables), nil
}

// The states of a socket in those tables.
const stateEstablished, stateListening = "01", "0A"

// connection is a TCP connection as this node sees it.
type connection struct{ local, remote netip.AddrPort }

func parseSockets(tables string) (found Sockets) {
	var connections []connection
	for line := range strings.Lines(tables) {
		fields := strings.Fields(line)
		if len(fields) < 4 {
			continue
		}
		local, remote := parseSocketAddress(fields[1]), parseSocketAddress(fields[2])
		switch state := fields[3]; {
		case !local.IsValid() || !remote.IsValid():
		case state == stateListening:
			found.Listeners = append(found.Listeners, local)
		case state == stateEstablished:
			connections = append(connections, connection{local, remote})
		}
	}

	for _, c := range connections {
		wasAccepted := slices.ContainsFunc(found.Listeners, func(l netip.AddrPort) bool { return l.Port() == c.local.Port() })
		if !wasAccepted && !slices.Contains(found.Contacted, c.remote.Addr()) {
			found.Contacted = append(found.Contacted, c.remote.Addr())
		}
	}
	return found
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
	if address.IsUnspecified() { // Go listens on [::] if it is asked for 0.0.0.0
		address = netip.IPv4Unspecified()
	}
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}
