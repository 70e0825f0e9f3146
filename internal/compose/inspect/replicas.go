package inspect

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// source returns the host from which a server says that it replicates, or "".
func (s *server) source() string {
	if s.facts == nil {
		return ""
	}
	return s.facts.Source
}

// follows reports whether a server is a replica of another.
func (in *inspection) follows(replica, primary *server) bool {
	return replica.source() != "" && in.nodeNamed(replica.source()) == primary.Node
}

// withoutHelpers returns the replicated servers of a datastore, if the others only serve those, as the monitor of pg_auto_failover does.
// A server that is named like the replicated ones stays, because it may be a replica that has failed to join.
func (in *inspection) withoutHelpers(all group) group {
	replicated := group(filter(all, func(s *server) bool {
		return slices.ContainsFunc(all, func(other *server) bool { return in.follows(s, other) || in.follows(other, s) })
	}))
	for _, s := range all {
		isSibling := slices.ContainsFunc(replicated, func(member *server) bool { return member.stem() == s.stem() })
		isHelper := replicated.uses(group{s}) && !isSibling && !s.needsQuorum()
		if !isHelper && !slices.Contains(replicated, s) {
			return all
		}
	}
	return replicated
}

// checkSources returns an error if a server replicates from a name that nothing in the project has, because it would wait forever.
func (in *inspection) checkSources(ctx context.Context, connect []*server) error {
	for _, s := range connect {
		if host := s.source(); host != "" && !in.mayResolve(s, host) {
			err := fmt.Errorf("%s replicates from %q, but no service of the project has that name", s.Node, host)
			return advice.Error{Err: s.node.Explain(ctx, err)}.
				Tryf("correct the name, or leave the replica out with %s", remedy.Set("omit", s.Service))
		}
	}
	return nil
}

func (in *inspection) mayResolve(s *server, host string) bool {
	if _, err := netip.ParseAddr(host); err == nil {
		return true
	}
	canonical := strings.ToLower(strings.TrimSuffix(host, "."))
	isExtra := slices.ContainsFunc(s.ExtraHosts, func(entry string) bool { return strings.HasPrefix(entry, host+":") })
	isConnected := len(s.contacted) > 0 // its entrypoint may have added the name to /etc/hosts
	return in.nodeNamed(host) != "" || in.nodeNamed(canonical) != "" || canonical == "localhost" || isExtra || isConnected
}
