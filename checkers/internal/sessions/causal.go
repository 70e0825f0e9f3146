package sessions

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// Causal decides whether registers are causally consistent with convergence (Bouajjani, Enea, Guerraoui & Hamza, POPL
// 2017): there is one order of the writes that extends the causal order, and each read returns the last of the writes
// that causally precede it. In an illegal answer, each step is a read and a write that it missed.
//
// It takes O(n p log n) time and O(n p) memory for n operations of p processes. The answer is undecided if that is more
// than maxMemory bytes, and if no violation is certain but it is ambiguous which write some operation saw.
func Causal(ctx context.Context, objects []Object, maxMemory int64) Result {
	nodes, processes, ok := link(objects)
	if !ok {
		return Result{Cause: errOverlap}
	}
	c := &causality{nodes: nodes, objects: len(objects), sessions: processes}
	if phantom := c.findSources(); phantom != none {
		return Result{Answer: linear.Illegal, Objects: []int32{nodes[phantom].ref.Object}}
	}

	for guesses := 0; ctx.Err() == nil; guesses++ {
		result, order := c.decide(maxMemory)
		switch {
		case result.Answer == linear.Illegal && guesses > 0:
			return Result{Cause: errMismatch}
		case result.Answer != linear.Legal:
			return result
		case c.ambiguous:
			return Result{Cause: errRepeated}
		}

		explained, guessed := c.explainMismatches(order)
		if explained {
			return result
		}
		if !guessed {
			return Result{Cause: errMismatch}
		}
	}
	return Result{Cause: ctx.Err()}
}

// Sources of operations, besides the numbers of writes and none.
const initial = -2

// causality is the state of [Causal]. Operations are numbers of nodes.
type causality struct {
	nodes     []node
	objects   int
	sessions  int     // the processes, and one more for each pending write that was read
	source    []int32 // by operation: the write that it saw; initial; none if it saw nothing, or that is not known
	ambiguous bool    // some value that was read has several sources

	session []int32             // by operation
	clocks  [][]int32           // by operation and session: the last operation in its causal past, plus 1
	writes  []map[int32][]int32 // by object and session, in order
	causes  [][]cause           // by operation
}

// cause is an operation that must come before another one. If that is because a read saw both and returned the other
// one, reader is that read, otherwise none.
type cause struct{ op, reader int32 }

// findSources finds the write that each read saw. It returns a completed operation whose value nothing can have
// written, or none.
func (c *causality) findSources() int32 {
	type value struct{ object, number int32 }
	model := linear.RegisterModel()
	sources := map[value][]int32{}
	for k := range int32(c.objects) {
		sources[value{k, model.Init()}] = []int32{initial}
	}
	for i, n := range c.nodes {
		if number, writes := model.Makes(n.Op); writes {
			v := value{n.ref.Object, number}
			sources[v] = append(sources[v], int32(i))
		}
	}

	c.source = slices.Repeat([]int32{none}, len(c.nodes))
	for i, n := range c.nodes {
		number, reads := model.Needs(n.Op)
		switch all := sources[value{n.ref.Object, number}]; {
		case !reads:
		case len(all) == 1:
			c.source[i] = all[0]
		case len(all) == 0 && !n.Pending():
			return int32(i)
		case len(all) == 0:
			c.source[i] = int32(i) // it cannot have taken effect: a read of its value closes a cycle
		default:
			c.ambiguous = true
		}
	}
	return none
}

// decide decides the history with the sources that are known. It returns the order of a legal one.
func (c *causality) decide(maxMemory int64) (Result, []int32) {
	c.causes = make([][]cause, len(c.nodes))
	for i, n := range c.nodes {
		for _, op := range []int32{n.previous, c.source[i]} {
			if op >= 0 {
				c.causes[i] = append(c.causes[i], cause{op, none})
			}
		}
	}
	order, cycle := c.sort()
	if cycle != nil {
		return c.illegal(cycle), nil
	}

	if !c.tick(order, maxMemory) {
		return Result{Cause: errTooLarge}, nil
	}
	for _, reader := range order {
		source := c.source[reader]
		if source == none {
			continue
		}
		for _, write := range c.visible(reader) {
			if source == initial {
				return c.illegal([]cause{{write, reader}}), nil
			}
			if write != source {
				c.causes[source] = append(c.causes[source], cause{write, reader})
			}
		}
	}

	if order, cycle = c.sort(); cycle != nil {
		return c.illegal(cycle), nil
	}
	return Result{Answer: linear.Legal}, order
}

// sort returns the operations that took effect, each after its causes, or else a cycle.
func (c *causality) sort() (order []int32, cycle []cause) {
	done := make([]bool, len(c.nodes))
	depth := make([]int, len(c.nodes)) // by operation: its place in path, plus 1
	var path []cause
	var visit func(cause) bool
	visit = func(next cause) bool {
		if done[next.op] {
			return true
		}
		path = append(path, next)
		if depth[next.op] > 0 {
			cycle = path[depth[next.op]:]
			return false
		}

		depth[next.op] = len(path)
		for _, earlier := range c.causes[next.op] {
			if !visit(earlier) {
				return false
			}
		}
		path = path[:len(path)-1]
		done[next.op] = true
		order = append(order, next.op)
		return true
	}

	for i, n := range c.nodes {
		if !n.Pending() && !visit(cause{int32(i), none}) {
			return nil, cycle
		}
	}
	return order, nil
}

// tick computes the vector clocks. It returns false if they do not fit into the memory.
func (c *causality) tick(order []int32, maxMemory int64) bool {
	sessions := c.sessions
	c.session = make([]int32, len(c.nodes))
	for _, i := range order {
		c.session[i] = c.nodes[i].process
		if c.nodes[i].Pending() {
			c.session[i] = int32(sessions)
			sessions++
		}
	}
	if 4*int64(sessions)*int64(len(order)) > maxMemory {
		return false
	}

	c.clocks = make([][]int32, len(c.nodes))
	c.writes = make([]map[int32][]int32, c.objects)
	for k := range c.writes {
		c.writes[k] = map[int32][]int32{}
	}
	for _, i := range order {
		clock := make([]int32, sessions)
		for _, earlier := range c.causes[i] {
			for session, last := range c.clocks[earlier.op] {
				clock[session] = max(clock[session], last)
			}
			session := c.session[earlier.op]
			clock[session] = max(clock[session], earlier.op+1)
		}
		c.clocks[i] = clock

		if n := &c.nodes[i]; !n.Kind.Observes() {
			writes := c.writes[n.ref.Object]
			writes[c.session[i]] = append(writes[c.session[i]], i)
		}
	}
	return true
}

// visible returns the last write of each session to the object of an operation that causally precedes the operation.
func (c *causality) visible(i int32) (all []int32) {
	for session, writes := range c.writes[c.nodes[i].ref.Object] {
		if n, _ := slices.BinarySearch(writes, c.clocks[i][session]); n > 0 {
			all = append(all, writes[n-1])
		}
	}
	slices.Sort(all)
	return all
}

// explainMismatches reports whether each refused compare-and-set has another value than the expected one in its causal
// past. A refusal does not say which value it saw, so for any other one it guesses that it saw the next write.
func (c *causality) explainMismatches(order []int32) (explained, guessed bool) {
	position := make([]int, len(c.nodes))
	for at, i := range order {
		position[i] = at
	}

	explained = true
	for _, i := range order {
		n := &c.nodes[i]
		if n.Kind != linear.CASMismatch || c.source[i] != none {
			continue
		}
		last, value := -1, linear.RegisterModel().Init()
		for _, write := range c.visible(i) {
			if position[write] > last {
				last, value = position[write], c.nodes[write].Value
			}
		}
		if value != n.From {
			continue
		}

		explained = false
		differs := func(write int32) bool {
			w := &c.nodes[write]
			return w.ref.Object == n.ref.Object && !w.Kind.Observes() && w.Value != n.From
		}
		if at := slices.IndexFunc(order[last+1:], differs); at >= 0 {
			c.source[i] = order[last+1+at]
			guessed = true
		}
	}
	return explained, guessed
}

// illegal returns the answer for a cycle. The causal chains that belong to it may run through any object.
func (c *causality) illegal(cycle []cause) Result {
	result := Result{Answer: linear.Illegal}
	for k := range int32(c.objects) {
		result.Objects = append(result.Objects, k)
	}
	for _, step := range cycle {
		if step.reader != none {
			result.Steps = append(result.Steps, Step{c.nodes[step.reader].ref, c.nodes[step.op].ref})
		}
	}
	return result
}
