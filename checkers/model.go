// Package checkers defines [Model], the specification that a history is checked against. The checkers themselves are in
// its subpackages:
//
//   - linearizable checks single objects, such as registers and queues, against a sequential specification.
//   - linear implements the algorithms that package linearizable uses.
//   - isolation checks the isolation levels of transactions.
//   - convergence checks whether replicas eventually agree.
//   - lease checks locks that expire.
//   - logs checks ordered logs with subscribers.
//
// This package's tests check whole histories. They compare small histories in testdata with known verdicts, and random
// histories with a brute-force search.
package checkers

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Model is a datatype or a kind of transactions that a history can be checked against.
type Model struct {
	Name      string   // what users type after --model
	Doc       string   // one line
	Functions []string // the functions in its histories
	// Common says that these do what functions of their names do elsewhere. Then the values of a file can be
	// interpreted, as [history.Read] does; else they mean what they say.
	Common bool
	// Accepts returns nil if the history can be checked against this model, and otherwise an error that says why not.
	Accepts func(history.History) error
	Checker func(consistency.Budget) consistency.Checker
	// Unchecked says which parts of a history file the checker does not cover, in one note each. It may be nil.
	Unchecked func(history.History) []string
}

// Term is a name that an anomaly can have, with its meaning.
type Term struct{ Name, Means string }

// ByName returns the model with this name.
func ByName(models []Model, name string) (Model, error) {
	return prose.Find("model", name, models, func(m Model) string { return m.Name })
}

// Guess returns the first model that accepts the history, and the reason in a few words.
func Guess(models []Model, h history.History) (m Model, why string, err error) {
	var functions []string
	for i := range h.Pairs {
		if f := h.Pairs[i].F; !slices.Contains(functions, f) {
			functions = append(functions, f)
		}
	}
	slices.Sort(functions)
	if len(functions) == 0 {
		return Model{}, "", errors.New("cannot guess the model of an empty history: specify it with --model")
	}
	calls := "the history uses " + strings.Join(functions, ", ")
	for _, m := range models {
		wrong := m.Accepts(h)
		if wrong == nil {
			return m, calls, nil
		}
		if err == nil && !slices.ContainsFunc(functions, func(f string) bool { return !slices.Contains(m.Functions, f) }) {
			err = wrong // which says more than that no model has these functions
		}
	}
	if err != nil {
		return Model{}, "", fmt.Errorf("no model matches the history: %w", err)
	}
	return Model{}, "", fmt.Errorf("no model matches the history, which uses %s", strings.Join(functions, ", "))
}
