package scenario

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
)

func parseOne(t *testing.T, line string) Step {
	t.Helper()
	steps, err := Parse([]string{line})
	if err != nil {
		t.Fatal(err)
	}
	return steps[0]
}

func TestEachStepIsRead(t *testing.T) {
	for line, want := range map[string]Step{
		"let old=db.leader":                  {Kind: Let, Name: "old", Nodes: "db.leader"},
		"kill:old":                           {Kind: Inject, Name: "kill:old"},
		"pause:a+b for 3s in the background": {Kind: Inject, Name: "pause:a+b", Duration: 3 * time.Second, Background: true},
		"heal partition":                     {Kind: Heal, Name: "partition"},
		"cas x 1 2 on n1":                    {Kind: Operate, Name: "cas", Arguments: "x 1 2", Nodes: "n1"},
		"start on api":                       {Kind: Operate, Name: "start", Nodes: "api"},
		"until read x on f":                  {Kind: Operate, Name: "read", Arguments: "x", Nodes: "f", Repeats: true},
		"in n1: echo a on b":                 {Kind: Command, Name: "echo a on b", Nodes: "n1"},
		"in n1: GET /a -> .role":             {Kind: Command, Name: "GET /a -> .role", Nodes: "n1"},
		"until leader is not old":            {Kind: AwaitLeader, Nodes: "old", Negated: true},
		"until n2 leads":                     {Kind: AwaitLeader, Nodes: "n2"},
		"until 5ms after leader changes":     {Kind: AwaitLeader, Negated: true, Duration: 5 * time.Millisecond},
		"until f logs listening on port":     {Kind: AwaitEvent, Nodes: "f", Name: "logs listening on port"},
		"load off":                           {Kind: LoadOff},
	} {
		if want.Text = line; !reflect.DeepEqual(parseOne(t, line), want) {
			t.Errorf("got %+v, want %+v", parseOne(t, line), want)
		}
	}
	for _, form := range Forms {
		parseOne(t, form.Example)
	}
}

func TestAMistakeNamesItsStepAndAWayOut(t *testing.T) {
	for line, want := range map[string]string{
		"":                                  "empty",
		"write x 1":                         "write x 1 on n2",
		"kill n1":                           "kill:n1",
		"wait 3":                            "such as 3s",
		"load":                              "load on|off",
		"let leader = n1":                   "another name",
		"write x 1 on n1 -> okay":           "one of ok",
		"let a b":                           "let old = leader",
		"kill:n1 in the background":         `with "for"`,
		"until 1s before leader changes":    "only a schedule",
		"until read x on n1 -> 1 within 1s": "without",
		"read x on n1 -> /(/":               "invalid pattern",
		"read x\x1b on n1":                  "one line",
		strings.Repeat("a", 20_000):         "at most 10000 bytes",
	} {
		_, err := Parse([]string{"heal", line})
		if mistake, _ := errors.AsType[Error](err); mistake.Index != 1 || !strings.Contains(err.Error(), want) {
			t.Errorf("%.30q: got %v, want %q", line, err, want)
		}
	}
}

func TestPatterns(t *testing.T) {
	for _, c := range []struct{ pattern, matches, differs string }{
		{"1", "1", "10"},
		{"[1, 2]", "[1,2]", "[1]"},
		{"not ok", "failed", "ok"},
		{"/^sla/", "slave\n1", "master"},
		{"not /1/", "[2]", "[2,1]"},
		{".role -> leader", "leader", "follower"},
	} {
		p := parseOne(t, "in n1: GET /a -> "+c.pattern).Expected
		if !p.Matches(c.matches) || p.Matches(c.differs) {
			t.Errorf("%s should match %q, and not %q", c.pattern, c.matches, c.differs)
		}
	}
}

func TestACallReadsBackAsItWasWritten(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	draw := func() []Call {
		a, b := rng.Int64N(99)-9, rng.Int64()
		return []Call{
			{"read", "x", nil}, {"write", "y", a}, {"cas", "z", []int64{a, b}}, {"transfer", "", []int64{a, 1, b}},
			{"txn", "", []any{[]any{"r", "x", nil}, []any{"append", "y", b}}},
		}
	}
	for range 100 {
		for _, call := range draw() {
			if got, err := parseOne(t, call.String()+" on n1").Call(draw()); err != nil || !reflect.DeepEqual(got, call) {
				t.Fatalf("%s became %#v: %v", call, got, err)
			}
		}
	}
	for _, wrong := range []string{"read", "read x 1", "write x", "cas x 1", "write k0 1", "txn w x 1", "txn r x,"} {
		if call, err := parseOne(t, wrong+" on n1").Call(draw()); err == nil {
			t.Errorf("%s was read as %#v", wrong, call)
		}
	}
}

// cluster is an Observer in which db2 leads and db3 is down.
type cluster struct{}

func (cluster) Leaders([]string) ([]string, error) { return []string{"db2"}, nil }

func (cluster) Running(among []string) []string {
	return only(among, func(node string) bool { return node != "db3" })
}

func TestNamesStandForTheNodesThatTheyWereGiven(t *testing.T) {
	roles := record.Roles{
		{Name: "api", Nodes: []string{"api1"}, ServesClients: true},
		{Name: "db", Nodes: []string{"db1", "db2", "db3", "db4"}, HasLeader: true},
	}
	for seed := range uint64(10) {
		c := NewCast(roles.Nodes(), roles, rand.New(rand.NewPCG(seed, 0)))
		a, _ := c.Let("a", "follower", cluster{})
		b, _ := c.Let("b", "db.follower", cluster{})
		if got := slices.Sorted(slices.Values(append(a, b...))); !slices.Equal(got, []string{"db1", "db4"}) {
			t.Fatalf("the followers are %q", got)
		}
		if _, err := c.Select("follower", cluster{}); err == nil {
			t.Error("a third follower was found")
		}

		_, _ = c.Let("both", "a+b", cluster{})
		for written, want := range map[string]string{
			"partition:both|leader": "partition:db1,db4|db2",
			"slow:both+api:50ms":    "slow:db1+db4+api:50ms",
			"kill:db.others":        "kill:db2+db3",
			"kill:db.one":           "kill:db.one",
		} {
			if got, _, err := c.InFault(written, cluster{}); got != want || err != nil {
				t.Errorf("%s became %s, want %s: %v", written, got, want, err)
			}
		}
		if got := c.InCommand("ping {both} ${both} {name}"); got != "ping db1 db4 ${both} {name}" {
			t.Errorf("the command became %s", got)
		}
	}
}
