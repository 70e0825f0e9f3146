package scenario

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The selectors that only a scenario has.
const (
	Follower = "follower"
	Others   = "others"
)

var selectorWords = []string{
	faultname.Leader, Follower, faultname.One, faultname.Minority, faultname.Majority, Others, faultname.All,
}

// Cast has the nodes of a cluster, and the names that the steps have given them so far.
type Cast struct {
	nodes []string
	roles record.Roles
	rng   *rand.Rand // nil chooses the first
	names map[string][]string
}

// NewCast returns a cast without names.
func NewCast(nodes []string, roles record.Roles, rng *rand.Rand) *Cast {
	return &Cast{nodes: nodes, roles: roles, rng: rng, names: map[string][]string{}}
}

// Observer tells the present state of a cluster.
type Observer interface {
	// Leaders returns those of the nodes that lead. It waits for one, and otherwise returns an error.
	Leaders(among []string) ([]string, error)
	Running(among []string) []string
}

// Let names the nodes of a selector.
func (c *Cast) Let(name, selector string, now Observer) ([]string, error) {
	if _, isRole := c.roles.Named(name); isRole || slices.Contains(c.nodes, name) {
		return nil, fmt.Errorf("the cluster already has a node or a role %s, so choose another name", name)
	}
	nodes, err := c.Select(selector, now)
	c.names[name] = nodes
	return nodes, err
}

// Select returns the nodes that a selector means now: at least one, in the order of the cluster.
func (c *Cast) Select(selector string, now Observer) ([]string, error) {
	var chosen []string
	for term := range strings.SplitSeq(selector, "+") {
		nodes, err := c.selectTerm(term, now)
		if err != nil {
			return nil, err
		}
		if len(nodes) == 0 {
			return nil, fmt.Errorf("no node is left for %q", term)
		}
		chosen = append(chosen, nodes...)
	}
	return only(c.nodes, func(node string) bool { return slices.Contains(chosen, node) }), nil
}

// SelectOne is [Cast.Select] for a step that takes one node. Of several, it takes the first.
func (c *Cast) SelectOne(selector string, now Observer) (string, error) {
	nodes, err := c.Select(selector, now)
	if err != nil {
		return "", err
	}
	if _, isRole := c.roles.Named(selector); len(nodes) > 1 && !isRole {
		return "", fmt.Errorf("%s is %s, but the step takes one; write a step for each", selector,
			prose.Counted(len(nodes), "node"))
	}
	return nodes[0], nil
}

func (c *Cast) selectTerm(term string, now Observer) ([]string, error) {
	if role, isRole := c.roles.Named(term); isRole {
		return role.Nodes, nil
	}
	if nodes, isName := c.names[term]; isName {
		return nodes, nil
	}
	if slices.Contains(c.nodes, term) {
		return []string{term}, nil
	}

	pool, word := c.poolOf(term)
	switch word {
	case faultname.All:
		return pool, nil
	case Others:
		return only(pool, c.isUnnamed), nil
	case faultname.Leader:
		leaders, err := now.Leaders(pool)
		return c.pick(leaders, 1), err
	case Follower:
		leaders, err := now.Leaders(pool)
		follows := func(node string) bool { return c.isUnnamed(node) && !slices.Contains(leaders, node) }
		return c.pick(only(now.Running(pool), follows), 1), err
	case faultname.One:
		return c.pick(now.Running(pool), 1), nil
	case faultname.Minority:
		return c.pick(now.Running(pool), (len(pool)-1)/2), nil
	case faultname.Majority:
		return c.pick(now.Running(pool), len(pool)/2+1), nil
	}
	known := slices.Concat(slices.Sorted(maps.Keys(c.names)), c.nodes, selectorWords)
	return nil, prose.NoSuch("unknown node or name", term, known)
}

// poolOf splits a term such as "db.leader" into the nodes to choose from, and the word.
func (c *Cast) poolOf(term string) (pool []string, word string) {
	name, word, _ := strings.CutLast(term, ".")
	if role, isRole := c.roles.Named(name); isRole {
		return role.Nodes, word
	}
	pool = only(c.nodes, c.roles.Serves)
	hasLeader := func(node string) bool { return c.roles.Of(node).HasLeader }
	// The leader of an application is that of its datastore.
	if (term == faultname.Leader || term == Follower) && len(c.roles) > 0 && !slices.ContainsFunc(pool, hasLeader) {
		pool = only(c.nodes, hasLeader)
	}
	return pool, term
}

// Peers returns the nodes among which the leader is compared with some nodes: those of their role, or by default those
// of the selector "leader".
func (c *Cast) Peers(of []string) []string {
	if len(of) > 0 && len(c.roles) > 0 {
		return c.roles.Of(of[0]).Nodes
	}
	pool, _ := c.poolOf(faultname.Leader)
	return pool
}

func (c *Cast) isUnnamed(node string) bool {
	for _, nodes := range c.names {
		if slices.Contains(nodes, node) {
			return false
		}
	}
	return true
}

// pick returns some of the nodes, those without a name first, or none if there are too few.
func (c *Cast) pick(nodes []string, count int) []string {
	if len(nodes) < count {
		return nil
	}
	nodes = slices.Clone(nodes)
	if c.rng != nil {
		c.rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	}
	isNamed := func(node string) bool { return !c.isUnnamed(node) }
	return slices.Concat(only(nodes, c.isUnnamed), only(nodes, isNamed))[:count]
}

func only(nodes []string, keep func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return !keep(node) })
}

var termInFault = regexp.MustCompile(`[^+,|]+`)

// InFault returns a fault with nodes in the place of its names, and of the selectors that depend on the leader.
// insisted are the nodes that it then names, unless it names groups.
func (c *Cast) InFault(fault string, now Observer) (resolved string, insisted []string, err error) {
	name := faultname.Parse(fault)
	hasGroups := strings.Contains(name.Selector, "|")
	name.Selector = termInFault.ReplaceAllStringFunc(name.Selector, func(term string) string {
		_, word := c.poolOf(term)
		if c.names[term] == nil && !slices.Contains([]string{faultname.Leader, Follower, Others}, word) {
			insisted = append(insisted, only(c.nodes, func(node string) bool { return node == term })...)
			return term
		}
		nodes, failed := c.Select(term, now)
		insisted, err = append(insisted, nodes...), errors.Join(err, failed)
		if hasGroups {
			return strings.Join(nodes, ",")
		}
		return strings.Join(nodes, "+")
	})
	if hasGroups {
		insisted = nil
	}
	if name.Selector == faultname.Parse(fault).Selector { // it may be a user's fault, with a syntax of its own
		return fault, insisted, err
	}
	return name.String(), insisted, err
}

var nameInCommand = regexp.MustCompile(`\$?\{\w+\}`)

// InCommand returns a command with nodes in the place of each {NAME}.
func (c *Cast) InCommand(command string) string {
	return nameInCommand.ReplaceAllStringFunc(command, func(found string) string {
		if nodes, isName := c.names[strings.Trim(found, "{}")]; isName {
			return strings.Join(nodes, " ")
		}
		return found
	})
}

// ErrNoLeaders is the error for a step that needs a leader in a cluster that does not name one.
var ErrNoLeaders = errors.New(`the cluster does not report a leader; name the node, or add "leader" to the plan`)

// Rehearsal is an [Observer] of a cluster that has not started. All of its nodes run, and the first one leads.
type Rehearsal struct {
	HasLeaders bool
	deposed    []string
}

// Elect makes the next leader a node without a name, if there is one.
func (r *Rehearsal) Elect(c *Cast) {
	r.deposed = only(c.nodes, func(node string) bool { return !c.isUnnamed(node) })
}

// Leaders returns one node.
func (r *Rehearsal) Leaders(among []string) ([]string, error) {
	if !r.HasLeaders || len(among) == 0 {
		return nil, ErrNoLeaders
	}
	isCandidate := func(node string) bool { return !slices.Contains(r.deposed, node) }
	return append(only(among, isCandidate), among...)[:1], nil
}

// Running returns all nodes.
func (*Rehearsal) Running(among []string) []string { return among }
