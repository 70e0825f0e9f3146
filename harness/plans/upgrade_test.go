package plans

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestRecordedPlansHaveExactUpgrades(t *testing.T) {
	published := harness.Executable{Source: "example.com/db@v1.2.3"}
	for _, c := range []struct {
		run, to string
		built   harness.Executable
		want    string
	}{
		{"", "latest", published, "1.2.3"},
		{"", "db:2", harness.Executable{}, "db:2"},
		{"go run example.com/db@v1.0.0", "latest", published, "v1.2.3"},
		{"go run ./db", "example.com/db@latest", published, "example.com/db@v1.2.3"},
		{"go run ./db", "go run example.com/db@latest -v", published, "go run example.com/db@v1.2.3 -v"},
		{"go run ./db", "main", harness.Executable{Revision: "c0ffee"}, "c0ffee"},
	} {
		p := Plan{Run: strings.Fields(c.run), UpgradeTo: c.to}.WithVersionsOf(harness.Servers{record.UpgradedServer(""): c.built})
		if p.UpgradeTo != c.want {
			t.Errorf("%+v: got %s", c, p.UpgradeTo)
		}
	}
}

// A plan with upgrade_to and without the fault would get a whole rolling upgrade, and so be larger than the plan that it came from.
func TestSmallerPlansDoNotGainAnUpgrade(t *testing.T) {
	p := Plan{UpgradeTo: "2", Nodes: 3, Concurrency: "2", TimeLimit: 10 * time.Second, Schedule: []nemesis.Line{
		{At: time.Second, For: time.Second, Fault: "kill:one"}, {At: 8 * time.Second, For: time.Second, Fault: "upgrade:one"},
	}}
	for _, p.UpgradeFrom = range []string{"", "1"} {
		without := 0
		for _, s := range p.Smaller() {
			strikes := slices.ContainsFunc(s.Schedule, func(l nemesis.Line) bool { return l.Fault == "upgrade:one" })
			if strikes != (s.UpgradeTo != "") {
				t.Errorf("%s: upgrade_to is %q with the schedule %v", s.How, s.UpgradeTo, s.Schedule)
			}
			if !strikes {
				without++
			}
		}
		if (without > 0) != (p.UpgradeFrom == "") {
			t.Errorf("with upgrade_from %q, %d smaller plans have no upgrade", p.UpgradeFrom, without)
		}
	}
}
