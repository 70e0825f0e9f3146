package inspect

import (
	"cmp"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/discover"
)

// keyValueApp stores the bodies of PUT requests below a prefix.
type keyValueApp struct {
	prefix      string
	missing     int // the status for a key without a value
	unavailable int // how many of its first requests fail

	requests atomic.Int64
	values   sync.Map
}

func (a *keyValueApp) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	key, isKey := strings.CutPrefix(r.URL.Path, a.prefix)
	value, isStored := a.values.Load(key)
	switch {
	case a.requests.Add(1) <= int64(a.unavailable):
		w.WriteHeader(http.StatusServiceUnavailable)
	case !isKey || strings.Contains(key, "/"):
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodPut:
		body, _ := io.ReadAll(r.Body)
		a.values.Store(key, body)
	case isStored:
		_, _ = w.Write(value.([]byte))
	default:
		w.WriteHeader(cmp.Or(a.missing, http.StatusNotFound))
	}
}

func nodeServing(t *testing.T, app http.Handler) discover.Node {
	server := httptest.NewServer(app)
	t.Cleanup(server.Close)
	dial := func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", server.Listener.Addr().String())
	}
	return discover.Node{Name: "api:80", Dial: dial}
}

func TestAnApplicationGetsTheGuessesThatARunWouldAccept(t *testing.T) {
	if testing.Short() {
		t.Skip("sends thousands of requests")
	}
	const (
		home    = "home=GET /"
		guessed = "read=GET /kv/{key}, write=PUT /kv/{key} {value}, " + home
	)
	builtIn := discover.API{Read: "GET /registers/{key}", Write: "PUT /registers/{key} {value}", EmptyIf: "^404"}
	for name, c := range map[string]struct {
		replicas             []*keyValueApp
		require              string
		calls, speaks, doubt string
	}{
		"a register":            {replicas: []*keyValueApp{{prefix: "/kv/"}}, calls: guessed},
		"a database that waits": {replicas: []*keyValueApp{{prefix: "/kv/", unavailable: 100}}, calls: guessed},
		"no usual route":        {replicas: []*keyValueApp{{prefix: "/unusual/"}}, calls: home},
		"an unclear response":   {replicas: []*keyValueApp{{prefix: "/kv/", missing: http.StatusForbidden}}, calls: home, doubt: "missing key"},
		"separate replicas":     {replicas: []*keyValueApp{{prefix: "/kv/"}, {prefix: "/kv/"}}, calls: home, doubt: "are not used"},
		"the built-in API":      {replicas: []*keyValueApp{{prefix: "/registers/"}}, speaks: "http"},
		"a required page":       {replicas: []*keyValueApp{{prefix: "/registers/"}}, require: "home survives db", calls: home},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			search := requestSearch{inspection: &inspection{Request: Request{Plan: plans.Plan{Require: c.require}, BuiltInAPI: builtIn}}}
			for _, app := range c.replicas {
				search.nodes = append(search.nodes, nodeServing(t, app))
			}

			got := search.withDatatype(t.Context(), &requests{keys: plans.Plan{Calls: []string{home}}, areNamed: true})
			doubts := strings.Join(got.doubts, "; ")
			if strings.Join(got.keys.Calls, ", ") != c.calls || got.keys.Speaks != c.speaks {
				t.Errorf("got the calls %q and the protocol %q, want %q and %q", got.keys.Calls, got.keys.Speaks, c.calls, c.speaks)
			}
			if !strings.Contains(doubts, c.doubt) || c.doubt == "" && doubts != "" {
				t.Errorf("got the doubts %q, want %q", doubts, c.doubt)
			}
		})
	}
}
