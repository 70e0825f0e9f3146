package nemesis_test

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

func mustParse(t *testing.T, name string) harness.Fault {
	t.Helper()
	f, err := nemesis.Parse(nemesis.All(), name)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestNamesWithSitesRoundTrip(t *testing.T) {
	for name, want := range map[string]harness.Fault{
		"stall":                             nemesis.Stall(nemesis.One, 0),
		"stall:all:@any":                    nemesis.Stall(nemesis.AllNodes, 0),
		"stall:all@wal.go:812":              nemesis.Stall(nemesis.AllNodes, 0, "wal.go:812"),
		"stall:n1+n2@wal.go:812":            nemesis.Stall("n1+n2", 0, "wal.go:812"),
		"stall:n1+n2:50ms@a/b.go:71@c.go:8": nemesis.Stall("n1+n2", 50*time.Millisecond, "a/b.go:71", "c.go:8"),
		"kill:@any":                         nemesis.AtSite(nemesis.Kill(nemesis.One)),
		"kill:n2@any":                       nemesis.AtSite(nemesis.Kill("n2")),
		"kill:rabbit@n1":                    nemesis.Kill("rabbit@n1"),
		"pause:leader:@a.go:1@b.go:2":       nemesis.AtSite(nemesis.Pause(nemesis.Leader), "a.go:1", "b.go:2"),
		"unplug:n1+n3:@wal/wal.go:812":      nemesis.AtSite(nemesis.Unplug("n1+n3"), "wal/wal.go:812"),
	} {
		for _, text := range []string{name, want.Name()} {
			plan, err := nemesis.ParsePlan(nemesis.All(), text+","+text+"+"+text+" + "+text, 0, 0)
			one := nemesis.Rotation{Faults: []harness.Fault{want}}
			if !reflect.DeepEqual(plan, []harness.Nemesis{nemesis.Rotation{Faults: []harness.Fault{want, want}}, one, one}) {
				t.Errorf("%s is read as %s, %v", text, lanes(plan), err)
			}
		}

		schedule := [][]harness.Strike{{{For: time.Second, Fault: want, Strict: true}}}
		file := textOf(schedule)
		again, err := nemesis.ReadSchedule(nemesis.All(), strings.NewReader(file.String()), "s.yaml")
		if !reflect.DeepEqual(again, schedule) {
			t.Errorf("%s is read back as %v, %v", file.String(), again, err)
		}
	}
}

func TestInvalidSites(t *testing.T) {
	tooMany := "stall:all:"
	for i := range harness.MaxSites + 1 {
		tooMany += fmt.Sprintf("@a.go:%d", i+1)
	}
	for name, want := range map[string]string{
		"stall:all:50ms@wal.go":    `invalid call site "wal.go": expected FILE.go:LINE`,
		"stall:all:50ms@":          `invalid call site ""`,
		"stall:all:@a/b/c.go:1":    "at most one directory",
		"stall:all:@a.go:0":        "invalid call site",
		"stall:all:@a.go:1@a.go:1": "listed twice",
		"stall:all:long":           `invalid delay "long"`,
		"stall:leadr@a.go:1":       `did you mean "leader"`,
		"kill:one:@any@a.go:1":     "@any cannot be combined",
		"kill:one@anny":            `invalid call site "anny"`,
		"kill:one:postgres@any":    "only for a whole node",
		"stop:one:@any":            "only the faults stall, kill, unplug, pause and interrupt accept call sites",
		tooMany:                    "too many call sites (65)",
	} {
		if _, err := nemesis.Parse(nemesis.All(), name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}

	for _, f := range []harness.Fault{nemesis.AtSite(nemesis.Stop(nemesis.One)), nemesis.Stall(nemesis.One, 0, "wal.go")} {
		if err := f.Supports(newCluster(3)); err == nil {
			t.Errorf("%s is accepted", f.Name())
		}
	}
}

func TestNamingTheSitesKeepsTheSeedAndTheDelay(t *testing.T) {
	delays := map[time.Duration]float64{}
	for seed := range uint64(20) {
		open, named := newCluster(3), newCluster(3)
		open.node("n3").state = harness.Dead
		strike(t, nemesis.Stall(nemesis.AllNodes, 0), open, seed)
		strike(t, nemesis.Stall("n2", 0, "wal.go:812"), named, seed)

		want := named.node("n2").stalls[0]
		for _, name := range open.names() {
			got := open.node(name).stalls[0]
			if got.at.Seed != want.at.Seed || got.longest != want.longest {
				t.Fatalf("seed %d: %s has %+v, but the named stall has %+v", seed, name, got, want)
			}
			delays[got.longest] = math.Round(1 / got.at.Fraction)
		}
	}

	want := map[time.Duration]float64{2 * time.Millisecond: 8, 20 * time.Millisecond: 32, 200 * time.Millisecond: 100}
	if !maps.Equal(delays, want) {
		t.Errorf("the delays and the inverse fractions are %v, want %v", delays, want)
	}
}

func TestStallEvidence(t *testing.T) {
	for name, want := range map[string]harness.Evidence{
		"stall:all": {TookEffect: true, Text: "Goroutines stalled 8 times at 4 call sites, most often at kv/kv.go:71 (twice), " +
			"kv/kv.go:80 (twice) and wal/wal.go:812 (twice)."},
		"stall:n1:@wal.go:812@gone.go:1": {TookEffect: true, Text: "Goroutines stalled at wal/wal.go:812 (once). " +
			"No goroutine reached gone.go:1."},
		"stall:n1:@gone.go:1": {Text: "No goroutine reached gone.go:1."},
	} {
		c := newCluster(2)
		injection := strike(t, mustParse(t, name), c, 1)
		c.talk()
		if got := proof(t, injection.Evidence); got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
		if sites := injection.Sites(); (sites["wal/wal.go:812"] > 0) != want.TookEffect {
			t.Errorf("%s: the sites are %v", name, sites)
		}
	}
}

func TestAtSite(t *testing.T) {
	for _, test := range []struct {
		name, detail string
		took         time.Duration
		state        harness.RunState
		sites        map[string]int
	}{
		{"kill:n1:@any", "n1 killed; at kv/kv.go:71", siteDelay, harness.Dead, map[string]int{"kv/kv.go:71": 1}},
		{"pause:n1+n2:@wal.go:900", "n1 and n2 paused; at wal/wal.go:900", siteDelay, harness.Paused, map[string]int{"wal/wal.go:900": 2}},
		{"kill:n1:@gone.go:1", "n1 killed; n1 did not reach gone.go:1 within 2 s", 2 * time.Second, harness.Dead, nil},
		{"pause:n1:@exit.go:1", "n1 did not reach exit.go:1", 0, harness.Dead, nil},
		{
			"kill:all:@any", "n1 and n2 at kv/kv.go:71; n3 did not reach the selected call site within 500 ms", 500 * time.Millisecond,
			harness.Dead, map[string]int{"kv/kv.go:71": 2},
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(3)
			c.node("n3").numb = true
			began := time.Now()
			injection := strike(t, mustParse(t, test.name), c, 1)
			if !strings.Contains(injection.Detail, test.detail) || !maps.Equal(injection.Sites(), test.sites) {
				t.Errorf("%s: got %q at %v, want %q at %v", test.name, injection.Detail, injection.Sites(), test.detail, test.sites)
			}
			if took, state := time.Since(began), c.node("n1").state; took != test.took || state != test.state {
				t.Errorf("%s: n1 is %v after %v, want %v after %v", test.name, state, took, test.state, test.took)
			}
		})
	}
}

func TestAtSiteKeepsTheNodesAndThePreparation(t *testing.T) {
	hit := map[string]int{"n1": 1, "n2": 1, "n3": 1, "n4": 1, "n5": 1}
	plain := nemesis.Unplug(nemesis.Minority)
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			want := strikeAfter(t, hit, plain, newCluster(5), seed)
			got := strikeAfter(t, hit, nemesis.AtSite(plain), newCluster(5), seed)
			if !slices.Equal(got.Nodes, want.Nodes) {
				t.Errorf("seed %d: got %v at a site, but %v without one", seed, got.Nodes, want.Nodes)
			}
		})
	}

	var env harness.Env
	nemesis.AtSite(plain).(harness.Preparer).Prepare(&env)
	if !env.DisksForget {
		t.Error("an unplug at a call site does not prepare the disks")
	}
}
