package clients

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/replay"
	"github.com/capsize-dev/capsize/internal/secret"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/placeholder"
	"github.com/capsize-dev/capsize/targets/program/internal/template"
)

// formsByRequests reports whether the plan's "formed" consists of templates.
func (cl *Clients) formsByRequests() bool {
	return template.IsSetup(cl.plan.Formed, template.Protocol(cl.plan.Speaks))
}

// FormedScript returns the plan's "formed" if that is a script.
func (cl *Clients) FormedScript() string {
	if cl.formsByRequests() {
		return ""
	}
	return cl.plan.Formed
}

// allTemplates returns the templates of the setup, the calls and the probes.
func (cl *Clients) allTemplates() (all []*template.Template) {
	for _, request := range cl.setup {
		all = append(all, request.Template)
	}
	if cl.calls != nil {
		for _, call := range cl.calls.All() {
			all = append(all, call.Requests()...)
		}
	}
	for _, q := range cl.queries() {
		if q.template != nil {
			all = append(all, q.template)
		}
	}
	return all
}

// setupReferences returns every {formed:PATH} of the plan.
func (cl *Clients) setupReferences() []template.Reference {
	all := cl.headers.References()
	for _, parsed := range cl.allTemplates() {
		all = append(all, referencesTo(parsed, template.FromFormed)...)
	}
	return all
}

// checkSetup refuses references to a setup that does not exist, and a setup that would never be sent.
func (cl *Clients) checkSetup() error {
	if references := cl.setupReferences(); len(references) > 0 && cl.setup == nil {
		return advice.Refuse("{%s} refers to a response, but %s has no requests", references[0].Name, cl.config.Option("formed")).
			Try("add the request that obtains the value, such as: POST /login")
	}
	if cl.calls == nil && slices.ContainsFunc(cl.setup, isForEachKey) {
		return advice.Refuse("%s has a request with {key}, which works only with call templates", cl.config.Option("formed")).
			Tryf("describe the operations with %s", cl.config.Option("calls"))
	}
	return nil
}

func isForEachKey(r template.SetupRequest) bool { return r.Scope == template.EachKey }

// setUp sends the requests of "formed" in order, except those for each key. Each is repeated until it succeeds.
func (cl *Clients) setUp(ctx context.Context, c *nodes.Cluster) error {
	first := c.Members()[0]
	requests, err := template.ParseSetup(placeholder.Values{Member: first.Member(), Here: cl.config.First.Here}.FillLists(cl.plan.Formed))
	if err != nil {
		return err
	}

	for _, request := range slices.DeleteFunc(requests, isForEachKey) {
		recipients := c.Members()
		if request.Scope == template.Once {
			recipients = recipients[:1]
		}
		for _, n := range recipients {
			err := n.Until(ctx, func(ctx context.Context, n *nodes.Node) error {
				r := cl.newDirectRequester(n)
				defer func() { _ = r.Close() }()
				return r.sendSetup(ctx, request, "")
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// setUpKey sends the requests of "formed" that use {key}, unless they have succeeded for this key. Clients do not wait for each other,
// because one on a partitioned node would hold up the rest.
func (r *requester) setUpKey(ctx context.Context, key string) error {
	r.mu.Lock()
	isReady := r.readyKeys[key]
	r.mu.Unlock()
	if isReady || !slices.ContainsFunc(r.setup, isForEachKey) {
		return nil
	}

	for _, request := range r.setup {
		if !isForEachKey(request) {
			continue
		}
		if err := r.sendSetup(ctx, request, key); err != nil {
			return err
		}
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.readyKeys[key] = true
	return nil
}

// SetupError means that a request of the plan's "formed" did not succeed.
type SetupError struct{ error }

func (e SetupError) Unwrap() error { return e.error }

// sendSetup sends a request of "formed" for the requester's node, and keeps the response.
func (r *requester) sendSetup(ctx context.Context, request template.SetupRequest, key string) error {
	of := placeholder.Values{Member: r.node.Member(), Here: r.config.First.Here}
	values := template.Values{"key": key, "name": of.Fill("{name}"), "number": of.Fill("{number}"), "ip": r.node.IP().String()}

	result := setupResult{request: request, node: r.node, key: key}
	err := r.anywhere(ctx, r.node, func(n *nodes.Node) (err error) {
		result.Response, err = r.sendOrReject(ctx, n, request.Template, values, repeatable)
		return err
	})
	if err == nil && !result.SaysExists() { // as it does if an attempt that timed out has succeeded
		r.learnSecrets(result.Response, values)
		err = request.CheckSetup(result.Response, values, r.quote)
	}
	if err != nil {
		return SetupError{fmt.Errorf(`the request %s of "formed" failed: %w`, request.Summary(), err)}
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	result.exchange = Exchange{Node: r.last.Node, Request: r.last.Request, Response: result.Describe(r.quote)}
	isReplaced := func(old setupResult) bool { return old.request == request && old.node == r.node && old.key == key }
	r.results = append(slices.DeleteFunc(r.results, isReplaced), result)
	return nil
}

// noteAccess remembers whether a node has refused the credentials that the setup has obtained.
func (s *clusterState) noteAccess(n *nodes.Node, response template.Response) {
	if response.DeniesAccess() && len(s.headers.References()) > 0 {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.isDenied[n] = true
	}
}

// renewLogin repeats the requests from whose responses the headers are filled in, if a node has refused those headers. Many servers forget
// their tokens when they restart, and would then seem never to recover.
func (s *clusterState) renewLogin(ctx context.Context, n *nodes.Node) error {
	s.mu.Lock()
	isDenied := s.isDenied[n]
	results := slices.Clone(s.results)
	s.mu.Unlock()
	if !isDenied {
		return nil
	}

	r := s.newDirectRequester(n)
	r.isLoggingIn = true
	defer func() { _ = r.Close() }()
	var renewed []template.SetupRequest
	for _, result := range results {
		fillsHeader := slices.ContainsFunc(s.headers.References(), func(reference template.Reference) bool {
			_, err := reference.In([]template.Response{result.Response}, nil)
			return err == nil
		})
		if !fillsHeader || result.key != "" || slices.Contains(renewed, result.request) {
			continue
		}
		if err := r.sendSetup(ctx, result.request, ""); err != nil {
			return err
		}
		renewed = append(renewed, result.request)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.isDenied, n)
	return nil
}

// shortNumber matches IDs such as 7 or 1024, which also stand for other things.
var shortNumber = regexp.MustCompile(`^-?\d{0,9}$`)

// learnSecrets treats the parts of a response that the plan refers to as secrets.
func (s *clusterState) learnSecrets(response template.Response, values template.Values) {
	for _, reference := range s.setupReferences() {
		if value, _ := reference.In([]template.Response{response}, values); !shortNumber.MatchString(value) {
			secret.Learn(value, "{"+reference.Name+"}")
			replay.NoteSecret(value, "{"+reference.Name+"}")
		}
	}
}

// formByRequests checks the gRPC templates, and sends the requests of "formed".
func (cl *Clients) formByRequests(ctx context.Context, c *nodes.Cluster) error {
	if slices.ContainsFunc(cl.allTemplates(), isGRPC) {
		if err := c.Members()[0].Until(ctx, cl.checkMethods); err != nil {
			return err
		}
	}
	if cl.setup == nil {
		return nil
	}

	for _, n := range c.Members() {
		if err := n.Until(ctx, Listens); err != nil {
			return err
		}
	}
	return cl.setUp(ctx, c)
}
