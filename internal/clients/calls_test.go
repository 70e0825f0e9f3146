package clients

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/workloads"
)

var registerCalls = []string{"read=GET /key/{key} -> .{key}", `write=POST /key {"{key}": "{value}"}`}

// servedTemplates returns a client that sends the templates of a plan to a handler.
func servedTemplates(t *testing.T, p plans.Plan, handler http.HandlerFunc) *templateClient {
	t.Helper()
	return servedBy(t, p, harness.Workload{}, handler).client(0)
}

func TestTemplatesAreSentWithHeadersAndWithoutLeakingThem(t *testing.T) {
	t.Setenv("CAPSIZE_TEST_TOKEN", "hunter2/x")
	t.Setenv("CAPSIZE_TEST_TABLE", "private table")
	p := plans.Plan{
		Calls:   []string{"read=GET /{env:CAPSIZE_TEST_TABLE}/{key}", registerCalls[1]},
		Headers: []string{"Authorization: Bearer {env:CAPSIZE_TEST_TOKEN}", "Host: shop.test"},
	}
	var seen []string
	c := servedTemplates(t, p, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		seen = append(seen, fmt.Sprintf("%s %s%s %s|%s|%s", r.Method, r.Host, r.URL, body, r.Header.Get("Content-Type"), r.Header.Get("Authorization")))
		http.Error(w, seen[len(seen)-1], http.StatusInternalServerError)
	})

	_, writeErr := c.Write(t.Context(), "k1", 7)
	_, _, _, readErr := c.Read(t.Context(), "k1")
	want := []string{`POST shop.test/key {"k1": "7"}|application/json|Bearer hunter2/x`, "GET shop.test/private%20table/k1 ||Bearer hunter2/x"}
	if !slices.Equal(seen, want) {
		t.Errorf("the server saw %q", seen)
	}
	containerstest.Outcome(t, writeErr, containerstest.ErrAny)
	if said := fmt.Sprint(writeErr, readErr); strings.Contains(said, "hunter2") || strings.Contains(said, "private") {
		t.Errorf("the errors have a secret: %s", said)
	}
}

func TestTemplatesFollowRedirectsOnlyWithinTheCluster(t *testing.T) {
	for location, want := range map[string]error{
		"http://n2:8080/key": nil, "http://n2:7070/key": containerstest.ErrAny, "/key": containerstest.ErrAny,
	} {
		_, err := servedTemplates(t, plans.Plan{Calls: registerCalls}, func(w http.ResponseWriter, r *http.Request) {
			if body, _ := io.ReadAll(r.Body); string(body) != `{"k": "7"}` || r.Host == "n2:7070" {
				t.Errorf("%s got %q", r.Host, body)
			}
			if r.Host == "n1:8080" {
				http.Redirect(w, r, location, http.StatusPermanentRedirect)
			}
		}).Write(t.Context(), "k", 7)
		containerstest.Outcome(t, err, want)
	}
}

// The standard transport repeats a GET if a reused connection breaks.
func TestAWriteByGETIsNeverSentTwice(t *testing.T) {
	var writes atomic.Int32
	p := plans.Plan{Calls: []string{"read=GET /get/{key}", "write=GET /set/{key}/{value}"}}
	c := servedTemplates(t, p, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/set/k/2" {
			writes.Add(1)
			panic(http.ErrAbortHandler)
		}
	})

	_, err := c.Write(t.Context(), "k", 1)
	containerstest.Outcome(t, err, nil)
	_, err = c.Write(t.Context(), "k", 2)
	containerstest.Outcome(t, err, containerstest.ErrAny)
	if writes.Load() != 1 {
		t.Errorf("the write was sent %d times", writes.Load())
	}
}

func TestAnOperationWithoutATemplateIsUnsupported(t *testing.T) {
	c := servedTemplates(t, plans.Plan{Calls: registerCalls}, func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") })
	_, err := c.CompareAndSet(t.Context(), "k", 1, 2)
	if !errors.Is(err, harness.ErrUnsupported) || !errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("got %v", err)
	}
}

func TestWhichProbesAreTemplates(t *testing.T) {
	server := &Clients{plan: plans.Plan{Speaks: "http", Port: 8080}}
	for text, want := range map[string]int{"GET /status": 0, "GRPC /a.B/Status": 0, "GET :8008/status -> .leader": 8008} {
		if p, err := server.parseQuery("leader", text); err != nil || p.template.Port != want {
			t.Errorf("%s: got %v, want a template with the port %d", text, err, want)
		}
	}
	if p, err := server.parseQuery("ready", "test -e started"); p.template != nil || err != nil {
		t.Errorf("a shell command gives %v, %v", p, err)
	}
	for _, text := range []string{"GET status", "GET /{key}"} {
		if _, err := server.parseQuery("ready", text); !errors.Is(err, harness.ErrRefused) {
			t.Errorf("%s: got %v, want a refusal", text, err)
		}
	}
}

func TestOnlyAFencedLockNeedsATokenWhateverItsName(t *testing.T) {
	p := plans.Plan{Calls: []string{
		"acquire=PUT /{key}/{holder} -> .token", "release=DELETE /{key}/{holder}",
	}}

	for _, c := range []struct {
		workload harness.Workload
		name     string
		want     any
	}{
		{workloads.FencedLock(), "lock", int64(42)},
		{workloads.Lock(), "fenced-lock", true},
	} {
		c.workload.Name = c.name
		respond := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"token": 42}`) }
		client := servedBy(t, p, c.workload, respond).client(0)

		result, err := c.workload.Invoke(t.Context(), client, harness.Call{F: "acquire", Key: "k"})
		if err != nil || result.Value != c.want {
			t.Errorf("a %s named %s got %v, %v, want %v", c.workload.Datatype, c.name, result.Value, err, c.want)
		}
	}
}
