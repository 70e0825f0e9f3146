package clients

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/advice"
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

// setUpKey sends the requests of "formed" that use {key}, unless they have succeeded for this key, and sets r.key. The clients of different
// nodes do not wait for each other, because one on a partitioned node would hold up the rest.
func (r *requester) setUpKey(ctx context.Context, key string) error {
	if r.key = r.setupOf(key); r.key != nil || !slices.ContainsFunc(r.setup, isForEachKey) {
		return nil
	}
	if !r.IsApplication {
		return r.establishKey(ctx, key)
	}

	r.last = Exchange{}
	shared := r.joinSetup(ctx, key)
	select {
	case <-ctx.Done():
		return SetupError{fmt.Errorf(`the requests of "formed" for this key have not finished: %w`, ctx.Err())}
	case <-shared.done:
	}
	r.key = shared.by.key
	r.last = shared.by.last
	r.lastResponse = shared.by.lastResponse
	return shared.err
}

// sharedSetup is the setup of an application's key on one node. It outlasts the operation that has started it. Requests keep arriving, so
// a slow setup would overload the application for good if each of them started another and then abandoned it.
type sharedSetup struct {
	key   string
	by    *requester
	began time.Time
	done  chan struct{}
	err   error
}

// sharedSetupAge is the age from which a setup may be hanging, so that the next operation starts another.
const sharedSetupAge = 10 * time.Second

// joinSetup returns the ongoing setup of a key on the requester's node, or starts one.
func (r *requester) joinSetup(ctx context.Context, key string) *sharedSetup {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, shared := range r.ongoing {
		if shared.key == key && shared.by.node == r.node && time.Since(shared.began) < sharedSetupAge {
			return shared
		}
	}

	by := &requester{clusterState: r.clusterState, node: r.node}
	shared := &sharedSetup{key: key, by: by, began: time.Now(), done: make(chan struct{})}
	r.ongoing = append(r.ongoing, shared)
	go shared.run(context.WithoutCancel(ctx))
	return shared
}

func (s *sharedSetup) run(ctx context.Context) {
	defer close(s.done)
	ctx, cancel := context.WithTimeout(ctx, slowSetupTimeout)
	defer cancel()
	if s.by.key = s.by.setupOf(s.key); s.by.key == nil { // another may just have finished
		s.err = s.by.establishKey(ctx, s.key)
	}
	_ = s.by.Close()

	s.by.mu.Lock()
	defer s.by.mu.Unlock()
	s.by.ongoing = slices.DeleteFunc(s.by.ongoing, func(other *sharedSetup) bool { return other == s })
}

// establishKey sets a key up, and sets r.key. The first setup to finish counts for all clients.
func (r *requester) establishKey(ctx context.Context, key string) error {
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
