package harness

import (
	"fmt"
	"slices"
	"strings"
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
