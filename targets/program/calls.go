package program

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/internal/resp"
	"github.com/capsize-dev/capsize/targets/internal/template"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/redis"
)

// templates is how a plan describes the requests of its server.
type templates struct {
	calls  *template.Calls // nil if the plan has none
	rules  template.Rules
	header http.Header
}

// readTemplates parses the calls, rules and headers of the plan. If the calls are HTTP requests, the plan need not say so.
func (t *target) readTemplates() (err error) {
	p := &t.plan
	if len(p.Calls) > 0 && p.Speaks == "" && len(p.Client) == 0 {
		if !slices.ContainsFunc(p.Calls, template.IsHTTPCall) {
			return advice.Refuse("cannot tell which protocol the calls are written for").
				Try("set speaks to redis for Redis commands, or write HTTP requests, such as 'read=GET /{key}'")
		}
		p.Speaks = string(template.HTTP)
	}

	protocol := template.Protocol(p.Speaks)
	sendsHTTP := protocol == template.HTTP || template.ProtocolOf(p.Ready) == template.HTTP || template.ProtocolOf(p.Leader) == template.HTTP
	switch {
	case len(p.Calls) > 0 && len(p.Client) > 0:
		return advice.Refuse("--call and --client cannot be used together").Try("remove one of them from the command line or the plan")
	case len(p.Calls) > 0 && protocol != template.HTTP && protocol != template.Redis:
		return advice.Refuse("calls cannot be written for the protocol %q", p.Speaks).Try("set speaks to http or redis, or remove the calls")
	case len(p.Calls) == 0 && p.EmptyIf+p.MismatchIf+p.FailedIf != "":
		return advice.Refuse("empty_if, mismatch_if and failed_if apply only to call templates, but there are none").
			Try("describe the requests, as in --call 'read=GET /{key}' --call 'write=PUT /{key} {value}'")
	case len(p.Headers) > 0 && !sendsHTTP:
		return advice.Refuse("headers apply only to HTTP requests, but capsize sends none to this server").Try("remove the headers")
	}

	if t.header, err = template.ParseHeaders(p.Headers); err != nil || len(p.Calls) == 0 {
		return err
	}
	if t.rules, err = template.ParseRules(p.EmptyIf, p.MismatchIf, p.FailedIf); err != nil {
		return err
	}
	// A plan that did not come through plans.Parts has only the name of its workload.
	t.calls, err = template.ParseCalls(p.Calls, protocol, cmp.Or(p.ResolvedWorkload, template.Recommendation(p.Workload)))
	return err
}

// templateProtocol returns the plan's protocol, with clients that send its templates instead of the built-in requests.
func (t *target) templateProtocol() nodes.Protocol {
	p := t.http()
	if t.plan.Speaks == string(template.Redis) {
		p = redis.Protocol()
	}
	p.Client = &templateClient{calls: t.calls}

	builtIn := p.Spec
	p.Spec = func(a nodes.Access) nodes.Spec {
		spec := builtIn(a)
		open := func(n *nodes.Node) sender { return webSender{t.newWeb(n, a)} }
		clusterReady := func(context.Context, *nodes.Node) error { return nil }
		if p.Name == string(template.Redis) {
			server := resp.NewServer(a)
			open = func(n *nodes.Node) sender { return redisSender{server.Client(n)} }
			clusterReady = ifClustered(server, spec.Ready)
		}

		spec.Dial = func(_ context.Context, n *nodes.Node) (harness.Client, error) {
			return t.newTemplateClient(open(n), n.Cluster().Workload()), nil
		}
		spec.Ready = func(ctx context.Context, n *nodes.Node) error {
			c := t.newTemplateClient(open(n), n.Cluster().Workload())
			defer func() { _ = c.Close() }()
			if err := t.respondsTo(ctx, n, c); err != nil {
				return err
			}
			return clusterReady(ctx, n)
		}
		return spec
	}
	return p
}

// ifClustered applies the built-in readiness check to a Redis Cluster, where one key does not show that all shards serve.
func ifClustered(server *resp.Server, ready func(context.Context, *nodes.Node) error) func(context.Context, *nodes.Node) error {
	return func(ctx context.Context, n *nodes.Node) error {
		if traits, err := server.Traits(ctx, n); err != nil || !traits.Clustered {
			return err
		}
		return ready(ctx, n)
	}
}

// sender sends templates in one protocol.
type sender interface {
	// send returns an error only if there is no response for the user's rules to interpret.
	send(ctx context.Context, t *template.Template, values template.Values, readOnly bool) (template.Response, error)
	harness.Transcriber
	Close() error
}

type webSender struct{ *web }

func (s webSender) send(ctx context.Context, t *template.Template, values template.Values, readOnly bool) (template.Response, error) {
	response, err := s.exchange(ctx, request{t.Request(values), readOnly})
	switch {
	case err != nil:
		return template.Response{}, err
	case response.unfollowed != nil:
		return template.HTTPResponse(response.status, []byte(response.unfollowed.Error())), nil
	}
	return template.HTTPResponse(response.status, response.body), nil
}

type redisSender struct{ *resp.Conn }

func (s redisSender) send(ctx context.Context, t *template.Template, values template.Values, _ bool) (template.Response, error) {
	command, args := t.Command(values)
	reply, err := s.Do(ctx, command, args...)
	if err == nil {
		return template.RedisReply(reply), nil
	}

	// Another server may use the error codes of Redis in another sense, so only the user's rules make an error definite.
	var errorReply resp.Error
	if errors.As(err, &errorReply) && !errors.Is(err, harness.ErrUnsupported) {
		if _, last := s.LastExchange(); last == string(errorReply) { // otherwise it is the reply to AUTH or PING
			return template.RedisError(last), nil
		}
	}
	return template.Response{}, err
}

// memberSet is the type of the calls of the workload member-set. They use the templates of a set, and report its state.
const memberSet = "member-set"

// templateCarrier is the carrier that sends the template of each call.
type templateCarrier struct {
	sender
	templates
	wantsTokens bool // an acquire must return a fencing token
	quote       template.Quote
}

func (c *templateCarrier) carry(ctx context.Context, what call) ([]byte, error) {
	datatype := what.Type
	if datatype == memberSet {
		datatype = "set"
	}
	described, exists := c.calls.Find(datatype, what.F)
	if !exists {
		return nil, harness.NotApplied(fmt.Errorf("%w: there is no template for %s.%s", harness.ErrUnsupported, datatype, what.F))
	}

	result := described.Result
	switch {
	case what.Type == memberSet && what.F == "add":
		result = template.Boolean
	case c.wantsTokens && what.F == "acquire":
		result = template.Token
	}

	values := what.placeholders()
	response, err := c.send(ctx, described.Template, values, what.F == "read" || what.F == "contains" || what.F == "fetch")
	if err != nil {
		return nil, err
	}
	return described.Outcome(result, c.rules, response, values, c.quote)
}

// placeholders returns the values with which a call fills in its template.
func (c call) placeholders() template.Values {
	values := template.Values{"key": c.Key}
	switch value := c.Value.(type) {
	case int64:
		values["value"] = fmt.Sprint(value)
	case [2]int64:
		values["old"] = fmt.Sprint(value[0])
		values["new"] = fmt.Sprint(value[1])
	case string:
		values["holder"] = value
	case fetchRange:
		return template.FetchValues(c.Key, value.from, value.limit)
	}
	return values
}

// templateClient is a client whose requests are templates. It adds the workload member-set.
type templateClient struct {
	*client
	calls *template.Calls
}

func (t *target) newTemplateClient(s sender, w harness.Workload) *templateClient {
	carrier := &templateCarrier{sender: s, templates: t.templates, wantsTokens: w.Datatype == template.FencedLock, quote: t.quote}
	return &templateClient{client: &client{carrier: carrier, holder: rand.Text(), quote: t.quote}, calls: t.calls}
}

// ServesWorkload reports whether the workload has all the templates that it needs.
func (c *templateClient) ServesWorkload(w harness.Workload) bool { return c.calls.Serves(w) }

func (c *templateClient) AddElement(ctx context.Context, key string, element int64) (bool, int64, error) {
	return ask[bool](ctx, c.client, call{memberSet, "add", key, element})
}

func (c *templateClient) RemoveElement(ctx context.Context, key string, element int64) (bool, int64, error) {
	return ask[bool](ctx, c.client, call{memberSet, "remove", key, element})
}

func (c *templateClient) Contains(ctx context.Context, key string, element int64) (bool, int64, error) {
	return ask[bool](ctx, c.client, call{memberSet, "contains", key, element})
}
