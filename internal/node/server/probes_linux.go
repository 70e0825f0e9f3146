package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
)

// peerPort is where the agents of a cluster reach each other with probes, over UDP.
const peerPort = 7071

const (
	probeCopies = 5
	noncesKept  = 64
	probePrefix = "capsize probe "
)

// prober sends probes over UDP to the agents of the peers, and receives theirs.
type prober struct {
	udp *net.UDPConn

	mu     sync.Mutex
	peers  map[netip.Addr]string // names by address
	nonces map[string][]uint64

	running sync.WaitGroup
}

func startProber() (*prober, error) {
	udp, err := net.ListenUDP("udp", &net.UDPAddr{Port: peerPort})
	if err != nil {
		return nil, fmt.Errorf("listen for probes from other agents: %w", err)
	}
	p := &prober{udp: udp, nonces: map[string][]uint64{}}
	p.running.Go(p.receive)
	return p, nil
}

func (p *prober) close() {
	_ = p.udp.Close()
	p.running.Wait()
}

func (p *prober) configure(links []link) {
	p.follow(links)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.nonces = map[string][]uint64{}
}

// follow replaces the addresses of the peers, and keeps what has arrived from them.
func (p *prober) follow(links []link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.peers = map[netip.Addr]string{}
	for _, l := range links {
		p.peers[l.address] = l.name
	}
}

// probe sends the nonce to every address of every peer. An unreachable peer is not an error: its agent will report that nothing
// arrived.
func (p *prober) probe(nonce uint64) error {
	p.mu.Lock()
	peers := slices.Collect(maps.Keys(p.peers))
	p.mu.Unlock()
	zone := outside()
	message := binary.BigEndian.AppendUint64([]byte(probePrefix), nonce)
	for range probeCopies {
		for _, address := range peers {
			if address.Is6() && address.IsLinkLocalUnicast() {
				address = address.WithZone(zone)
			}
			_, err := p.udp.WriteToUDPAddrPort(message, netip.AddrPortFrom(address, peerPort))
			if errors.Is(err, net.ErrClosed) {
				return err
			}
		}
	}
	return nil
}

// outside returns the name of the interface to the other nodes. The addresses of a link mean nothing without it.
func outside() string {
	all, _ := net.Interfaces() // without any, nothing can be sent
	for _, i := range all {
		if i.Flags&net.FlagLoopback == 0 && i.Flags&net.FlagUp != 0 {
			return i.Name
		}
	}
	return ""
}

// receive records the nonces that arrive from peers.
func (p *prober) receive() {
	buffer := make([]byte, 64)
	for {
		n, from, err := p.udp.ReadFromUDPAddrPort(buffer)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil || n != len(probePrefix)+8 || string(buffer[:len(probePrefix)]) != probePrefix {
			continue
		}
		nonce := binary.BigEndian.Uint64(buffer[len(probePrefix):])
		p.mu.Lock()
		name, known := p.peers[from.Addr().Unmap().WithZone("")]
		if known && !slices.Contains(p.nonces[name], nonce) {
			nonces := append(p.nonces[name], nonce)
			p.nonces[name] = nonces[max(0, len(nonces)-noncesKept):]
		}
		p.mu.Unlock()
	}
}

// probed returns the peers from which the nonce arrived.
func (p *prober) probed(nonce uint64) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	peers := []string{}
	for name, nonces := range p.nonces {
		if slices.Contains(nonces, nonce) {
			peers = append(peers, name)
		}
	}
	slices.Sort(peers)
	return peers
}
