package nemesis_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestSupportsSaysWhy(t *testing.T) {
	poor := bare{[]harness.Node{bareNode("a"), killableNode{"b", nil}}}
	for _, f := range everyFault(t) {
		if err := f.Supports(newCluster(5)); err != nil {
			t.Errorf("%s on a cluster with every power: %v", f.Name(), err)
		}
		if err := f.Supports(poor); err == nil || !strings.Contains(err.Error(), f.Name()) {
			t.Errorf("%s on a cluster without power: %v", f.Name(), err)
		} else if strings.Contains(err.Error(), "harness.") || strings.HasSuffix(err.Error(), ": ") {
			t.Errorf("%s is refused with a Go name or without a reason: %v", f.Name(), err)
		}
		full := newCluster(5)
		if err := nemesis.CheckPrototype(f, harness.Prototype{Cluster: full, Node: full.Nodes()[0]}); err != nil {
			t.Errorf("%s on the prototype of a cluster with every power: %v", f.Name(), err)
		}
		if err := f.Supports(bare{}); err == nil {
			t.Errorf("%s on a cluster without nodes", f.Name())
		}
	}
	for _, test := range []struct {
		fault   harness.Fault
		cluster harness.Cluster
		want    string
	}{
		{nemesis.Pause(nemesis.One), bare{poor.nodes[1:]}, `the cluster does not support the fault "pause:one": its nodes cannot be paused`},
		{nemesis.Kill(nemesis.Leader), bare{poor.nodes[1:]}, "does not report a leader\n  do     select nodes with"},
		{nemesis.Kill(nemesis.Minority), newCluster(2), `the cluster has 2 nodes, but the fault needs at least 3`},
		{nemesis.Kill("n7"), newCluster(3), `unknown node "n7" (the nodes are n1 n2 n3)`},
		{nemesis.Kill("n1+n1"), newCluster(3), `node n1 is listed twice`},
		{nemesis.Partition(nemesis.One), newCluster(1), `the cluster has 1 node, but the fault needs at least 2`},
		{nemesis.Partition(nemesis.OneWay), newCluster(1), `at least 2`},
		{nemesis.Partition(nemesis.Majority), newCluster(2), `at least 3`},
		{nemesis.Partition(nemesis.Bridge), newCluster(2), `at least 3`},
		{nemesis.Partition(nemesis.MajoritiesRing), newCluster(3), `at least 4`},
		{nemesis.Partition(nemesis.Mixed), newCluster(1), `at least 2`},
		{nemesis.Partition(nemesis.Groups([]string{"n1"}, []string{"n9"})), newCluster(3), `unknown node "n9"`},
		{nemesis.Partition(nemesis.Groups([]string{"n1"}, []string{"n1", "n2"})), newCluster(3), `node n1 is listed twice`},
		{nemesis.Partition(nemesis.Groups([]string{"n1", "n2"})), newCluster(3), `two groups`},
		{nemesis.Partition("n1+n2+n3"), newCluster(3), `two groups`},
		{nemesis.Slow(nemesis.One, 0), newCluster(1), `at least 2`},
		{nemesis.Refuse(nemesis.Bridge), newCluster(2), `at least 3`},
		{nemesis.Refuse(nemesis.One), poor, `cannot refuse connections; this fault needs the containers, native or simulation runtime`},
		{nemesis.Clients(nemesis.One), poor, `its clients cannot be disconnected`},
		{nemesis.Clients("n7"), newCluster(3), `unknown node "n7"`},
		{nemesis.Flap(nemesis.One, 0), newCluster(1), `at least 2`},
		{nemesis.Swizzle(), newCluster(1), `at least 2`},
		{nemesis.Stop(nemesis.One), poor, `cannot be shut down gracefully`},
		{nemesis.Wipe(nemesis.One), bare{poor.nodes[1:]}, `its disks cannot be erased`},
		{nemesis.Fill(nemesis.One), poor, `its disks cannot be filled`},
		{nemesis.Hang(nemesis.One), poor, `cannot be blocked; this fault needs the containers, native or simulation runtime`},
		{nemesis.Squeeze(nemesis.One, harness.Squeeze{}), poor, `its CPU and memory cannot be limited`},
		{nemesis.Leave(nemesis.One), poor, `its membership cannot be changed`},
		{nemesis.Leave(nemesis.One), newCluster(1), `at least 2`},
		{nemesis.Leave(nemesis.Minority), newCluster(2), `at least 3`},
		{nemesis.Reset("n9"), newCluster(3), `unknown node "n9"`},
	} {
		if err := test.fault.Supports(test.cluster); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want %s", test.fault.Name(), err, test.want)
		}
	}
}

// TestCheckPrototype checks that a prototype is rejected for the faults that some runtime lacks, and for the same reason as
// a running cluster.
func TestCheckPrototype(t *testing.T) {
	restricted := []string{
		"flip", "truncate", "stop", "wipe", "fill", "unplug", "hang", "eio", "squeeze", "clock", "refuse", "clients", "leave", "stall", "admin",
		"interrupt", "upgrade", "move", "roll", "disconnect",
	}
	node := killableNode{"n1", nil}
	cluster := bare{[]harness.Node{node}}
	prototype := harness.Prototype{Cluster: cluster, Node: node}

	check := func(f harness.Fault, rejected bool) {
		err := nemesis.CheckPrototype(f, prototype)
		if (err != nil) != rejected {
			t.Errorf("%s: got %v, want rejected = %t", f.Name(), err, rejected)
		}
		if running := f.Supports(cluster); err != nil && (running == nil || running.Error() != err.Error()) {
			t.Errorf("%s: the prototype gives %q, but the running cluster gives %v", f.Name(), err, running)
		}
	}
	for _, f := range everyFault(t) {
		check(f, slices.Contains(restricted, kindOf(f)) || strings.Contains(f.Name(), "@"))
	}
	check(nemesis.OnProcess(nemesis.Kill(nemesis.One), "postgres"), true)
}

// TestSupportsAsksHowMuch checks that Supports returns the error of the cluster or node if it cannot do this much.
func TestSupportsAsksHowMuch(t *testing.T) {
	c := newCluster(3)
	c.strict, c.node("n2").narrow = errors.New("this kernel has no netem"), errors.New("that is too little")
	c.node("n2").keeps = errors.New("its server does not start without a disk")
	for _, f := range []harness.Fault{
		nemesis.Slow(nemesis.One, 0), nemesis.Loss(nemesis.One, 0), nemesis.Throttle(nemesis.One, 0),
		nemesis.Reset(nemesis.One), nemesis.Squeeze(nemesis.One, harness.Squeeze{}), nemesis.Wipe(nemesis.One),
		nemesis.Hang(nemesis.One), nemesis.Pause(nemesis.One),
	} {
		cause := c.strict
		switch kindOf(f) {
		case "squeeze", "hang", "pause":
			cause = c.node("n2").narrow
		case "wipe":
			cause = c.node("n2").keeps
		}
		if err := f.Supports(c); !errors.Is(err, cause) || !strings.Contains(err.Error(), f.Name()) {
			t.Errorf("%s: got %v, want %v", f.Name(), err, cause)
		}
	}
}

func TestSlowAndResetSayWhatTheyDid(t *testing.T) {
	c := newCluster(3)
	c.talk()
	slow := strike(t, nemesis.Slow("n2", 300*time.Millisecond), c, 1)
	if len(c.shapes) != 4 || c.shapes[harness.Link{From: "n3", To: "n2"}].Delay != 300*time.Millisecond {
		t.Errorf("the delays are %v", c.shapes)
	}
	if e := proof(t, slow.Evidence); e.TookEffect {
		t.Errorf("no traffic was sent since, yet %q", e.Text)
	}
	c.talk()
	if e := proof(t, slow.Evidence); e.Text != "The fault delayed 400 B of traffic on 4 links." {
		t.Errorf("the evidence is %q", e.Text)
	}
	reset := strike(t, nemesis.Reset("n2"), c, 1)
	if e := proof(t, reset.Evidence); e.Text != "The fault reset 4 connections on 4 links." {
		t.Errorf("the evidence is %q", e.Text)
	}
	mustHeal(t, reset)
	if len(c.shapes) != 4 {
		t.Error("the heal of a reset took away the delay of another fault")
	}
}

func TestSlowCanDelayOneLink(t *testing.T) {
	c := newCluster(3)
	fault, err := nemesis.Parse(nemesis.All(), "slow:n1|n3:300ms")
	if err != nil || fault.Name() != "slow:n1|n3:300ms" {
		t.Fatalf("got %v, %v", fault, err)
	}
	slow := strike(t, fault, c, 1)
	there, back := c.shapes[harness.Link{From: "n1", To: "n3"}], c.shapes[harness.Link{From: "n3", To: "n1"}]
	if len(c.shapes) != 2 || there.Delay != 300*time.Millisecond || back != there {
		t.Errorf("the delays are %v", c.shapes)
	}
	if mustHeal(t, slow); len(c.shapes) > 0 {
		t.Errorf("after the heal, the delays are %v", c.shapes)
	}

	for _, name := range []string{"slow:n1|", "slow:n1|n2|n3", "slow:n1|n2:fast", "kill:n1|n2"} {
		if _, err := nemesis.Parse(nemesis.All(), name); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
	if nemesis.Slow("n1|n9", 0).Supports(c) == nil {
		t.Error("a link to an unknown node was accepted")
	}
}
