package inspect

import (
	"slices"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// isApplicationChoice is [Layout.IsApplication] for a choice, or true if the plan has named calls.
func (in *inspection) isApplicationChoice(c choice) bool {
	return in.HasRequests || !in.isDatastoreProtocol(c.protocol) && in.layoutOf(c).IsApplication(in.Plan)
}

func (in *inspection) isDatastoreProtocol(name string) bool {
	return slices.ContainsFunc(in.Datastores, func(p nodes.Protocol) bool { return p.Name == name })
}

func (in *inspection) layoutOf(c choice) Layout {
	choices := in.Choices
	choices.Connect = namesOf(c.connect)
	choices.Members = namesOf(c.members)
	return choices.Layout(in.Datastores)
}

// asApplication makes every service that keeps running a member, unless the plan names the members.
func (in *inspection) asApplication(c choice) choice {
	c.isApplication = true
	if len(in.Choices.Members) == 0 {
		c.members = in.where(func(s *server) bool {
			return slices.Contains(c.members, s) || !s.seen.HasExited && !in.isIgnored(s) && !isIdle(s.Container)
		})
	}
	return c
}

// listenersOf returns where the members of an application serve each other, or where the shards of a datastore serve. What the plan says is kept.
func (in *inspection) listenersOf(c choice) []Listener {
	listeners := slices.Clone(in.Choices.Listeners)
	for _, s := range filter(c.members, func(s *server) bool { return c.isApplication || s.isBackend() }) {
		found := Listener{Node: s.Node, Port: s.lastingPort()}
		if found.Port == 0 || slices.Contains(c.connect, s) || in.Choices.ListenerOf(s.Node).Port != 0 {
			continue
		}
		if in.hasLeader(s, c.members) {
			found.Protocol = s.datastore.Name
		}
		listeners = append(listeners, found)
	}
	return listeners
}

// lastingPort returns a port that the server will open at every start, or 0.
func (s *server) lastingPort() int {
	const firstEphemeralPort = 32768
	if s.datastore != nil {
		return s.port
	}
	if port := likeliestPort(s); port < firstEphemeralPort || slices.Contains(declaredPorts(s.Container), port) {
		return port
	}
	return 0
}

// ReportsLeader reports whether the servers of a datastore can name their leader without any data of capsize's. In NATS, for example,
// each stream has its own.
func ReportsLeader(p nodes.Protocol) bool {
	spec := p.Spec(nodes.Access{Port: p.Port})
	return spec.Leader != nil && (spec.Form == nil || spec.Routed != 0)
}

// hasLeader reports whether a server belongs to a replicated datastore that a run can ask for its leader.
func (in *inspection) hasLeader(s *server, members []*server) bool {
	peers := in.peersOf(s, members)
	if len(peers) == 0 || !ReportsLeader(*s.datastore) {
		return false
	}
	if s.login != LoginOf(in.project, s.datastore.Family, namesOf(append(peers, s))) || len(s.secured) > 0 {
		return false
	}

	// Every SQL server of a cluster without replicas names itself.
	spec := s.datastore.Spec(nodes.Access{Port: s.port})
	needsReplicas := spec.Routed != 0 && spec.LeaderOptional && spec.Leaders == nil
	return !needsReplicas || slices.ContainsFunc(peers, func(peer *server) bool { return in.follows(s, peer) || in.follows(peer, s) })
}

// peersOf returns the servers with which a datastore's server replicates.
func (in *inspection) peersOf(s *server, members []*server) []*server {
	holdsData := func(s *server) bool { return s.facts != nil && !s.isMonitor() }
	reaches := func(from, to *server) bool { return in.follows(from, to) || slices.Contains(from.contacted, to.Node) }
	return filter(members, func(other *server) bool {
		isSameProduct := holdsData(s) && holdsData(other) && other.datastore.Name == s.datastore.Name
		return other != s && isSameProduct && (reaches(s, other) || reaches(other, s))
	})
}

// canFailOver reports whether a datastore's server is a monitor, or has others that could take over.
func (in *inspection) canFailOver(s *server, members []*server) bool {
	isSibling := func(other *server) bool { return other != s && areAlike(s.Container, other.Container) }
	return s.isMonitor() || len(in.peersOf(s, members)) > 0 || slices.ContainsFunc(members, isSibling)
}
