// Package resolver is a DNS server for the names in a hosts file. Outside containers it takes the place of Docker's, which proxies such as
// nginx and HAProxy query directly. It never forwards a query. If nodes move, the package also updates hosts files, and corrects the
// responses of Docker's server.
//
// This package is compiled into cmd/capsize-node.
package resolver

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/net/dns/dnsmessage"
)

// Docker is the address at which Docker serves DNS inside a container.
var Docker = netip.AddrFrom4([4]byte{127, 0, 0, 11})

// Config returns the /etc/resolv.conf of such a container. The options come last, so that they override Docker's.
func Config(options []string) string {
	return "nameserver " + Docker.String() + "\noptions " + strings.Join(append([]string{"ndots:0"}, options...), " ") + "\n"
}

// Port is the UDP port of DNS.
const Port = 53

// HostsFile has the names that a node can resolve.
const HostsFile = "/etc/hosts"

// ZoneFile has the format of a hosts file, but only the DNS server reads it. It exists in a project whose nodes may move. As in Docker,
// the other nodes are then missing from HostsFile, which some resolvers read only once.
const ZoneFile = "/etc/hosts.dns"

const (
	dockerTTLSeconds = 600
	// shortTTLSeconds replaces Docker's TTL if nodes may move. A cache that honours it expires well within the time for recovery.
	shortTTLSeconds = 5
)

// Zone is what the server knows. The zero value has no names.
type Zone struct {
	hosts []byte
	ttl   uint32
}

// ReadZone returns the zone of a node, whose files read returns by their paths.
func ReadZone(read func(name string) ([]byte, error)) Zone {
	if zone, err := read(ZoneFile); err == nil {
		return Zone{zone, shortTTLSeconds}
	}
	hosts, _ := read(HostsFile) // without it, no name exists
	return Zone{hosts, dockerTTLSeconds}
}

// Start serves at an address for as long as the process runs. It calls zone for each query.
func Start(at netip.Addr, zone func() Zone) error {
	conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(at, Port)))
	if err != nil {
		return err
	}
	go func() {
		query := make([]byte, 4096)
		for {
			n, from, err := conn.ReadFromUDP(query)
			if err != nil {
				return
			}
			if response, err := zone().Respond(query[:n]); err == nil {
				_, _ = conn.WriteToUDP(response, from) // a lost response only delays the lookup
			}
		}
	}()
	return nil
}

// Respond returns the response to a query, or an error if the query is malformed.
func (z Zone) Respond(query []byte) ([]byte, error) {
	var parser dnsmessage.Parser
	header, err := parser.Start(query)
	if err != nil {
		return nil, err
	}
	question, err := parser.Question()
	if err != nil {
		return nil, err
	}

	response := dnsmessage.Message{
		Header:    dnsmessage.Header{ID: header.ID, Response: true, RecursionDesired: header.RecursionDesired, RecursionAvailable: true},
		Questions: []dnsmessage.Question{question},
	}

	// A name that lacks only the requested type is no error. nginx would otherwise discard the addresses of the other type.
	records := recordsOf(string(z.hosts), strings.TrimSuffix(question.Name.String(), "."))
	if len(records) == 0 {
		response.RCode = dnsmessage.RCodeNameError
	}
	for _, body := range records[question.Type] {
		about := dnsmessage.ResourceHeader{Name: question.Name, Class: dnsmessage.ClassINET, TTL: z.ttl}
		response.Answers = append(response.Answers, dnsmessage.Resource{Header: about, Body: body})
	}
	return response.Pack()
}

// recordsOf returns all records of a name, in the order of the file.
func recordsOf(hosts, name string) map[dnsmessage.Type][]dnsmessage.ResourceBody {
	records := map[dnsmessage.Type][]dnsmessage.ResourceBody{}
	add := func(kind dnsmessage.Type, body dnsmessage.ResourceBody) { records[kind] = append(records[kind], body) }
	isWanted := func(other string) bool { return strings.EqualFold(name, other) }

	for line := range strings.Lines(hosts) {
		line, _, _ = strings.Cut(line, "#")
		fields := strings.Fields(line)
		if len(fields) < 2 {
			continue
		}

		address, _ := netip.ParseAddr(fields[0]) // an invalid one has neither version
		hasName := slices.ContainsFunc(fields[1:], isWanted)
		switch {
		case address.Is4() && hasName:
			add(dnsmessage.TypeA, &dnsmessage.AResource{A: address.As4()})
		case address.Is6() && hasName:
			add(dnsmessage.TypeAAAA, &dnsmessage.AAAAResource{AAAA: address.As16()})
		case address.Is4() && len(records) == 0 && isWanted(reverseName(address.As4())):
			if first, err := dnsmessage.NewName(fields[1] + "."); err == nil {
				add(dnsmessage.TypePTR, &dnsmessage.PTRResource{PTR: first})
			}
		}
	}
	return records
}

func reverseName(ip [4]byte) string {
	return fmt.Sprintf("%d.%d.%d.%d.in-addr.arpa", ip[3], ip[2], ip[1], ip[0])
}
