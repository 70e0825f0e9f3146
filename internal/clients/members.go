package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// memberPlaceholder stands for the node that joins or leaves, in the plan's "add_member" and "remove_member".
const memberPlaceholder = "{member}"

// readMembership checks those two keys.
func (cl *Clients) readMembership() error {
	add, remove := cl.plan.AddMember, cl.plan.RemoveMember
	if (add == "") != (remove == "") {
		return advice.Refuse(`"add_member" and "remove_member" work only together`).Try("add the other key")
	}
	if add == "" {
		return nil
	}
	for _, key := range [][2]string{{"add_member", add}, {"remove_member", remove}} {
		q, err := cl.parseCommand(key[0], strings.ReplaceAll(key[1], memberPlaceholder, cl.config.First.Name))
		if err != nil {
			return err
		}
		cl.actions = append(cl.actions, q)
	}
	return nil
}

// AddMembership lets the nodes of a Spec leave and join, if the plan says how.
func (cl *Clients) AddMembership(spec *nodes.Spec, run Shell) {
	if cl.plan.AddMember == "" {
		return
	}
	spec.Listed = nil // only the commands' success shows who is a member
	spec.Add = func(ctx context.Context, c *nodes.Cluster, node string) error {
		return cl.changeMembers(ctx, c, "add_member", cl.plan.AddMember, node, run)
	}
	spec.Remove = func(ctx context.Context, c *nodes.Cluster, node string) error {
		return cl.changeMembers(ctx, c, "remove_member", cl.plan.RemoveMember, node, run)
	}
}

// changeMembers gives a command to the other running nodes in turn, because only the leader may accept it.
func (cl *Clients) changeMembers(ctx context.Context, c *nodes.Cluster, key, text, node string, run Shell) error {
	const attemptTimeout, pause = 3 * time.Second, 100 * time.Millisecond
	q, err := cl.parseCommand(key, strings.ReplaceAll(text, memberPlaceholder, node))
	if err != nil {
		return err
	}

	var failed error
	for {
		for _, n := range c.Members() {
			if now, err := n.ProcessState(ctx); err != nil || now.State != harness.Running || n.Name() == node {
				continue
			}
			attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
			_, err := cl.ask(attempt, n, q, run)
			cancel()
			if err == nil {
				return nil
			}
			if ctx.Err() == nil { // an attempt that was cut short says less than an earlier one
				failed = fmt.Errorf("%q failed on %s: %w", key, n.Name(), cl.Secrets.Error(err))
			}
		}
		if !harness.Wait(ctx, pause) {
			return cmp.Or(failed, errors.New("no other node was running"))
		}
	}
}
