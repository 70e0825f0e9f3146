package clients

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestLogin(t *testing.T) {
	t.Setenv("WORD", "a:b/c")
	for text, want := range map[string]nodes.Access{
		"": {}, "me": {User: "me"}, "/db": {Database: "db"}, ":{env:WORD}": {Password: "a:b/c"},
		"{env:WORD}:x/db": {User: "a:b/c", Password: "x", Database: "db"},
	} {
		if got := parseLogin(text, placeholder.Values{}); got != want {
			t.Errorf("%q is %+v", text, got)
		}
	}
}

var quote = (&Clients{}).quote

// served returns a client of n1, in a cluster whose nodes n1 and n2 and whose router are all this handler.
func served(t *testing.T, handler http.HandlerFunc) *client {
	c := servedBy(t, plans.Plan{Speaks: "http"}, harness.Workload{}, handler)
	w := c.newWeb(c.nodes[0], c.access)
	w.routed = w.direct
	return &client{quote: quote, holder: "me", carrier: w}
}

func TestWhatAnswersOfHTTPMean(t *testing.T) {
	for _, c := range []struct {
		code     int
		location string
		want     error
		requests int32
	}{
		{204, "", nil, 1}, {409, "", harness.ErrConditionFailed, 1}, {400, "", harness.ErrNotApplied, 1},
		{404, "", harness.ErrNotApplied, 1}, {408, "", containerstest.ErrAny, 1}, {503, "", containerstest.ErrAny, 1},
		{421, "", harness.ErrNotApplied, 2}, {303, "/done", containerstest.ErrAny, 1},
		{307, "http://n2:8080/leader", nil, 2}, {308, "http://n2:8080/leader", nil, 2},
		{302, "http://n2:8080/leader", containerstest.ErrAny, 1}, {301, "", containerstest.ErrAny, 1}, {307, "", harness.ErrNotApplied, 1},
		{307, "/again", harness.ErrNotApplied, 1 + mostRedirects},
		{307, "http://elsewhere.invalid:8080/", harness.ErrNotApplied, 1}, {307, "http://n2:7070/", harness.ErrNotApplied, 1},
	} {
		t.Run(fmt.Sprint(c.code, c.location), func(t *testing.T) {
			var requests atomic.Int32
			_, err := served(t, func(w http.ResponseWriter, r *http.Request) {
				requests.Add(1)
				if body, _ := io.ReadAll(r.Body); r.Method != http.MethodPut || string(body) != "2" {
					t.Errorf("%s with %q", r.Method, body)
				}
				if r.Host == "n1:8080" {
					w.Header().Set("Location", c.location)
					w.WriteHeader(c.code)
				}
			}).CompareAndSet(t.Context(), "k", 1, 2)
			if containerstest.Outcome(t, err, c.want); requests.Load() != c.requests {
				t.Errorf("%d requests", requests.Load())
			}
		})
	}
}

func TestAnEndlessAnswer(t *testing.T) {
	_, _, err := served(t, func(w http.ResponseWriter, _ *http.Request) {
		for err := error(nil); err == nil; {
			_, err = w.Write(bytes.Repeat([]byte(" "), 1<<16))
		}
	}).List(t.Context(), "k")
	if !errors.Is(err, harness.ErrMalformed) || !strings.Contains(err.Error(), "longer than") {
		t.Error(err)
	}
}

// TestEachCallInHTTP has the table of the manual.
func TestEachCallInHTTP(t *testing.T) {
	answers := map[string]string{
		"POST /lists/k 0": "", "GET /lists/k ": "[1, 2]", "POST /sets/k 3": "", "GET /sets/k ": "[3]", "POST /counters/k 4": "ok",
		"GET /counters/k ": "4\n", "POST /queues/k 5": "", "DELETE /queues/k ": "5", "POST /locks/k?by=me ": "6", "DELETE /locks/k?by=me ": "",
		`POST /transactions [["r","a",null],["r","b",null],["w","a",1]]`: `[["r","a",7],["r","b",[8]],["w","a",9]]`,
	}
	c, ctx := served(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		answer, known := answers[fmt.Sprintf("%s %s %s", r.Method, r.URL, body)]
		if !known {
			t.Errorf("%s %s %s", r.Method, r.URL, body)
		}
		_, _ = io.WriteString(w, answer)
	}), t.Context()
	all := fmt.Sprintln
	got := all(c.Append(ctx, "k", 0)) + all(c.List(ctx, "k")) + all(c.AddMember(ctx, "k", 3)) + all(c.Members(ctx, "k")) +
		all(c.Increment(ctx, "k", 4)) + all(c.Counter(ctx, "k")) + all(c.Enqueue(ctx, "k", 5)) + all(c.Dequeue(ctx, "k")) +
		all(c.Acquire(ctx, "k")) + all(c.Release(ctx, "k")) +
		all(c.Transact(ctx, []any{[]any{"r", "a", nil}, []any{"r", "b", nil}, []any{"w", "a", 1}}))
	if strings.ReplaceAll(got, " <nil>\n", ";") != "0;[1 2] 0;0;[3] 0;0;4 0;0;5 true 0;6 true 0;0;[[r a 7] [r b [8]] [w a 1]];" {
		t.Error(got)
	}
}

func TestWhatLinesMean(t *testing.T) {
	for line, want := range map[string]error{
		`{}`: nil, "{\"value\": null}\r": nil, `{"not":"x"}`: harness.ErrConditionFailed, `{"aborted":"x"}`: harness.ErrAborted,
		`{"fail":"x"}`: harness.ErrNotApplied, `{"info":"x"}`: containerstest.ErrAny, `{"error":"x"}`: containerstest.ErrAny,
		`{"unsupported":true}`: harness.ErrNotApplied, `{"unsupported":false}`: containerstest.ErrAny,
		`{"fail":"x","info":"x"}`: containerstest.ErrAny, `null`: containerstest.ErrAny, `connecting`: containerstest.ErrAny,
	} {
		ours, theirs := net.Pipe()
		go func() {
			if asked, _ := bufio.NewReader(theirs).ReadString('\n'); asked == `{"type":"register","f":"cas","key":"k","value":[1,2]}`+"\n" {
				_, _ = fmt.Fprintln(theirs, line)
			}
			_ = theirs.Close()
		}()
		p := &process{quote: quote, start: func(context.Context) (net.Conn, error) { return ours, nil }}
		_, err := (&client{carrier: p}).CompareAndSet(t.Context(), "k", 1, 2)
		if containerstest.Outcome(t, err, want); p.session.suspect != (want == containerstest.ErrAny) {
			t.Errorf("after %s the process is replaced: %v", line, p.session.suspect)
		}
	}
}
