package nemesis_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/nemesis"
)

func (c *cluster) CanDisconnect() error { return c.strict }

// Disconnect ends one connection in each way of the plan if the nodes talk meanwhile.
func (c *cluster) Disconnect(_ context.Context, node string, plan disconnect.Plan) (func(context.Context) (disconnect.Counts, error), error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failure != nil {
		return nil, c.failure
	}
	if c.disconnected[node] {
		return nil, disconnect.ErrBusy
	}
	c.disconnected[node] = true
	talks := c.talks

	return func(context.Context) (disconnect.Counts, error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.disconnected, node)
		counts := disconnect.Counts{}
		if c.talks > talks && !c.leaky {
			for _, ending := range plan.Endings {
				counts[ending]++
			}
		}
		return counts, c.failure
	}, nil
}

func TestADisconnectCountsEachEnding(t *testing.T) {
	for name, want := range map[string]string{
		"disconnect:n1+n2":    "reset 2 connections in place of a response, and closed 2 connections",
		"disconnect:n1:reset": "reset 1 connection in place of a response, and closed no",
		"disconnect:n1:close": "and closed 1 connection in the middle",
	} {
		fault, err := nemesis.Parse(nemesis.All(), name)
		if err != nil {
			t.Fatal(err)
		}
		c := newCluster(3)
		injection := strike(t, fault, c, 1)
		c.talk()
		mustHeal(t, injection)
		if e := proof(t, injection.EvidenceAfterHeal); !strings.Contains(e.Text, want) {
			t.Errorf("%s: got %q, want %q", name, e.Text, want)
		}
	}
}

func TestADisconnectThatMeetsAnotherIsSkippedAndUndone(t *testing.T) {
	c := newCluster(3)
	first := strike(t, nemesis.Disconnect("n2"), c, 1)
	before := c.state()
	_, err := nemesis.Disconnect(nemesis.AllNodes).Inject(t.Context(), c, seeded(1))
	if !errors.Is(err, harness.ErrNoCandidate) || c.state() != before {
		t.Errorf("got the error %v and the state %s, want %s", err, c.state(), before)
	}
	mustHeal(t, first)
}
