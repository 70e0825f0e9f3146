package harness

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
)

// Trigger is a time that depends on what happens in a run, such as "300ms after leader changes". The zero value is none.
type Trigger struct {
	// After is negative before the event. Only runs in virtual time can have that: they repeat exactly, so an earlier one tells.
	After time.Duration
	// Who is the name of a node or a fault, or one of the words "leader", "node" and "fault", which mean any.
	Who string
	// What is "leads" of a node, "changes" of the leader, "starts" or "ends" of a fault. For a node that is a [Breakpointer], it can
	// also be a verb of [Sites].Event followed by its text, as in "logs sending snapshot". A fault that chooses its nodes then prefers
	// the one that had the event.
	What string
}

// inNode returns the breakpoint at which a node has the event, if it is an event inside a node.
func (t Trigger) inNode() (at Sites, ok bool) {
	at.Event, at.Text, _ = strings.Cut(t.What, " ")
	return at, nodeevent.IsVerb(at.Event)
}

const triggerHint = `expected an offset such as "300ms after" or "2ms before", followed by an event such as "leader changes", ` +
	`"n2 leads", "kill:one starts", "kill:one ends", "fault starts", "fault ends", "node renames", "n2 syncs .wal", ` +
	`"node logs sending snapshot" or "node reaches a rare site"`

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

	node, what, _ := strings.Cut(event, " ")
	t := Trigger{d, node, what}
	if sites, inNode := t.inNode(); inNode {
		if err := t.checkInNode(sites); err != nil {
			return Trigger{}, fmt.Errorf("invalid trigger %q: %w", text, err)
		}
		return t, nil
	}

	t = Trigger{d, event[:at], event[at+1:]}
	switch known := []string{"leads", "changes", "starts", "ends"}; {
	case !slices.Contains(known, t.What), (t.Who == "leader") != (t.What == "changes"), t.Who == "fault" && t.What == "leads":
		return Trigger{}, fmt.Errorf("invalid trigger %q: %s", text, triggerHint)
	}
	return t, nil
}

func (t Trigger) checkInNode(at Sites) error {
	switch {
	case t.After < 0:
		return errors.New(`"before" is not possible for an event inside a node; use "0s after"`)
	case t.Who == "leader" || t.Who == "":
		return fmt.Errorf("expected the name of a node, or %q for any node", nodeevent.AnyNode)
	}
	return nodeevent.Check(at.Event, at.Text)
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
