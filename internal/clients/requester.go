package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// requester sends the templates of one client or probe to the nodes of a cluster. It is for one goroutine.
type requester struct {
	*clusterState
	node *nodes.Node // its own
	// isDirect keeps requests away from the router, which depends on the leader probe and may not exist.
	isDirect    bool
	isLoggingIn bool
	draft       setupResults        // of the login so far
	event       func(harness.Event) // may be nil
	identity

	senders      []openSender
	subscription subscription
	versions     versions
	spare        *requester // for the next attempt of an idempotent write; may be nil
	sending      outgoing
	last         Exchange
	lastResponse template.Response
}

// identity is what a client sends beside its templates.
type identity struct {
	callOptions
	cookies jar         // that its own requests have received
	basis   credentials // with which those requests were sent
}

// callOptions apply to the current operation.
type callOptions struct {
	key            *keySetup // nil if the key needs no setup
	idempotencyKey string    // for {value} in such a header; "" unless the current request is an idempotent write
	callValue      string    // for {value} in the other headers
	browses        bool      // it follows redirects like a browser
	expectsLogin   bool      // the login page is no sign of a lost session
	isVisitor      bool      // it does not use the cookies of "formed"

	references []template.Reference // with which its requests take values from its responses
}

// outgoing is what the headers of the current request depend on.
type outgoing struct {
	headers template.Headers // of its template
	values  template.Values
	filled  http.Header // what was sent
}

// sender sends templates in one protocol to one port.
type sender interface {
	// send returns an error only if there is no response for the user's rules to interpret.
	send(ctx context.Context, t *template.Template, values template.Values, how intent) (template.Response, error)
	harness.Transcriber
	Close() error
}

// intent is what a sender has to know about the purpose of a request.
type intent int

const (
	hasEffect  intent = iota // it must not be sent twice
	repeatable               // it sets up the cluster, and is sent until it succeeds
	readOnly
	fetches // it reads the records of a log, so a stream stays open
)

func (i intent) onlyReads() bool { return i == readOnly || i == fetches }

type openSender struct {
	endpoint
	sender
}

type endpoint struct {
	node     *nodes.Node
	port     int
	protocol template.Protocol
}

func (cl *Clients) newRequester(n *nodes.Node) *requester {
	return &requester{clusterState: cl.stateOf(n), node: n}
}

func (cl *Clients) newDirectRequester(n *nodes.Node) *requester {
	r := cl.newRequester(n)
	r.isDirect = true
	return r
}

func (r *requester) senderFor(n *nodes.Node, t *template.Template) sender {
	access := r.access
	access.Port = cmp.Or(t.Port, access.Port)
	to := endpoint{n, access.Port, t.Protocol}
	if i := slices.IndexFunc(r.senders, func(s openSender) bool { return s.endpoint == to }); i >= 0 {
		return r.senders[i].sender
	}

	var s sender
	switch {
	case t.Protocol == template.GRPC:
		s = r.newGRPCSender(n, access)
	case t.Protocol == template.HTTP:
		w := r.newWeb(r.node, access)
		w.server = n
		if r.isDirect {
			w.routed = w.direct
		}
		w.headerFor = r.headerFor
		w.quote = r.quote
		s = webSender{w, r}
	case r.isDirect:
		s = redisSender{r.redis.Direct(n)}
	default:
		s = redisSender{r.redis.Client(n)}
	}
	r.senders = append(r.senders, openSender{to, s})
	return s
}

// send sends a template to a node. It adds the values that the setup has obtained.
func (r *requester) send(ctx context.Context, n *nodes.Node, t *template.Template, values template.Values, how intent) (template.Response, error) {
	r.last = Exchange{}
	r.lastResponse = template.Response{}
	if !r.isLoggingIn {
		if err := r.renewLogin(ctx, n); err != nil {
			return template.Response{}, harness.NotApplied(err)
		}
	}
	used := r.credentialsFor(n)
	if used != r.basis && !r.isVisitor {
		r.cookies = nil
	}
	r.basis = used
	setup := slices.Concat(r.setupFor(n))
	if err := resolve(t, template.FromFormed, setup.responses(), values); err != nil {
		r.last = Exchange{Node: n.Name(), Request: t.Summary()}
		return template.Response{}, harness.NotApplied(fmt.Errorf(`%w, which "formed" must obtain`, err))
	}

	s := r.senderFor(n, t)
	r.sending = outgoing{headers: t.Headers, values: values}
	response, err := s.send(ctx, t, values, how)
	if how != repeatable {
		r.cookies = r.cookies.with(response.Visit.Cookies)
		r.learnTokens(response, values)
	}
	if response.DeniesAccess() && !r.isVisitor && !r.isLoggingIn && (len(r.headers.References()) > 0 || setup.login() >= 0) {
		r.noteDenial(used)
	}

	r.lastResponse = response
	r.last.Node = n.Name()
	r.last.Request, r.last.Response = s.LastExchange()
	r.last.Request += slices.Concat(r.headers, t.Headers).Describe(r.sending.filled)
	if len(r.references) > 0 {
		r.last.Request = r.Secrets.Redact(r.last.Request)
	}
	if err != nil && r.last.Response == "" {
		transcriptIn(ctx).add(Exchange{Node: r.last.Node, Request: r.last.Request, Response: err.Error()})
	} else {
		transcriptIn(ctx).add(r.last)
	}
	return response, err
}

// rejection is the error of a response that matches elsewhere_if.
type rejection struct{ response string }

func (r rejection) Error() string { return fmt.Sprint(harness.ErrNotApplied, ": ", r.response) }
func (r rejection) Unwrap() error { return harness.ErrNotApplied }

// sendOrReject is send for a request that another node may serve.
func (r *requester) sendOrReject(ctx context.Context, n *nodes.Node, t *template.Template, values template.Values, how intent) (
	template.Response, error,
) {
	response, err := r.send(ctx, n, t, values, how)
	switch {
	case err != nil:
	case r.rules.SendsElsewhere(response):
		err = rejection{response.Describe(r.quote)}
	case r.IsApplication && response.IsRateLimited(): // a datastore may send 429 after a partial write, so its plan's rules decide
		err = fmt.Errorf("%w: %s", harness.ErrRateLimited, response.Describe(r.quote))
	}
	if err != nil && response.Visit.AfterEffect {
		err = indeterminate{err}
	}
	return response, err
}

// anywhere tries an operation on a first node. If that node rejects it, the others are tried once each, until one gives another response, the
// outcome is indeterminate, or the time is up.
//
// The first node is never skipped, so that a deposed leader keeps its clients. Its errors end the operation, as they would without
// elsewhere_if.
func (r *requester) anywhere(ctx context.Context, first *nodes.Node, try func(*nodes.Node) error) error {
	rejected := try(first)
	if !errors.As(rejected, new(rejection)) {
		return rejected
	}

	for _, n := range r.alternativesTo(first) {
		r.last = Exchange{}
		err := try(n)
		isRejected := errors.As(err, new(rejection))
		if !isRejected && (err == nil || r.last.Response != "") {
			return err
		}

		r.avoid(first, n)
		if !errors.Is(err, harness.ErrNotApplied) || ctx.Err() != nil {
			return err
		}
	}
	return rejected
}

// LastExchange implements [harness.Transcriber].
func (r *requester) LastExchange() (request, response string) { return r.last.Request, r.last.Response }

func (r *requester) Close() (err error) {
	r.subscription.close()
	for _, s := range r.senders {
		err = errors.Join(err, s.Close())
	}
	r.senders = nil
	if r.spare != nil {
		err = errors.Join(err, r.spare.Close())
	}
	return err
}

type redisSender struct{ *resp.Conn }

func (s redisSender) send(ctx context.Context, t *template.Template, values template.Values, _ intent) (template.Response, error) {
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
