package clients

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// callers is a server that fails at /fail, and records the headers with {value} of each request.
type callers struct{ script }

func (s *callers) handle(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests = append(s.requests, oneLine(fmt.Sprintln(r.Method, r.Header.Get("Cookie"), r.Header.Get("X-Request-Id"))))
	if r.URL.Path == "/fail" {
		w.WriteHeader(http.StatusInternalServerError)
	}
}

func TestAHeaderThatIdentifiesTheCaller(t *testing.T) {
	const calls = "calls:\n  vote: |\n    GET /a\n    POST /b\n    until GET /c\n    POST /fail"
	bubble(t, "is the same in all requests, and causes no retry", func(t *testing.T) {
		s := &callers{script{t: t}}
		c := startApplication(t, "headers: {Cookie: 'v={value}'}\n"+calls, s.handle)
		wantOutcome(t, c.client(0).Request(inTime(t), "vote", 7), "info")
		s.expect("GET v=7", "POST v=7", "GET v=7", "POST v=7")
	})

	bubble(t, "stays the same beside an idempotency key", func(t *testing.T) {
		s := &callers{script{t: t}}
		c := startApplication(t, "headers: {Cookie: 'v={value}', X-Request-Id: '{value}'}\n"+calls, s.handle)
		wantOutcome(t, c.client(0).Request(inTime(t), "vote", 7), "info")
		attempts := slices.Repeat([]string{"POST v=7 60000001"}, maxAttempts)
		s.expect(append([]string{"GET v=7", "POST v=7 7", "GET v=7"}, attempts...)...)
	})

	bubble(t, "gets a new number if the operation has none", func(t *testing.T) {
		s := &callers{script{t: t}}
		c := startApplication(t, "headers: {Cookie: 'v={value}'}\ncalls:\n  read: GET /{key}\n  write: PUT /{key} {value}", s.handle).client(0)
		_, _, _, _ = c.Read(inTime(t), "k")
		_, _, _, _ = c.Read(inTime(t), "k")
		s.expect("GET v=60000001", "GET v=60000002")
	})
}

func TestANoteSaysWhichHeaderCausesRetries(t *testing.T) {
	for call, want := range map[string]string{
		"POST /o -H 'X-Request-Id: {value}' -H 'X-Ref: {value}'": "writes with the header X-Request-Id are resent",
		"POST /o -H 'X-Ref: {value}'":                            "writes with the header X-Ref are not resent",
		"POST /o -H 'Cookie: v={value}'":                         "",
		"GET /o -H 'X-Request-Id: {value}'":                      "",
	} {
		bubble(t, call, func(t *testing.T) {
			c := startApplication(t, fmt.Sprintf("calls:\n  it: %q", call), reply(t, "200").handle)
			notes := c.resendNotes()
			if len(notes) != min(len(want), 1) || want != "" && !strings.HasPrefix(notes[0], want) {
				t.Errorf("got %q", notes)
			}
		})
	}
}
