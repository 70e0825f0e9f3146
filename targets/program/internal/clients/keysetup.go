package clients

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/program/internal/template"
)

// keySetup is what the requests of "formed" with {key} have created for one key.
type keySetup struct {
	name    string       // of the key in requests
	results setupResults // guarded by clusterState.mu
	session *loginState  // nil unless the key has cookies or a login of its own
}

// takenError means that an earlier setup of a key may have created its object, whose ID is then unknown.
type takenError struct{ error }

func (e takenError) Unwrap() error { return e.error }

// setUpKey sends the requests of "formed" that use {key}, unless they have succeeded for this key, and sets r.key. Clients do not wait for
// each other, because one on a partitioned node would hold up the rest. The first setup to finish counts for all of them.
func (r *requester) setUpKey(ctx context.Context, key string) error {
	if r.key = r.setupOf(key); r.key != nil || !slices.ContainsFunc(r.setup, isForEachKey) {
		return nil
	}

	// No operation has used the key yet, so it can as well have another name on the server.
	err := r.createKey(ctx, key)
	if errors.As(err, new(takenError)) && r.setupOf(key) == nil {
		err = r.createKey(ctx, fmt.Sprint(key, "r", r.renamedKeys.Add(1)))
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil && r.keys[key] == nil {
		r.keys[key] = r.key
		if !slices.ContainsFunc(r.key.results, setupResult.SaysExists) {
			r.sampleKey = r.key.results
		}
	}
	if r.key = r.keys[key]; r.key == nil {
		return err
	}
	return nil
}

func (s *clusterState) setupOf(key string) *keySetup {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.keys[key]
}

// keysLogIn reports whether each key is a user with a login of its own.
func (cl *Clients) keysLogIn() bool {
	return slices.ContainsFunc(cl.setup, func(request template.SetupRequest) bool { return isForEachKey(request) && request.LogsIn() })
}

// createKey makes one attempt at a key's setup, which it leaves in r.key.
func (r *requester) createKey(ctx context.Context, name string) error {
	r.key = &keySetup{name: name}
	r.cookies = nil
	logsIn := r.keysLogIn()
	r.expectsLogin = logsIn

	for i, request := range r.setup {
		if !isForEachKey(request) {
			continue
		}
		result, err := r.awaitSetup(ctx, setupStep{request, i})
		switch {
		case err != nil && r.IsApplication && result.BlamesRequest() && !result.DeniesAccess():
			return takenError{err}
		case err != nil:
			return err
		case result.SaysExists() && r.needsResponse(len(r.key.results)):
			return takenError{setupError(request, errors.New(result.Describe(r.quote)))}
		}
		r.key.results = append(r.key.results, result)
	}

	if logsIn || len(r.key.results.cookies()) > 0 && len(r.resultsFor(r.node).cookies()) == 0 {
		r.key.session = new(loginState)
		return nil
	}
	for i := range r.key.results {
		r.key.results[i].Visit.Cookies = nil // they belong to the common session, and would outlive it
	}
	return nil
}

// awaitSetup is sendSetup, which it repeats if the request begins with "until".
func (r *requester) awaitSetup(ctx context.Context, step setupStep) (setupResult, error) {
	for interval := firstPollInterval; ; interval = nextPollInterval(interval) {
		result, err := r.sendSetup(ctx, step)
		if err == nil || !step.request.Polls || !harness.Wait(ctx, interval) {
			return result, err
		}
	}
}

// needsResponse reports whether the plan may depend on the response to the request of a key's setup with an index.
func (s *clusterState) needsResponse(index int) bool {
	references := s.setupReferences()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sampleKey == nil {
		return len(references) > 0
	}
	return s.sampleKey[index].supplies(references) || len(s.sampleKey[index].Visit.Cookies) > 0
}

// checkOwnObject returns an error if a call without {key} has no value from its key's setup either. All keys would then be one object.
func (r *requester) checkOwnObject(call template.Call) error {
	if r.key == nil || call.IsNamed() || call.Uses("key") || call.Uses(template.IDPlaceholder) || call.IDSource != nil {
		return nil
	}
	_, ofKey := r.setupFor(r.node)
	for _, t := range call.Requests() {
		if slices.ContainsFunc(ofKey, func(result setupResult) bool { return result.supplies(referencesTo(t, template.FromFormed)) }) {
			return nil
		}
	}
	return advice.Error{Err: harness.ErrMalformed}.
		Try("use {key} in the template for " + call.F + ", or a {formed:PATH} that the setup of each key returns")
}
