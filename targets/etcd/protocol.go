package etcd

import (
	"context"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Protocol is how to talk to any server that speaks the protocol of etcd. A login without a user is that of root.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "etcd", Port: clientPort, Client: (*Client)(nil), Family: family(), Spec: protocolSpec}
}

func protocolSpec(a nodes.Access) nodes.Spec {
	s := &server{user: a.User, password: a.Password}
	admin := s.adminCommands()
	if a.Password != "" { // churn uses the HTTP gateway without a token, and changes the users
		admin = slices.DeleteFunc(admin, func(c nodes.AdminCommand) bool { return c.Name == "churn" })
	}

	return nodes.Spec{
		Ready: s.ready, Leader: s.leader, LeaderOptional: true, Current: s.caughtUp, Clock: clock, Admin: admin,
		Dial: func(_ context.Context, n *nodes.Node) (harness.Client, error) {
			c, err := s.client(n)
			if err == nil && a.Prefix != "" {
				c.usePrefix(a.Prefix)
			}
			return c, err
		},
		Version: func(ctx context.Context, n *nodes.Node) (string, string, error) {
			name, number, _ := s.version(ctx, n) // others than etcd may lack the request
			return name, number, nil
		},
	}
}

// caughtUp returns nil if each node has the revisions that the other members of its cluster had at the time of the call. Unlike
// [server.current], it allows other applications to write meanwhile, and needs no request that an imitation of etcd may lack.
func (s *server) caughtUp(ctx context.Context, c *nodes.Cluster) error {
	before, err := s.headers(ctx, c)
	if err != nil {
		return err
	}
	now, err := s.headers(ctx, c)
	if err != nil {
		return err
	}

	members := c.Members()
	for i, here := range now {
		if ahead := slices.IndexFunc(before, func(other *pb.ResponseHeader) bool { return isBehind(here, other) }); ahead >= 0 {
			return fmt.Errorf("the nodes have not converged: %s is at revision %d, but %s is at revision %d",
				members[i].Name(), here.GetRevision(), members[ahead].Name(), before[ahead].GetRevision())
		}
	}
	return nil
}

// headers returns the header of a read from each member.
func (s *server) headers(ctx context.Context, c *nodes.Cluster) ([]*pb.ResponseHeader, error) {
	members := c.Members()
	all := make([]*pb.ResponseHeader, len(members))
	return all, harness.AtOnce(len(members), func(i int) (err error) {
		if all[i], err = s.headerOf(ctx, members[i]); err != nil {
			return fmt.Errorf("%s: %w", members[i].Name(), err)
		}
		return nil
	})
}

// isBehind reports whether a member lacks revisions of another member of its cluster. Two servers with the same IDs are not members of
// one cluster: they are unrelated and configured alike, or report no IDs.
func isBehind(here, other *pb.ResponseHeader) bool {
	arePeers := here.GetClusterId() == other.GetClusterId() && here.GetMemberId() != other.GetMemberId()
	return arePeers && here.GetRevision() < other.GetRevision()
}
