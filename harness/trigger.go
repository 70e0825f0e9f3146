package harness

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Trigger is a time that depends on what happens in a run, such as "300ms after leader changes". The zero value is none.
type Trigger struct {
	// After is negative before the event. Only runs in virtual time can have that: they repeat exactly, so an earlier one tells.
	After time.Duration
	// Who is the name of a node or a fault, or one of the words "leader" and "fault", which mean any.
	Who string
	// What is "leads" of a node, "changes" of the leader, "starts" or "ends" of a fault.
	What string
}

const triggerHint = `expected an offset such as "300ms after" or "2ms before", followed by an event such as "leader changes", ` +
	`"n2 leads", "kill:one starts", "kill:one ends", "fault starts" or "fault ends"`

// Moment is the old name of [Trigger].
//
// Deprecated: use [Trigger].
type Moment = Trigger

// ParseMoment is the old name of [ParseTrigger].
//
// Deprecated: use [ParseTrigger].
func ParseMoment(text string) (Trigger, error) { return ParseTrigger(text) }

// ParseTrigger reads what [Trigger.String] returns.
func ParseTrigger(text string) (Trigger, error) {
	amount, event, after := strings.Cut(text, " after ")
	if !after {
		amount, event, _ = strings.Cut(text, " before ")
	}
	at := strings.LastIndexByte(event, ' ')
	d, err := time.ParseDuration(amount)
	if err != nil || d < 0 || at < 1 {
		return Trigger{}, fmt.Errorf("invalid trigger %q: %s", text, triggerHint)
	}
	if !after {
		d = -d
	}
	t := Trigger{d, event[:at], event[at+1:]}
	switch known := []string{"leads", "changes", "starts", "ends"}; {
	case !slices.Contains(known, t.What), (t.Who == "leader") != (t.What == "changes"), t.Who == "fault" && t.What == "leads":
		return Trigger{}, fmt.Errorf("invalid trigger %q: %s", text, triggerHint)
	}
	return t, nil
}

// String returns "" if there is no trigger.
func (t Trigger) String() string {
	if t == (Trigger{}) {
		return ""
	}
	if t.After < 0 {
		return fmt.Sprintf("%v before %s %s", -t.After, t.Who, t.What)
	}
	return fmt.Sprintf("%v after %s %s", t.After, t.Who, t.What)
}

// supported returns an error if the trigger depends on a node that the cluster does not have.
func (t Trigger) supported(nodes []string) error {
	if t.What == "leads" && !slices.Contains(nodes, t.Who) {
		return fmt.Errorf("unknown node %q in the trigger %q%s", t.Who, t, expectedOneOf(nodes))
	}
	return nil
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
	if hs.more == nil {
		hs.more = make(chan struct{})
	}
	return time.Time{}, hs.more
}

// await waits for a trigger, for which the oldest events do not count. If its event does not happen before latest, it
// waits until latest. It reports whether ctx did not end first.
func (hs *occurrences) await(ctx context.Context, t Trigger, old int, latest time.Time) bool {
	timer := time.NewTimer(time.Until(latest))
	defer timer.Stop()
	for {
		at, more := hs.first(t, old)
		if more == nil {
			return Wait(ctx, time.Until(at.Add(t.After)))
		}
		select {
		case <-more:
		case <-timer.C:
			return ctx.Err() == nil
		case <-ctx.Done():
			return false
		}
	}
}
