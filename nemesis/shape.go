package nemesis

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Shape says which links a partition cuts. [One], [Minority], [Leader] and [LeaderOrOne] divide the cluster into these nodes and all
// others. [Majority] divides it into a random majority and the rest. Any other [Targets] are cut off from all other nodes.
//
// In a cluster with roles, the groups of [Groups] may contain roles, and ROLE.SHAPE, such as "db.bridge", cuts only links within a role.
type Shape string

// The shapes that do not simply divide the cluster in two.
const (
	// MajoritiesRing arranges the nodes in a ring, where each node can reach only its nearest neighbours: every node
	// reaches a majority, and no two nodes reach the same one. It comes from Jepsen, and needs at least four nodes.
	MajoritiesRing Shape = faultname.MajoritiesRing
	// Bridge divides the cluster into halves that both can reach one node. This node is a follower if possible.
	Bridge Shape = faultname.Bridge
	// OneWay cuts links in one direction: the leader or a random minority cannot send to the others, or cannot receive
	// from them.
	OneWay Shape = faultname.OneWay
	// Mixed is a random one of the shapes that the cluster supports, chosen anew for each injection.
	Mixed Shape = faultname.Mixed
)

// Groups cuts all links between the given groups of nodes. Nodes in no group keep all their links.
func Groups(groups ...[]string) Shape {
	sides := make([]string, len(groups))
	for i, g := range groups {
		sides[i] = strings.Join(g, ",")
	}
	return Shape(strings.Join(sides, "|"))
}

var shapeWords = faultname.Shapes()

// groups returns the groups of a shape made by [Groups], and nil for others.
func (s Shape) groups() [][]string {
	if !strings.ContainsAny(string(s), ",|") {
		return nil
	}
	var groups [][]string
	for side := range strings.SplitSeq(string(s), "|") {
		groups = append(groups, strings.Split(side, ","))
	}
	return groups
}

// least returns the smallest number of nodes for which the shape is possible.
func (s Shape) least() int {
	switch s {
	case MajoritiesRing:
		return 4
	case Minority, Majority, Bridge:
		return 3
	}
	return 2
}

// supports returns an error if the shape is not possible for the cluster.
func (s Shape) supports(fault string, cluster harness.Cluster) error {
	if Targets(s).isRegion(cluster) {
		return nil
	}
	if !slices.Contains(shapeWords, string(s)) {
		return s.supportsNamed(fault, cluster)
	}
	if s == Leader {
		if err := needLeader(fault, cluster); err != nil {
			return err
		}
	}
	return needSize(fault, s.least(), cluster)
}

// supportsNamed is supports for a shape that names nodes or roles.
func (s Shape) supportsNamed(fault string, cluster harness.Cluster) error {
	groups, roles := s.groups(), rolesOf(cluster)
	named := slices.Concat(groups...)
	isolated := 0
	if groups == nil {
		named = strings.Split(string(s), "+")
		isolated = len(Targets(s).fixedNodes(cluster))
	}

	switch {
	case len(groups) == 1 || isolated == len(cluster.Nodes()):
		return unsupported(fault, errors.New("a partition needs at least two groups of nodes, such as n1,n2|n3"))
	case len(roles) > 0:
		return unsupported(fault, checkShape(s, roles))
	}
	return needNamed(fault, named, cluster)
}

func unknownShape(arg string) error {
	return fmt.Errorf("unknown partition shape %q: expected %s, a node such as n1, or groups of nodes such as n1,n2|n3,n4,n5",
		arg, strings.Join(shapeWords, ", "))
}

func parseShape(arg string) (Shape, error) {
	if arg == "" {
		return Mixed, nil
	}
	if !strings.Contains(arg, "|") {
		if _, err := parseTargets(arg); err != nil {
			return "", unknownShape(arg)
		}
	}
	for _, group := range Shape(arg).groups() {
		for _, name := range group {
			if !isNodeName(name) {
				return "", fmt.Errorf("invalid node name %q in %q: expected groups of nodes such as n1,n2|n3,n4,n5", name, arg)
			}
		}
	}
	return Shape(arg), nil
}

// cut is a partition of a certain cluster.
type cut struct {
	links    []harness.Link
	flows    []flow     // the links by the side that sends; nil if there are no sides
	sides    [][]string // groups of nodes that cannot reach each other
	affected []string   // nodes
	detail   string
	chosen   Shape // the shape that a mixed partition chose; otherwise ""
}

// flow is the cut links from one side to all others.
type flow struct {
	from  string
	links []harness.Link
}

// between returns the links from each node of one list to each node of the other.
func between(from, to []string) []harness.Link {
	var links []harness.Link
	for _, f := range from {
		for _, t := range to {
			if f != t {
				links = append(links, harness.Link{From: f, To: t})
			}
		}
	}
	return links
}

// apart cuts all links between the groups. The groups without a majority of the cluster count as affected.
func apart(size int, groups ...[]string) cut {
	c := cut{sides: groups}
	sides := make([]string, len(groups))
	for i, from := range groups {
		sides[i] = strings.Join(from, " ")
		out := flow{from: prose.And(from)}
		for j, to := range groups {
			if i != j {
				out.links = append(out.links, between(from, to)...)
			}
		}
		c.flows = append(c.flows, out)
		c.links = append(c.links, out.links...)
		if len(from) <= size/2 {
			c.affected = append(c.affected, from...)
		}
	}
	c.detail = strings.Join(sides, " | ")
	return c
}

// without returns the nodes of all that are not among the others.
func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(n string) bool { return slices.Contains(others, n) })
}

// ring arranges nodes in a ring and cuts all links except those to the nearest neighbours.
func ring(order []string) cut {
	n := len(order)
	reach := (n/2 + 1) / 2 // on each side; 1 + 2*reach is a majority
	c := cut{affected: slices.Sorted(slices.Values(order)), detail: "ring " + strings.Join(order, " ") +
		fmt.Sprintf(", each node reaches %d on either side", reach)}
	for i := range n {
		for j := range n {
			if away := (j - i + n) % n; away > reach && away < n-reach {
				c.links = append(c.links, harness.Link{From: order[i], To: order[j]})
			}
		}
	}
	return c
}

// bridge divides the nodes after the first into halves, which both can reach the first.
func bridge(order []string) cut {
	rest := order[1:]
	left, right := slices.Sorted(slices.Values(rest[:len(rest)/2])), slices.Sorted(slices.Values(rest[len(rest)/2:]))
	c := apart(len(order), left, right)
	c.affected = slices.Concat(left, right)
	c.detail += ", bridged by " + order[0]
	return c
}

// oneWay cuts the links from the victims to the others, or those in the other direction.
func oneWay(victims, others []string, sending bool) cut {
	c := cut{sides: [][]string{victims, others}, affected: victims}
	from, to, words := victims, others, "%s cannot send to %s"
	if !sending {
		from, to, words = others, victims, "%s cannot receive from %s"
	}
	c.links = between(from, to)
	c.detail = fmt.Sprintf(words, prose.And(victims), prose.And(others))
	return c
}
