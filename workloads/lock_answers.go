package workloads

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"unicode"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/history"
)

// tokenFields are what the token is called in an answer with several fields, without case and punctuation, the clearest
// first.
var tokenFields = []string{
	"fence", "fencingtoken", "fencetoken", "fencing", "token", "locktoken", "version", "revision", "epoch", "generation",
	"sequence", "seq", "zxid",
}

// withToken returns false if an acquire found the lock held, and its token if that is a whole number or a field of the
// answer. Everything else stays as it is.
func withToken(answer any) any {
	fields := fieldsOf(answer)
	if fields != nil && withoutToken(answer) == false {
		return false
	}
	for _, name := range tokenFields {
		if token, whole := fields[name].(int64); whole {
			return token
		}
	}
	return answer
}

// withoutToken returns false if an acquire found the lock held, and otherwise true or nothing.
func withoutToken(answer any) any {
	if fields := fieldsOf(answer); fields != nil {
		answer = true
		for _, name := range []string{"acquired", "locked", "granted", "success", "ok"} {
			if is, said := fields[name]; said {
				answer = is
			}
		}
	}
	switch answer {
	case nil, false:
		return answer
	case int64(0):
		return false
	}
	return true
}

// fieldsOf returns the fields of a map, which a history has as a list of [name value], or nil.
func fieldsOf(answer any) map[string]any {
	entries, _ := answer.([]any)
	fields := map[string]any{}
	for _, e := range entries {
		entry, _ := e.([]any)
		if len(entry) != 2 {
			return nil
		}
		name, isText := entry[0].(string)
		if !isText {
			return nil
		}
		fields[strings.ToLower(strings.Join(strings.FieldsFunc(name, unicode.IsPunct), ""))] = entry[1]
	}
	if len(fields) == 0 {
		return nil
	}
	return fields
}

// fencedLockModel returns the model of locks with fencing tokens. It is not guessed if the tokens may as well mean no
// and yes.
func fencedLockModel() checkers.Model {
	return guessedUnless(fencedLock.Model(), func(h history.History) error {
		answers, tokens := 0, 0
		for p := range acquired(h) {
			if answers++; p.Output != int64(0) && p.Output != int64(1) {
				tokens++
			}
		}
		if answers > 1 && tokens == 0 {
			return errors.New("every acquire returned 0 or 1: use --model lock if these values mean false and true, " +
				"or --model fenced-lock if they are fencing tokens")
		}
		return nil
	})
}

// lockModel returns the model of locks without tokens. It is not guessed if an acquire returned what may have one.
func lockModel() checkers.Model {
	return guessedUnless(lock.Model(), func(h history.History) error {
		for p := range acquired(h) {
			if mayHaveToken(p.Output) && !linearizable.Same(p.Output, p.Input) {
				return fmt.Errorf("operation %d returned %s, which may contain a fencing token", p.Index, linearizable.Spell(p.Output))
			}
		}
		return nil
	})
}

// guessedUnless returns the model, which the user can name for every history, but which is not guessed for some.
func guessedUnless(m checkers.Model, wrong func(history.History) error) checkers.Model {
	accepts := m.Accepts
	m.Accepts = func(h history.History) error { return cmp.Or(accepts(h), wrong(h)) }
	return m
}

// acquired yields the answers to the calls of acquire.
func acquired(h history.History) iter.Seq[*history.Pair] {
	return func(yield func(*history.Pair) bool) {
		for i := range h.Pairs {
			p := &h.Pairs[i]
			if p.Outcome == history.OK && history.Function(p.F) == acquire && !yield(p) {
				return
			}
		}
	}
}

// mayHaveToken reports whether there is a number anywhere in an answer.
func mayHaveToken(answer any) bool {
	switch answer := answer.(type) {
	case nil, bool:
		return false
	case string:
		return strings.ContainsFunc(answer, unicode.IsDigit)
	case []any:
		return slices.ContainsFunc(answer, mayHaveToken)
	}
	return true
}
