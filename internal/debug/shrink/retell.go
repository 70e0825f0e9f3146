package shrink

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/scenario"
)

// This file retells a recorded run as the steps of a scenario.

// style says how much of a run a scenario keeps.
type style struct {
	name  string
	waits bool // the time between the events
	load  bool // the random load, instead of the operations of the proof
}

// styles has the most readable first.
var styles = []style{
	{name: "scenario"},
	{name: "scenario with pauses", waits: true},
	{name: "scenario under load", waits: true, load: true},
}

// moment is the beginning or the end of a fault, or an operation.
type moment struct {
	at     time.Duration
	strike *history.Strike
	isHeal bool
	op     *history.Pair
}

// momentsOf returns what led to a finding, in the order of time. The final reads of a scenario repeat those of the run.
func momentsOf(h history.History, f record.Finding, withOperations bool) (all []moment) {
	end := facts.Never
	for i := range h.Pairs {
		op := &h.Pairs[i]
		if !slices.ContainsFunc(f.Ops, func(o record.OpResult) bool { return o.Index == op.Index }) || !op.InLoad() {
			continue
		}
		if withOperations {
			all = append(all, moment{at: op.Call, op: op})
		}
		if op.Index == f.Impossible && op.Returned() {
			end = op.Return
		}
	}
	if earlier := readBeforeWrong(h, f); earlier != nil && withOperations {
		all = append(all, moment{at: earlier.Call, op: earlier})
	}
	for i := range h.Strikes {
		s := &h.Strikes[i]
		if s.Struck() && s.Began < end {
			all = append(all, moment{at: s.Began, strike: s})
			if s.Heal > 0 && (s.Heal < end || !withOperations) {
				all = append(all, moment{at: s.Heal, strike: s, isHeal: true})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b moment) int { return cmp.Compare(a.at, b.at) })
	return all
}

// readBeforeWrong returns the first read in which the node of a wrong read had already returned its value, unless the
// proof has that. The node may remember the value only because of it.
func readBeforeWrong(h history.History, f record.Finding) *history.Pair {
	at := slices.IndexFunc(h.Pairs, func(op history.Pair) bool { return op.Index == f.Impossible })
	if at < 0 || !h.Pairs[at].OnlyReads() {
		return nil
	}
	wrong := h.Pairs[at]
	first := slices.IndexFunc(h.Pairs[:at], func(op history.Pair) bool {
		return op.Node == wrong.Node && op.F == wrong.F && op.Key == wrong.Key && op.Outcome == history.OK &&
			op.InLoad() && fmt.Sprint(op.Input, op.Output) == fmt.Sprint(wrong.Input, wrong.Output)
	})
	if first < 0 || slices.ContainsFunc(f.Ops, func(o record.OpResult) bool { return o.Index == h.Pairs[first].Index }) {
		return nil
	}
	return &h.Pairs[first]
}

// teller turns moments into steps. It names each node by what it is when a step first needs it, so that the steps hold
// for any seed.
type teller struct {
	run     harness.Recorded
	finding record.Finding
	steps   plans.Steps

	leader string            // in the run, at the latest step
	names  map[string]string // by node
	counts map[string]int    // of the names with each prefix
	keys   map[string]string // by the key in the run
	faults map[int]string    // as written, by ID
}

// retell returns the steps of a run, or nil if it has nothing to tell.
func retell(run harness.Recorded, f record.Finding, s style) plans.Steps {
	moments := momentsOf(run.History, f, !s.load)
	if len(moments) == 0 {
		return nil
	}
	t := teller{
		run: run, finding: f,
		names: map[string]string{}, counts: map[string]int{}, keys: map[string]string{}, faults: map[int]string{},
	}
	previous := moments[0].at
	if s.load {
		t.say("load on")
		previous = 0
	}
	for i, m := range moments {
		const shortest = 100 * time.Millisecond
		elected := t.followLeader(m)
		if gap := (m.at - max(previous, elected)).Round(shortest); s.waits && gap > 0 {
			t.say("wait %s", plans.Short(gap))
		}
		previous = m.at

		switch {
		case m.isHeal:
			t.say("heal %s", t.faults[m.strike.ID])
		case m.strike != nil:
			t.faults[m.strike.ID] = t.fault(*m.strike)
			t.say("%s", t.faults[m.strike.ID])
		default:
			t.operation(m.op, i+1 < len(moments) && (!m.op.Returned() || m.op.Return > moments[i+1].at))
		}
	}
	if s.load {
		t.say("wait %s", plans.Short(max(run.Info.LastLoadTime()-previous, time.Second).Round(time.Second)))
	}
	return t.steps
}

func (t *teller) say(format string, args ...any) {
	t.steps = append(t.steps, fmt.Sprintf(format, args...))
}

// followLeader names the leader of a moment if it is a new one, and returns when it was elected.
func (t *teller) followLeader(m moment) (elected time.Duration) {
	at := m.at
	if m.op != nil && m.op.Outcome == history.OK { // it may have waited for the election
		at = m.op.Return
	}
	leader := ""
	for _, e := range t.run.Events {
		if e.Kind == record.NodeLeads && t.run.Info.Roles.Serves(e.Node) && (e.At <= at || leader == "") {
			leader, elected = e.Node, e.At
		}
	}
	if leader == t.leader {
		return 0
	}
	if t.leader != "" {
		t.say("until leader is not %s", t.names[t.leader])
	}
	t.leader = leader
	t.let(leader, faultname.Leader, faultname.Leader)
	return elected
}

func (t *teller) let(node, prefix, selector string) {
	t.counts[prefix]++
	t.names[node] = fmt.Sprint(prefix, t.counts[prefix])
	t.say("let %s = %s", t.names[node], selector)
}

// name returns how the steps call a node. Only an election makes the nodes differ from run to run.
func (t *teller) name(node string) string {
	if t.leader == "" || !t.run.Info.Roles.Serves(node) {
		return node
	}
	if t.names[node] == "" {
		t.let(node, scenario.Follower, scenario.Follower)
	}
	return t.names[node]
}

// fault returns the name of a strike with the nodes that it hit, unless only its own name describes its shape.
func (t *teller) fault(s history.Strike) string {
	hit, all := s.Nodes, len(t.run.Info.Nodes)
	if len(s.Sides) == 2 && len(s.Sides[0])+len(s.Sides[1]) == all {
		hit = slices.MinFunc(s.Sides, func(a, b []string) int { return len(a) - len(b) })
	} else if s.Sides != nil {
		return s.Fault
	}
	if s.OneWay != nil || len(hit) == 0 || len(hit) == all {
		return s.Fault
	}

	var names []string
	for _, node := range hit {
		names = append(names, t.name(node))
	}
	name := faultname.Parse(s.Fault)
	name.Selector = strings.Join(names, "+")
	return name.String()
}

func (t *teller) operation(op *history.Pair, overlapsNext bool) {
	call := scenario.Call{F: op.F, Key: op.Key, Value: op.Input}.WithKeys(t.key)
	// The proof lacks the write of the value that a compare-and-set replaced.
	if _, value, isPair := history.Two(op.Input); isPair && op.F == "cas" && op.Index != t.finding.Impossible {
		call.F, call.Value = "write", value
	}
	step := call.String() + " on " + t.name(op.Node)
	switch {
	case overlapsNext:
		t.say("%s in the background", step)
	case op.OnlyReads() && op.Outcome == history.OK: // its node may need a moment after a fault
		t.say("until %s", step)
	default:
		t.say("%s", step)
	}
}

func (t *teller) key(recorded string) string {
	if t.keys[recorded] == "" {
		t.keys[recorded] = fmt.Sprint("key", len(t.keys)+1)
		if short := []string{"x", "y", "z"}; len(t.keys) <= len(short) {
			t.keys[recorded] = short[len(t.keys)-1]
		}
	}
	return t.keys[recorded]
}
