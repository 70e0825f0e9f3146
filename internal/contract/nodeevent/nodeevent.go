// Package nodeevent names the events inside a simulated server at which a fault can start, as in "0s after n2 renames snap.db".
package nodeevent

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// AnyNode stands for the node that has the event first.
const AnyNode = "node"

// The verbs. A text may follow each of them.
const (
	Reaches = "reaches" // a call site, or RareSite
	Renames = "renames" // a part of the old or the new name, RareFile, or nothing for any file
	Syncs   = "syncs"   // a part of the path, RareFile, or nothing for any file
	Logs    = "logs"    // a part of the line, or RareLine
)

// These texts leave it to the seed to select something that the node has not done before.
const (
	RareSite = "a rare site"
	RareLine = "a rare line"
	RareFile = "a rare file" // names that differ only in their numbers count as one
)

// MaxLateness is how long after its planned time a strike comes if it waits for an event of any kind that does not occur.
const MaxLateness = 3 * time.Second

// MaxLanes is how many lanes of a schedule can wait for these events. A node has one more breakpoint, for a fault at a call site.
const MaxLanes = 7

// MaxText is the maximum length of a text in bytes.
const MaxText = 256

// IsVerb reports whether a word is one of the verbs.
func IsVerb(word string) bool { return slices.Contains([]string{Reaches, Renames, Syncs, Logs}, word) }

// IsIn reports whether a valid trigger, such as "0s after n2 renames", waits for one of these events.
func IsIn(trigger string) bool {
	words := strings.Fields(trigger)
	return len(words) > 3 && IsVerb(words[3])
}

// IsSeeded reports whether the seed selects the event.
func IsSeeded(verb, text string) bool {
	isFile := verb == Renames || verb == Syncs
	return verb == Reaches && text == RareSite || verb == Logs && text == RareLine || isFile && text == RareFile
}

// Check returns an error if the text cannot follow the verb.
func Check(verb, text string) error {
	switch {
	case len(text) > MaxText:
		return fmt.Errorf("the text after %q is too long: the maximum is %d bytes", verb, MaxText)
	case strings.ContainsFunc(text, unicode.IsControl):
		return fmt.Errorf("the text after %q must not contain control characters", verb)
	case verb == Reaches && text != RareSite && !faultname.ValidSite(text):
		return errors.New(`expected a call site such as "reaches wal/wal.go:812", or "reaches ` + RareSite + `"`)
	case verb == Logs && text == "":
		return errors.New(`expected a part of the line, as in "logs sending snapshot", or "logs ` + RareLine + `"`)
	}
	return nil
}
