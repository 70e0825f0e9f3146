package program

import (
	"fmt"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
)

func TestWhatAnUpgradeReplaces(t *testing.T) {
	for _, c := range []struct{ image, run, from, to, want string }{
		{"", "go run ./db -v", "", "v2.0", "the working tree -> v2.0: [./db] at v2.0, [db -v]"},
		{"", "go run ./db -v", "main", "", "main -> the working tree: [./db] at , [db -v]"},
		{"", "go run ./db -v", "v1", "origin/next", "v1 -> origin/next: [./db] at origin/next, [db -v]"},
		{"", "go run ./db -v", "", "./db2", "./db -> ./db2: [./db2] at , [db2 -v]"},
		{"", "go run ./db -v", "", "go run ./db -w", "the old command -> the new command: [./db] at , [db -w]"},
		{"", "go run example.com/db@v1.0.0 -v", "", "1.2.0", "v1.0.0 -> v1.2.0: [example.com/db@v1.2.0] at , [db -v]"},
		{"", "go run example.com/db@v1.0.0", "", "example.com/db/v2@v2.0.0", "v1.0.0 -> v2.0.0: [example.com/db/v2@v2.0.0] at , [db]"},
		{"host:5000/db:1", "-v", "", "2", "host:5000/db:1 -> host:5000/db:2: host:5000/db:2, [-v]"},
		{"host:5000/db", "-v", "", "other/db:2", "host:5000/db -> other/db:2: other/db:2, [-v]"},

		{"", "go run ./db", "v1", "v1", "the version that it starts with"},
		{"", "go run example.com/db@v1.0.0", "v1", "", "--upgrade-from names a git revision"},
		{"db:1", "-v", "v1", "2", "--upgrade-from names a git revision"},
		{"", "go run ./db", "", "go run ./db {nodename}", "--upgrade-to: unknown placeholder"},
		{"", "go run ./db", "", "go run 'db", "invalid command in --upgrade-to"},
	} {
		p := plans.Plan{Speaks: "http", Image: c.image, Run: strings.Fields(c.run), UpgradeFrom: c.from, UpgradeTo: c.to}
		old, err := newTarget(p, harness.Role{})
		got := fmt.Sprint(err)
		if err == nil {
			server := old.next.plan.Image
			if source := old.next.source; source != nil {
				server = fmt.Sprintf("%v at %s", source.Package, source.Revision)
			}
			got = fmt.Sprintf("%s -> %s: %s, %v", old.upgrade.From, old.upgrade.To, server, []string(old.next.plan.Run))
		}
		if !strings.Contains(got, c.want) || err == nil && old.source != nil && old.source.Revision != c.from {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestInvalidAdminCommands(t *testing.T) {
	for want, entries := range map[string][]string{
		"expected NAME=REQUEST":           {"POST /compact"},
		`invalid command name "any"`:      {"any=POST /compact"},
		`invalid command name "a:b"`:      {"a:b=POST /compact"},
		"defined twice":                   {"a=POST /a", "a=POST /b"},
		"looks like a Redis command":      {"save=BGSAVE"},
		"a shell command as --admin does": {"a=rm cache"},
	} {
		_, err := Target(plans.Plan{Speaks: "http", Run: plans.Command{"go", "run", "./db"}, Runtime: harness.ContainerRuntime, Admin: entries})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", entries, err, want)
		}
	}
}
