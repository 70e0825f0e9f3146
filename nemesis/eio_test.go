package nemesis_test

import (
	"testing"
	"testing/synctest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestEIORestartsOnlyANodeThatGotAnError(t *testing.T) {
	for _, usesDisk := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(3)
			n := c.nodes[0].(*node)
			pid := n.pid
			injection := strike(t, nemesis.EIO("n1", harness.DiskWrite), c, 1)
			if usesDisk {
				c.talk()
			}
			mustHeal(t, injection)

			if hasRestarted := n.pid != pid; hasRestarted != usesDisk || n.state != harness.Running {
				t.Errorf("after %d errors, the node is %s, and has restarted: %t", n.ioErrors, n.state, hasRestarted)
			}
		})
	}
}

// A vendor that excludes power loss acknowledges unsynced writes. That excuses their loss by a failed fsync, but no other I/O error.
func TestOnlyAFailedFsyncLosesUnsyncedWrites(t *testing.T) {
	for _, op := range []harness.DiskOperation{harness.DiskRead, harness.DiskWrite, harness.DiskSync} {
		synctest.Test(t, func(t *testing.T) {
			injection := strike(t, nemesis.EIO(nemesis.One, op), newCluster(3), 1)
			mustHeal(t, injection)
			if want := (history.Effects{FailsDisks: true, LosesUnsynced: op == harness.DiskSync}); injection.Effects != want || want.LosesPower() {
				t.Errorf("%s has the effects %+v", op, injection.Effects)
			}
		})
	}
}
