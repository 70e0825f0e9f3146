// Package why defines the content of why.json: what the violation of a simulated run needs, and the evidence for it. Package
// investigate finds that out, and the terminal and the run's page present it.
//
// The evidence consists of futures. A future is a replay that is identical to the run up to some moment, and uses other random numbers
// from then on. A future fails if it has the same violation. All times count from the start of the load.
package why

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/shape"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// Schema is the version of the format. A field that changes its meaning needs a new version.
const Schema = "capsize.why/1"

// Explanation is the content of why.json.
type Explanation struct {
	Schema    string    `json:"schema"`
	Violation Violation `json:"violation"`
	Horizon   Horizon   `json:"horizon"`

	// Futures is the most futures that were run for one experiment. If it is 0, the messages were only recorded.
	Futures int `json:"futures"`
	Replays int `json:"replays"`
	// Incomplete is true if the analysis was interrupted or ran out of time. The fields that it had not reached are empty.
	Incomplete bool `json:"incomplete,omitempty"`

	// WithoutFaults counts the replays in which no fault was injected.
	WithoutFaults stats.Rate `json:"without_faults"`
	// Points has every moment from which futures without further faults were run, in order.
	Points []Point `json:"points,omitempty"`
	Moment *Moment `json:"moment,omitempty"`
	// FirstLook has the faults that began before the violation, in order, each after one replay without it.
	FirstLook []Fault `json:"first_look,omitempty"`
	// Faults has the faults that began before the violation and have been tested, in order.
	Faults []Fault `json:"faults,omitempty"`
	// Messages is nil if no messages were withheld.
	Messages *Messages `json:"messages,omitempty"`
	// Others counts the replays that had a different violation instead, by its name.
	Others map[string]int `json:"others,omitempty"`

	Diagram Diagram `json:"diagram"`
}

// Violation is the violation that was analyzed, by default that of the run's headline.
type Violation struct {
	// Finding is without its proofs. In earlier releases, it counted only the history up to At.
	Finding harness.Finding `json:"finding"`
	// At is when its example was complete.
	At time.Duration `json:"at_ns"`
	// Began is when the anomalous operation was invoked. It equals At if the violation is an event, such as a crash.
	Began time.Duration `json:"began_ns"`
	// Node served that operation, or had that event. It may be "".
	Node string `json:"node,omitempty"`
	// Aliases has the names of the run's other anomalies that count as the same violation. One bug often shows as a stale read in one
	// history and as a lost write in another.
	Aliases []string `json:"aliases,omitempty"`
	// Shapes narrows the finding and each alias to one bug, by their names.
	Shapes map[string]shape.Shape `json:"shapes,omitempty"`
	// Faults counts the faults that began before it.
	Faults int `json:"faults"`
}

// Horizon says how far the experiments ran.
type Horizon struct {
	LoadEnd    time.Duration `json:"load_end_ns"`
	FinalReads bool          `json:"final_reads,omitempty"`
}

// Point counts the futures from one moment. They have no faults besides those that had begun by then.
type Point struct {
	At time.Duration `json:"at_ns"`
	stats.Rate
}

// Moment is the decisive moment: many futures from After fail, and few from Before.
type Moment struct {
	// Before is nil if many futures fail even from the start of the load.
	Before *Point `json:"before,omitempty"`
	// After is nil if there is no moment before the violation from which many futures fail.
	After *Point `json:"after,omitempty"`
	// Event is what happened between the two, such as "partition:leader on n1 begins". It is "" if nothing with a name did.
	Event string `json:"event,omitempty"`
	// Node is the only node that the event affected, or "".
	Node string `json:"node,omitempty"`
}

// IsDecisive reports whether significantly more futures fail after the moment than before it. m may be nil.
func (m *Moment) IsDecisive() bool {
	return m != nil && m.Before != nil && m.After != nil && m.After.Exceeds(m.Before.Rate)
}

// Need says whether the violation needs a fault or a message.
type Need string

// The possible needs.
const (
	// Needed means that no replay without it failed, and that significantly more failed with it. It is also the need of the
	// fault after which an application did not recover: see [Evidence].ByControl.
	Needed Need = "needed"
	// OneCause means that a fault is needed once the later faults are omitted, but that a replay with those failed without it.
	OneCause Need = "one of several causes"
	// NotNeeded means that a replay without it failed.
	NotNeeded Need = "not needed"
	// Unclear means that no replay without it failed, but that too few failed with it to exclude chance.
	Unclear Need = "unclear"
)

// Evidence compares futures with and without a fault or a message.
type Evidence struct {
	Need    Need       `json:"need"`
	With    stats.Rate `json:"with"`
	Without stats.Rate `json:"without"`
	// Others counts the replays without it that had a different violation.
	Others int `json:"others,omitempty"`
	// ByControl means that the evidence is the run's own control, and that no futures were compared.
	ByControl bool `json:"by_control,omitempty"`
}

// Fault is a fault of the run.
type Fault struct {
	ID    int           `json:"id"`
	Name  string        `json:"name"` // with the affected nodes, as in "partition:leader on n1"
	Began time.Duration `json:"began_ns"`
	Evidence
	// WithOthers counts the replays that lacked only this fault, if those of the Evidence lacked later faults too.
	WithOthers stats.Rate `json:"with_others,omitzero"`
}

// Messages is the result of withholding messages.
type Messages struct {
	// Tested counts the messages that were withheld together with others of their connection, and Untested those that were not.
	Tested   int `json:"tested"`
	Untested int `json:"untested,omitempty"`
	// Routine counts the ordinary messages without which the violation's node did not respond at all. They are not causes.
	Routine int `json:"routine,omitempty"`
	// Since and Until limit the deliveries that were considered, except for one rare message before Since.
	Since time.Duration `json:"since_ns"`
	Until time.Duration `json:"until_ns"`
	// Found has the messages that are needed or unclear, in the order of their delivery.
	Found []Message `json:"found,omitempty"`
}

// Message is a message without which, and without the later messages of its connection, the violation did not occur.
type Message struct {
	messages.Message
	Evidence
}

// Diagram has what the run's page draws.
type Diagram struct {
	// From and To limit the faults, elections and messages. The violation itself is later if it shows only in the final reads.
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// Messages has the few that matter, in the order of sending.
	Messages []messages.Message `json:"messages,omitempty"`
	// LastReceived is the ID of the last message that reached the violation's node before the violation, apart from those that only
	// maintain a connection. It is 0 if that message says nothing.
	LastReceived int `json:"last_received,omitempty"`
	// Recorded counts all messages with content in the run.
	Recorded int `json:"recorded"`
	// Terms is empty unless the labels of the messages say who led.
	Terms []Term `json:"terms,omitempty"`
}

// Term is a period in which a node acted as the leader.
type Term struct {
	Node string        `json:"node"`
	Term uint64        `json:"term"`
	From time.Duration `json:"from_ns"`
	// Until is when the node stopped, or when the messages show that it knew of a later term. It may have stepped down earlier.
	Until time.Duration `json:"until_ns"`
}

// NeedsNoFault reports whether the violation was seen in a run without faults.
func (e *Explanation) NeedsNoFault() bool { return e.WithoutFaults.Hits > 0 }

// IsAboutLastingState reports whether the violation is an application's failure to recover. The logs show its cause, and no sequence of
// messages or moment in a debugger does.
func (e *Explanation) IsAboutLastingState() bool {
	return slices.ContainsFunc(e.Faults, func(f Fault) bool { return f.ByControl })
}

// NeedOf says whether the violation needs a fault. It returns "" if the fault was not tested.
func (e *Explanation) NeedOf(fault int) Need {
	for _, f := range e.Faults {
		if f.ID == fault {
			return f.Need
		}
	}
	return ""
}

// Read returns the explanation of a run, or nil if it has none.
func Read(folder store.Folder) (*Explanation, error) {
	var e Explanation
	err := folder.ReadJSON(store.WhyFile, &e)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case e.Schema != Schema:
		return nil, fmt.Errorf("%s has schema %q, expected %q", folder.Path(store.WhyFile), e.Schema, Schema)
	case slices.ContainsFunc(e.rates(), isImpossible):
		return nil, fmt.Errorf("%s has an impossible number of futures", folder.Path(store.WhyFile))
	}
	return &e, nil
}

// MaxFutures limits [Explanation].Futures.
const MaxFutures = 1000

func isImpossible(r stats.Rate) bool { return r.Hits < 0 || r.Hits > r.Runs || r.Runs > 2*MaxFutures }

// rates returns the rates from which something is computed.
func (e *Explanation) rates() (all []stats.Rate) {
	if e.Moment == nil {
		return nil
	}
	for _, p := range []*Point{e.Moment.Before, e.Moment.After} {
		if p != nil {
			all = append(all, p.Rate)
		}
	}
	return all
}
