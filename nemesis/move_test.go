package nemesis_test

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

func (n *node) Mover() (harness.NodeMover, error) { return n, n.narrow }

func (n *node) Depart(context.Context) error {
	n.isAway = true
	if n.stranded == nil && !n.isAnchored {
		n.moves++
	}
	return n.stranded
}

func (n *node) Arrive(context.Context) error {
	n.isAway = false
	return nil
}

func (n *node) Address(context.Context) (netip.Addr, error) {
	return netip.AddrFrom4([4]byte{10, 0, 0, byte(1 + n.moves)}), nil
}

func TestAMoveTakesEffectOnlyIfEveryAddressHasChanged(t *testing.T) {
	for isAnchored, want := range map[bool]string{false: "from 10.0.0.1 to 10.0.0.2 on n2", true: "n2 still had the address 10.0.0.1"} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(3)
			c.node("n2").isAnchored = isAnchored
			injection := strike(t, nemesis.Move(nemesis.AllNodes), c, 1)
			if n := c.node("n1"); n.state != harness.Dead || !n.isAway {
				t.Errorf("during the fault, the node is %+v", n)
			}

			mustHeal(t, injection)
			if e := proof(t, injection.EvidenceAfterHeal); e.TookEffect == isAnchored || !strings.Contains(e.Text, want) {
				t.Errorf("got %+v, want %q", e, want)
			}
		})
	}
}

func TestAMoveThatFailsHalfwayIsUndone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(3)
		before := c.state()
		c.node("n2").stranded = errors.New("no agent")
		_, err := nemesis.Move(nemesis.AllNodes).Inject(t.Context(), c, seeded(1))
		if !errors.Is(err, c.node("n2").stranded) || c.state() != before {
			t.Errorf("got the error %v and the state %s, want %s", err, c.state(), before)
		}
	})
}

func TestAMoveSaysWhyANodeMustKeepItsAddress(t *testing.T) {
	c := newCluster(3)
	c.node("n2").narrow = errors.New("its address is fixed")
	if err := nemesis.Move(nemesis.One).Supports(c); err == nil || !strings.Contains(err.Error(), "n2: its address is fixed") {
		t.Errorf("got %v", err)
	}
}
