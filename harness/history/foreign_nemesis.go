package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// nemesisLog makes strikes of what a Jepsen nemesis did. Each action is recorded as two operations with the same :f,
// one at its start and one at its end. Jepsen does not record which action heals which fault: it is guessed from the
// names, as Jepsen's own plots do.
type nemesisLog struct {
	actions []action
}

// action is something that a nemesis did.
type action struct {
	f           string
	value       string // of the second operation, the result
	began, done time.Duration
	over        bool
}

func (n *nemesisLog) add(f, value string, at time.Duration) {
	if last := len(n.actions) - 1; last >= 0 && !n.actions[last].over && n.actions[last].f == f {
		n.actions[last].done, n.actions[last].over, n.actions[last].value = at, true, value
		return
	}
	n.actions = append(n.actions, action{f: f, value: value, began: at, done: at})
}

// cures are what ends a fault that does not share its name.
var cures = map[string][]string{
	"kill": {"start", "restart"}, "stop-node": {"start", "restart"}, "crash": {"start", "restart"}, "pause": {"resume"},
	"partition": {"heal", "recover"}, "start-partition": {"heal", "recover"}, "start": {"stop", "heal"},
	"bump-clock": {"reset-clock"}, "strobe-clock": {"reset-clock"}, "bump": {"reset"}, "strobe": {"reset"},
}

// curesOf returns the actions that end what an action started, and none for an action that started no fault.
func curesOf(f string) []string {
	if what, ok := strings.CutPrefix(f, "start-"); ok {
		return append([]string{"stop-" + what, "heal-" + what}, cures[f]...)
	}
	if what, ok := strings.CutSuffix(f, "-start"); ok {
		return []string{what + "-stop"}
	}
	return cures[f]
}

// strikes returns the faults, the last of which may go on, and a note about the actions that were none.
func (n *nemesisLog) strikes(end time.Duration) ([]Strike, string) {
	var all []Strike
	var open []int // positions in all
	var started, skipped []string
	// Where nodes are killed, start is what starts them again; elsewhere it is what starts a fault.
	restarts := slices.ContainsFunc(n.actions, func(a action) bool { return slices.Contains(cures[a.f], "restart") })
	for _, a := range n.actions {
		before := len(open)
		open = slices.DeleteFunc(open, func(i int) bool {
			if !slices.Contains(curesOf(started[i]), a.f) {
				return false
			}
			s := &all[i]
			s.Heal, s.End, s.State, s.PlannedFor = a.began, max(a.done, 1), Healed, a.began-s.Start
			return true
		})
		switch {
		case len(open) < before:
		case curesOf(a.f) == nil || restarts && a.f == "start":
			skipped = append(skipped, a.f)
		default:
			open, started = append(open, len(all)), append(started, a.f)
			s := Strike{ID: len(all), Fault: faultName(a.f), State: Injected, Detail: shorten(a.value), PlannedAt: a.began,
				PlannedFor: end - a.done, Began: a.began, Start: max(a.done, 1), TookEffect: a.over}
			s.Effects = InferEffects(s.Fault)
			if a.over {
				s.Evidence = "the nemesis recorded: " + cmp.Or(s.Detail, "done")
			}
			all = append(all, s)
		}
	}
	if len(skipped) == 0 {
		return all, ""
	}
	note := fmt.Sprintf("%d nemesis operations were ignored because their names do not indicate the start or end of a fault", len(skipped))
	if len(skipped) == 1 {
		note = "1 nemesis operation was ignored because its name does not indicate the start or end of a fault"
	}
	slices.Sort(skipped)
	return all, fmt.Sprintf("%s (%s)", note, shorten(strings.Join(slices.Compact(skipped), ", ")))
}

// faultName is what an action started, without the word for its beginning.
func faultName(f string) string {
	name := strings.TrimSuffix(strings.TrimPrefix(f, "start-"), "-start")
	if name == "" || name == "start" {
		return "nemesis"
	}
	return name
}

// shorten cuts a text that is too long to be shown.
func shorten(text string) string {
	const most = 200
	if len(text) > most {
		text = text[:most] + "…"
	}
	return strings.ToValidUTF8(text, "\ufffd")
}
