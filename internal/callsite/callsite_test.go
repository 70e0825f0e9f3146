package callsite

import (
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
		base, sites := Split(test.fault)
		if base != test.base || !slices.Equal(sites, test.sites) || Join(base, sites) != test.fault || Seeded(test.fault) != test.seeded {
			t.Errorf("%s: got %q and %q, joined %q, seeded %t", test.fault, base, sites, Join(base, sites), Seeded(test.fault))
		}
	}
}
