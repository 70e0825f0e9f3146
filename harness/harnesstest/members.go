package harnesstest

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

const (
	memberLeaves  rule = "RemoveMember must remove a node from the membership and stop it, and the other nodes must keep serving"
	memberReturns rule = "AddMember must add a removed node back, and must have no effect on a running member"
)

// testMembers removes one node from the cluster and adds it again.
func (k *targetKit) testMembers() {
	k.t.Helper()
	members, ok := k.cluster.(harness.Members)
	if !ok || len(k.nodes) < 2 {
		k.skipped("Members")
		return
	}
	rest, gone := k.nodes[:len(k.nodes)-1], k.nodes[len(k.nodes)-1]
	counts := func(r rule, want bool) {
		err := k.do(func(ctx context.Context) error {
			now, err := members.Members(ctx)
			if err == nil && slices.Contains(now, gone.Name()) != want {
				r.broken(k.t, "unexpected members %v", now)
			}
			return err
		})
		if err != nil {
			r.broken(k.t, "list the members: %v", err)
		}
	}
	counts(memberLeaves, true)
	k.must(memberLeaves, func(ctx context.Context) error { return members.RemoveMember(ctx, gone.Name()) }, "remove %s", gone.Name())
	counts(memberLeaves, false)
	if v := k.processState(gone); v.State != "" && v.State != harness.Dead {
		memberLeaves.broken(k.t, "%s was removed but is still %s", gone.Name(), v.State)
	}
	if err := k.awaitWorking(rest); err != nil {
		memberLeaves.broken(k.t, "%s was removed: %v", gone.Name(), err)
	}
	for range 2 {
		k.must(memberReturns, func(ctx context.Context) error { return members.AddMember(ctx, gone.Name()) }, "add %s", gone.Name())
	}
	counts(memberReturns, true)
	k.mustWork(memberReturns, k.nodes, "%s was removed and added again", gone.Name())
}
