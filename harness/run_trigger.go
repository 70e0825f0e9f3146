package harness

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// supported returns an error if the trigger depends on a node that the cluster does not have, or on an event that it cannot report.
// Such an event does not matter if the strike is optional.
func (t Trigger) supported(cluster Cluster, names []string, optional bool) error {
	_, inNode := t.inNode()
	switch {
	case inNode && optional && len(Trigger{Who: nodeevent.AnyNode}.watched(cluster)) == 0: // whichever node it means
		return nil
	case (t.What == "leads" || inNode && t.Who != nodeevent.AnyNode) && !slices.Contains(names, t.Who):
		return fmt.Errorf("unknown node %q in the trigger %q%s", t.Who, t, prose.ExpectedOneOf(names))
	case inNode && !optional && len(t.watched(cluster)) == 0:
		return t.needsServer()
	}
	return nil
}

func (t Trigger) needsServer() error {
	return fmt.Errorf("the trigger %q needs a server in the %s runtime: capsize can see inside a node only when it simulates its program",
		t, VirtualRuntime)
}

// checkTriggers returns an error if a strike waits for a fault that is not in the schedule, or if it is to come before an event and
// no earlier run can tell when that is.
func checkTriggers(schedule [][]Strike, runtime string) error {
	names := map[string]bool{"fault": true}
	for _, s := range slices.Concat(schedule...) {
		if s.Fault != nil {
			names[s.Fault.Name()] = true
		}
	}
	for _, s := range slices.Concat(schedule...) {
		for _, t := range []Trigger{s.When, s.Until} {
			if ofFault := t.What == "starts" || t.What == "ends"; ofFault && !names[t.Who] {
				return fmt.Errorf("the trigger %q refers to the fault %q, which is not in the schedule", t, t.Who)
			}
			if _, inNode := t.inNode(); inNode && runtime != VirtualRuntime && !s.Optional {
				return t.needsServer()
			}
		}
		if s.Paced && (s.When != Trigger{} || s.Until != Trigger{}) {
			return errors.New(`a paced fault cannot have "when" or "until"; remove either these or "paced"`)
		}
		if s.Until.After < 0 {
			return fmt.Errorf("invalid trigger %q for the end of a fault: \"before\" is not allowed here; "+
				"end the fault at the event or after it", s.Until)
		}
		if s.When.After < 0 && runtime != VirtualRuntime && !s.Optional {
			return fmt.Errorf("the trigger %q needs the %s runtime: "+
				"capsize can inject a fault before an event only in deterministic simulation", s.When, VirtualRuntime)
		}
	}
	return checkWaitingLanes(schedule)
}

// checkWaitingLanes returns an error if the lanes could wait for more events at once than a node has breakpoints.
func checkWaitingLanes(schedule [][]Strike) error {
	waits := func(s Strike) bool {
		_, toStart := s.When.inNode()
		_, toEnd := s.Until.inNode()
		return toStart || toEnd
	}
	waiting := 0
	for _, lane := range schedule {
		if slices.ContainsFunc(lane, waits) {
			waiting++
		}
	}
	if waiting > nodeevent.MaxLanes {
		return fmt.Errorf("%d lanes wait for events inside a node, but the maximum is %d; put faults that follow each other into one lane",
			waiting, nodeevent.MaxLanes)
	}
	return nil
}

// occurrence is something that a [Trigger] can count from.
type occurrence struct {
	at        time.Time
	who, what string
}

func (h occurrence) is(t Trigger) bool {
	switch t.Who {
	case "leader":
		return h.what == "leads"
	case "fault":
		return h.what == t.What
	}
	return h.who == t.Who && h.what == t.What
}

// occurrences has what happened in a run so far. It may be used by several goroutines.
type occurrences struct {
	mu   sync.Mutex
	all  []occurrence
	more chan struct{} // closed when there is one more; nil if nobody waits
}

// add records what happens now.
func (hs *occurrences) add(who, what string) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.all = append(hs.all, occurrence{time.Now(), who, what})
	if hs.more != nil {
		close(hs.more)
		hs.more = nil
	}
}

// count returns how much has happened so far.
func (hs *occurrences) count() int {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return len(hs.all)
}

// has reports whether an event matches, leaving out the oldest events.
func (hs *occurrences) has(old int, matches func(occurrence) bool) bool {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return slices.ContainsFunc(hs.all[old:], matches)
}

// leadersBefore returns each node that had led by some time.
func (hs *occurrences) leadersBefore(at time.Time) (leaders []string) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	for _, h := range hs.all {
		if h.what == "leads" && h.at.Before(at) && !slices.Contains(leaders, h.who) {
			leaders = append(leaders, h.who)
		}
	}
	return leaders
}

// first returns when the event of a trigger happened first, leaving out the oldest events. Otherwise it returns a channel
// that is closed when there is more to look at.
func (hs *occurrences) first(t Trigger, old int) (at time.Time, more <-chan struct{}) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	for _, h := range hs.all[old:] {
		if h.is(t) {
			return h.at, nil
		}
	}
	return time.Time{}, hs.next()
}

// await waits for a trigger, for which the oldest events do not count. If its event does not happen before latest, it
// waits until latest.
func (hs *occurrences) await(ctx context.Context, t Trigger, old int, latest time.Time) {
	timer := time.NewTimer(time.Until(latest))
	defer timer.Stop()
	for {
		at, more := hs.first(t, old)
		if more == nil {
			Wait(ctx, time.Until(at.Add(t.After)))
			return
		}
		select {
		case <-more:
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

// awaitFrom waits for a trigger whose event comes at or after a time, for as long as ctx lasts. The oldest events
// do not count.
func (hs *occurrences) awaitFrom(ctx context.Context, t Trigger, old int, from time.Time) {
	Wait(ctx, time.Until(from))
	for ; ctx.Err() == nil; old++ {
		h, isChange, more := hs.nth(old)
		if more != nil {
			old--
			select {
			case <-more:
			case <-ctx.Done():
			}
		} else if h.is(t) && !h.at.Before(from) && (isChange || t.Who != "leader") {
			Wait(ctx, time.Until(h.at.Add(t.After)))
			return
		}
	}
}

// nth returns an occurrence, or else a channel that is closed when there is one more. isChange is false for the first
// sight of the leaders.
func (hs *occurrences) nth(i int) (h occurrence, isChange bool, more <-chan struct{}) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	if i >= len(hs.all) {
		return h, false, hs.next()
	}
	// The leaders of several roles are first seen together.
	hasLedBefore := func(o occurrence) bool { return o.what == "leads" && hs.all[i].at.Sub(o.at) > watchEvery }
	return hs.all[i], slices.ContainsFunc(hs.all[:i], hasLedBefore), nil
}

// next returns a channel that is closed at the next occurrence. The lock must be held.
func (hs *occurrences) next() <-chan struct{} {
	if hs.more == nil {
		hs.more = make(chan struct{})
	}
	return hs.more
}

// Foresee sets Due of the next strikes that come before an event, from a recorded run of the same schedule in which they did not
// come. It reports whether there were any. A run that repeats exactly up to them then has them at the right time.
//
// Strikes before one event become known together, because the first of them may prevent it. Those after them have to wait for the
// next run, which may have other events.
func (rec Recorded) Foresee(schedule [][]Strike) bool {
	type expected struct {
		strike     *Strike
		due, event time.Duration
		leads      string // after the event
	}
	var all []expected
	next := expected{due: rec.Info.TimeLimit}
	strikes := rec.History.Strikes
	for _, lane := range schedule {
		if i, free := waiting(lane, strikes); i >= 0 {
			e := expected{strike: &lane[i]}
			latest := max(lane[i].At+nodeevent.MaxLateness, free)
			if lane[i].Strict {
				free, latest = max(free, lane[i].At), facts.Never
			}
			e.event, e.leads = rec.first(lane[i].When, free)
			if e.due = e.event + lane[i].When.After; e.due > latest {
				e.due, e.event, e.leads = latest, latest, ""
			}
			all = append(all, e)
			if e.due < next.due {
				next = e
			}
		}
		strikes = strikes[min(len(lane), len(strikes)):]
	}
	for _, e := range all {
		if e.event == next.event {
			e.strike.Due, e.strike.Next = e.due, 1+slices.Index(rec.Info.Nodes, e.leads)
		}
	}
	return next.strike != nil
}

// waiting returns the index of the strike of a lane that comes before an event and is not known yet, and when the one before it had
// ended. The index is -1 if there is none, or if the run ended before its turn.
func waiting(lane []Strike, recorded []history.Strike) (i int, free time.Duration) {
	free = 1 // a Due of 0 is not known
	for i, s := range lane {
		if i >= len(recorded) || recorded[i].State == history.Injected {
			break
		}
		if recorded[i].State == history.Planned {
			if s.When.After < 0 && s.Due == 0 {
				return i, free
			}
			break
		}
		free = max(free, recorded[i].Began, recorded[i].End)
	}
	return -1, 0
}

// first returns when the event of a trigger first happened so late that the trigger was not before free, and who leads after it if
// it is a change of leader.
func (rec Recorded) first(t Trigger, free time.Duration) (first time.Duration, leads string) {
	first = math.MaxInt64
	look := func(at time.Duration, who, what string) {
		if (occurrence{who: who, what: what}).is(t) && at+t.After >= free && at < first {
			first, leads = at, ""
			if what == "leads" {
				leads = who
			}
		}
	}
	for _, e := range rec.Events {
		if e.Kind == NodeLeads {
			look(e.At, e.Node, "leads")
		}
	}
	for _, s := range rec.History.Strikes {
		if s.Struck() {
			look(s.Start, s.Fault, "starts")
		}
		if s.End > 0 {
			look(s.End, s.Fault, "ends")
		}
	}
	return first, leads
}
