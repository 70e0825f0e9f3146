package nemesis_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// TestAllAtOneMoment checks that nodes are killed and restarted concurrently: if each takes a second, all take a
// second.
func TestAllAtOneMoment(t *testing.T) {
	for _, f := range []harness.Fault{
		nemesis.Kill(nemesis.AllNodes), nemesis.Stop(nemesis.AllNodes), nemesis.Wipe(nemesis.AllNodes),
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(5)
			for _, n := range c.nodes {
				n.(*node).slow = time.Second
			}
			begin := time.Now()
			injection := strike(t, f, c, 1)
			if took := time.Since(begin); took != time.Second {
				t.Errorf("%s took %v", f.Name(), took)
			}
			mustHeal(t, injection)
			if took := time.Since(begin); took != 2*time.Second {
				t.Errorf("%s and its heal took %v", f.Name(), took)
			}
		})
	}
}

func TestStopSaysHowTheyEnded(t *testing.T) {
	c := newCluster(3)
	injection := strike(t, nemesis.Stop("n2"), c, 1)
	if e := proof(t, injection.Evidence); !e.TookEffect ||
		e.Text != `Node n2 (pid 101) was confirmed to be dead, with the exit status "exit code 0".` {
		t.Errorf("the evidence is %+v", e)
	}
	mustHeal(t, injection)
	if e := proof(t, injection.EvidenceAfterHeal); !e.TookEffect || c.node("n2").wipes > 0 {
		t.Errorf("after the heal %+v, and it was wiped %d times", e, c.node("n2").wipes)
	}
}

func TestWipeEmptiesTheDisksOfTheDead(t *testing.T) {
	c := newCluster(5)
	injection := strike(t, nemesis.Wipe(nemesis.Majority), c, 1)
	for _, n := range c.nodes {
		if want := slices.Contains(injection.Nodes, n.Name()); (n.(*node).wipes == 1) != want {
			t.Errorf("%v were hurt, and %s was wiped %d times", injection.Nodes, n.Name(), n.(*node).wipes)
		}
	}
	mustHeal(t, injection)
	cause := errors.New("read-only file system")
	c.node("n2").unwiped = cause
	_, err := nemesis.Wipe(nemesis.AllNodes).Inject(t.Context(), c, seeded(1))
	if !errors.Is(err, cause) || !strings.Contains(err.Error(), "erase the disk of n2") || len(c.in(harness.Running)) != 5 {
		t.Errorf("got %v, and %v run", err, c.in(harness.Running))
	}
}

func TestFill(t *testing.T) {
	c := newCluster(3)
	env := harness.Env{}
	f := nemesis.Fill("n1+n2")
	f.(harness.Preparer).Prepare(&env)
	if env.DiskLimit != nemesis.DiskLimit {
		t.Errorf("the disks are to hold %d bytes", env.DiskLimit)
	}
	env.DiskLimit = 7
	if f.(harness.Preparer).Prepare(&env); env.DiskLimit != 7 {
		t.Errorf("the limit that was given became %d", env.DiskLimit)
	}
	injection := strike(t, f, c, 1)
	want := "Free disk space on n1 went from 100 MB to 0 B. Free disk space on n2 went from 100 MB to 0 B. " +
		"The full disk refused 1 write on n1 and 1 write on n2."
	if e := proof(t, injection.Evidence); !e.TookEffect || e.Text != want {
		t.Errorf("the evidence is %+v", e)
	}
	more := strike(t, nemesis.Fill(nemesis.AllNodes), c, 1)
	if !slices.Equal(more.Nodes, []string{"n3"}) {
		t.Errorf("n1 and n2 are full, and it filled %v", more.Nodes)
	}
	if _, err := f.Inject(t.Context(), c, seeded(1)); !errors.Is(err, harness.ErrNoCandidate) {
		t.Errorf("all are full: %v", err)
	}
	c.node("n3").ignoresDisk = true
	if e := proof(t, more.Evidence); e.TookEffect {
		t.Errorf("n3 never noticed, yet %q", e.Text)
	}
	mustHeal(t, more)
	c.node("n1").free = disk // freed by something else
	if e := proof(t, injection.Evidence); e.TookEffect {
		t.Errorf("n1 has room, yet %q", e.Text)
	}
}

// TestExitedNodesAreRestarted checks that the heal restarts nodes that exited because of the fault, but not those that
// another fault has killed.
func TestExitedNodesAreRestarted(t *testing.T) {
	for _, f := range []harness.Fault{
		nemesis.Fill(nemesis.AllNodes), nemesis.Squeeze(nemesis.AllNodes, harness.Squeeze{Memory: 64_000_000}),
	} {
		c := newCluster(3)
		injection := strike(t, f, c, 1)
		c.talk()
		c.node("n1").crash("killed by the kernel: out of memory")
		c.node("n2").state, c.node("n2").pid = harness.Dead, 0
		if e := proof(t, injection.Evidence); !e.TookEffect ||
			!strings.Contains(e.Text, `exited with the status "killed by the kernel: out of memory".`) {
			t.Errorf("%s: %+v", f.Name(), e)
		}
		mustHeal(t, injection)
		if up := c.in(harness.Running); !slices.Equal(up, []string{"n1", "n3"}) {
			t.Errorf("%s: after the heal %v run, want n1 n3", f.Name(), up)
		}
	}
	c := newCluster(3)
	injection := strike(t, nemesis.Fill("n1"), c, 1)
	c.node("n1").crash("exit code 2")
	c.node("n1").stuck = errors.New("will not start")
	if err := injection.Heal(t.Context()); !errors.Is(err, c.node("n1").stuck) {
		t.Errorf("got %v", err)
	}
}

func TestSqueezeSaysWhatPressed(t *testing.T) {
	for _, test := range []struct {
		left  harness.Squeeze
		want  string
		works bool
	}{
		{harness.Squeeze{}, "Node n2 was CPU-throttled for a total of 100 ms in 1 scheduler period.", true},
		{harness.Squeeze{Memory: 64_000_000}, "Node n2 was using 64 MB of its 64 MB memory limit, and hit the limit at least once.", true},
		{harness.Squeeze{Memory: 75_000_000}, "Node n2 was using 70 MB of its 75 MB memory limit.", true},
		{harness.Squeeze{Memory: 900_000_000}, "Node n2 was using 70 MB of its 900 MB memory limit.", false},
		{harness.Squeeze{CPUs: 0.5, Memory: 900_000_000}, "Node n2 was CPU-throttled for a total of 100 ms in 1 scheduler period. " +
			"Node n2 was using 70 MB of its 900 MB memory limit.", true},
	} {
		c := newCluster(3)
		injection := strike(t, nemesis.Squeeze("n2", test.left), c, 1)
		if e := proof(t, injection.Evidence); e.TookEffect {
			t.Errorf("%+v: nobody worked, yet %q", test.left, e.Text)
		}
		c.talk()
		if e := proof(t, injection.Evidence); e.Text != test.want || e.TookEffect != test.works {
			t.Errorf("%+v: got %+v, want %q", test.left, e, test.want)
		}
	}
}

func TestLeave(t *testing.T) {
	c := newCluster(5)
	injection := strike(t, nemesis.Leave(nemesis.Minority), c, 1)
	if len(c.members)+len(injection.Nodes) != 5 || slices.Contains(c.members, injection.Nodes[0]) {
		t.Errorf("%v left, and the members are %v", injection.Nodes, c.members)
	}
	mustHeal(t, injection)
	if e := proof(t, injection.EvidenceAfterHeal); !e.TookEffect || e.Text != "After the heal, the cluster consisted of n1, n2, n3, n4 and n5." {
		t.Errorf("after the heal %+v", e)
	}
	c.members = c.members[1:]
	if e := proof(t, injection.EvidenceAfterHeal); slices.Contains(injection.Nodes, "n1") == e.TookEffect {
		t.Errorf("n1 is missing, %v had left, and %+v", injection.Nodes, e)
	}
}

func TestLeaveLeavesAMajority(t *testing.T) {
	for _, test := range []struct{ size, dead, most int }{
		{5, 0, 4}, {5, 1, 2}, {5, 2, 0}, {3, 0, 2}, {3, 1, 0}, {2, 0, 1}, {4, 1, 1},
	} {
		c := newCluster(test.size)
		for i := range test.dead {
			c.node(fmt.Sprintf("n%d", i+1)).state = harness.Dead
		}
		injection, err := nemesis.Leave(nemesis.AllNodes).Inject(t.Context(), c, seeded(1))
		if len(injection.Nodes) != test.most || errors.Is(err, harness.ErrNoCandidate) != (test.most == 0) {
			t.Errorf("of %d with %d dead %v left (%v), want %d", test.size, test.dead, injection.Nodes, err, test.most)
		}
	}
}

func TestARemovalThatTimesOutIsLeftToTheHeal(t *testing.T) {
	c := newCluster(5)
	c.keeps = "n2"
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	injection, err := nemesis.Leave("n2").Inject(ctx, c, seeded(1))
	if err != nil || !strings.Contains(injection.Detail, "the removal of n2 was not confirmed") || proof(t, injection.Evidence).TookEffect {
		t.Fatalf("Inject returned %+v and %v", injection, err)
	}
	mustHeal(t, injection)
	if state := c.node("n2").state; state != harness.Running {
		t.Errorf("after the heal, n2 is %s", state)
	}
}

func TestLeaveIsUndoneMidWay(t *testing.T) {
	for _, keeps := range []string{"n1", "n2", "n3"} {
		c := newCluster(4)
		before := c.state()
		c.keeps = keeps
		_, err := nemesis.Leave("n1+n2+n3").Inject(t.Context(), c, seeded(1))
		if err == nil || !strings.Contains(err.Error(), keeps) || c.state() != before {
			t.Errorf("%s cannot leave: %v, and left is %s", keeps, err, c.state())
		}
	}
	c := newCluster(4)
	injection := strike(t, nemesis.Leave("n1+n3"), c, 1)
	c.node("n1").stuck = errors.New("no quorum")
	if err := injection.Heal(t.Context()); !errors.Is(err, c.node("n1").stuck) || c.node("n3").state != harness.Running {
		t.Errorf("got %v, and left is %s", err, c.state())
	}
}

func TestLeaderOrOne(t *testing.T) {
	c := newCluster(5)
	c.leaders = []string{"n4"}
	for seed := range uint64(5) {
		if injection := strike(t, nemesis.Kill(nemesis.LeaderOrOne), c, seed); !slices.Equal(injection.Nodes, []string{"n4"}) {
			t.Errorf("n4 leads, and %v was killed", injection.Nodes)
		} else {
			mustHeal(t, injection)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		electing := newCluster(5)
		electing.leaders = nil
		if injection := strike(t, nemesis.Kill(nemesis.LeaderOrOne), electing, 1); len(injection.Nodes) != 1 {
			t.Errorf("during an election, %v were killed", injection.Nodes)
		}
	})
	leaderless := struct {
		harness.Cluster
		harness.Network
	}{c, c}
	cut := nemesis.Partition(nemesis.LeaderOrOne)
	if err := cut.Supports(leaderless); err != nil {
		t.Error(err)
	}
	injection, err := cut.Inject(t.Context(), leaderless, seeded(1))
	if err != nil || len(injection.Nodes) != 1 {
		t.Errorf("without a leader, %v were cut off: %v", injection.Nodes, err)
	}
}
