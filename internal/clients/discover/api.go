package discover

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
)

// API is the part of a plan that describes how to write and read a key over HTTP.
type API struct {
	Read, Write          string
	EmptyIf, ElsewhereIf string
	IsSet                bool // Write adds an element, and Read returns all of them
}

// Node is the HTTP port of one node.
type Node struct {
	Name string
	Dial Dialer
	// IsSecure is set if Dial adds TLS.
	IsSecure bool
}

const (
	requestTimeout = 1500 * time.Millisecond
	// visibilityTimeout is how long a server may take to show a write that it has acknowledged.
	visibilityTimeout = 2 * time.Second
	pollInterval      = 100 * time.Millisecond
	maxBody           = 1 << 20
)

// Search looks for the API of one cluster. Each of its requests uses a new key and a new value.
type Search struct {
	Routes []string    // from the source; may be nil
	Header http.Header // for every request; may be nil

	// Stalled is a sentence about the last write that got no response, or "".
	Stalled string
	// Rejected is a sentence about the last guess that read a value back but that a run would refuse, or "".
	Rejected string
	// WasUnavailable is set if a guessed write of the last call of Find failed as it does while a server or its database starts.
	WasUnavailable bool

	used int
}

// Find returns templates with which a value was written to one of the nodes and read back. If known has templates, only those are tried.
// The doubts are sentences about responses for which no rule was found. A cluster without a leader fails, so the caller should try again.
func (s *Search) Find(ctx context.Context, nodes []Node, known API) (api API, doubts []string, found bool) {
	s.WasUnavailable = false
	for _, node := range nodes {
		api = known
		isGuessed := known.Read == ""
		if isGuessed {
			if !s.guess(ctx, node, &api) {
				continue
			}
			if err := s.learnDatatype(ctx, node, &api); err != nil {
				s.reject(api, err.Error())
				continue
			}
		}
		sample := s.newValues()
		if !s.write(ctx, node, api, sample) {
			continue
		}

		doubts = s.learnEmpty(ctx, node, &api)
		if isGuessed && len(doubts) > 0 {
			s.reject(api, doubts[0])
			continue
		}
		if s.awaitValue(ctx, node, api, sample) {
			return api, append(doubts, s.learnFollowers(ctx, nodes, &api, sample)...), true
		}
	}
	return known, nil, false
}

func (s *Search) newValues() template.Values {
	s.used++
	return template.Values{"key": fmt.Sprint("capsizeprobe", s.used), "value": strconv.Itoa(7_300_000 + s.used)}
}

// response is the response to a template.
type response struct {
	template *template.Template
	values   template.Values
	status   int
	header   http.Header
	body     []byte
}

func (r response) isSuccess() bool { return r.status/100 == 2 }

// isServerError is false for the status with which a server rejects a method that it does not have.
func (r response) isServerError() bool {
	return r.status >= http.StatusInternalServerError && r.status != http.StatusNotImplemented
}

func (r response) String() string { return template.HTTPResponse(r.status, r.body).Describe(quote) }

// outcome interprets the response as a run would.
func (r response) outcome(kind template.Result, api API) (string, error) {
	rules, err := template.ParseRules(api.EmptyIf, "", "", "")
	if err != nil {
		return "", err
	}
	result, err := r.template.Outcome(kind, rules, template.HTTPResponse(r.status, r.body), r.values, quote)
	return string(result), err
}

// as returns the response as that of another template with the same request.
func (r response) as(source string) (response, error) {
	var err error
	r.template, err = parse(source)
	return r, err
}

func quote(text []byte) string {
	const longest = 100
	return strings.ToValidUTF8(strings.TrimSpace(string(text[:min(len(text), longest)])), "")
}

func parse(source string) (*template.Template, error) {
	return template.Parse("call", source, template.HTTP, []string{"key", "value"})
}

// send sends a template's request, and follows no redirect.
func (s *Search) send(ctx context.Context, node Node, source string, values template.Values) (response, error) {
	return s.sendWithin(ctx, requestTimeout, node, source, values)
}

func (s *Search) sendWithin(ctx context.Context, timeout time.Duration, node Node, source string, values template.Values) (r response, err error) {
	if r, err = (response{values: values}).as(source); err != nil {
		return r, err
	}
	return s.deliver(ctx, timeout, node, r.template.Request(values), r)
}

// deliver sends a request, and returns r with the response.
func (s *Search) deliver(ctx context.Context, timeout time.Duration, node Node, filled template.Request, r response) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, filled.Method, "http://"+node.Name+filled.Target, bytes.NewReader(filled.Body))
	if err != nil {
		return r, err
	}
	if filled.ContentType != "" {
		request.Header.Set("Content-Type", filled.ContentType)
	}
	maps.Copy(request.Header, s.Header)
	request.Host = cmp.Or(s.Header.Get("Host"), request.Host)

	transport := http.Transport{
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return node.Dial(ctx) },
		DisableKeepAlives: true,
	}
	received, err := transport.RoundTrip(request)
	if err != nil {
		return r, err
	}
	defer func() { _ = received.Body.Close() }()
	r.status = received.StatusCode
	r.header = received.Header
	r.body, err = io.ReadAll(io.LimitReader(received.Body, maxBody))
	return r, err
}

// guess sets the templates of the first candidates with which a value comes back.
func (s *Search) guess(ctx context.Context, node Node, api *API) bool {
	routes := slices.Clone(s.Routes)
	for _, route := range commonRoutes {
		if !slices.Contains(routes, route) {
			routes = append(routes, route)
		}
	}

	// All writes come first, which gives a server that applies them late the time to do so.
	writes := writeCandidates(routes)
	accepted := map[string]response{}
	for _, write := range writes {
		r, err := s.send(ctx, node, write, s.newValues())
		s.WasUnavailable = s.WasUnavailable || err != nil || r.isServerError()
		if errors.Is(err, context.DeadlineExceeded) { // the node waits for a leader, so the other writes would only wait too
			s.Stalled = fmt.Sprintf("%s did not respond to %s within %s", node.Name, write, requestTimeout)
			break
		}
		if err == nil && r.isSuccess() {
			accepted[write] = r
		}
	}
	harness.Wait(ctx, pollInterval)

	reads := readCandidates(routes)
	for _, write := range writes {
		ack, isAccepted := accepted[write]
		if !isAccepted {
			continue
		}
		for _, read := range slices.Clone(reads) {
			r, err := s.send(ctx, node, read, ack.values)
			if err != nil {
				reads = slices.DeleteFunc(reads, func(other string) bool { return other == read })
			} else if read = withPlace(read, r); read != "" {
				api.Read, api.Write = read, withAcknowledgement(write, ack)
				return true
			}
		}
	}
	return false
}

// withPlace completes the template of a read whose response has the written value. Otherwise it returns "".
func withPlace(read string, r response) string {
	for _, place := range placesOf(r.body, r.values["key"], r.values["value"]) {
		if picked, err := r.as(read + place); err == nil {
			if value, _ := picked.outcome(template.Number, API{}); value == r.values["value"] {
				return read + place
			}
		}
	}
	return ""
}

// resultCode matches the code of success of a server that may report errors with the status 200 too.
var resultCode = regexp.MustCompile(`(?i)"(?:code|status|errno|errcode|ret)":\s*(?:0|1|2\d\d)\b`)

// httpSuccess matches a code that may differ between the first write of a key and later ones.
var httpSuccess = regexp.MustCompile(`2\d\d$`)

// withAcknowledgement completes the template of a write that the server acknowledges with a code or a sentence.
func withAcknowledgement(write string, ack response) string {
	if code := resultCode.Find(ack.body); code != nil {
		return write + " -> /" + httpSuccess.ReplaceAllString(quoteRegexp(string(code)), `2\d\d`) + `\b/`
	}
	if _, err := ack.outcome(template.Ack, API{}); err == nil {
		return write
	}
	if start := fixedStart(ack.body, ack.values["key"]); start != "" {
		return write + " -> /^" + quoteRegexp(start) + "/"
	}
	_, after, _ := strings.Cut(string(ack.body), ack.values["key"])
	return write + " -> /" + quoteRegexp(fixedStart([]byte(after), ack.values["key"])) + "/"
}

func (s *Search) write(ctx context.Context, node Node, api API, values template.Values) bool {
	r, err := s.send(ctx, node, api.Write, values)
	if err == nil {
		_, err = r.outcome(template.Ack, api)
	}
	return err == nil
}

// awaitValue reports whether a node returns a written value soon.
func (s *Search) awaitValue(ctx context.Context, node Node, api API, values template.Values) bool {
	for deadline := time.Now().Add(visibilityTimeout); ; {
		if r, err := s.send(ctx, node, api.Read, values); err == nil && api.shows(r, values) {
			return true
		}
		if time.Now().After(deadline) || !harness.Wait(ctx, pollInterval) {
			return false
		}
	}
}

// learnEmpty makes the API recognize the response to a key that was never written.
func (s *Search) learnEmpty(ctx context.Context, node Node, api *API) (doubts []string) {
	r, err := s.send(ctx, node, api.Read, s.newValues())
	if err != nil {
		return []string{fmt.Sprintf("a read of a missing key failed: %v", err)}
	}
	isEmpty := func(r response, api API) bool {
		values, err := api.valuesIn(r)
		return err == nil && len(values) == 0
	}
	if isEmpty(r, *api) {
		return nil
	}

	optional, err := r.as(api.Read + "?")
	switch phrase := saysMissing.Find(r.body); {
	case api.EmptyIf != "": // it is the user's
	case r.status == http.StatusNotFound:
		api.EmptyIf = "^404"
	case phrase != nil:
		api.EmptyIf = regexp.QuoteMeta(string(phrase))
	case strings.Contains(api.Read, " -> ") && err == nil && isEmpty(optional, *api):
		api.Read += "?"
		return nil
	}
	if isEmpty(r, *api) {
		return nil
	}
	return []string{fmt.Sprintf(`the response to a missing key is %q; set "empty_if" to a pattern that matches only such responses`, r)}
}

// learnFollowers makes the API recognize the nodes that reject requests, and checks that the others share the data.
func (s *Search) learnFollowers(ctx context.Context, nodes []Node, api *API, sample template.Values) (doubts []string) {
	for _, node := range nodes {
		write, writeErr := s.send(ctx, node, api.Write, s.newValues())
		read, readErr := s.send(ctx, node, api.Read, sample)
		for _, r := range []response{write, read} {
			if phrase := saysNotLeader.Find(r.body); phrase != nil && api.ElsewhereIf == "" && r.status/100 != 3 {
				api.ElsewhereIf = regexp.QuoteMeta(string(phrase))
			}
		}

		isSentElsewhere := func(r response) bool {
			rules, _ := template.ParseRules("", "", "", api.ElsewhereIf)
			return r.status/100 == 3 || rules.SendsElsewhere(template.HTTPResponse(r.status, r.body))
		}
		switch {
		case writeErr != nil || readErr != nil:
			return []string{fmt.Sprintf("%s does not respond to requests: %v", node.Name, errors.Join(writeErr, readErr))}
		case !isSentElsewhere(read) && !s.awaitValue(ctx, node, *api, sample):
			return []string{fmt.Sprintf("%s does not return a value that another node has stored, so the nodes may not be one cluster; "+
				"its response was %q", node.Name, read)}
		case !isSentElsewhere(write) && !write.isSuccess():
			return []string{fmt.Sprintf(`%s responds to a write with %q; if that write had no effect and another node may take it, `+
				`set "elsewhere_if"`, node.Name, write)}
		}
	}
	return nil
}
