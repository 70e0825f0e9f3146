package clients

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// formsByRequests reports whether the plan's "formed" has templates.
func (cl *Clients) formsByRequests() bool {
	return template.IsSetup(cl.formed, template.Protocol(cl.plan.Speaks))
}

// FormedScript returns the plan's "formed" if that is a script.
func (cl *Clients) FormedScript() string {
	if cl.formsByRequests() {
		return ""
	}
	return cl.formed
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

// setUp sends the requests of "formed" in order, except those for each key, and runs the commands that follow them. Each is repeated until
// it succeeds.
func (cl *Clients) setUp(ctx context.Context, members []*nodes.Node) error {
	first := members[0]
	requests, err := template.ParseSetup(placeholder.Values{Member: first.Member(), Here: cl.config.First.Here}.FillLists(cl.formed))
	if err != nil {
		return err
	}

	for i, request := range requests {
		var recipients []*nodes.Node
		switch request.Scope {
		case template.Once:
			recipients = members[:1]
		case template.EachNode:
			recipients = members
		case template.EachKey: // see setUpKey
		}
		for _, n := range recipients {
			if err := cl.setUpNode(ctx, n, setupStep{request, i}); err != nil {
				return err
			}
		}
		if err := cl.runCommands(ctx, first.Cluster(), i+1); err != nil {
			return err
		}
	}
	return nil
}

const (
	// slowSetupTimeout is for a request that cannot be repeated once it has taken effect, such as a registration.
	slowSetupTimeout = 30 * time.Second
	// setupRejectionTimeout is how long an application that is still starting may respond with 4xx.
	setupRejectionTimeout = 10 * time.Second
)

// setUpNode repeats a request of "formed" until it succeeds, and keeps the response. If an application keeps rejecting the request for
// setupRejectionTimeout, the plan is refused, unless the request waits for a condition: it begins with "until", or is a GET with "->".
func (cl *Clients) setUpNode(starting context.Context, n *nodes.Node, step setupStep) error {
	request := step.request
	isWaiting := request.Polls || request.IsSafe() && request.HasPick()
	isSlow := cl.IsApplication || request.SendsPassword() && request.Protocol == template.HTTP && !request.LogsIn()
	lastPlausible := time.Now()

	return n.Until(starting, func(ctx context.Context, n *nodes.Node) error {
		if isSlow {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(starting, slowSetupTimeout)
			defer cancel()
		}
		r := cl.newDirectRequester(n)
		r.expectsLogin = true
		defer func() { _ = r.Close() }()

		result, err := r.sendSetup(ctx, step)
		switch isRejected := result.BlamesRequest() || result.DeniesAccess(); {
		case err == nil:
			r.mu.Lock()
			defer r.mu.Unlock()
			r.results = append(r.results, result)
			return nil
		case !isSlow:
			return err
		case !isRejected || isWaiting || errors.As(err, new(rejection)):
			lastPlausible = time.Now()
		case time.Since(lastPlausible) > setupRejectionTimeout:
			return advice.Refuse("%s", oneLine(err.Error())).Try(`correct the request; if it can succeed only later, begin its line with "until"`)
		}
		harness.Wait(ctx, trialInterval) // a flood of attempts would run into a rate limit
		return err
	})
}

// SetupError means that a request of the plan's "formed" did not succeed.
type SetupError struct{ error }

func (e SetupError) Unwrap() error { return e.error }

func setupError(request template.SetupRequest, err error) error {
	return SetupError{fmt.Errorf(`the request %s of "formed" failed: %w`, request.Summary(), err)}
}

// sendSetup sends a request of "formed" for the requester's node and key. After an error, the result has the response, if one arrived.
func (r *requester) sendSetup(ctx context.Context, step setupStep) (setupResult, error) {
	of := placeholder.Values{Member: r.node.Member(), Here: r.config.First.Here}
	values := template.Values{"name": of.Fill("{name}"), "number": of.Fill("{number}"), "ip": r.node.IP().String()}
	if r.key != nil {
		values["key"] = r.key.name
	}

	result := setupResult{setupStep: step, node: r.node, values: values}
	err := r.anywhere(ctx, r.node, func(n *nodes.Node) (err error) {
		result.Response, err = r.sendOrReject(ctx, n, step.request.Template, values, repeatable)
		return err
	})
	if err == nil && !result.SaysExists() { // as it does if an attempt that timed out has succeeded
		r.learnSecrets(result)
		err = step.request.CheckSetup(result.Response, values, r.quote)
	}
	if err != nil {
		return result, setupError(step.request, err)
	}
	result.exchange = Exchange{Node: r.last.Node, Request: r.last.Request, Response: result.Describe(r.quote)}
	return result, nil
}

var (
	// shortNumber matches IDs such as 7 or 1024, which also stand for other things.
	shortNumber = regexp.MustCompile(`^-?\d{0,9}$`)
	// identifierPath matches the paths of values that name an object, and credentialPath the exceptions.
	identifierPath = regexp.MustCompile(`(?i)(id|name|slug|number|location)\W*$`)
	credentialPath = regexp.MustCompile(`(?i)sess|\bsid|token|secret|auth|access`)
)

// learnSecrets treats the cookies of a response, and the parts that the plan refers to, as secrets. The ID of a key's object stays
// readable, because it is what leads from a finding to the server's log.
func (r *requester) learnSecrets(result setupResult) {
	learn := func(value, placeholder string) {
		secret.Learn(value, placeholder)
		replay.NoteSecret(value, placeholder)
	}
	for _, reference := range r.setupReferences() {
		value, _ := reference.In([]template.Response{result.Response}, result.values)
		isID := isForEachKey(result.request) && identifierPath.MatchString(reference.Name) && !credentialPath.MatchString(reference.Name)
		if !isID && !shortNumber.MatchString(value) {
			learn(value, "{"+reference.Name+"}")
		}
	}
	for _, c := range result.Visit.Cookies {
		if isSecret(c) {
			learn(secretOf(c), placeholderOf(c))
		}
	}
}

// formByRequests checks the gRPC templates, and does the steps of "formed".
func (cl *Clients) formByRequests(ctx context.Context, c *nodes.Cluster) error {
	if err := cl.RunFirstCommands(ctx, c); err != nil {
		return err
	}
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
	return cl.setUp(ctx, c.Members())
}
