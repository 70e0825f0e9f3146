package program

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// http returns the protocol of a server that has a path for each datatype.
func (t *target) http() nodes.Protocol {
	open := func(n *nodes.Node, a nodes.Access) carrier { return newWeb(n, a, t.quote) }
	p := t.protocolOf("http", nodes.Spec{LeaderOptional: true}, open)
	common := p.Spec
	p.Spec = func(a nodes.Access) nodes.Spec {
		spec := common(a)
		spec.Routed = a.Port
		spec.Clock = func(ctx context.Context, n *nodes.Node) (time.Time, error) {
			return nodes.DateOf(ctx, n.Port(a.Port), "/leader")
		}
		spec.Leader = func(ctx context.Context, n *nodes.Node) (string, error) {
			w := newWeb(n, a, t.quote)
			defer func() { _ = w.Close() }()
			name, err := w.send(ctx, w.direct, http.MethodGet, "/leader", nil)
			return n.Cluster().NameOf(strings.Trim(string(name), "\" \r\n")), err
		}
		return spec
	}
	return p
}

// web is the carrier for HTTP.
type web struct {
	node           string
	access         nodes.Access
	nameOf         func(host string) string // of a node of the cluster, or ""
	direct, routed *http.Transport          // to the node that a request names, and to the leader
	quote          func([]byte) string
}

func newWeb(n *nodes.Node, a nodes.Access, quote func([]byte) string) *web {
	c := n.Cluster()
	return &web{
		node: n.Name(), access: a, nameOf: c.NameOf, quote: quote,
		direct: transport(func(ctx context.Context, host string) (net.Conn, error) {
			return c.Node(c.NameOf(host)).DialPort(ctx, a.Port)
		}),
		routed: transport(func(ctx context.Context, _ string) (net.Conn, error) { return n.DialLeader(ctx) }),
	}
}

// transport returns one that uses no proxy. It sends a request other than GET again only if nothing of it was written.
func transport(dial func(ctx context.Context, host string) (net.Conn, error)) *http.Transport {
	return &http.Transport{
		DialContext:        func(ctx context.Context, _, host string) (net.Conn, error) { return dial(ctx, host) },
		DisableCompression: true, MaxResponseHeaderBytes: 64 << 10,
	}
}

func (w *web) Close() error {
	w.direct.CloseIdleConnections()
	w.routed.CloseIdleConnections()
	return nil
}

// errMisdirected is the answer of a node that leaves a call to its leader.
var errMisdirected = fmt.Errorf("%w: 421 Misdirected Request", harness.ErrNotApplied)

func (w *web) carry(ctx context.Context, c call) ([]byte, error) {
	method, path, body := c.request()
	answer, err := w.send(ctx, w.direct, method, path, body)
	if errors.Is(err, errMisdirected) {
		return w.send(ctx, w.routed, method, path, body)
	}
	return answer, err
}

// request returns a call in HTTP.
func (c call) request() (method, path string, body []byte) {
	method, path = http.MethodPost, strings.TrimSuffix("/"+c.Type+"s/"+url.PathEscape(c.Key), "/")
	switch c.F {
	case "read":
		return http.MethodGet, path, nil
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

// send sends a request to the node, and again to each node of the cluster that it is redirected to.
func (w *web) send(ctx context.Context, by *http.Transport, method, path string, body []byte) ([]byte, error) {
	address := fmt.Sprint("http://", w.node, ":", w.access.Port, path)
	for range 1 + mostRedirects {
		request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
		if err != nil {
			return nil, harness.NotApplied(err)
		}
		if body != nil {
			request.Header.Set("Content-Type", "application/json")
		}
		if w.access.User+w.access.Password != "" {
			request.SetBasicAuth(w.access.User, w.access.Password)
		}
		response, err := by.RoundTrip(request)
		if err != nil {
			return nil, err
		}
		answer, err := io.ReadAll(io.LimitReader(response.Body, longestAnswer+1))
		_ = response.Body.Close()
		to, nowhere := response.Location()
		switch code := response.StatusCode; {
		case err != nil:
			return nil, err
		case len(answer) > longestAnswer:
			return nil, fmt.Errorf("the response is longer than %s", harness.Size(longestAnswer))
		case code/100 != 3 || nowhere != nil || code == http.StatusSeeOther && method != http.MethodGet:
			return w.outcome(request, code, answer)
		case to.Scheme != "http" || w.nameOf(to.Host) == "" || cmp.Or(to.Port(), "80") != strconv.Itoa(w.access.Port):
			return nil, fmt.Errorf("%w: redirected to %s, which is not a server in this cluster", harness.ErrNotApplied, w.quote([]byte(to.Redacted())))
		}
		address, by = to.String(), w.direct
	}
	return nil, fmt.Errorf("%w: redirected more than %d times", harness.ErrNotApplied, mostRedirects)
}

// outcome says what an answer means.
func (w *web) outcome(r *http.Request, code int, answer []byte) ([]byte, error) {
	if code/100 == 2 {
		return answer, nil
	}
	said := strings.TrimSuffix(fmt.Sprintf("%d %s: %s", code, http.StatusText(code), w.quote(answer)), ": ")
	conditional := r.URL.Query().Has("old") || r.URL.Query().Has("by")
	switch {
	case conditional && (code == http.StatusConflict || code == http.StatusNotFound && r.Method == http.MethodDelete):
		return nil, fmt.Errorf("%w: %s", harness.ErrConditionFailed, said)
	case code == http.StatusConflict:
		return nil, fmt.Errorf("%w: %s", harness.ErrAborted, said)
	case code == http.StatusNotFound && (r.Method == http.MethodGet || r.Method == http.MethodDelete):
		return nil, nil
	case code == http.StatusMisdirectedRequest:
		return nil, errMisdirected
	case code == http.StatusRequestTimeout || code == http.StatusSeeOther || code/100 != 3 && code/100 != 4:
		return nil, errors.New(said)
	}
	return nil, fmt.Errorf("%w: %s", harness.ErrNotApplied, said)
}
