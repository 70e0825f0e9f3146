package nemesis_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// TestRefuseCutsEveryShape checks that for the same seed Refuse cuts the same links as Partition.
func TestRefuseCutsEveryShape(t *testing.T) {
	for _, shape := range []nemesis.Shape{
		nemesis.One, nemesis.Minority, nemesis.Majority, nemesis.Leader, nemesis.MajoritiesRing, nemesis.Bridge,
		nemesis.OneWay, nemesis.Mixed, "n1,n2|n3",
	} {
		for seed := range uint64(10) {
			silent, aloud := newCluster(5), newCluster(5)
			cut := strike(t, nemesis.Partition(shape), silent, seed)
			refused := strike(t, nemesis.Refuse(shape), aloud, seed)
			if cut.Detail != refused.Detail || len(aloud.cuts) > 0 || len(aloud.refusals) != len(silent.cuts) {
				t.Fatalf("%s: cut %s and refused %s: %v", shape, cut.Detail, refused.Detail, aloud.refusals)
			}
			for link := range silent.cuts {
				if aloud.refusals[link] != 1 {
					t.Errorf("%s: %v is cut and not refused", shape, link)
				}
			}
		}
	}
	c := newCluster(3)
	injection := strike(t, nemesis.Refuse("n1|n2,n3"), c, 1)
	c.talk()
	want := "The fault refused 400 B of traffic on all 4 partitioned links. " +
		"Of the refused traffic, 200 B came from n1, and 200 B came from n2 and n3."
	if e := proof(t, injection.Evidence); !strings.HasPrefix(e.Text, want) {
		t.Errorf("the evidence is %q", e.Text)
	}
}

func TestProbesProveAndDisprove(t *testing.T) {
	c := newCluster(5)
	injection := strike(t, nemesis.Partition("n1,n2|n3,n4,n5"), c, 1)
	want := "Probes confirmed the partition on all 12 links. The nodes sent no traffic of their own across the partition. " +
		"As expected, probes got through on all 8 links outside the partition."
	if e := proof(t, injection.Evidence); !e.TookEffect || !strings.Contains(e.Text, want) {
		t.Errorf("probes do not come through, yet %+v", e)
	}
	c.talk()
	c.mu.Lock()
	delete(c.cuts, harness.Link{From: "n1", To: "n4"}) // mended by something else
	c.mu.Unlock()
	if e := proof(t, injection.Evidence); e.TookEffect ||
		!strings.Contains(e.Text, "11 of the 12 partitioned links, so the partition was incomplete. As expected, probes got through on all 8") {
		t.Errorf("a probe came through, yet %+v", e)
	}
	all := newCluster(2)
	alone := strike(t, nemesis.Partition(nemesis.One), all, 1)
	if e := proof(t, alone.Evidence); e.TookEffect || !strings.Contains(e.Text, "blocked on both partitioned links") {
		t.Errorf("nothing shows that probes ever arrive, yet %+v", e)
	}
	if all.talk(); !proof(t, alone.Evidence).TookEffect {
		t.Error("something was held, yet it did not take effect")
	}
	all.blind = errors.New("agent gone")
	if e := proof(t, alone.Evidence); !e.TookEffect || !strings.Contains(e.Text, "The links could not be probed: agent gone") {
		t.Errorf("the probe failed: %+v", e)
	}
}

func TestClientsKeepTheOtherNodes(t *testing.T) {
	c := newCluster(3)
	injection := strike(t, nemesis.Clients("n1+n3"), c, 1)
	c.talk()
	want := "The fault blocked 200 B of client traffic: 100 B at n1 and 100 B at n3."
	if e := proof(t, injection.Evidence); e.Text != want || len(c.cuts) > 0 {
		t.Errorf("got %q, want %q; cut are %v", e.Text, want, c.cuts)
	}
	again := strike(t, nemesis.Clients("n1"), c, 1)
	mustHeal(t, injection)
	if c.clients["n1"] != 1 || c.clients["n3"] != 0 {
		t.Errorf("the heal of one cut changed another: %v", c.clients)
	}
	mustHeal(t, again)
}

func TestLossAndThrottleSayWhatTheyDid(t *testing.T) {
	for f, want := range map[harness.Fault]string{
		nemesis.Loss("n2", 0.05):      "The fault dropped 400 B of traffic on 4 links.",
		nemesis.Throttle("n2", 9_000): "The fault delayed 400 B of traffic on 4 links.",
	} {
		c := newCluster(3)
		injection := strike(t, f, c, 1)
		shaping := c.shapes[harness.Link{From: "n3", To: "n2"}]
		if len(c.shapes) != 4 || shaping.Loss+float64(shaping.Rate) == 0 {
			t.Errorf("%s: the links are shaped %v", f.Name(), c.shapes)
		}
		if e := proof(t, injection.Evidence); e.TookEffect || !strings.HasSuffix(e.Text, " no traffic on 4 links.") {
			t.Errorf("%s: nothing was sent, yet %+v", f.Name(), e)
		}
		c.talk()
		if e := proof(t, injection.Evidence); e.Text != want {
			t.Errorf("%s: got %q, want %q", f.Name(), e.Text, want)
		}
	}
}

// severed reports whether any link is cut.
func (c *cluster) severed() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.cuts)
}

func TestFlapCutsAgainAndAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(3)
		injection := strike(t, nemesis.Flap("n1", 200*time.Millisecond), c, 1)
		if c.severed() != 4 {
			t.Fatalf("it begins with %v", c.cuts)
		}
		whole, cut := 0, 0
		for range 1000 {
			time.Sleep(10 * time.Millisecond)
			if c.severed() > 0 {
				cut++
			} else {
				whole++
			}
			c.talk()
		}
		if cut < 350 || whole < 350 {
			t.Errorf("of 10 s the links were cut for %d and whole for %d hundredths", cut, whole)
		}
		e := proof(t, injection.Evidence)
		if !e.TookEffect || !strings.HasPrefix(e.Text, "The links were partitioned 5") &&
			!strings.HasPrefix(e.Text, "The links were partitioned 4") {
			t.Errorf("the evidence is %+v", e)
		}
		mustHeal(t, injection)
		time.Sleep(time.Minute)
		if c.severed() > 0 {
			t.Errorf("healed, and cut are %v", c.cuts)
		}
	})
}

func TestFlapThatFailsSaysSo(t *testing.T) {
	for budget := 2; budget < 6; budget++ {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(3)
			c.budget = budget
			injection := strike(t, nemesis.Flap("n1", 0), c, 1)
			time.Sleep(10 * time.Second)
			c.mu.Lock()
			cause := c.failure
			c.failure = nil
			c.mu.Unlock()
			if err := injection.Heal(t.Context()); !errors.Is(err, cause) || cause == nil {
				t.Errorf("after %d acts: %v, want %v", budget, err, cause)
			}
		})
	}
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(3)
		injection := strike(t, nemesis.Flap("n1", 0), c, 1)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		time.Sleep(time.Hour) // it flaps for as long as it takes
		if err := injection.Heal(ctx); err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
}

// alone returns the nodes that can reach no other.
func (c *cluster) alone() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(c.names(), func(name string) bool { return len(c.sees(name)) > 1 })
}

func TestSwizzleGoesOneByOne(t *testing.T) {
	sizes, orders := make(map[int]bool), 0
	for seed := range uint64(60) {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(5)
			steps := func(until chan struct{}) (seen []int) {
				for {
					if n := len(c.alone()); len(seen) == 0 || seen[len(seen)-1] != n {
						seen = append(seen, n)
					}
					select {
					case <-until:
						return seen
					case <-time.After(10 * time.Millisecond):
					}
				}
			}
			begin := time.Now()
			var injection harness.Injection
			cutting := make(chan struct{})
			go func() {
				injection = strike(t, nemesis.Swizzle(), c, seed)
				close(cutting)
			}()
			seen := steps(cutting)
			_, first, _ := strings.Cut(strings.NewReplacer(",", "", " and ", " ").Replace(injection.Detail), "isolated ")
			first, second, _ := strings.Cut(first, " then reconnected ")
			order := strings.Fields(first)
			sizes[len(order)] = true
			if first == second && len(order) > 1 || !slices.Equal(sorted(order), sorted(strings.Fields(second))) {
				t.Errorf("seed %d: %s", seed, injection.Detail)
			}
			orders += map[bool]int{true: 1}[len(seen) >= min(len(order), 4)]
			if e := proof(t, injection.Evidence); len(order) < 4 && !e.TookEffect {
				t.Errorf("seed %d: %+v", seed, e)
			}
			if lost := c.alone(); len(order) < 4 && !slices.Equal(lost, sorted(order)) {
				t.Errorf("seed %d: %s: alone are %v", seed, injection.Detail, lost)
			}
			mustHeal(t, injection)
			if c.severed() > 0 || time.Since(begin) > 9*time.Second {
				t.Errorf("seed %d: after %v the cuts are %v", seed, time.Since(begin), c.cuts)
			}
		})
	}
	if len(sizes) != 4 || sizes[1] || orders < 50 {
		t.Errorf("of five nodes it cut off %v; %d went step by step", sizes, orders)
	}
}

func TestSwizzleIsUndoneMidWay(t *testing.T) {
	for budget := 2; budget < 4; budget++ {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(9)
			c.budget = budget
			if _, err := nemesis.Swizzle().Inject(t.Context(), c, seeded(3)); err == nil || c.severed() > 0 {
				t.Errorf("after %d cuts: %v, and cut are %v", budget-1, err, c.cuts)
			}
		})
	}
	for _, after := range []time.Duration{0, 100 * time.Millisecond, 400 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(9)
			ctx, cancel := context.WithTimeout(t.Context(), after)
			defer cancel()
			if _, err := nemesis.Swizzle().Inject(ctx, c, seeded(3)); !errors.Is(err, ctx.Err()) || c.severed() > 0 {
				t.Errorf("interrupted after %v: %v, and cut are %v", after, err, c.cuts)
			}
		})
	}
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(9)
		injection := strike(t, nemesis.Swizzle(), c, 3)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		begin := time.Now()
		if err := injection.Heal(ctx); err != nil || c.severed() > 0 || time.Since(begin) > 0 {
			t.Errorf("healed without time: %v after %v, and cut are %v", err, time.Since(begin), c.cuts)
		}
	})
}

// TestStaggerMendsLinkByLink: all links of a node are cut at once. Then one is mended, and the other one later.
func TestStaggerMendsLinkByLink(t *testing.T) {
	ways := map[string]bool{}
	for seed := range uint64(100) {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(3)
			severed := func() int {
				c.mu.Lock()
				defer c.mu.Unlock()
				return len(c.cuts) + len(c.refusals)
			}
			injection := strike(t, nemesis.Stagger("n1"), c, seed)
			atFirst, healed := severed(), make(chan struct{})
			go func() {
				mustHeal(t, injection)
				close(healed)
			}()
			synctest.Wait()
			then := severed()
			if <-healed; atFirst != 4 || then != 2 || severed() != 0 {
				t.Errorf("seed %d: %d, %d and %d links were cut", seed, atFirst, then, severed())
			}
			ways[injection.Detail] = true
		})
	}
	if len(ways) != 8 { // two orders, and each link holds or refuses
		t.Errorf("it did %v", ways)
	}
}
