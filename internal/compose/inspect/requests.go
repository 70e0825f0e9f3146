package inspect

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// requests say how clients talk to the servers, for a plan that does not.
type requests struct {
	keys     plans.Plan
	doubts   []string
	areNamed bool // some of the calls belong to no datatype
}

// requestSearch is the state of one call of findRequests.
type requestSearch struct {
	*inspection
	discover.Search
	choice   choice
	nodes    []discover.Node
	failures []string // of the last search for pages
}

// findRequests returns only HTTP requests that it has seen succeed.
func (in *inspection) findRequests(ctx context.Context, c choice) (*requests, error) {
	if c.protocol != "http" && c.protocol != "grpc" {
		return &requests{keys: plans.Plan{Speaks: c.protocol}}, nil
	}

	search := requestSearch{inspection: in, Search: in.searchAs(c.host), choice: c}
	for _, s := range c.connect {
		search.nodes = append(search.nodes, in.nodeAt(s, c.ports[s.Node]))
	}
	in.Progress("trying requests")
	for _, find := range search.steps() {
		if found := find(ctx); found != nil || ctx.Err() != nil {
			return found, ctx.Err()
		}
	}
	return nil, search.refusal()
}

func (in *inspection) headerWithLogin() http.Header {
	request := http.Request{Header: http.Header{}}
	if in.Login.User != "" {
		request.SetBasicAuth(in.Login.User, in.Login.Password)
	}
	maps.Copy(request.Header, in.Header)
	return request.Header
}

// step returns nil if it has found nothing.
type step func(context.Context) *requests

func (r *requestSearch) steps() []step {
	layout := r.layoutOf(r.choice)
	switch {
	case r.choice.protocol != "http":
		return nil
	case needsDatatype(r.Plan), layout.hasPeers() && !layout.hasBackend(): // that a datastore's health check succeeds is no verdict on it
		return []step{r.findDatatype}
	case r.choice.isApplication: // a server without any page may be a key-value store in front of another
		return []step{r.findPagesAndDatatype, r.findDatatype}
	}
	return []step{r.findDatatype, r.findPages}
}

// needsDatatype reports whether a plan has keys that mean nothing for named calls.
func needsDatatype(p plans.Plan) bool {
	return p.Workload != "" && !sendsOnlyRequests(p) || p.Promises != "" || p.EmptyIf != ""
}

func sendsOnlyRequests(p plans.Plan) bool {
	return p.ResolvedWorkload != nil && p.ResolvedWorkload.Datatype == template.OnlyRequests
}

// apiTimeout is how long a server may take to serve a request, once it listens.
const apiTimeout = 15 * time.Second

// findDatatype guesses requests that write a value and read it back.
func (r *requestSearch) findDatatype(ctx context.Context) *requests {
	return r.guessWhile(ctx, func() bool { return true })
}

// guessWhile repeats the guesses until the timeout, as long as a further attempt may succeed.
func (r *requestSearch) guessWhile(ctx context.Context, maySucceed func() bool) *requests {
	for deadline := time.Now().Add(apiTimeout); time.Now().Before(deadline) && harness.Wait(ctx, pollInterval); {
		switch api, doubts, isFound := r.Find(ctx, r.nodes, discover.API{EmptyIf: r.Plan.EmptyIf}); {
		case isFound && api == r.BuiltInAPI:
			return &requests{keys: plans.Plan{Speaks: "http"}, doubts: doubts}
		case isFound:
			keys := plans.Plan{Calls: api.Calls(), EmptyIf: api.EmptyIf, ElsewhereIf: cmp.Or(r.Plan.ElsewhereIf, api.ElsewhereIf)}
			return &requests{keys: keys, doubts: doubts}
		case !maySucceed():
			return nil
		}
	}
	return nil
}

// findPagesAndDatatype also guesses reads and writes, because pages alone check no data.
func (r *requestSearch) findPagesAndDatatype(ctx context.Context) *requests {
	pages := r.findPages(ctx)
	if pages == nil || sendsOnlyRequests(r.Plan) {
		return pages
	}
	return r.withDatatype(ctx, pages)
}

// withDatatype adds the guesses that a run would accept to the pages of an application. The pages stay, because a requirement may name them.
func (r *requestSearch) withDatatype(ctx context.Context, pages *requests) *requests {
	// The application is up, so another attempt is useful only if its writes seem to be waiting for a dependency.
	guessed := r.guessWhile(ctx, func() bool { return r.WasUnavailable })
	switch {
	case guessed == nil:
		pages.doubts = r.reasons()
	case len(guessed.doubts) > 0: // a run would blame the application for requests that mean something else to it
		pages.doubts = append(pages.doubts, "the guessed reads and writes are not used, because "+guessed.doubts[0])
	case guessed.keys.Speaks != "" && !requiresSurvival(r.Plan): // templates would lose the other operations of the built-in API
		return guessed
	case guessed.keys.Speaks == "":
		guessed.keys.Calls = slices.Concat(guessed.keys.Calls, pages.keys.Calls)
		pages.keys = guessed.keys
	}
	return pages
}

// requiresSurvival reports whether a plan has a requirement that names a request.
func requiresSurvival(p plans.Plan) bool {
	needs, _ := record.ParseNeeds(p.Require) // the error is reported when the plan becomes a test
	return len(needs.Survivals) > 0
}

// findPages looks for health checks and the home page, for as long as the application seems to be starting.
func (r *requestSearch) findPages(ctx context.Context) *requests {
	layout := r.layoutOf(r.choice)
	var declared []string
	for _, c := range slices.Concat(layout.choices.containers(layout.choices.Connect), layout.front) {
		declared = append(declared, healthPathsOf(r.project.Container(c.Node))...)
	}

	for began := time.Now(); ; {
		pages := r.FindPages(ctx, r.nodes, declared)
		r.failures = pages.Failures
		timeout := apiTimeout
		if len(pages.Calls) == 0 {
			timeout = cmp.Or(r.Plan.StartTimeout, portTimeout)
		}

		// A servlet container responds with 404 until it has deployed the application.
		isStarting := pages.IsStarting || len(pages.Calls) == 0 && len(declared) > 0
		if isStarting && time.Since(began) < timeout && harness.Wait(ctx, pollInterval) {
			continue
		}

		r.addDocumented(ctx, &r.Search, r.choice.connect[0], r.nodes, &pages)
		if len(pages.Calls) == 0 {
			return nil
		}
		return &requests{keys: plans.Plan{Calls: pages.Calls}, doubts: r.reasons(), areNamed: true}
	}
}

// healthPathsOf returns the paths that a container's health check requests, itself or in a mounted script.
func healthPathsOf(c *project.Container) []string {
	check := c.HealthCheck()
	if check == nil {
		return nil
	}
	command := strings.Join(check.Command(), " ")
	for _, word := range strings.Fields(command) {
		if !path.IsAbs(word) {
			word = path.Join(cmp.Or(c.WorkingDir, c.Resolved.WorkingDir, "/"), word)
		}
		if strings.Contains(strings.ToLower(path.Base(word)), "health") { // any other file may be the whole application
			command += "\n" + readText(c, word)
		}
	}

	env := LaunchOf(c).Env
	paths := discover.PathsIn(os.Expand(command, func(variable string) string {
		name, fallback, _ := strings.Cut(variable, ":-")
		return cmp.Or(env[name], fallback)
	}))
	// A path becomes part of the stored plan, so it must not contain a token.
	return filter(paths, func(target string) bool { return secret.New().Redact(target) == target })
}

// reasons says why requests that the user may expect are not used.
func (r *requestSearch) reasons() []string {
	if r.Rejected == "" {
		return r.failures
	}
	return append(slices.Clip(r.failures), r.Rejected)
}

func (r *requestSearch) refusal() error {
	c := r.choice
	refusal := advice.Refuse("clients would speak %s to %s, but capsize does not know the requests", c.protocol, describeEndpoints(c))
	refusal.Why = strings.Join(slices.Concat(r.reasons(), filter([]string{c.entry}, func(text string) bool { return text != "" })), "; ")

	example := remedy.Set("call", "read=GET /items/{key}", "write=PUT /items/{key} {value}")
	if c.isApplication && c.protocol == "http" && !needsDatatype(r.Plan) {
		example = remedy.Set("call", "browse=GET /products")
	}
	do := remedy.Textf("describe them (see docs/calls.md), as with %s", example)
	if stores := filter(c.members, func(s *server) bool { return s.datastore != nil && !s.isMonitor() }); len(stores) > 0 {
		do = remedy.Textf("%s; or test the datastore alone with %s", do, remedy.Set("connect", strings.Join(namesOf(groupsOf(stores)[0]), ",")))
	}
	return refusal.Tryf("%s", do)
}
