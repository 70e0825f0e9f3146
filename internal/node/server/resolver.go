package server

import (
	"net/netip"

	"github.com/capsize-dev/capsize/internal/node/resolver"
)

// Resolver is the address at which a fenced node gets "no such name" for every DNS query. Docker sends it those that it cannot answer from
// the cluster's own names. Without a response, each such lookup would take seconds, and MariaDB makes one for every connection.
var Resolver = netip.AddrFrom4([4]byte{127, 0, 0, 53})

// startResolver serves at [Resolver] for as long as the process runs.
func startResolver() error {
	return resolver.Start(Resolver, func() resolver.Zone { return resolver.Zone{} })
}
