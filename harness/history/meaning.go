package history

import (
	"fmt"
	"slices"
)

// hints are what a file says about its values besides the values themselves.
type hints struct {
	keyed bool // a value was marked as one of jepsen.independent
	sets  bool // the completion of a read has an EDN set
	// echoed has the operations without an invocation, by Index. Their input is a copy of their output.
	echoed map[int]bool
}

// understand brings the values of a history into the form that checkers expect, whoever wrote them. Everything that it
// guesses is a note. If it finds an operation that it cannot understand, the history is [History.Unclear].
func (h *guesser) understand(opts ReadOptions) error {
	if !opts.NoKeys {
		if err := h.takeKeys(opts.Independent); err != nil || h.Unclear != "" {
			return err
		}
	}
	if !opts.NoGuess {
		h.takeVersions()
	}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if !h.echoed[p.Index] {
			continue
		}
		if role := roleOf(p.F); role == reads || role == takes || p.F == "generate" {
			p.Input = nil
		}
	}
	if opts.Literal {
		return nil
	}

	h.checkPredicateReads()
	h.takeErrors(!opts.NoGuess)
	if opts.NoGuess {
		return nil
	}

	h.checkReadArguments()
	if h.Unclear != "" {
		return nil
	}

	h.takeInserts()
	chosen := h.takeAnswers()
	if opts.ExactTypes {
		h.takeEmptyValues()
	} else {
		h.reform()
	}
	if chosen {
		h.checkSums()
	}
	h.findLost(chosen)
	return nil
}

// role is what an operation does with values.
type role uint8

const (
	other     role = iota
	reads          // returns what is there
	takes          // returns an element, and takes it out
	writes         // its input is a value, which replaces the one before
	adds           // its input is an element
	swaps          // its input is [old new]
	asks           // its input is an element that may be there
	transacts      // its input is a list of operations
)

// Function returns the name that capsize has for a function of a history. Others call some of them otherwise.
func Function(f string) string {
	switch f {
	case "r", "get":
		return "read"
	case "w", "put":
		return "write"
	case "compare-and-set", "compare-and-swap":
		return "cas"
	case "broadcast":
		return "add"
	case "del":
		return "delete"
	case "lock":
		return "acquire"
	case "unlock":
		return "release"
	}
	return f
}

// roleOf goes by the name of the function.
func roleOf(f string) role {
	switch Function(f) {
	case "read":
		return reads
	case "dequeue":
		return takes
	case "write":
		return writes
	case "append", "add", "enqueue":
		return adds
	case "cas":
		return swaps
	case "remove", "contains", "delete":
		return asks
	case "txn":
		return transacts
	}
	return other
}

func (h *History) note(format string, args ...any) {
	h.Notes = append(h.Notes, fmt.Sprintf(format, args...))
}

// noteSome notes what became of some operations.
func (h *History) noteSome(n int, what, became string) {
	switch {
	case n == 1:
		h.note("1 %s was %s", what, became)
	case n > 1:
		h.note("%d %ss were %s", n, what, became)
	}
}

// setKeylessAside moves the operations without a key from Pairs to Keyless.
func (h *History) setKeylessAside() {
	h.Pairs = slices.DeleteFunc(h.Pairs, func(p Pair) bool {
		if p.Key != "" {
			return false
		}
		h.Keyless = append(h.Keyless, p)
		h.Lines--
		if p.End >= 0 {
			h.Lines--
		}
		return true
	})
}
