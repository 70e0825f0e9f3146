package clients

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"

	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/grpccall"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// templates is how a plan describes the requests of its server.
type templates struct {
	calls   *template.Calls // nil if the plan has none
	rules   template.Rules
	headers template.Headers
	setup   []template.SetupRequest // nil if "formed" is a script
	// formed is the plan's "formed" without its commands.
	formed   string
	commands []template.SetupCommand
	protos   []*descriptorpb.FileDescriptorProto
}

// readTemplates parses the calls, rules, headers and setup requests of the plan. If the calls are HTTP or gRPC requests, the plan need
// not say so.
func (cl *Clients) readTemplates() (err error) {
	p := &cl.plan
	if len(p.Calls) > 0 && p.Speaks == "" && len(p.Client) == 0 {
		for _, line := range p.Calls {
			p.Speaks = cmp.Or(p.Speaks, string(template.ProtocolOfCall(line)))
		}
		if p.Speaks == "" {
			return advice.Refuse("cannot tell which protocol the calls are written for").
				Try("set speaks to redis for Redis commands, or write HTTP requests, such as 'read=GET /{key}'")
		}
	}
	cl.formed, cl.commands = template.CutCommands(p.Formed, template.Protocol(p.Speaks))
	if err := cl.checkTemplateKeys(); err != nil {
		return err
	}

	if cl.headers, err = template.ParseHeaders(p.Headers); err != nil {
		return err
	}
	if cl.rules, err = template.ParseRules(p.EmptyIf, p.MismatchIf, p.FailedIf, p.ElsewhereIf); err != nil {
		return err
	}
	if cl.protos, err = grpccall.ReadFiles(cl.config.First.FillAll(p.Protos)); err != nil {
		return err
	}
	if cl.formsByRequests() {
		if cl.setup, err = template.ParseSetup(cl.config.First.FillLists(cl.formed)); err != nil {
			return err
		}
	}
	if len(p.Calls) == 0 && (cl.headers.Uses("key") || cl.headers.Uses("value")) {
		return advice.Refuse("{key} and {value} in a header work only with call templates").
			Tryf("describe the operations with %s", cl.config.Option("calls"))
	}
	if len(p.Calls) > 0 {
		// A plan that did not come through plans.Parts has only the name of its workload.
		workload := cmp.Or(p.ResolvedWorkload, template.Recommendation(p.Workload))
		if cl.calls, err = template.ParseCalls(p.Calls, template.Protocol(p.Speaks), workload, cl.setup...); err != nil {
			return err
		}
		if cl.calls.AssignsIDs() {
			cl.rules = cl.rules.ForIDs()
		}
	}
	return nil
}

// mayTakeLong reports whether a call needs more time than a request to a datastore.
func (cl *Clients) mayTakeLong(call template.Call) bool {
	isResent := func(t *template.Template) bool { return cl.isIdempotent(call, t) }
	return call.IsNamed() || call.Waits() || slices.ContainsFunc(call.Requests(), isResent)
}

// checkTemplateKeys refuses the keys that would have no effect.
func (cl *Clients) checkTemplateKeys() error {
	p := cl.plan
	protocol := template.Protocol(p.Speaks)
	hasHeaders := func(p template.Protocol) bool { return p == template.HTTP || p == template.GRPC }
	sendsHeaders := hasHeaders(protocol) || hasHeaders(template.ProtocolOf(p.Ready)) || hasHeaders(template.ProtocolOf(p.Leader)) ||
		template.IsSetup(cl.formed, "")
	describeRequests := remedy.Textf("describe the requests, as in %s", remedy.Set("call", "read=GET /{key}", "write=PUT /{key} {value}"))

	switch {
	case len(p.Calls) > 0 && len(p.Client) > 0:
		return advice.Refuse("%s and %s cannot be used together", remedy.Set("call"), remedy.Set("client")).
			Try("remove one of them from the command line or the plan")
	case len(p.Calls) > 0 && !hasHeaders(protocol) && protocol != template.Redis:
		return advice.Refuse("calls cannot be written for the protocol %q", p.Speaks).Try("set speaks to http, grpc or redis, or remove the calls")
	case len(p.Calls) == 0 && protocol == template.GRPC:
		return advice.Refuse("a gRPC server needs call templates").
			Tryf("describe its requests, as in %s", remedy.Set("call", `read=GRPC /kv.KV/Get {"key": "{key}"} -> .value`))
	case len(p.Calls) == 0 && p.EmptyIf+p.MismatchIf+p.FailedIf != "":
		return advice.Refuse("empty_if, mismatch_if and failed_if apply only to call templates, but there are none").Tryf("%s", describeRequests)
	case len(p.Calls) == 0 && p.ElsewhereIf != "" && !cl.formsByRequests():
		return advice.Refuse("elsewhere_if applies only to call templates and to the requests of formed, but there are none").
			Tryf("%s", describeRequests)
	case len(p.Headers) > 0 && !sendsHeaders:
		return advice.Refuse("headers apply only to HTTP and gRPC requests, but capsize sends none to this server").Try("remove the headers")
	}
	return nil
}

// templateProtocol returns the plan's protocol, with the operations of its templates. [Clients.Spec] adds the clients that send them.
func (cl *Clients) templateProtocol() (p nodes.Protocol, err error) {
	if template.Protocol(cl.plan.Speaks) == template.GRPC { // which has no built-in requests
		p = cl.protocolOf(cl.plan.Speaks, nodes.Spec{}, nil)
	} else if p, err = cl.findProtocol(); err != nil {
		return p, err
	}
	p.Client = &templateClient{calls: cl.calls}
	return p, nil
}

// useTemplates makes a Spec send the plan's calls instead of the protocol's built-in requests.
func (cl *Clients) useTemplates(spec *nodes.Spec, event func(harness.Event)) {
	builtInReady := spec.Ready
	spec.Dial = func(_ context.Context, n *nodes.Node) (harness.Client, error) {
		c := cl.newTemplateClient(n)
		c.requester.event = event
		return c, nil
	}
	spec.Ready = func(ctx context.Context, n *nodes.Node) error {
		c := cl.newTemplateClient(n)
		defer func() { _ = c.Close() }()
		if n.Cluster().Workload().Datatype == template.OnlyRequests || cl.hasOnlyNamedCalls() {
			return c.requester.ping(ctx)
		}
		if err := cl.respondsTo(ctx, n, c); err != nil || cl.protocol.Name != string(template.Redis) {
			return err
		}
		return ifClustered(cl.stateOf(n).redis, builtInReady)(ctx, n)
	}
}

func (cl *Clients) hasOnlyNamedCalls() bool { return len(cl.calls.Named()) == len(cl.calls.All()) }

// ifClustered applies the built-in readiness check to a Redis Cluster, where one key does not show that all shards serve.
func ifClustered(server *resp.Server, ready func(context.Context, *nodes.Node) error) func(context.Context, *nodes.Node) error {
	return func(ctx context.Context, n *nodes.Node) error {
		if traits, err := server.Traits(ctx, n); err != nil || !traits.Clustered {
			return err
		}
		return ready(ctx, n)
	}
}

// memberSet is the type of the calls of the workload member-set. They use the templates of a set, and report its state.
const memberSet = "member-set"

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

// templateClient is a client whose requests are templates. It adds the workload member-set, and the named calls.
type templateClient struct {
	*client
	calls     *template.Calls
	requester *requester
}

func (cl *Clients) newTemplateClient(n *nodes.Node) *templateClient {
	carrier := &templateCarrier{requester: cl.newRequester(n), wantsTokens: n.Cluster().Workload().Datatype == template.FencedLock}
	return &templateClient{client: &client{carrier: carrier, holder: rand.Text(), quote: cl.quote}, calls: cl.calls, requester: carrier.requester}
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
