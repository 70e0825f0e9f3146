package plans

import (
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/nemesis"
)

// withEventsNamed rewrites the faults that wait for an event inside a node as they came in a run of the plan, so that they come there in a
// smaller run too. A rare event is replaced with the one that the seed selected, and an event that did not occur is dropped. The planned
// time of a fault at an event is only a deadline, so it moves to when the fault came.
func (p Plan) withEventsNamed(res harness.Results) Plan {
	p.Schedule = slices.Clone(p.Schedule)
	for _, f := range res.Faults {
		if f.ID >= len(p.Schedule) || f.State != string(history.Healed) {
			continue
		}
		line := &p.Schedule[f.ID]
		if line.Fault != f.Fault || !nodeevent.IsIn(line.When) {
			continue
		}

		if f.Event == "" {
			line.When = ""
			continue
		}
		came := time.Duration(f.StartMS * float64(time.Millisecond))
		line.When = named(line.When, f.Event)
		line.At = min(line.At, max(came, freeFrom(p.Schedule[:f.ID], line.Lane)))
	}
	return p
}

// named returns a trigger with the event that occurred, if it had left that to the seed.
func named(trigger, event string) string {
	t, _ := harness.ParseTrigger(trigger) // the plan was run
	if verb, text, _ := strings.Cut(t.What, " "); !nodeevent.IsSeeded(verb, text) {
		return trigger
	}
	_, t.What, _ = strings.Cut(event, " ")
	if _, err := harness.ParseTrigger(t.String()); err != nil { // not every site has a name that a plan accepts
		return trigger
	}
	return t.String()
}

// freeFrom returns when the last of the faults of a lane is planned to end.
func freeFrom(lines []nemesis.Line, lane int) (end time.Duration) {
	for _, line := range lines {
		if line.Lane == lane {
			end = max(end, line.At+line.For)
		}
	}
	return end
}
