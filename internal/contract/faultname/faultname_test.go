package faultname

import (
	"reflect"
	"slices"
	"testing"
)

func TestSplitAndJoin(t *testing.T) {
	for _, test := range []struct {
		fault, base string
		sites       []string
		seeded      bool
	}{
		{"stall:all", "stall:all", nil, true},
		{"stall:all:50ms", "stall:all:50ms", nil, true},
		{"stall:all:@a/b.go:1", "stall:all", []string{"a/b.go:1"}, false},
		{"stall:n1+n2:50ms@a.go:1@b.go:2", "stall:n1+n2:50ms", []string{"a.go:1", "b.go:2"}, false},
		{"kill:one:@any", "kill:one", []string{Any}, true},
		{"kill:one", "kill:one", nil, false},
		{"kill:rabbit@n1", "kill:rabbit@n1", nil, false},
		{"custom:one:@a.go:1", "custom:one:@a.go:1", nil, false},
	} {
		base, sites := SplitSites(test.fault)
		if base != test.base || !slices.Equal(sites, test.sites) || JoinSites(base, sites) != test.fault || Seeded(test.fault) != test.seeded {
			t.Errorf("%s: got %q and %q, joined %q, seeded %t", test.fault, base, sites, JoinSites(base, sites), Seeded(test.fault))
		}
	}
}

func TestParse(t *testing.T) {
	for fault, want := range map[string]Name{
		"swizzle":                       {Kind: "swizzle"},
		"partition:n1,n2|n3":            {Kind: "partition", Selector: "n1,n2|n3"},
		"kill:rabbit@n1":                {Kind: "kill", Selector: "rabbit@n1"},
		"kill:db.leader:patroni":        {Kind: "kill", Selector: "db.leader", Argument: "patroni"},
		"unplug:r2:@wal/wal.go:812":     {Kind: "unplug", Selector: "r2", Sites: []string{"wal/wal.go:812"}},
		"interrupt:one:compact:5ms@any": {Kind: "interrupt", Selector: "one", Argument: "compact:5ms", Sites: []string{Any}},
		"custom::value":                 {Kind: "custom", Argument: "value"},
	} {
		if got := Parse(fault); !reflect.DeepEqual(got, want) || got.String() != fault {
			t.Errorf("%s is parsed as %#v, and written as %s", fault, got, got)
		}
	}
}
