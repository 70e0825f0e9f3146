package etcd

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// remove removes a node from the membership, by a request to another node.
func remove(ctx context.Context, c *nodes.Cluster, node string) error {
	return onOther(ctx, c, node, func(ctx context.Context, etcd *clientv3.Client) error {
		members, err := etcd.MemberList(ctx)
		if err != nil {
			return err
		}
		for _, m := range members.Members {
			if nameOf(m) != node {
				continue
			}
			if _, err := etcd.MemberRemove(ctx, m.ID); !errors.Is(err, rpctypes.ErrMemberNotFound) {
				return err
			}
		}
		return nil
	})
}

// add adds a node to the membership. It retries, because etcd refuses for five seconds after a member was lost or
// joined.
func add(ctx context.Context, c *nodes.Cluster, node string) error {
	err := onOther(ctx, c, node, func(ctx context.Context, etcd *clientv3.Client) error {
		// An attempt that timed out may have succeeded. etcd would then reject this one for lack of a quorum, not as a duplicate.
		members, err := etcd.MemberList(ctx)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(members.Members, func(m *pb.Member) bool { return nameOf(m) == node }) {
			return nil
		}

		request := etcd.MemberAdd
		if joinsAsLearner(c, node) {
			request = etcd.MemberAddAsLearner
		}
		_, err = request(ctx, []string{peerURL(node)})
		if errors.Is(err, rpctypes.ErrPeerURLExist) {
			return nil
		}
		return err
	})
	if err != nil {
		return err
	}

	// A new member exits if the peer that it asks has not applied the change yet. A linearizable read waits until a peer has, and a
	// peer that does not respond here is unlikely to respond to the new member.
	others := c.Members()
	return harness.AtOnce(len(others), func(i int) error {
		if others[i].Name() != node {
			_ = new(server).ready(ctx, others[i])
		}
		return nil
	})
}

// joinsSetting is the tuning parameter with which a new member is a learner at first.
const joinsSetting = "joins"

func joinsAsLearner(c *nodes.Cluster, node string) bool {
	return c.Node(node).Member().Tuning[joinsSetting] != ""
}

// promote makes a learner a voter. It retries, because etcd refuses until the learner has caught up.
func promote(ctx context.Context, c *nodes.Cluster, node string) error {
	if !joinsAsLearner(c, node) {
		return nil
	}
	return onOther(ctx, c, node, func(ctx context.Context, etcd *clientv3.Client) error {
		members, err := etcd.MemberList(ctx)
		if err != nil {
			return err
		}
		for _, m := range members.Members {
			if nameOf(m) == node && m.IsLearner { // an attempt that timed out may have succeeded
				_, err = etcd.MemberPromote(ctx, m.ID)
			}
		}
		return err
	})
}

func listed(ctx context.Context, c *nodes.Cluster) (names []string, err error) {
	err = onOther(ctx, c, "", func(ctx context.Context, etcd *clientv3.Client) error {
		members, err := etcd.MemberList(ctx)
		if err != nil {
			return err
		}
		names = nil
		for _, m := range members.Members {
			names = append(names, nameOf(m))
		}
		return nil
	})
	return names, err
}

// onOther sends a request to each node except one in turn, until one succeeds or ctx ends. The request may be
// executed twice.
func onOther(ctx context.Context, c *nodes.Cluster, but string,
	question func(context.Context, *clientv3.Client) error) error {
	const pause = 200 * time.Millisecond
	for {
		var errs []error
		for _, n := range c.Members() {
			if n.Name() == but {
				continue
			}
			err := new(server).ask(ctx, n, question)
			if err == nil {
				return nil
			}
			errs = append(errs, fmt.Errorf("%s: %w", n.Name(), err))
		}
		if !harness.Wait(ctx, pause) {
			return errors.Join(append(errs, ctx.Err())...)
		}
	}
}

// nameOf returns the name of a member. It uses the URL, because etcd knows the name only after the member has
// started.
func nameOf(m *pb.Member) string {
	for _, text := range m.PeerURLs {
		if u, err := url.Parse(text); err == nil {
			return u.Hostname()
		}
	}
	return m.Name
}
