package nemesis_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestAFaultThatDestroysDataFinishesAfterTheLoadHasEnded(t *testing.T) {
	for _, fault := range []harness.Fault{nemesis.Unplug("n1"), nemesis.Wipe("n1")} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(3)
			c.node("n1").slow = 2 * time.Second
			ctx, endLoad := context.WithCancel(t.Context())
			time.AfterFunc(time.Second, endLoad)

			injection, err := fault.Inject(ctx, c, seeded(1))
			if err != nil || c.node("n1").wipes != 1 {
				t.Fatalf("%s did not finish: %v", fault.Name(), err)
			}
			mustHeal(t, injection)
		})
	}
}

func TestAPowerLossDiscardsNothingOnlyIfEveryNodeSaysSo(t *testing.T) {
	for synced, want := range map[int]bool{0: false, 2: false, 3: true} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(3)
			for _, n := range c.nodes[:synced] {
				n.(*node).isSynced = true
			}
			injection := strike(t, nemesis.Unplug(nemesis.AllNodes), c, 1)
			mustHeal(t, injection)
			if injection.Effects.DiscardedNothing != want {
				t.Errorf("with %d synced nodes, the effects are %+v", synced, injection.Effects)
			}
		})
	}
}

func TestAFrozenNodeTakesRequestsBeforeItLosesPower(t *testing.T) {
	fault, err := nemesis.Parse(nemesis.All(), "unplug:n1:frozen")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(3)
		n := c.node("n1")
		during := make(chan harness.RunState, 1)
		time.AfterFunc(time.Second, func() { during <- n.state })

		injection := strike(t, fault, c, 1)
		if state := <-during; state != harness.Paused || n.state != harness.Dead || n.wipes != 1 {
			t.Errorf("the node was %v, and is now %+v", state, n)
		}
		mustHeal(t, injection)
	})
}
