package discover

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// store is the data of a server under test.
type store struct{ sync.Map }

// serve starts a node with handlers for some patterns.
func serve(t *testing.T, handlers map[string]http.HandlerFunc) Node {
	mux := http.NewServeMux()
	for pattern, handler := range handlers {
		mux.Handle(pattern, handler)
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return Node{Name: "n1", Dial: dialer(server.Listener)}
}

func dialer(l net.Listener) Dialer {
	return func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", l.Addr().String())
	}
}

// reader responds with a format for the key and its value, or with a status and a text if the key is missing.
func (s *store) reader(format string, status int, missing string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		key := r.PathValue("key") + r.URL.Query().Get("key")
		if value, found := s.Load(key); found {
			fmt.Fprintf(w, format, key, value)
		} else {
			http.Error(w, missing, status)
		}
	}
}

func (s *store) putBody(_ http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	s.Store(r.PathValue("key"), string(body))
}

func (s *store) putJSON(w http.ResponseWriter, r *http.Request) {
	var pair struct{ Key, Value string }
	if err := json.NewDecoder(r.Body).Decode(&pair); err != nil || pair.Key == "" {
		http.Error(w, "bad request", http.StatusBadRequest)
		return
	}
	s.Store(pair.Key, pair.Value)
	fmt.Fprint(w, `{"code":0}`)
}

func (s *store) putQuery(w http.ResponseWriter, r *http.Request) {
	s.Store(r.URL.Query().Get("key"), r.URL.Query().Get("value"))
	fmt.Fprintf(w, "Stored key %s", r.URL.Query().Get("key"))
}

func TestFindsAnAPI(t *testing.T) {
	s := new(store)
	for name, c := range map[string]struct {
		handlers map[string]http.HandlerFunc
		routes   []string
		want     API
	}{
		"plain": {
			handlers: map[string]http.HandlerFunc{"PUT /kv/{key}": s.putBody, "GET /kv/{key}": s.reader("%[2]s", 404, "")},
			want:     API{Read: "GET /kv/{key}", Write: "PUT /kv/{key} {value}", EmptyIf: "^404"},
		},
		"a route from the source, and a result code": {
			handlers: map[string]http.HandlerFunc{"POST /things": s.putJSON, "GET /things/{key}": s.reader(`{"data": {%q: %q}}`, 200, `{"data": {}}`)},
			routes:   []string{"/things"},
			want:     API{Read: "GET /things/{key} -> .data.{key}?", Write: `POST /things {"key": "{key}", "value": "{value}"} -> /"code":0\b/`},
		},
		"sentences": {
			handlers: map[string]http.HandlerFunc{"GET /set": s.putQuery, "GET /get": s.reader("%s is %s", 500, "Key not found")},
			want:     API{Read: `GET /get?key={key} -> / is (\d+)/`, Write: "GET /set?key={key}&value={value} -> /^Stored key/", EmptyIf: "not found"},
		},
	} {
		s.Clear()
		search := Search{Routes: c.routes}
		if got, doubts, found := search.Find(t.Context(), []Node{serve(t, c.handlers)}, API{}); got != c.want || doubts != nil || !found {
			t.Errorf("%s: got %+v with the doubts %q, want %+v", name, got, doubts, c.want)
		}
	}
}

func TestFindsNoAPIInAServerThatStoresNothing(t *testing.T) {
	echo := func(w http.ResponseWriter, r *http.Request) { _ = r.Write(w) }
	if api, _, found := new(Search).Find(t.Context(), []Node{serve(t, map[string]http.HandlerFunc{"/": echo})}, API{}); found {
		t.Errorf("found %+v", api)
	}
}

func TestExaminesEveryNode(t *testing.T) {
	t.Parallel()
	node := func(s *store, put http.HandlerFunc) Node {
		return serve(t, map[string]http.HandlerFunc{"PUT /{key}": put, "GET /{key}": s.reader("%[2]s", 404, "")})
	}
	reject := func(text string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { http.Error(w, text, http.StatusServiceUnavailable) }
	}
	s, other := new(store), new(store)
	for _, c := range []struct {
		first            Node
		elsewhere, doubt string
	}{
		{first: node(s, reject("I am not the leader")), elsewhere: "not the leader"},
		{first: node(s, reject("ask n2")), doubt: `set "elsewhere_if"`},
		{first: node(other, other.putBody), doubt: "may not be one cluster"},
	} {
		s.Clear()
		api, doubts, found := new(Search).Find(t.Context(), []Node{c.first, node(s, s.putBody)}, API{})
		if !found || api.ElsewhereIf != c.elsewhere || (doubts == nil) != (c.doubt == "") || !strings.Contains(strings.Join(doubts, ""), c.doubt) {
			t.Errorf("got %+v with the doubts %q, want the rule %q and the doubt %q", api, doubts, c.elsewhere, c.doubt)
		}
	}
}

func TestReadSource(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module m",
		"cmd/server/main.go": `package main; const usual = "localhost:7400"
			var addr = flag.String("addr", usual, "where to listen")
			func init() { pflag.IntVarP(&id, "id", "i", 1, "node ID") }`,
		"cmd/client/main.go": `package main; var _ = flag.String("other", "/client", "")`,
		"api/api.go":         `package api; var _ = []string{"/v1", "GET /items/{key}", "/items/:key", "/shutdown", "/raft/append", "a/b"}`,
		"api/broken.go":      "package",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	got := ReadSource(filepath.Join(dir, "cmd/server"))
	if want := []string{"/v1", "/items", "/v1/items"}; !slices.Equal(got.Routes, want) {
		t.Errorf("got the routes %q, want %q", got.Routes, want)
	}
	if want := []Flag{{"addr", "localhost:7400", "where to listen"}, {"id", "1", "node ID"}}; !slices.Equal(got.Flags, want) {
		t.Errorf("got the flags %q, want %q", got.Flags, want)
	}
}
