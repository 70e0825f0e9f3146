package clients

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// script is a cluster of HTTP servers with fixed responses. It records the requests.
type script struct {
	t *testing.T

	mu sync.Mutex
	// responses holds "STATUS BODY" or "break" by "NODE METHOD URL", where NODE may be "*". Anything else gets status 200.
	responses map[string]string
	requests  []string
}

func newScript(t *testing.T, responses map[string]string) *script {
	return &script{t: t, responses: responses}
}

func (s *script) listeners(count int) (all []net.Listener) {
	for i := range count {
		all = append(all, serveHTTP(s.t, func(w http.ResponseWriter, r *http.Request) { s.serve(fmt.Sprint("n", i+1), w, r) }))
	}
	return all
}

func (s *script) serve(node string, w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	line := r.Method + " " + r.URL.String()
	s.mu.Lock()
	s.requests = append(s.requests, strings.Join(strings.Fields(fmt.Sprintln(node, line, string(body), r.Header.Get("Token"))), " "))
	response, isOwn := s.responses[node+" "+line]
	if !isOwn {
		response = s.responses["* "+line]
	}
	s.mu.Unlock()

	var status int
	switch _, err := fmt.Sscan(response, &status); {
	case response == "break":
		panic(http.ErrAbortHandler)
	case err == nil:
		w.WriteHeader(status)
		_, _ = io.WriteString(w, response[len("200"):])
	}
}

func (s *script) respond(request, response string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.responses[request] = response
}

// expect checks the requests since its last call.
func (s *script) expect(want ...string) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Equal(s.requests, want) {
		s.t.Errorf("the nodes got %q, want %q", s.requests, want)
	}
	s.requests = nil
}

const versionedPlan = `
calls:
  read: GET /{key} -> .value
  write: PUT /{key}?if={read:.version} {value}
  cas: PUT /{key}?if={read:.version} {new}
empty_if: ^404
mismatch_if: ^409
`

func TestACompareAndSetByVersion(t *testing.T) {
	const current = `200 {"value": 1, "version": 7}`
	for _, c := range []struct {
		name, read, put string
		want            error
		isWritten       bool
	}{
		{"unchanged", current, "204", nil, true},
		{"another value", `200 {"value": 3, "version": 7}`, "", harness.ErrConditionFailed, false},
		{"no value", "404", "", harness.ErrConditionFailed, false},
		{"another version", current, "409", harness.ErrAborted, true},
		{"the read fails", "500", "", harness.ErrNotApplied, false},
		{"the read breaks", "break", "", harness.ErrNotApplied, false},
		{"no version", `200 {"value": 1}`, "", harness.ErrMalformed, false},
		{"the write fails", current, "500", containerstest.ErrAny, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(t, map[string]string{"* GET /k": c.read, "* PUT /k?if=7": c.put})
			_, err := mustStartInProcess(t, versionedPlan, s.listeners(1)...).client(0).CompareAndSet(t.Context(), "k", 1, 2)

			isMismatch := errors.Is(err, harness.ErrConditionFailed)
			isDefinite := err != nil && c.want != containerstest.ErrAny
			if c.want != containerstest.ErrAny && !errors.Is(err, c.want) || isMismatch != (c.want == harness.ErrConditionFailed) ||
				errors.Is(err, harness.ErrNotApplied) != isDefinite || (err == nil) != (c.want == nil) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			if c.isWritten {
				s.expect("n1 GET /k", "n1 PUT /k?if=7 2")
			} else {
				s.expect("n1 GET /k")
			}
		})
	}
}

func TestTheVersionOfAMissingKeyIsZero(t *testing.T) {
	s := newScript(t, map[string]string{"* GET /k": "404"})
	_, err := mustStartInProcess(t, versionedPlan, s.listeners(1)...).client(0).Write(t.Context(), "k", 5)
	containerstest.Outcome(t, err, nil)
	s.expect("n1 GET /k", "n1 PUT /k?if=0 5")
}

func TestTheLastRequestDecidesTheOutcome(t *testing.T) {
	const plan = `
calls:
  read: GET /{key}
  write: |
    POST /begin
    PUT /tx/{previous:.id}/{key} {"v":
      "{value|base64}"}
    POST /tx/{previous:.id}/commit
failed_if: ^409
`
	all := []string{"n1 POST /begin", `n1 PUT /tx/a%20b/k {"v": "NQ=="}`, "n1 POST /tx/a%20b/commit"}
	for _, c := range []struct {
		request, response string
		want              error
		sent              int
	}{
		{"", "", nil, 3},
		{"POST /begin", "500", harness.ErrNotApplied, 1},
		{"PUT /tx/a%20b/k", "500", containerstest.ErrAny, 2}, // it had the value
		{"POST /tx/a%20b/commit", "409", harness.ErrNotApplied, 3},
		{"POST /tx/a%20b/commit", "break", containerstest.ErrAny, 3},
	} {
		s := newScript(t, map[string]string{"* POST /begin": `200 {"id": "a b"}`})
		s.respond("* "+c.request, c.response)
		_, err := mustStartInProcess(t, plan, s.listeners(1)...).client(0).Write(t.Context(), "k", 5)
		containerstest.Outcome(t, err, c.want)
		s.expect(all[:c.sent]...)
	}
}

const followerPlan = `
calls:
  read: GET /{key}
  write: PUT /{key} {value}
elsewhere_if: not leader
`

func TestARejectedRequestGoesElsewhere(t *testing.T) {
	s := newScript(t, map[string]string{"* PUT /k": "503 not leader", "n3 PUT /k": "204"})
	listeners := s.listeners(4)
	cluster := mustStartInProcess(t, followerPlan, listeners...)
	write := func(want error) {
		t.Helper()
		_, err := cluster.client(0).Write(t.Context(), "k", 1)
		containerstest.Outcome(t, err, want)
	}

	write(nil)
	s.expect("n1 PUT /k 1", "n2 PUT /k 1", "n3 PUT /k 1")
	write(nil)
	s.expect("n1 PUT /k 1", "n3 PUT /k 1")

	// An indeterminate request is not sent again, and the next one avoids that node.
	s.respond("n3 PUT /k", "break")
	write(containerstest.ErrAny)
	s.expect("n1 PUT /k 1", "n3 PUT /k 1")
	_ = listeners[3].Close()
	s.respond("n2 PUT /k", "204")
	write(nil)
	s.expect("n1 PUT /k 1", "n2 PUT /k 1")

	s.respond("n2 PUT /k", "503 not leader")
	s.respond("n3 PUT /k", "503 not leader")
	write(harness.ErrNotApplied)
	s.expect("n1 PUT /k 1", "n2 PUT /k 1", "n3 PUT /k 1")

	// A leader keeps its clients, whatever the other nodes would say.
	s.respond("n1 PUT /k", "500 no quorum")
	write(containerstest.ErrAny)
	s.expect("n1 PUT /k 1")
}

const setupPlan = `
formed: |
  POST /login {"user": "{name}"}
  each POST /join/{number}
  PUT /tables/{key}
  POST /members [{all:"{name}"}]
headers: {Token: "{formed:.token}"}
calls:
  read: GET /{formed:.table}/{key}
  write: PUT /{formed:.table}/{key} {value}
`

func TestSetupRequests(t *testing.T) {
	s := newScript(t, map[string]string{
		"* POST /login": `200 {"token": "first-token"}`, "n2 POST /join/2": "400 it is already a member",
		"* PUT /tables/a": `200 {"table": 1}`, "* PUT /tables/b": "500",
	})
	cluster := mustStartInProcess(t, setupPlan, s.listeners(2)...)
	s.expect(`n1 POST /login {"user": "n1"}`, "n1 POST /join/1 first-token", "n2 POST /join/2 first-token", `n1 POST /members ["n1","n2"] first-token`)
	write := func(node int, key string, want error) {
		t.Helper()
		_, err := cluster.client(node).Write(t.Context(), key, 5)
		containerstest.Outcome(t, err, want)
	}

	write(1, "a", nil)
	write(0, "a", nil)
	s.expect("n2 PUT /tables/a first-token", "n2 PUT /1/a 5 first-token", "n1 PUT /1/a 5 first-token")

	write(0, "b", harness.ErrNotApplied)
	s.respond("* PUT /tables/b", `200 {"table": 2}`)
	write(0, "b", nil)
	s.expect("n1 PUT /tables/b first-token", "n1 PUT /tables/b first-token", "n1 PUT /2/b 5 first-token")

	// A node that has forgotten the token gets a new login, and the refused request is not sent again.
	s.respond("n2 PUT /1/a", "401 unknown token first-token")
	s.respond("* POST /login", `200 {"token": "second-token"}`)
	_, err := cluster.client(1).Write(t.Context(), "a", 5)
	if err == nil || !strings.Contains(err.Error(), "unknown token {formed:.token}") {
		t.Errorf("got %v", err)
	}
	s.respond("n2 PUT /1/a", "204")
	write(1, "a", nil)
	write(0, "a", nil)
	s.expect("n2 PUT /1/a 5 first-token", `n2 POST /login {"user": "n2"}`, "n2 PUT /1/a 5 second-token", "n1 PUT /1/a 5 first-token")

	if got := secret.New().RedactLog("got second-token for table 1\n"); got != "got {formed:.token} for table 1\n" {
		t.Errorf("a log would have %q", got)
	}
}

func TestMistakesInSetupAndReferences(t *testing.T) {
	const calls = "calls: {read: 'GET /{key}', write: 'PUT /{key} {value}'}\n"
	for plan, want := range map[string]string{
		calls + "headers: {Token: '{formed:.token}'}":                             "has no requests",
		calls + "formed: each PUT /{key}":                                         "unknown placeholder {key}",
		calls + "formed: POST /x {nmae}":                                          `did you mean "name"`,
		calls + "elsewhere_if: '('":                                               "invalid elsewhere_if",
		"speaks: http\nformed: PUT /{key}":                                        "only with call templates",
		"speaks: http\nelsewhere_if: leader":                                      "applies only to call templates",
		"speaks: grpc":                                                            "needs call templates",
		"calls: {read: 'GET /{key}/{read:.v}', write: 'PUT /{key} {value}'}":      "{read:PATH} cannot be used here",
		"calls: {read: 'GET /{key}', write: 'PUT /{key}/{previous:.id} {value}'}": "from its second line on",
		"calls: {read: 'GET /{key}', write: 'PUT /{key} {value|b64}'}":            "the only filter is |base64",
		"calls: {read: 'GRPC kv.KV/Get {key}', write: 'PUT /{key} {value}'}":      "must begin with /",
		"calls: {read: 'GRPC /Get {\"k\": {key}}', write: 'PUT /{key} {value}'}":  "/PACKAGE.SERVICE/METHOD",
		"calls: {read: 'GRPC /a.B/Get k={key}', write: 'PUT /{key} {value}'}":     "not JSON",
		calls + "protos: missing.proto":                                           "cannot read missing.proto",
		calls + "tls: {cafile: x}":                                                `invalid entry "cafile=x"`,
		calls + "tls: {ca: doc.go}":                                               "certificate of a CA",
	} {
		_, err := startInProcess(t, parsePlan(t, plan), harness.Workload{})
		if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s:\ngot %v, want %q", plan, err, want)
		}
	}
}
