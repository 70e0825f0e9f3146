package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/internal/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/template"
)

// requester sends the templates of one client or probe to the nodes of a cluster. It is for one goroutine.
type requester struct {
	*clusterState
	node *nodes.Node // its own
	// isDirect keeps requests away from the router, which depends on the leader probe and may not exist.
	isDirect    bool
	isLoggingIn bool

	senders      []openSender
	subscription subscription
	last         Exchange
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
		s = webSender{w}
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
	if !r.isLoggingIn {
		if err := r.renewLogin(ctx, n); err != nil {
			return template.Response{}, harness.NotApplied(err)
		}
	}
	if err := resolve(t, template.FromFormed, r.setupResponses(n, values["key"]), values); err != nil {
		return template.Response{}, harness.NotApplied(fmt.Errorf(`%w, which "formed" must obtain`, err))
	}

	s := r.senderFor(n, t)
	response, err := s.send(ctx, t, values, how)
	r.noteAccess(n, response)
	r.last.Node = n.Name()
	r.last.Request, r.last.Response = s.LastExchange()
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
	if err == nil && r.rules.SendsElsewhere(response) {
		return response, rejection{response.Describe(r.quote)}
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
	return err
}

type webSender struct{ *web }

func (s webSender) send(ctx context.Context, t *template.Template, values template.Values, how intent) (template.Response, error) {
	response, err := s.exchange(ctx, request{t.Request(values), how})
	switch {
	case err != nil:
		return template.Response{}, err
	case response.unfollowed != nil:
		return template.HTTPResponse(response.status, []byte(response.unfollowed.Error())), nil
	}
	return template.HTTPResponse(response.status, response.body).WithRedirect(response.redirect), nil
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
