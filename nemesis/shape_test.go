package nemesis_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// cutBy injects a partition of the shape into clusters of every size from least to 9, with many seeds.
func cutBy(t *testing.T, shape nemesis.Shape, least int, check func(*testing.T, *cluster, harness.Injection)) {
	for size := least; size <= 9; size++ {
		for seed := range uint64(25) {
			c := newCluster(size)
			injection := strike(t, nemesis.Partition(shape), c, seed)
			check(t, c, injection)
			if t.Failed() {
				t.Fatalf("%s of %d nodes, seed %d: %s", shape, size, seed, injection.Detail)
			}
		}
	}
}

// twoSides checks that links are cut between the two sides and only there, and returns the sizes of the sides.
func twoSides(t *testing.T, c *cluster, injection harness.Injection) (hurt, rest int) {
	t.Helper()
	if len(injection.Sides) != 2 || !slices.Equal(sorted(slices.Concat(injection.Sides...)), sorted(c.names())) {
		t.Fatalf("the sides are %v", injection.Sides)
	}
	for _, side := range injection.Sides {
		for _, name := range side {
			if seen := c.sees(name); !slices.Equal(sorted(seen), sorted(side)) {
				t.Fatalf("%s sees %v and is of the side %v", name, seen, side)
			}
		}
	}
	return len(injection.Sides[0]), len(injection.Sides[1])
}

func TestShapesWithTwoSides(t *testing.T) {
	cutBy(t, nemesis.One, 2, func(t *testing.T, c *cluster, injection harness.Injection) {
		if n, _ := twoSides(t, c, injection); n != 1 || len(c.nodes) > 2 && len(injection.Nodes) != 1 {
			t.Errorf("%d are cut off, hurt are %v", n, injection.Nodes)
		}
	})
	sizes := make(map[int]bool)
	cutBy(t, nemesis.Minority, 3, func(t *testing.T, c *cluster, injection harness.Injection) {
		n, rest := twoSides(t, c, injection)
		if n < 1 || rest <= len(c.nodes)/2 || !slices.Equal(injection.Nodes, injection.Sides[0]) {
			t.Errorf("%d are cut off from %d, hurt are %v", n, rest, injection.Nodes)
		}
		if len(c.nodes) == 5 {
			sizes[n] = true
		}
	})
	if !sizes[1] || !sizes[2] {
		t.Errorf("minorities of five were of the sizes %v", sizes)
	}
	cutBy(t, nemesis.Majority, 3, func(t *testing.T, c *cluster, injection harness.Injection) {
		if n, rest := twoSides(t, c, injection); rest != len(c.nodes)/2+1 || !slices.Equal(injection.Nodes, injection.Sides[0]) {
			t.Errorf("%d are cut off from %d, hurt are %v", n, rest, injection.Nodes)
		}
	})
	cutBy(t, nemesis.Leader, 2, func(t *testing.T, c *cluster, injection harness.Injection) {
		if twoSides(t, c, injection); !slices.Equal(injection.Sides[0], []string{"n1"}) {
			t.Errorf("cut off is %v, want the leader n1", injection.Sides[0])
		}
	})
}

func TestMajoritiesRing(t *testing.T) {
	cutBy(t, nemesis.MajoritiesRing, 4, func(t *testing.T, c *cluster, injection harness.Injection) {
		views := make(map[string]string)
		for _, name := range c.names() {
			seen := c.sees(name)
			if len(seen) <= len(c.nodes)/2 {
				t.Errorf("%s sees only %v", name, seen)
			}
			if len(seen) == len(c.nodes) {
				t.Errorf("%s sees everybody", name)
			}
			view := strings.Join(seen, " ")
			if other, taken := views[view]; taken {
				t.Errorf("%s and %s both see %s", name, other, view)
			}
			views[view] = name
			for _, other := range c.names() {
				if c.hears(name, other) != c.hears(other, name) {
					t.Errorf("between %s and %s only one direction is cut", name, other)
				}
			}
		}
		if len(injection.Nodes) != len(c.nodes) || injection.Sides != nil {
			t.Errorf("hurt are %v, sides are %v", injection.Nodes, injection.Sides)
		}
	})
}

func TestBridge(t *testing.T) {
	cutBy(t, nemesis.Bridge, 3, func(t *testing.T, c *cluster, injection harness.Injection) {
		if len(injection.Sides) != 2 || len(injection.Nodes) != len(c.nodes)-1 {
			t.Fatalf("sides %v, hurt %v", injection.Sides, injection.Nodes)
		}
		left, right := injection.Sides[0], injection.Sides[1]
		if d := len(right) - len(left); d < 0 || d > 1 {
			t.Errorf("the halves are %v and %v", left, right)
		}
		for _, name := range c.names() {
			switch seen := c.sees(name); {
			case slices.Contains(left, name), slices.Contains(right, name):
				half := left
				if slices.Contains(right, name) {
					half = right
				}
				if len(seen) != len(half)+1 {
					t.Errorf("%s sees %v, want its half and the bridge", name, seen)
				}
			case name == "n1":
				t.Error("the leader is the bridge")
			case len(seen) != len(c.nodes):
				t.Errorf("the bridge %s sees only %v", name, seen)
			}
		}
	})
}

func TestAnyNodeCanBeTheBridge(t *testing.T) {
	for _, leaders := range [][]string{nil, {"n1", "n2", "n3"}} {
		bridges := make(map[string]bool)
		for seed := range uint64(60) {
			c := newCluster(3)
			c.leaders = leaders
			_, name, _ := strings.Cut(strike(t, nemesis.Partition(nemesis.Bridge), c, seed).Detail, "bridged by ")
			bridges[name] = true
		}
		if len(bridges) != 3 {
			t.Errorf("where %v lead the bridges were %v", leaders, bridges)
		}
	}
}

func TestOneWay(t *testing.T) {
	sending, hearing, led := 0, 0, 0
	cutBy(t, nemesis.OneWay, 2, func(t *testing.T, c *cluster, injection harness.Injection) {
		victims, others := injection.Sides[0], injection.Sides[1]
		if len(victims) > max((len(c.nodes)-1)/2, 1) || len(others)+len(victims) != len(c.nodes) {
			t.Errorf("victims %v, others %v", victims, others)
		}
		if slices.Equal(victims, []string{"n1"}) {
			led++
		}
		v, o := victims[0], others[0]
		if c.hears(v, o) == c.hears(o, v) {
			t.Fatalf("between %s and %s not exactly one direction is cut", v, o)
		}
		out := c.hears(v, o)
		if out {
			sending++
		} else {
			hearing++
		}
		word := map[bool]string{true: "cannot send to", false: "cannot receive from"}[out]
		if !strings.Contains(injection.Detail, word) {
			t.Errorf("%q does not say %q", injection.Detail, word)
		}
		for _, from := range c.names() {
			for _, to := range c.names() {
				first, second := slices.Contains(victims, from), slices.Contains(victims, to)
				want := first == second || first != out
				if from != to && c.hears(to, from) != want {
					t.Errorf("%s hears %s: %t, want %t", to, from, !want, want)
				}
			}
		}
		if len(c.cuts) != len(victims)*len(others) {
			t.Errorf("%d links are cut", len(c.cuts))
		}
	})
	if sending < 40 || hearing < 40 || led < 60 {
		t.Errorf("of 200 strikes %d cut sending, %d hearing, %d the leader", sending, hearing, led)
	}
}

func TestGroups(t *testing.T) {
	c := newCluster(6)
	shape := nemesis.Groups([]string{"n1", "n2"}, []string{"n3"}, []string{"n4", "n5"})
	injection := strike(t, nemesis.Partition(shape), c, 1)
	for name, want := range map[string]string{
		"n1": "n1 n2 n6", "n3": "n3 n6", "n5": "n4 n5 n6", "n6": "n1 n2 n3 n4 n5 n6",
	} {
		if got := strings.Join(c.sees(name), " "); got != want {
			t.Errorf("%s sees %s, want %s", name, got, want)
		}
	}
	if injection.Detail != "n1 n2 | n3 | n4 n5" {
		t.Errorf("told as %q", injection.Detail)
	}
}

func TestMixedUsesEveryShape(t *testing.T) {
	for size, want := range map[int]int{2: 3, 3: 6, 5: 7} {
		seen := make(map[string]bool)
		for seed := range uint64(200) {
			later := map[string]int{"n1": 1} // the first fault of a run always hits the leader
			injection := strikeAfter(t, later, nemesis.Partition(nemesis.Mixed), newCluster(size), seed)
			word, _, _ := strings.Cut(injection.Detail, ":")
			seen[word] = true
		}
		if len(seen) != want {
			t.Errorf("of %d nodes the shapes were %v, want %d of them", size, seen, want)
		}
	}
}

func TestMixedStrikesWithoutALeader(t *testing.T) {
	for seed := range uint64(40) {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(5)
			c.leaders = nil
			strike(t, nemesis.Partition(nemesis.Mixed), c, seed)
		})
	}
}

func TestACutLeavesSomebodyWhoCouldTalk(t *testing.T) {
	for seed := range uint64(30) {
		c := newCluster(5)
		for _, name := range []string{"n1", "n2", "n3"} {
			c.node(name).state = harness.Dead
		}
		injection := strike(t, nemesis.Partition(nemesis.Minority), c, seed)
		c.talk()
		if e := proof(t, injection.Evidence); !e.TookEffect || len(injection.Sides[0]) != 1 {
			t.Errorf("seed %d: %s: %s", seed, injection.Detail, e.Text)
		}
	}
}

func TestHeldBytesAreToldBySide(t *testing.T) {
	c := newCluster(5)
	c.talk()
	injection := strike(t, nemesis.Partition("n1,n2|n3,n4,n5"), c, 1)
	for range 10 {
		c.talk()
	}
	e := proof(t, injection.Evidence)
	if want := "The fault blocked 12 kB of traffic on all 12 partitioned links. " +
		"Of the blocked traffic, 6 kB came from n1 and n2, and 6 kB came from n3, n4 and n5. " +
		"Probes confirmed the partition on all 12 links. As expected, probes got through on all 8 links outside the partition."; e.Text != want {
		t.Errorf("got  %q\nwant %q", e.Text, want)
	}
	quiet := newCluster(5)
	quiet.blind = errors.New("no probe")
	one := strike(t, nemesis.Partition(nemesis.OneWay), quiet, 1)
	if e := proof(t, one.Evidence); e.TookEffect || !strings.HasPrefix(e.Text, "The fault blocked no traffic on ") {
		t.Errorf("nobody talked, yet %+v", e)
	}
}

func TestCutsNest(t *testing.T) {
	c := newCluster(5)
	first := strike(t, nemesis.Partition("n1|n2,n3"), c, 1)
	second := strike(t, nemesis.Partition("n1|n3,n4"), c, 1)
	mustHeal(t, first)
	if c.hears("n1", "n3") || !c.hears("n1", "n2") {
		t.Error("the heal of one cut changed another")
	}
	mustHeal(t, second)
	if len(c.cuts) > 0 {
		t.Errorf("left: %v", c.cuts)
	}
}
