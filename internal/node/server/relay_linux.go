package server

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/resolver"
)

// relay receives the UDP queries for Docker's DNS server in a container, because Docker knows nothing of moves.
type relay struct {
	conn   *net.UDPConn
	search []string // the domains of resolv.conf
	view   atomic.Pointer[resolver.View]
}

// relaySource is the address from which the relay's own queries come. Only those reach Docker.
var relaySource = netip.AddrFrom4([4]byte{127, 0, 0, 54})

const (
	maxDNSMessage = 4096
	// dockerTimeout exceeds the timeouts of the usual resolvers, so that they decide when a lookup has failed.
	dockerTimeout = 15 * time.Second
)

// startRelay serves for as long as the process runs. It gets queries once its rules are in effect.
func startRelay() (*relay, error) {
	config, err := os.ReadFile("/etc/resolv.conf")
	if err != nil {
		return nil, err
	}
	if !slices.Contains(valuesOf("nameserver", string(config)), resolver.Docker.String()) {
		return nil, errors.New("the container engine does not serve DNS inside the containers, as Docker does")
	}

	conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(resolver.Docker, 0)))
	if err != nil {
		return nil, err
	}
	r := &relay{conn: conn, search: valuesOf("search", string(config))}
	go r.serve()
	return r, nil
}

// valuesOf returns the words after a keyword of resolv.conf.
func valuesOf(keyword, config string) (values []string) {
	for line := range strings.Lines(config) {
		if words := strings.Fields(line); len(words) > 0 && words[0] == keyword {
			values = append(values, words[1:]...)
		}
	}
	return values
}

func (r *relay) serve() {
	buffer := make([]byte, maxDNSMessage)
	for {
		n, from, err := r.conn.ReadFromUDP(buffer)
		if err != nil {
			return
		}
		go r.respond(slices.Clone(buffer[:n]), from)
	}
}

func (r *relay) respond(query []byte, to *net.UDPAddr) {
	view := r.view.Load()
	if view == nil {
		return
	}
	if response, err := view.Relay(query, r.search, askDocker); err == nil {
		_, _ = r.conn.WriteToUDP(response, to) // a lost response only delays the lookup
	}
}

func askDocker(query []byte) ([]byte, error) {
	from := net.UDPAddrFromAddrPort(netip.AddrPortFrom(relaySource, 0))
	conn, err := net.DialUDP("udp", from, net.UDPAddrFromAddrPort(netip.AddrPortFrom(resolver.Docker, resolver.Port)))
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(dockerTimeout)) // it fails only for a closed socket

	if _, err := conn.Write(query); err != nil {
		return nil, err
	}
	response := make([]byte, maxDNSMessage)
	n, err := conn.Read(response)
	return response[:n], err
}

// rules returns the rules that divert queries to the relay, which may be nil.
func (r *relay) rules() []rule {
	if r == nil {
		return nil
	}
	port := r.conn.LocalAddr().(*net.UDPAddr).AddrPort().Port()
	isQuery := with(isAddress(resolver.Docker, destinationV4, destinationV6), isProtocol(unix.IPPROTO_UDP), isPort(resolver.Port, destinationPort))
	return []rule{
		{chainQuery, with(isAddress(relaySource, sourceV4, sourceV6), accept())},
		{chainQuery, with(isQuery, translateTo(resolver.Docker, port))},
	}
}
