package isolation

import (
	"math"
	"slices"
)

// edgeKinds is why one transaction comes before another: a set of the following.
type edgeKinds uint8

const (
	ww           edgeKinds = 1 << iota // write dependency: it wrote a version, the other the next version
	wr                                 // read dependency: the other read a version that it wrote
	rw                                 // anti-dependency: it read a version, the other wrote a later one
	processOrder                       // the same process called it before the other
	realTime                           // it had returned when the other was called
	replaced                           // a write dependency of a register: the other read its version, and then wrote the key
)

// graph has an edge from each transaction to those that come after it.
//
// The first vertices are the transactions. Each further vertex is a junction, which saves edges: n edges into it and m
// edges without a kind out of it stand for n*m edges between transactions.
type graph struct {
	transactions int
	first        []int32 // by vertex: its latest edge, or 0
	edges        []edge  // edge 0 is not used
	index        []int32 // by vertex: see tarjan
}

// edge is in a linked list of the edges from the same vertex.
type edge struct {
	to    int32
	next  int32 // or 0
	kinds edgeKinds
}

// newGraph allocates room for the given number of edges.
func newGraph(transactions, edges int) *graph {
	return &graph{
		transactions: transactions, first: make([]int32, transactions, 2*transactions), edges: make([]edge, 1, 1+edges),
	}
}

func (g *graph) addJunction() int32 {
	g.first = append(g.first, 0)
	return int32(len(g.first) - 1)
}

func (g *graph) addEdge(from, to int32, kinds edgeKinds) {
	if from == to {
		return
	}
	g.edges = append(g.edges, edge{to, g.first[from], kinds})
	g.first[from] = int32(len(g.edges) - 1)
}

// components returns the strongly connected components with more than one transaction, each sorted, and all vertices in
// an order that every edge follows, but for those within a component.
func (g *graph) components() (cyclic [][]int32, order []int32) {
	s := tarjan{g: g, order: make([]int32, 0, len(g.first))}
	g.index = make([]int32, len(g.first))
	// Nearly every edge leads to a later transaction. Beginning with the last ones keeps the path short, and
	// transactions without an edge between them in the order of their invocations.
	for v := g.transactions - 1; v >= 0; v-- {
		s.search(int32(v))
	}
	for v := g.transactions; v < len(g.first); v++ {
		s.search(int32(v))
	}
	slices.Reverse(s.order)
	return s.found, s.order
}

// tarjan finds strongly connected components (Tarjan 1972), with a stack of its own instead of recursion.
//
// The index of a vertex is 0 until it is visited, then its place in the order of visits, and done once its component is
// known.
type tarjan struct {
	g       *graph
	visited int32
	stack   []int32 // visited vertices whose component is not known yet
	path    []frame
	found   [][]int32
	order   []int32 // vertices whose component is known
}

const done = math.MaxInt32

// frame is a vertex on the path of the depth-first search.
type frame struct {
	vertex int32
	edge   int32 // the next one to follow
	low    int32 // the lowest index on the stack that can be reached from here
}

func (s *tarjan) visit(v int32) {
	s.visited++
	s.g.index[v] = s.visited
	s.stack = append(s.stack, v)
	s.path = append(s.path, frame{v, s.g.first[v], s.visited})
}

func (s *tarjan) search(root int32) {
	index, edges := s.g.index, s.g.edges
	if index[root] != 0 {
		return
	}
	s.visit(root)
	for len(s.path) > 0 {
		f := &s.path[len(s.path)-1]
		if f.edge != 0 {
			e := &edges[f.edge]
			f.edge = e.next
			switch {
			case index[e.to] == 0:
				s.visit(e.to)
			case index[e.to] != done:
				f.low = min(f.low, index[e.to])
			}
			continue
		}
		v, low := f.vertex, f.low
		s.path = s.path[:len(s.path)-1]
		if low == index[v] {
			s.popComponent(v)
			continue
		}
		above := &s.path[len(s.path)-1]
		above.low = min(above.low, low)
	}
}

// popComponent takes the component off the stack whose first visited vertex is root.
func (s *tarjan) popComponent(root int32) {
	at, transactions := len(s.stack), 0
	for at == len(s.stack) || s.stack[at] != root {
		at--
		s.g.index[s.stack[at]] = done
		s.order = append(s.order, s.stack[at])
		if int(s.stack[at]) < s.g.transactions {
			transactions++
		}
	}
	if transactions > 1 {
		component := slices.Clone(s.stack[at:])
		slices.Sort(component)
		s.found = append(s.found, component)
	}
	s.stack = s.stack[:at]
}
