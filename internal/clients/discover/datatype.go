package discover

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
)

// This file tests what guessed templates mean, because a run refuses those that break the contract of their datatype.

// Calls returns the templates as the calls of a plan.
func (a API) Calls() []string {
	if a.IsSet {
		return []string{"read=" + a.Read, "set.add=" + a.Write}
	}
	return []string{"read=" + a.Read, "write=" + a.Write}
}

// valuesIn returns the value of a register, if it has one, or the elements of a set.
func (a API) valuesIn(r response) (values []json.Number, err error) {
	kind := template.Number
	if a.IsSet {
		kind = template.List
	}
	result, err := r.outcome(kind, a)
	if err != nil || result == "" || result == "null" {
		return nil, err
	}
	if !a.IsSet {
		return []json.Number{json.Number(result)}, nil
	}
	err = json.Unmarshal([]byte(result), &values)
	return values, err
}

// shows reports whether the result of a read has the value of a write.
func (a API) shows(read response, written template.Values) bool {
	values, _ := a.valuesIn(read)
	return slices.Contains(values, json.Number(written["value"]))
}

// learnDatatype writes a key twice, and turns the API into that of a set if the server keeps both values. It returns an error if the key
// is neither a register nor a set.
func (s *Search) learnDatatype(ctx context.Context, node Node, api *API) error {
	first, second := s.newValues(), s.newValues()
	first["key"] += "-twice" // the keys of a contract have dashes
	second["key"] = first["key"]
	if !s.write(ctx, node, *api, first) {
		return fmt.Errorf("a write to the key %s failed", first["key"])
	}
	if !s.write(ctx, node, *api, second) { // a key that is written only once is still a register
		return nil
	}

	for deadline := time.Now().Add(visibilityTimeout); ; {
		r, err := s.send(ctx, node, api.Read, first)
		if err != nil {
			return err
		}
		if set, isSet := api.asSet(r, first, second); isSet {
			*api = set
			return nil
		}
		if api.shows(r, second) {
			return nil
		}
		hasSecond := strings.Contains(string(r.body), second["value"])
		if !hasSecond && time.Now().Before(deadline) && harness.Wait(ctx, pollInterval) {
			continue
		}

		if api.shows(r, first) && !hasSecond { // a stale read is for a run to report
			return nil
		}
		return fmt.Errorf("after writes of %s and %s to one key, a read got %q", first["value"], second["value"], r)
	}
}

// asSet returns the API whose read picks all elements of a list instead of one, if that shows both writes and nothing else.
func (a API) asSet(read response, first, second template.Values) (API, bool) {
	request, _, _ := strings.Cut(a.Read, " -> ")
	sources := []string{request}
	for at := range a.Read {
		if rest, isIndex := strings.CutPrefix(a.Read[at:], "[0]"); isIndex {
			sources = append(sources, a.Read[:at]+"[]"+rest)
		}
	}

	a.IsSet = true
	for _, a.Read = range sources {
		r, err := read.as(a.Read)
		if err != nil {
			continue
		}
		if values, _ := a.valuesIn(r); len(values) == 2 && a.shows(r, first) && a.shows(r, second) {
			return a, true
		}
	}
	return API{}, false
}

// reject records why guessed templates are not proposed.
func (s *Search) reject(api API, why string) {
	s.Rejected = fmt.Sprintf("a value was written with %s and read back with %s, but %s", api.Write, api.Read, why)
}
