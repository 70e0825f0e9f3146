package harness

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/internal/contract/valuerange"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/scenario"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Scenario replaces the random load and the faults of a test with steps, such as "partition:old" and "read x on old".
// docs/reference/steps.md lists them. [Test].TimeLimit is then how long each step may wait.
type Scenario struct {
	Steps []string
	// Fault returns the fault with a name, as nemesis.Parse does. The nodes in a name are known only during the run.
	Fault func(name string) (Fault, error)
}

// playbook is a scenario whose steps have been checked against its test. The zero value is none.
type playbook struct {
	steps []scenario.Step
	calls map[int]Call // by the index of each operation
	// strikes has one for each fault, with nodes that stand in for its names, so that the cluster can prepare for it.
	strikes []Strike
	late    []string // the nodes that a step starts
}

// rehearsal checks the steps of a scenario in their order, before any node exists.
type rehearsal struct {
	playbook
	test     Test
	about    About
	nodes    []string
	cast     *scenario.Cast
	cluster  *scenario.Rehearsal
	examples []scenario.Call
	active   []string // the faults that await a heal
}

// compile returns a [scenario.Error] for the first step that the test cannot perform.
func (t Test) compile() (playbook, error) {
	steps, err := scenario.Parse(t.Scenario.Steps)
	if err != nil || len(steps) == 0 {
		return playbook{}, err
	}
	r := rehearsal{playbook: playbook{steps: steps, calls: map[int]Call{}}, test: t, about: AboutOf(t.Target)}
	r.nodes = r.about.Roles.Nodes()
	for i := len(r.nodes); i < t.Nodes; i++ {
		r.nodes = append(r.nodes, "n"+strconv.Itoa(i+1))
	}
	r.cast = scenario.NewCast(r.nodes, r.about.Roles, nil)
	r.cluster = &scenario.Rehearsal{HasLeaders: r.mayLead()}
	r.examples, _ = t.Workload.examples()

	for i, s := range steps {
		if err := r.check(i, s); err != nil {
			return playbook{}, scenario.Error{Index: i, Text: s.Text, Err: err}
		}
	}
	return r.playbook, nil
}

// prototype returns the zero value if the target does not describe its clusters. The run then finds out.
func (r *rehearsal) prototype() Prototype {
	if r.about.Prototype == nil {
		return Prototype{}
	}
	return r.about.Prototype(r.test.runtime())
}

// mayLead is true for a user's server, which may turn out to name its leader.
func (r *rehearsal) mayLead() bool {
	_, isLed := r.prototype().Cluster.(Leaders)
	return isLed || r.prototype().Cluster == nil || r.about.Command != "" || len(r.about.Roles) > 0
}

func (r *rehearsal) check(i int, s scenario.Step) (err error) {
	switch s.Kind {
	case scenario.Let:
		_, err = r.cast.Let(s.Name, s.Nodes, r.cluster)
	case scenario.Inject:
		err = r.checkFault(i, s)
	case scenario.Heal:
		before := len(r.active)
		r.active = slices.DeleteFunc(r.active, func(fault string) bool { return heals(s, fault) })
		if len(r.active) == before && before > 0 {
			err = fmt.Errorf("no such fault awaits a heal%s", prose.ExpectedOneOf(r.active))
		} else if before == 0 {
			err = errors.New(`no fault awaits a heal; a fault with "for" heals by itself`)
		}
	case scenario.Operate:
		err = r.checkOperation(i, s)
	case scenario.Command:
		if _, can := r.prototype().Node.(Commander); !can && r.prototype().Node != nil {
			return fmt.Errorf("the nodes of %s cannot run commands here; use an operation", r.test.Target.Name())
		}
		_, err = r.cast.Select(s.Nodes, r.cluster)
	case scenario.AwaitLeader:
		_, err = r.cast.Select(cmp.Or(s.Nodes, faultname.Leader), r.cluster)
		if err == nil && !r.mayLead() {
			err = scenario.ErrNoLeaders
		}
		if s.Negated {
			r.cluster.Elect(r.cast)
		}
	case scenario.AwaitEvent:
		err = r.checkEvent(i, s)
	case scenario.Elect:
		err = r.checkElection(s)
	case scenario.Start:
		err = r.checkStart(s)
	default:
	}
	return err
}

// heals reports whether a step of the kind Heal applies to a fault, as it was written.
func heals(s scenario.Step, fault string) bool {
	return s.Name == "" || s.Name == fault || s.Name == faultname.Kind(fault)
}

// endsByItself reports whether a fault is over once the server has responded to it.
func endsByItself(s scenario.Step) bool { return s.Duration == 0 && faultname.Parse(s.Name).IsAdmin() }

func (r *rehearsal) checkFault(i int, s scenario.Step) error {
	if r.test.Scenario.Fault == nil {
		return errors.New("the scenario has faults, so its field Fault must be set")
	}
	name, _, err := r.cast.InFault(s.Name, r.cluster)
	if err != nil {
		return err
	}
	fault, err := r.test.Scenario.Fault(name)
	if near := prose.Nearest(s.Name, scenario.Keywords()); err != nil && near != "" {
		return fmt.Errorf("unknown step (did you mean %q?)", near)
	} else if err != nil {
		return err
	}
	r.strikes = append(r.strikes, Strike{Fault: fault, For: cmp.Or(s.Duration, facts.Never), Step: i + 1})
	if s.Duration == 0 && !endsByItself(s) {
		r.active = append(r.active, s.Name)
	}
	return nil
}

func (r *rehearsal) checkOperation(i int, s scenario.Step) error {
	node, err := r.cast.SelectOne(s.Nodes, r.cluster)
	if err != nil {
		return err
	}
	if !r.about.Roles.Serves(node) {
		return fmt.Errorf("no client connects to %s; send the operation to another role, or use \"in %s: COMMAND\"",
			r.about.Roles.Of(node).Name, s.Nodes)
	}

	w, known := r.test.Workload, slices.Clone(r.test.Workload.Kinds)
	if a := r.about.Application; a != nil {
		if a.HasRequest(s.Name) && s.Arguments != "" {
			return fmt.Errorf("a named call takes no arguments; write \"%s on %s\"", s.Name, s.Nodes)
		} else if a.HasRequest(s.Name) {
			r.calls[i] = Call{F: s.Name, Value: int64(valuerange.Steps)}
			return nil
		}
		for _, request := range a.Requests {
			known = append(known, request.Name)
		}
	}
	switch {
	case !slices.Contains(known, s.Name):
		return prose.NoSuch("the workload "+w.Name+" has no operation", s.Name, known)
	case r.examples == nil:
		return fmt.Errorf(`the calls of the workload %s depend on each other; use "load on"`, w.Name)
	}
	call, err := s.Call(r.examples)
	r.calls[i] = Call{F: call.F, Key: call.Key, Value: call.Value}
	return err
}

func (r *rehearsal) checkEvent(i int, s scenario.Step) error {
	verb, text, _ := strings.Cut(s.Name, " ")
	if !nodeevent.IsVerb(verb) {
		isMeant := func(earlier scenario.Step) bool { return earlier.Background && isFaultOf(s, earlier) }
		if !slices.ContainsFunc(r.steps[:i], isMeant) {
			return fmt.Errorf("no earlier step injects %s in the background", s.Nodes)
		}
		return nil
	}

	if s.Nodes != nodeevent.AnyNode {
		if _, err := r.cast.SelectOne(s.Nodes, r.cluster); err != nil {
			return err
		}
	}
	_, canStop := r.prototype().Node.(Breakpointer)
	_, hasLogs := r.prototype().Cluster.(Logs)
	isPlainLine := verb == nodeevent.Logs && !nodeevent.IsSeeded(verb, text)
	if r.prototype().Node != nil && !canStop && !(isPlainLine && hasLogs) {
		return fmt.Errorf("capsize sees this event only if it simulates a server's program; use the %s runtime, "+
			"or wait for an operation", VirtualRuntime)
	}
	return nodeevent.Check(verb, text)
}

// isFaultOf reports whether a step that awaits the start or the end of a fault means another step.
func isFaultOf(awaiting, other scenario.Step) bool {
	return other.Kind == scenario.Inject && (awaiting.Nodes == other.Name || awaiting.Nodes == "fault")
}

func (r *rehearsal) checkElection(s scenario.Step) error {
	const fewest = 3
	node, err := r.cast.SelectOne(s.Nodes, r.cluster)
	switch {
	case err != nil:
		return err
	case !r.mayLead():
		return scenario.ErrNoLeaders
	case !r.about.Roles.Serves(node) || r.about.Roles.CountServing(len(r.nodes)) < fewest:
		return fmt.Errorf("an election needs at least %d nodes with clients; use the server's own command", fewest)
	case r.test.Workload.Contract == nil || r.about.NoContract:
		return fmt.Errorf("an election needs writes beside the workload %s; use another, such as register",
			r.test.Workload.Name)
	}
	return nil
}

func (r *rehearsal) checkStart(s scenario.Step) error {
	node := s.Nodes
	if role, isRole := r.about.Roles.Named(node); isRole && len(role.Nodes) == 1 {
		node = role.Nodes[0]
	}
	_, hasMembers := r.prototype().Cluster.(Members)
	switch {
	case !slices.Contains(r.nodes, node):
		return fmt.Errorf("%w; to add a node, raise \"nodes\"; to restart one, use \"heal\"",
			prose.NoSuch("unknown node", node, r.nodes))
	case slices.Contains(r.late, node) || node == r.nodes[0]:
		return fmt.Errorf(`%s has already started; to restart it, use "kill:%[1]s for 1s"`, node)
	case r.about.Command == "" && !hasMembers && r.prototype().Cluster != nil:
		return fmt.Errorf(`%s cannot change its members; use "wipe:%s" and "heal"`, r.test.Target.Name(), node)
	}
	r.late = append(r.late, node)
	return nil
}

// examples returns some calls of the load, and the final read of one key. Both are nil if the final reads depend on the
// responses to the load, because they would then miss the keys of a scenario.
func (w Workload) examples() (calls []scenario.Call, finalRead *scenario.Call) {
	const enough = 500
	ask := Ask{Node: "n1", Rand: rand.New(rand.NewPCG(1, 1))}
	load, final := w.New(Load{Nodes: []string{ask.Node}, Workers: max(1, w.MinClients)})
	if _, isAdaptive := final.(Observer); isAdaptive {
		return nil, nil
	}
	sample := func(from Generator) (calls []scenario.Call) {
		for call, more := from.Next(ask); more && len(calls) < enough; call, more = from.Next(ask) {
			calls = append(calls, scenario.Call{F: call.F, Key: call.Key, Value: call.Value})
		}
		return calls
	}

	calls = append([]scenario.Call{}, sample(load)...)
	if final != nil {
		for _, read := range sample(final) {
			if len(read.Keys()) == 1 {
				finalRead = &read
			}
		}
	}
	return calls, finalRead
}
