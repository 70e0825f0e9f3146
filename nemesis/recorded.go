package nemesis

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// soon is how long after an event a strike must have come to be tied to it.
const soon = time.Second

// Exactly returns the schedule of a recorded run as it was planned.
func Exactly(strikes []history.Strike) []Line {
	lines := make([]Line, len(strikes))
	for i, s := range strikes {
		lines[i] = Line{At: s.PlannedAt, When: s.When, For: s.PlannedFor, Until: s.Until, Fault: s.Fault, Lane: s.Lane, Seed: s.Seed,
			Optional: s.Optional, Paced: s.Paced, Leaderless: s.Leaderless, Latest: s.Latest, Strict: s.Strict}
	}
	return lines
}

// Recorded returns the schedule of a recorded run in a form that survives another machine's speed. A strike that came
// within a second of a change of leader, or of the start or end of another fault, waits for that event. A fault that hit
// one node, which led, hits the leader again, whoever that is then. Each role may have its own leader.
func Recorded(kinds []Kind, roles harness.Roles, strikes []history.Strike, events []harness.Event) []Line {
	kinds = WithRoles(kinds, roles)
	lines := Exactly(strikes)
	for i, s := range strikes {
		if !s.Struck() {
			continue
		}
		if name := onLeader(s, roles, events); name != "" {
			if _, err := Parse(kinds, name); err == nil {
				lines[i].Fault = name
			}
		}
	}
	for i, s := range strikes {
		if s.Struck() && s.When == "" && !s.Paced && !s.Strict {
			lines[i].When = tied(i, strikes, lines, events)
		}
	}
	return lines
}

// onLeader returns the name of a fault that hits the leader if that is what a strike did by chance, and "" otherwise.
func onLeader(s history.Strike, roles harness.Roles, events []harness.Event) string {
	if len(s.Nodes) != 1 {
		return ""
	}
	role := roles.Of(s.Nodes[0]).Name
	leader := ""
	for _, e := range events {
		if e.Kind == harness.NodeLeads && e.At <= s.Began && roles.Of(e.Node).Name == role {
			leader = e.Node
		}
	}
	if s.Nodes[0] != leader {
		return ""
	}

	name := faultname.Parse(s.Fault)
	who := name.Selector
	mixedChoseOne := s.Effects.Shape == One || s.Effects.Shape == Leader
	isOne := who == One || who == LeaderOrOne || who == string(Mixed) && mixedChoseOne
	selector := Targets(Leader)
	if role != "" {
		isOne = isOne || slices.Contains([]Targets{Leader, Targets(role), InRole(role, One), InRole(role, LeaderOrOne)}, Targets(who))
		selector = InRole(role, Leader)
	}
	if !isOne {
		return ""
	}
	name.Selector = string(selector)
	return name.String()
}

// tied returns the trigger of the last event shortly before a strike, or "" if there is none or if it would be taken for
// an earlier one.
func tied(i int, strikes []history.Strike, lines []Line, events []harness.Event) string {
	s, since := strikes[i], time.Duration(0)
	type event struct {
		at time.Duration
		harness.Trigger
	}
	var all []event
	for _, e := range events {
		if e.Kind == harness.NodeLeads {
			all = append(all, event{e.At, harness.Trigger{Who: "leader", What: "changes"}})
		}
	}
	for j, other := range strikes {
		if j == i || !other.Struck() {
			continue
		}
		if other.Lane == s.Lane && other.Began < s.Began {
			since = max(since, other.Began)
		}
		all = append(all, event{other.Start, harness.Trigger{Who: lines[j].Fault, What: "starts"}})
		if other.End > 0 {
			all = append(all, event{other.End, harness.Trigger{Who: lines[j].Fault, What: "ends"}})
		}
	}
	all = slices.DeleteFunc(all, func(e event) bool { return e.at < since || e.at > s.Began })
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	if len(all) == 0 {
		return ""
	}
	last := all[len(all)-1]
	first := all[slices.IndexFunc(all, func(e event) bool { return e.Trigger == last.Trigger })]
	if first != last || s.Began-last.at > soon {
		return ""
	}
	last.After = (s.Began - last.at).Round(time.Millisecond)
	return last.String()
}
