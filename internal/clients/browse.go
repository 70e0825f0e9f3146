package clients

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/clients/template"
)

// redirectPolicy is how a request treats redirects.
type redirectPolicy int

const (
	asTested    redirectPolicy = iota // see [web.meaningOf]
	likeBrowser                       // it continues with GET, unless the status asks for the same request
	asResult                          // the Location is the result
)

// interpret sets the meaning of a redirect. It returns the request for the location, or nil if the redirect is the final response.
func (w *web) interpret(ctx context.Context, r request, last *response, to *url.URL) (next *request, err error) {
	form := w.formOf(last, to)
	// A datastore's follower may use 301 or 302 to pass a setup request on to its leader.
	mayBeFollower := r.intent == repeatable && last.status != http.StatusSeeOther &&
		(form.destination == otherNode || !w.state.IsApplication && len(r.cookies) == 0)

	switch {
	case to == nil, r.redirects == asTested, mayBeFollower && r.redirects == likeBrowser:
		last.redirect, err = w.meaningOf(ctx, form, r.intent)
		if err != nil || last.redirect != template.SendAgain || to == nil {
			return nil, err
		}
	case r.redirects == asResult && (r.intent.onlyReads() || !asksForSameRequest(last, to)):
		last.isResult = true
		return nil, nil
	case !asksForSameRequest(last, to) && r.Method != http.MethodHead:
		r.isAfterEffect = r.isAfterEffect || !r.intent.onlyReads()
		r.Request = template.Request{Method: http.MethodGet}
		r.intent = readOnly
	}
	return &r, nil
}

// asksForSameRequest is also true of a router that corrects a final slash. A browser would lose the write there, and show a page.
func asksForSameRequest(last *response, to *url.URL) bool {
	from := last.request.URL.Path
	correctsSlash := last.status == http.StatusMovedPermanently && (to.Path == from+"/" || to.Path+"/" == from)
	return correctsSlash || last.status == http.StatusTemporaryRedirect || last.status == http.StatusPermanentRedirect
}

// localize points a location at the node that has sent it, if it names the application as its users know it: as localhost with a
// published port, by its service, or by the plan's Host header.
func (w *web) localize(to *url.URL, from *http.Request) {
	host := to.Hostname()
	cluster := w.server.Cluster()
	address, _ := netip.ParseAddr(host)
	isLocal := strings.HasSuffix("."+host, ".localhost") || address.IsLoopback() || address.IsUnspecified()
	isService := !address.IsValid() && cluster.NameOf(host) != "" && cluster.Node(host) == nil
	if !isLocal && !isService && host != (&url.URL{Host: from.Host}).Hostname() {
		return
	}

	to.Host = net.JoinHostPort(from.URL.Hostname(), strconv.Itoa(w.access.Port))
	to.Scheme = "http"
	if w.isSecure() {
		to.Scheme = "https"
	}
}

// webSender sends the HTTP templates of a requester.
type webSender struct {
	*web
	owner *requester
}

func (s webSender) send(ctx context.Context, t *template.Template, values template.Values, how intent) (template.Response, error) {
	r := request{Request: t.Request(values), intent: how, cookies: s.owner.cookiesFor(s.server)}
	switch {
	case t.PicksLocation():
		r.redirects = asResult
	case s.owner.browses || how == repeatable:
		r.redirects = likeBrowser
	}
	last, err := s.exchange(ctx, r)
	if err != nil {
		return template.Response{}, err
	}

	response := template.HTTPResponse(last.status, last.body).WithRedirect(last.redirect).WithHeader(last.header)
	response.Visit = last.visit
	switch {
	case last.unfollowed != nil:
		response = template.HTTPResponse(last.status, []byte(last.unfollowed.Error()))
	case last.firstRedirect != 0 && s.owner.isSentToLogin(s.server, t, response, last.status/100 != 3):
		last.visit.AsksForLogin = true
		last.status = last.firstRedirect
		last.body = []byte("redirected to the login page " + last.visit.To)
		response = template.HTTPResponse(last.status, last.body)
	case last.isResult:
		response = response.AsSuccess()
	}
	response.Visit = last.visit
	return response, nil
}
