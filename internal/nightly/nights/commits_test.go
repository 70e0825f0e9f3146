package nights

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestAFailureNamesItsCommits(t *testing.T) {
	const valid, invalid, unknown = harness.Valid, harness.Invalid, harness.Unknown
	at := func(night, cell, commit string, verdict harness.Validity) Run {
		r := run(night, cell, 1, verdict)
		r.Virtual = true
		r.Checkout.Commit = commit
		return r
	}
	for name, c := range map[string]struct {
		history   []Run
		good, bad string
	}{
		"new":                     {[]Run{at("1", "kv", "a", valid), at("2", "kv", "b", valid), at("3", "kv", "c", invalid)}, "b", "c"},
		"known":                   {[]Run{at("1", "kv", "a", valid), at("2", "kv", "b", invalid), at("3", "kv", "c", invalid)}, "a", "b"},
		"after inconclusive runs": {[]Run{at("1", "kv", "a", valid), at("2", "kv", "b", unknown), at("3", "kv", "c", invalid)}, "a", "c"},
		"after another test":      {[]Run{at("1", "kv", "a", valid), at("2", "db", "b", valid), at("3", "kv", "c", invalid)}, "a", "c"},
		"missed at first":         {[]Run{at("1", "kv", "a", valid), at("2", "kv", "b", valid), at("3", "kv", "b", invalid)}, "a", "b"},
		"never good":              {[]Run{at("3", "kv", "c", invalid)}, "", "c"},
		"not recorded before":     {[]Run{at("2", "kv", "", valid), at("3", "kv", "c", invalid)}, "", "c"},
	} {
		n := judge(State{Name: "3"}, Shorten(c.history, "3"))
		f := append(n.New, n.Known...)[0]
		if f.GoodCommit.Commit != c.good || f.BadCommit.Commit != c.bad {
			t.Errorf("%s: between %q and %q, want %q and %q", name, f.GoodCommit.Commit, f.BadCommit.Commit, c.good, c.bad)
		}
	}
}
