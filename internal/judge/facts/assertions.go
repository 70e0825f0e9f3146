package facts

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/record"
)

// TextsOf returns the texts of the events of one kind, each once, in the order of their first events.
func TextsOf(events []record.Event, kind record.EventKind) (texts []string) {
	seen := map[string]bool{}
	for _, e := range events {
		if e.Kind == kind && !seen[e.Text] {
			seen[e.Text] = true
			texts = append(texts, e.Text)
		}
	}
	return texts
}

// PlacesNotReached returns the markers that a program has declared, and that the run did not meet.
func PlacesNotReached(events []record.Event) []string {
	reached := PlacesReached(events)
	return slices.DeleteFunc(TextsOf(events, record.MarkerDeclared), func(marker string) bool { return slices.Contains(reached, marker) })
}

// AssertionsHeld counts the Always assertions that have held since the load began.
func AssertionsHeld(events []record.Event) int {
	during := slices.DeleteFunc(slices.Clone(events), func(e record.Event) bool { return e.At < 0 })
	return len(TextsOf(during, record.AssertionHeld))
}
