package program

import (
	"context"
	"fmt"
	"net"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compose/detect"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Earlier releases translated each service of a Compose file into a role, and gave clients to only one. Such a plan tests one member of a
// cluster, so it would pass with stale replicas, or with servers that are no cluster at all.

// mayBeTwin reports whether a role without clients looks like another member of the cluster that the speaking role belongs to.
func (s *roleSet) mayBeTwin(r role) bool {
	speaker := s.speaker
	if r.program == nil || r.ServesClients || r.plan.Image == "" || !speaker.isImage() {
		return false
	}
	// One image may hold several applications that speak HTTP.
	isDatastore := speaker.clients.Protocol().Family != nil
	return project.Stem(r.Name) == project.Stem(speaker.role.Name) || isDatastore && r.plan.Image == speaker.plan.Image
}

// reportTwins reports the roles that look like the speaking one and respond to its protocol, but have no clients.
func (s *roleSet) reportTwins(ctx context.Context, cluster harness.Cluster, report func(harness.Event)) {
	var twins []string
	for _, r := range s.roles {
		if !s.mayBeTwin(r) {
			continue
		}
		at := slices.IndexFunc(cluster.Nodes(), func(n harness.Node) bool { return n.Name() == r.Nodes[0] })
		if s.respondsLikeSpeaker(ctx, nodeOf(cluster.Nodes()[at]), r.plan.Port) {
			twins = append(twins, r.Name)
		}
	}
	if len(twins) > 0 && report != nil {
		text := fmt.Sprintf("clients connect only to %s, although the same server also runs as %s", s.speaker.role.Name, prose.And(twins))
		report(harness.Event{Kind: harness.MembersUnused, Text: text})
	}
}

// respondsLikeSpeaker tries a role's own port, which may be 0, and that of the speaking role.
func (s *roleSet) respondsLikeSpeaker(ctx context.Context, n *nodes.Node, ownPort int) bool {
	seen, err := n.Observe(ctx)
	if err != nil {
		return true // the doubt stays
	}
	for _, port := range seen.Ports {
		if port != ownPort && port != s.speaker.clients.Access().Port {
			continue
		}
		if s.speaker.clients.TLS() != nil || len(s.speaker.plan.Client) > 0 { // capsize cannot tell more than that it listens
			return true
		}
		dial := func(ctx context.Context) (net.Conn, error) { return n.Tunnel(ctx, port) }
		spoken := detect.Protocol(ctx, dial, builtin.Protocols())
		if spoken == s.speaker.plan.Speaks || spoken == "" && port == s.speaker.clients.Access().Port {
			return true
		}
	}
	return len(seen.Ports) == 0 && ownPort == 0 && project.Stem(n.Role().Name) == project.Stem(s.speaker.role.Name) // it is still starting
}

// nodeOf returns a node of a cluster without what a simulation adds to it.
func nodeOf(n harness.Node) *nodes.Node {
	members := n.(interface{ Cluster() *nodes.Cluster }).Cluster().Members()
	return members[slices.IndexFunc(members, func(m *nodes.Node) bool { return m.Name() == n.Name() })]
}
