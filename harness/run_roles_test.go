package harness

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

var shopRoles = Roles{{Name: "db", Nodes: []string{"db"}}, {Name: "app", Nodes: []string{"app1", "app2"}, ServesClients: true}}

// roleTarget is a fakeTarget with roles. It fails the test if a node without clients is dialed.
type roleTarget struct {
	fakeTarget
	t     *testing.T
	roles Roles
}

func (r roleTarget) About() About { return About{Roles: r.roles} }

func (r roleTarget) Start(context.Context, Env) (Cluster, error) {
	c := &fakeCluster{target: r.fakeTarget, hurt: map[string]int{}}
	for _, name := range r.roles.Nodes() {
		c.nodes = append(c.nodes, roleNode{&fakeNode{c, name}, r})
	}
	return c, nil
}

type roleNode struct {
	*fakeNode
	target roleTarget
}

func (n roleNode) Role() Role { return n.target.roles.Of(n.name) }

func (n roleNode) Dial(ctx context.Context) (Client, error) {
	if !n.Role().ServesClients {
		n.target.t.Errorf("%s was dialed", n.name)
	}
	return n.fakeNode.Dial(ctx)
}

func ruleNamed(res Results, name string) record.CoverageRule {
	return res.Coverage[slices.IndexFunc(res.Coverage, func(c record.CoverageRule) bool { return c.Rule == name })]
}

func TestClientsGoOnlyToTheRoleThatServes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		workload := fakeWorkload(alwaysValid)
		workload.Accepts = func(Client) error { return nil }
		generators := workload.New
		workload.New = func(load Load) (Generator, Generator) {
			if !slices.Equal(load.Nodes, []string{"app1", "app2"}) || load.Workers != 4 {
				t.Errorf("the load has %d workers on %v, want 4 on app1 and app2", load.Workers, load.Nodes)
			}
			return generators(load)
		}
		res, err := Run(t.Context(), Test{
			Target: roleTarget{t: t, roles: shopRoles}, Workload: workload, TimeLimit: 4 * time.Second, Out: t.TempDir(),
			Nemesis: []Nemesis{script{{At: time.Second, For: time.Second, Fault: fakeFault{node: "db"}}}},
		})
		if err != nil {
			t.Fatal(err)
		}

		rec, err := Open(res.Dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, res := range []Results{res, Judge(t.Context(), rec, workload.Checker, Budget{})} {
			if rule := ruleNamed(res, "every node served requests"); !rule.Met || rule.Detail != "operations succeeded on both nodes with clients" {
				t.Errorf("got %+v", rule)
			}
			if f := res.Faults[0]; f.NoAnswer.Hit != nil || f.NoAnswer.Others == nil || f.RecoveryMS == nil {
				t.Errorf("a fault on a node without clients has the availability %+v and the recovery %+v", f.NoAnswer, f.Recovery)
			}
		}
	})
}

func TestASilentNodeOfTheServingRoleIsNamed(t *testing.T) {
	rec := Recorded{Info: RunInfo{Schema: record.RunSchema, Nodes: shopRoles.Nodes(), Roles: shopRoles}}
	rec.History.Pairs = []history.Pair{{Node: "app1", Outcome: history.OK}}
	rule := ruleNamed(judged(t, rec), "every node served requests")
	if rule.Met || rule.Detail != "no operation succeeded on app2" {
		t.Errorf("got %+v", rule)
	}
}

func TestRolesWithoutClientsAreRefused(t *testing.T) {
	_, err := Run(t.Context(), Test{Target: roleTarget{t: t, roles: shopRoles[:1]}, Workload: fakeWorkload(alwaysValid), Out: t.TempDir()})
	if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "no role of fake serves clients") {
		t.Errorf("got %v", err)
	}
}

func TestEachRoleHasItsOwnQuorum(t *testing.T) {
	roles := Roles{{Name: "a", Nodes: []string{"a1", "a2", "a3"}}, {Name: "b", Nodes: []string{"b1", "b2", "b3"}}}
	info := RunInfo{Nodes: roles.Nodes(), Roles: roles}
	for nodes, want := range map[string]bool{"a1 a2": true, "a1 b1": false} {
		wipe := history.Strike{Effects: history.Effects{ErasesDisks: true}, State: history.Healed, Start: 1, Nodes: strings.Fields(nodes)}
		if got := len(facts.MajorityWipes(facts.Record{Info: info, History: history.History{Strikes: []history.Strike{wipe}}})) > 0; got != want {
			t.Errorf("wiping %s counts as a majority: %t, want %t", nodes, got, want)
		}
	}

	for second, want := range map[string]int{"b1": 0, "a2": 1} {
		events := []Event{{Kind: NodeLeads, Node: "a1", Term: 2}, {Kind: NodeLeads, Node: second, Term: 2}}
		if got := judged(t, Recorded{Info: info, Events: events}).Findings; len(got) != want {
			t.Errorf("a1 and %s lead in the same term: got %d findings, want %d", second, len(got), want)
		}
	}
}
