package discover

import (
	"bytes"
	"context"
	"crypto/tls"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/clients/template"
)

// This file tells which of several services is meant for some requests, and under which name.

// Page returns the request for a path.
func Page(path string) template.Request {
	return template.Request{Method: http.MethodGet, Target: path}
}

// MissingPage is a request for which no application has a route.
var MissingPage = Page(missingPath)

// Send returns the status of a request's response, or 0 if there was none.
func (s *Search) Send(ctx context.Context, node Node, request template.Request) int {
	r, _ := s.deliver(ctx, pageTimeout, node, request, response{})
	return r.status
}

// IsUp reports whether a node responds, and so does any server to which it passes its requests on.
func (s *Search) IsUp(ctx context.Context, node Node) bool {
	failures := []int{0, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}
	return !slices.Contains(failures, s.Send(ctx, node, MissingPage)) && !slices.Contains(failures, s.Send(ctx, node, Page("/")))
}

// HasRoute reports whether a node knows a request, even if it rejects its sample values. The control is the same request for a path that
// does not exist, because a server may show one page, or demand a login, for every path.
func (s *Search) HasRoute(ctx context.Context, node Node, request template.Request) bool {
	if request.IsGRPC() {
		return s.hasMethod(ctx, node, request.Target)
	}
	r, _ := s.deliver(ctx, pageTimeout, node, request, response{})
	if slices.Contains([]int{0, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented}, r.status) {
		return false
	}

	request.Target = missingPath
	control, _ := s.deliver(ctx, pageTimeout, node, request, response{})
	isResult := r.isSuccess() && r.mediaType() != "text/html"
	return isResult || r.status != control.status || r.mediaType() != control.mediaType()
}

// hasMethod calls a gRPC method with an empty message. A server that lacks it says so at once, in its headers.
func (s *Search) hasMethod(ctx context.Context, node Node, method string) bool {
	const unimplemented = "12"
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	emptyMessage := make([]byte, 5)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+node.Name+method, bytes.NewReader(emptyMessage))
	if err != nil {
		return false
	}
	request.Header.Set("Content-Type", "application/grpc")
	request.Header.Set("TE", "trailers")

	transport := http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return node.Dial(ctx) },
		Protocols:   new(http.Protocols),
	}
	transport.Protocols.SetUnencryptedHTTP2(true)
	defer transport.CloseIdleConnections()
	received, err := transport.RoundTrip(request)
	if err != nil {
		return false
	}
	_ = received.Body.Close()
	return received.StatusCode == http.StatusOK && received.Header.Get("Grpc-Status") != unimplemented
}

// WithHost returns a search whose requests have a header Host, unless they have one already. "" stands for the name of each node.
func (s Search) WithHost(host string) Search {
	if host != "" {
		header := http.Header{"Host": {host}}
		maps.Copy(header, s.Header)
		s.Header = header
	}
	return s
}

// FirstAccepted returns the first of some values of Host that a node does not reject. If it rejects all, the host is not the reason.
func (s *Search) FirstAccepted(ctx context.Context, node Node, hosts []string) string {
	rejections := []int{0, http.StatusBadRequest, http.StatusForbidden, http.StatusMisdirectedRequest}
	for _, host := range hosts {
		if named := s.WithHost(host); !slices.Contains(rejections, named.Send(ctx, node, Page("/"))) {
			return host
		}
	}
	return hosts[0]
}

// AnyCertificate is the plan's "tls" for a server whose certificate nobody has issued, as in development.
const AnyCertificate = "ca=any"

// AcceptAnyCertificate returns the configuration for [AnyCertificate]. A cluster is isolated, so no other server can take its place.
func AcceptAnyCertificate() *tls.Config {
	return &tls.Config{InsecureSkipVerify: true, ServerName: "localhost"}
}

// InsistsOnTLS reports whether a node sends a browser on to HTTPS.
func (s *Search) InsistsOnTLS(ctx context.Context, node Node) bool {
	r, err := s.deliver(ctx, pageTimeout, node, Page("/"), response{})
	return err == nil && r.status/100 == 3 && strings.HasPrefix(r.header.Get("Location"), "https:")
}
