package wire

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// Rank orders the messages of one write by their significance.
type Rank int

// The ranks, from the lowest.
const (
	RankPlumbing    Rank = iota // sets up a connection or keeps it alive
	RankBackground              // concerns neither the clients' data nor its leader
	RankHeartbeat               // carries no new data
	RankRequest                 // a client's request, or its response
	RankReplication             // log entries, or their acknowledgement
	RankRecovery                // a rejection, a snapshot or a catch-up
	RankElection
)

// Label describes one message of a protocol. The fields are those of [harness.MessageLabel].
type Label struct {
	Kind       string
	Term       uint64
	Detail     string
	FromLeader bool
	Rank       Rank
	// RestKind is the kind of a write that only continues the message. The default is "rest of " and Kind.
	RestKind string
}

// Plumbing returns the label of a message that sets up a connection or keeps it alive.
func Plumbing(kind string) Label { return Label{Kind: kind, Rank: RankPlumbing} }

// With returns the label with one more detail.
func (l Label) With(detail string) Label {
	details := slices.DeleteFunc([]string{l.Detail, detail}, func(text string) bool { return text == "" })
	l.Detail = strings.Join(details, ", ")
	return l
}

// rest returns the label of a write that only continues the message.
func (l Label) rest() Label {
	l.Kind = cmp.Or(l.RestKind, "rest of "+l.Kind)
	return l
}

// Labels chooses a label for each write in one direction of a connection.
type Labels struct {
	current  Label // of the message that is being decoded
	reported bool  // current was counted in an earlier write

	best      Label // of the messages that begin in this write
	count     int
	continued Label // of a message that began earlier, and ended in this write
}

// Set labels the message that is being decoded. It may be called again when more is known.
func (l *Labels) Set(label Label) { l.current = label }

// End ends the message that is being decoded, if there is one.
func (l *Labels) End() {
	if l.reported {
		l.continued = l.current
	} else {
		l.consider(l.current)
	}
	l.current = Label{}
	l.reported = false
}

// Add labels the message that is being decoded, and ends it.
func (l *Labels) Add(label Label) {
	l.Set(label)
	l.End()
}

func (l *Labels) consider(label Label) {
	if label.Kind == "" {
		return
	}
	if l.count == 0 || label.Rank > l.best.Rank {
		l.best = label
	}
	l.count++
}

// Flush ends a write, and returns its label.
func (l *Labels) Flush() harness.MessageLabel {
	if l.reported {
		l.continued = l.current
	} else {
		l.consider(l.current)
		l.reported = l.current.Kind != ""
	}

	label := l.best
	others := l.count - 1
	// The end of a message matters more than the plumbing after it, because the receiver can act only on whole messages.
	if l.continued.Kind != "" && (l.count == 0 || label.Rank == RankPlumbing && l.continued.Rank > RankPlumbing) {
		label = l.continued.rest()
		others = l.count
	}
	if others > 0 {
		label = label.With(fmt.Sprintf("and %d more", others))
	}

	*l = Labels{current: l.current, reported: l.reported}
	return harness.MessageLabel{
		Kind: label.Kind, Term: label.Term, Detail: label.Detail, FromLeader: label.FromLeader,
		Plumbing: label.Kind != "" && label.Rank == RankPlumbing,
	}
}
