package clients

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/httpcall"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// http returns the protocol of a server that has a path for each datatype.
func (cl *Clients) http() nodes.Protocol {
	open := func(n *nodes.Node, a nodes.Access) carrier { return cl.newWeb(n, a) }
	p := cl.protocolOf("http", nodes.Spec{LeaderOptional: true}, open)
	common := p.Spec
	p.Spec = func(a nodes.Access) nodes.Spec {
		spec := common(a)
		spec.Routed = a.Port
		spec.Clock = func(ctx context.Context, n *nodes.Node) (time.Time, error) {
			return nodes.DateOf(ctx, n.SecurePort(a.Port), "/leader")
		}
		spec.Leader = func(ctx context.Context, n *nodes.Node) (string, error) {
			w := cl.newWeb(n, a)
			defer func() { _ = w.Close() }()
			response, err := w.send(ctx, w.direct, request{Request: template.Request{Method: http.MethodGet, Target: "/leader"}, intent: readOnly})
			if err != nil {
				return "", err
			}
			name, err := w.outcome(response)
			return n.Cluster().NameOf(strings.Trim(string(name), "\" \r\n")), err
		}
		return spec
	}
	return p
}

// web sends HTTP requests to a cluster. It is also the carrier for the built-in requests.
type web struct {
	server         *nodes.Node // that gets each request first
	access         nodes.Access
	direct, routed *http.Transport // to the node that a request names, and to the leader
	state          *clusterState
	quote          func([]byte) string
	headerFor      func(*nodes.Node) http.Header

	lastRequest  request
	lastResponse *response // nil if none arrived
}

// request is an HTTP request to any node.
type request struct {
	template.Request
	intent        intent
	redirects     redirectPolicy
	cookies       jar
	isAfterEffect bool // it fetches the page to which a write was redirected
}

// response is the last response in a chain of redirects.
type response struct {
	request       *http.Request
	status        int
	body          []byte
	redirect      template.Redirect
	unfollowed    error // why the request was not sent again, although the redirect asks for that
	header        http.Header
	isResult      bool // the redirect is what the template wants
	firstRedirect int  // its status, or 0
	visit         template.Visit
}

// applicationIdleTimeout is below the keep-alive timeouts of common servers, so that no write is sent on a connection that the server is
// closing. It also frees the threads that an application's many idle clients would hold.
const applicationIdleTimeout = 900 * time.Millisecond

func (cl *Clients) newWeb(n *nodes.Node, a nodes.Access) *web {
	w := &web{
		server: n, access: a, state: cl.stateOf(n), quote: cl.quote, headerFor: cl.newRequester(n).headerFor,
		direct: transport(func(ctx context.Context, host string) (net.Conn, error) {
			return dialer(n, n.Cluster().NameOf(host), a.Port, "http/1.1")(ctx)
		}),
		routed: transport(func(ctx context.Context, _ string) (net.Conn, error) { return n.Secure(n.DialLeader, "http/1.1")(ctx) }),
	}
	if cl.detour != nil {
		w.direct = transport(func(ctx context.Context, _ string) (net.Conn, error) { return cl.detour.Dial(ctx) })
	}
	if w.state.IsApplication {
		w.direct.IdleConnTimeout = applicationIdleTimeout
		w.routed.IdleConnTimeout = applicationIdleTimeout
	}
	return w
}

func (w *web) isSecure() bool {
	if detour := w.state.detour; detour != nil {
		return detour.IsSecure
	}
	return w.server.ExpectsTLS(w.access.Port)
}

// dialer connects a client in the region of one node to a port of any node. The protocol is offered if that port expects TLS.
func dialer(from *nodes.Node, to string, port int, protocol string) nodes.Dialer {
	dial := func(ctx context.Context) (net.Conn, error) {
		return from.DialContext(ctx, "tcp", net.JoinHostPort(to, strconv.Itoa(port)))
	}
	if server := from.Cluster().Node(to); server != nil && server.ExpectsTLS(port) {
		return server.Secure(dial, protocol)
	}
	return dial
}

// transport returns one that uses no proxy. It sends a request other than GET again only if nothing of it was written.
func transport(dial func(ctx context.Context, host string) (net.Conn, error)) *http.Transport {
	return &http.Transport{
		DialContext: func(ctx context.Context, _, host string) (net.Conn, error) {
			conn, err := dial(ctx, host)
			if err != nil {
				return nil, err
			}
			return &parse.WatchedConn{Conn: conn}, nil
		},
		DisableCompression: true, MaxResponseHeaderBytes: 64 << 10,
	}
}

func (w *web) Close() error {
	w.direct.CloseIdleConnections()
	w.routed.CloseIdleConnections()
	return nil
}

// LastExchange implements [harness.Transcriber].
func (w *web) LastExchange() (request, response string) {
	if r := w.lastResponse; r != nil {
		response = template.HTTPResponse(r.status, r.body).Describe(w.quote)
		if r.firstRedirect != 0 && w.lastRequest.redirects != asTested && !r.visit.AsksForLogin {
			response += " (redirected to " + w.quote([]byte(r.visit.To)) + ")"
		}
	}
	return w.lastRequest.String(), response
}

func (w *web) carry(ctx context.Context, c call) ([]byte, error) {
	method, path, body := c.request()
	r := request{Request: template.Request{Method: method, Target: path, Body: body}, intent: hasEffect}
	if method == http.MethodGet {
		r.intent = readOnly
	}
	if body != nil {
		r.ContentType = "application/json"
	}
	response, err := w.exchange(ctx, r)
	if err != nil {
		return nil, err
	}
	if response.redirect == template.AfterEffect && c.onlySucceeds() {
		return nil, nil
	}
	return w.outcome(response)
}

// onlySucceeds reports whether a call has neither a result nor a condition.
func (c call) onlySucceeds() bool {
	return c.Type != logType && slices.Contains([]string{"write", "append", "add", "enqueue"}, c.F)
}

// request returns a call in HTTP.
func (c call) request() (method, path string, body []byte) {
	method, path = http.MethodPost, strings.TrimSuffix("/"+c.Type+"s/"+url.PathEscape(c.Key), "/")
	switch c.F {
	case "read":
		return http.MethodGet, path, nil
	case "fetch":
		wanted := c.Value.(fetchRange)
		return http.MethodGet, fmt.Sprint(path, "?from=", wanted.from, "&limit=", wanted.limit), nil
	case "delete":
		return http.MethodDelete, fmt.Sprint(path, "?value=", c.Value), nil
	case "dequeue":
		return http.MethodDelete, path, nil
	case "acquire":
		return http.MethodPost, fmt.Sprint(path, "?by=", c.Value), nil
	case "release":
		return http.MethodDelete, fmt.Sprint(path, "?by=", c.Value), nil
	case "write":
		method = http.MethodPut
	case "cas":
		values := c.Value.([2]int64)
		method, path, c.Value = http.MethodPut, fmt.Sprint(path, "?old=", values[0]), values[1]
	}
	body, _ = json.Marshal(c.Value) // it is numbers and texts
	return method, path, body
}

// mostRedirects is how often a request is sent on.
const mostRedirects = 5

// exchange sends a request to the node, and then to its leader if the node responds that it is misdirected.
func (w *web) exchange(ctx context.Context, r request) (*response, error) {
	response, err := w.send(ctx, w.direct, r)
	if err == nil && response.status == http.StatusMisdirectedRequest && !response.visit.AfterEffect {
		response, err = w.send(ctx, w.routed, r)
	}
	w.lastRequest = r
	w.lastResponse = response
	return response, err
}

// send sends a request to the node, and again to each node of the cluster that a redirect asks for.
func (w *web) send(ctx context.Context, by *http.Transport, r request) (*response, error) {
	address := fmt.Sprint("http://", w.server.Name(), ":", w.access.Port, r.Target)
	var visit template.Visit
	var firstRedirect int
	for followed := 0; ; followed++ {
		last, to, err := w.sendOnce(ctx, by, address, r)
		if err != nil && r.isAfterEffect {
			return nil, indeterminate{err}
		}
		if err != nil {
			return nil, err
		}

		set := cookiesOf(last)
		r.cookies = r.cookies.with(set)
		visit.Cookies = append(visit.Cookies, set...)
		visit.From = cmp.Or(visit.From, last.request.URL.Path)
		visit.To = last.request.URL.Path
		visit.AfterEffect = r.isAfterEffect
		if to != nil {
			visit.To = to.Path
			firstRedirect = cmp.Or(firstRedirect, last.status)
		}
		last.visit = visit
		last.firstRedirect = firstRedirect
		if last.status/100 != 3 {
			if followed > 0 && last.header.Get("Location") == "" { // so that a later request can refer to it
				last.header.Set("Location", last.request.URL.RequestURI())
			}
			return last, nil
		}

		next, err := w.interpret(ctx, r, last, to)
		switch {
		case err != nil:
			return nil, err
		case next == nil:
			return last, nil
		case !w.isInCluster(to):
			last.unfollowed = fmt.Errorf("redirected to %s, which is not a server in this cluster", w.quote([]byte(to.Redacted())))
			return last, nil
		case followed == mostRedirects:
			last.unfollowed = fmt.Errorf("redirected more than %d times", mostRedirects)
			return last, nil
		}
		to.Scheme = "http" // TLS is the dialer's job
		address = to.String()
		by = w.direct
		r = *next
	}
}

// sendOnce returns the response of one node. The location is nil unless that is a valid redirect.
func (w *web) sendOnce(ctx context.Context, by *http.Transport, address string, r request) (_ *response, location *url.URL, err error) {
	request, err := w.newRequest(ctx, address, r)
	if err != nil {
		return nil, nil, harness.NotApplied(err)
	}
	last, location, err := roundTrip(by, request)
	if err != nil || last.status/100 != 3 {
		return last, nil, err
	}
	if location != nil && (w.state.IsApplication || len(r.cookies)+len(cookiesOf(last)) > 0) {
		w.localize(location, request)
	}
	return last, location, nil
}

// successLine matches the beginning of a response with a 2xx status.
var successLine = regexp.MustCompile(`^HTTP/1\.\d 2\d\d`)

// roundTrip sends a request once. The location is nil if the response has no valid one.
func roundTrip(by *http.Transport, request *http.Request) (_ *response, location *url.URL, err error) {
	var conn *parse.WatchedConn
	trace := &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) { conn = info.Conn.(*parse.WatchedConn) }}
	ctx := httptrace.WithClientTrace(httpcall.AttachCaller(request.Context()), trace)
	tape := wiretap.Of(ctx)
	tape.SentHTTP(request)
	received, err := by.RoundTrip(request.WithContext(ctx))
	if err != nil && conn != nil && successLine.MatchString(conn.Head()) { // the headers could not be read
		return nil, nil, conn.Blame(ctx, err)
	}
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = received.Body.Close() }()

	body, err := io.ReadAll(io.LimitReader(received.Body, longestAnswer+1))
	tape.ReceivedHTTP(received, body)
	isSuccess := received.StatusCode/100 == 2
	switch {
	case isSuccess && len(body) > longestAnswer:
		return nil, nil, errTooLong
	case isSuccess && err != nil:
		return nil, nil, conn.Blame(ctx, err)
	case len(body) > longestAnswer:
		return nil, nil, fmt.Errorf("the response is longer than %s", prose.Size(longestAnswer))
	case err != nil:
		return nil, nil, err
	}

	location, _ = received.Location()
	if given := received.Header.Get("Location"); location != nil && !strings.Contains(given, "//") {
		received.Header.Set("Location", location.RequestURI()) // a template cannot resolve a relative one
	}
	return &response{request: request, status: received.StatusCode, header: received.Header, body: body}, location, nil
}

// isInCluster reports whether a URL names the same port on a node of the cluster.
func (w *web) isInCluster(to *url.URL) bool {
	scheme, defaultPort := "http", "80"
	if w.isSecure() {
		scheme, defaultPort = "https", "443"
	}
	return to.Scheme == scheme && w.server.Cluster().NameOf(to.Host) != "" && cmp.Or(to.Port(), defaultPort) == strconv.Itoa(w.access.Port)
}

func (w *web) newRequest(ctx context.Context, address string, r request) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, r.Method, address, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	if r.ContentType != "" {
		request.Header.Set("Content-Type", r.ContentType)
	}
	if w.access.User+w.access.Password != "" {
		request.SetBasicAuth(w.access.User, w.access.Password)
	}
	header := w.headerFor(w.server)
	maps.Copy(request.Header, header)
	request.Host = cmp.Or(header.Get("Host"), request.Host)
	r.cookies.addTo(request)
	w.addOrigin(request)

	// An empty body that cannot be rewound would be sent in chunks, which many servers reject. The transport overlooks a name in lower case.
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		if values := header[name]; values != nil && len(r.Body) == 0 {
			delete(request.Header, name)
			request.Header[strings.ToLower(name)] = values
		}
	}

	// When a connection breaks, the transport repeats a request that looks idempotent, unless it cannot rewind the body.
	// A server may well write on GET, and would be blamed for applying the write twice.
	looksIdempotent := r.Method == http.MethodGet || r.Method == http.MethodHead ||
		request.Header["Idempotency-Key"] != nil || request.Header["X-Idempotency-Key"] != nil
	if looksIdempotent && !r.intent.onlyReads() {
		request.Body = io.NopCloser(bytes.NewReader(r.Body))
		request.GetBody = nil
	}
	return request, nil
}

// addOrigin says that a form was submitted from a page of the same site, as a browser does. Some frameworks reject a form without that.
// Other requests may come from a frontend elsewhere, whose origin is unknown.
func (w *web) addOrigin(request *http.Request) {
	isForm := request.Header.Get("Content-Type") == "application/x-www-form-urlencoded"
	if !isForm || !w.state.IsApplication || request.Header.Get("Origin") != "" {
		return
	}
	scheme := "http"
	if w.isSecure() {
		scheme = "https"
	}
	request.Header.Set("Origin", cmp.Or(request.Header.Get("X-Forwarded-Proto"), scheme)+"://"+request.Host)
}

// outcome says what the response to a built-in request means.
func (w *web) outcome(response *response) ([]byte, error) {
	r, code := response.request, response.status
	switch {
	case code/100 == 2:
		return response.body, nil
	case code == http.StatusTooManyRequests && w.state.IsApplication:
		return nil, fmt.Errorf("%w: %s", harness.ErrRateLimited, template.HTTPResponse(code, response.body).Describe(w.quote))
	case response.unfollowed != nil:
		return nil, fmt.Errorf("%w: %w", harness.ErrNotApplied, response.unfollowed)
	}

	said := errors.New(template.HTTPResponse(code, response.body).Describe(w.quote))
	conditional := r.URL.Query().Has("old") || r.URL.Query().Has("by") || r.URL.Query().Has("value")
	switch {
	case conditional && (code == http.StatusConflict || code == http.StatusNotFound && r.Method == http.MethodDelete):
		return nil, fmt.Errorf("%w: %w", harness.ErrConditionFailed, said)
	case code == http.StatusConflict:
		return nil, fmt.Errorf("%w: %w", harness.ErrAborted, said)
	case code == http.StatusNotFound && (r.Method == http.MethodGet || r.Method == http.MethodDelete):
		return nil, nil
	case code == http.StatusNotFound || code == http.StatusMethodNotAllowed || code == http.StatusNotImplemented:
		said = template.Unsupported(said)
	}
	if response.redirect == template.SendAgain || code/100 == 4 && code != http.StatusRequestTimeout {
		return nil, fmt.Errorf("%w: %w", harness.ErrNotApplied, said)
	}
	return nil, response.redirect.Explain(said)
}
