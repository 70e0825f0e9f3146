package nemesis_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/nemesis"
)

var shop = harness.Roles{
	{Name: "db", Nodes: []string{"db1", "db2", "db3"}, HasLeader: true},
	{Name: "cache", Nodes: []string{"cache"}},
	{Name: "app", Nodes: []string{"app1", "app2"}, ServesClients: true},
}

// member is a node of a role. Only those of db have the process postgres, and only the others can be wiped.
type member struct {
	*node
	role harness.Role
}

func (m member) Role() harness.Role { return m.role }

func (m member) CanWipe() error {
	if m.role.Name == "db" {
		return harness.ErrRefused
	}
	return nil
}

func (m member) Process(name string) (harness.Node, error) {
	if name == "postgres" && m.role.Name == "db" {
		return m.node, nil
	}
	return nil, prose.NoSuch("unknown process", name, []string{"server"})
}

// newShop returns a cluster with the roles of shop, led by db2.
func newShop() *cluster {
	c := newCluster(len(shop.Nodes()))
	c.leaders = []string{"db2"}
	for i, name := range shop.Nodes() {
		n := c.nodes[i].(*node)
		n.name = name
		c.nodes[i] = member{n, shop.Of(name)}
	}
	return c
}

// outcomes returns the different results of a fault over many seeds, sorted.
func outcomes(t *testing.T, name string, describe func(harness.Injection) string) []string {
	t.Helper()
	fault, err := nemesis.Parse(nemesis.WithRoles(nemesis.All(), shop), name)
	if err != nil {
		t.Fatal(err)
	}
	if fault.Name() != name {
		t.Errorf("%s is called %s", name, fault.Name())
	}

	seen := map[string]bool{}
	for seed := range uint64(100) {
		c := newShop()
		if err := fault.Supports(c); err != nil {
			t.Fatal(err)
		}
		injection, err := fault.Inject(harness.WithVictims(t.Context(), map[string]int{"other": 1}), c, seeded(seed))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		seen[describe(injection)] = true
		mustHeal(t, injection)
	}
	return slices.Sorted(maps.Keys(seen))
}

func affected(i harness.Injection) string { return strings.Join(i.Nodes, " ") }

func TestFaultsSelectByRole(t *testing.T) {
	for name, want := range map[string]string{
		"pause:app":                "app1, app2",
		"pause:cache":              "cache",
		"pause:app2":               "app2",
		"kill:app.all":             "app1 app2",
		"kill:db.leader":           "db2",
		"kill:db.minority":         "db1, db2, db3",
		"kill:db.majority":         "db1 db2, db1 db3, db2 db3",
		"kill:db.leader-or-one":    "db2",
		"kill:app.leader-or-one":   "app1, app2",
		"kill:app+db.leader":       "db2 app1, db2 app2",
		"slow:cache+app1:1s":       "cache app1",
		"wipe:app":                 "app1, app2",
		"stall:app.all":            "app1 app2",
		"kill:one":                 "app1, app2, cache, db1, db2, db3",
		"kill:leader":              "db2",
		"kill:all":                 "db1 db2 db3 cache app1 app2",
		"kill:minority":            "db1, db2, db3",
		"kill:majority":            "db1 db2, db1 db3, db2 db3",
		"clients:one":              "app1, app2",
		"clients:all":              "app1 app2",
		"kill:one:postgres":        "db1, db2, db3",
		"kill:db.leader:postgres":  "db2",
		"partition:app|db":         "app1 app2 db1 db2 db3",
		"partition:db.leader|db":   "db2",
		"partition:db.majority":    "db1 db2, db1 db3, db2 db3",
		"refuse:db1,app1|db,cache": "db1 app1 cache",
	} {
		if got := strings.Join(outcomes(t, name, affected), ", "); got != want {
			t.Errorf("%s affects %s; want %s", name, got, want)
		}
	}
}

func TestPartitionsByRole(t *testing.T) {
	detail := func(i harness.Injection) string { return i.Detail }
	for name, want := range map[string]string{
		"partition:app|db":            "app1 app2 | db1 db2 db3",
		"partition:app|db|cache":      "app1 app2 | db1 db2 db3 | cache",
		"partition:db|db.leader":      "db1 db3 | db2",
		"partition:db.leader,app1|db": "db2 app1 | db1 db3",
		"partition:cache":             "cache | db1 db2 db3 app1 app2",
		"partition:db.all":            "db1 db2 db3 | cache app1 app2",
		"partition:leader":            "db2 | db1 db3 cache app1 app2",
		"partition:db.leader+app.all": "db2 app1 app2 | db1 db3 cache",
		"partition:db.bridge":         "db1 | db2, bridged by db3; db2 | db1, bridged by db3; db2 | db3, bridged by db1; db3 | db2, bridged by db1",
		"partition:bridge":            "db1 | db2, bridged by db3; db2 | db1, bridged by db3; db2 | db3, bridged by db1; db3 | db2, bridged by db1",
	} {
		if got := strings.Join(outcomes(t, name, detail), "; "); got != want {
			t.Errorf("%s cuts %s\nwant %s", name, got, want)
		}
	}

	shape := func(i harness.Injection) string { chosen, _, _ := strings.Cut(i.Detail, ":"); return chosen }
	want := []string{"app.all", "cache.all", "db.all", "db.mixed", "leader", "one", "one-way"}
	if got := outcomes(t, "partition:mixed", shape); !slices.Equal(got, want) {
		t.Errorf("a mixed partition has the shapes %v, want %v", got, want)
	}
}

func TestPartitionOfNamedNodesWithoutRoles(t *testing.T) {
	plan, err := nemesis.ParsePlan(nemesis.All(), "partition:n1+n3,partition:n2|n4+kill", 0, 0)
	if want := "partition:n1+n3 partition:n2|n4 / kill:one"; err != nil || lanes(plan) != want {
		t.Fatalf("got %q, %v; want %q", lanes(plan), err, want)
	}
	if got := strike(t, plan[0].(nemesis.Rotation).Faults[0], newCluster(5), 1).Detail; got != "n1 n3 | n2 n4 n5" {
		t.Errorf("got %s", got)
	}
}

func TestListsOfFaultsWithRoles(t *testing.T) {
	const spec = "partition:db,partition:app|db,cache,pause:app+db.leader + kill:db.all"
	plan, err := nemesis.ParsePlan(nemesis.WithRoles(nemesis.All(), shop), spec, 0, 0)
	if want := "partition:db partition:app|db,cache pause:app+db.leader / kill:db.all"; err != nil || lanes(plan) != want {
		t.Errorf("got %q, %v; want %q", lanes(plan), err, want)
	}
}

func TestWrongRolesAreRefusedWithoutACluster(t *testing.T) {
	for name, want := range map[string]string{
		"pause:cahce":                  `unknown role or node "cahce" (did you mean "cache"?)`,
		"pause:leadr":                  `did you mean "leader"?`,
		"pause:n1":                     "expected one of: db, cache, app, db1, db2, db3, app1, app2",
		"partition:ap|db":              `did you mean "app"?`,
		"kill:dbs.leader":              `unknown role "dbs" (did you mean "db"?)`,
		"kill:db.leadr":                `the role db has no selector "leadr" (did you mean "leader"?)`,
		"kill:db.":                     `the role db has no selector ""`,
		"kill:db.bridge":               `has no selector "bridge"`,
		"kill:db:leader":               `did you mean "kill:db.leader"?`,
		"kill:postgres":                "if it is a process, write kill:one:postgres",
		"kill:server":                  "if it is a process, write kill:one:server",
		"kill:app.leader":              "the role app does not report a leader",
		"kill:app.minority":            `the role app has 2 nodes, but "minority" needs at least 3`,
		"partition:db.majorities-ring": "needs at least 4",
		"partition:db|db":              "db is listed twice",
		"partition:leader|app":         `"leader" needs a role, as in db.leader`,
		"clients:db":                   "no client connects to the role db",
		"slow:app:soon":                `invalid delay "soon"`,
	} {
		_, err := nemesis.Parse(nemesis.WithRoles(nemesis.All(), shop), name)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}
}

func TestWhatARoleDoesNotSupport(t *testing.T) {
	for want, fault := range map[string]harness.Fault{
		`unknown role or node "web"`:               nemesis.Pause("web"),
		"db1: refused":                             nemesis.Wipe(nemesis.One),
		`app1: unknown process "postgres"`:         nemesis.OnProcess(nemesis.Kill("app+db"), "postgres"),
		"to select the role db, write kill:db.one": nemesis.OnProcess(nemesis.Kill(nemesis.One), "db"),
		"no role that the fault can select":        nemesis.Clients(nemesis.Leader),
		"two groups":                               nemesis.Partition("db.all+cache+app.all"),
	} {
		if err := fault.Supports(newShop()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", fault.Name(), err, want)
		}
	}
}

func TestARecordedFaultHitsTheLeaderOfTheSameRole(t *testing.T) {
	roles := slices.Clone(shop)
	roles[2].HasLeader = true
	events := []harness.Event{{Kind: harness.NodeLeads, Node: "db2"}, {Kind: harness.NodeLeads, Node: "app1"}}
	for _, c := range []struct{ fault, node, want string }{
		{"kill:one", "db2", "kill:db.leader"},
		{"kill:leader", "app1", "kill:app.leader"},
		{"slow:db:1s", "db2", "slow:db.leader:1s"},
		{"kill:db", "db1", "kill:db"},
		{"kill:db2", "db2", "kill:db2"},
	} {
		s := history.Strike{Fault: c.fault, Nodes: []string{c.node}, State: history.Healed, Began: time.Minute, Start: time.Minute}
		if got := nemesis.Recorded(nemesis.All(), roles, []history.Strike{s}, events)[0].Fault; got != c.want {
			t.Errorf("%s on %s is recorded as %s, want %s", c.fault, c.node, got, c.want)
		}
	}
}
