package discover

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/clients/template"
)

func nodeWith(t *testing.T, handler http.HandlerFunc) Node {
	server := httptest.NewUnstartedServer(handler)
	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetHTTP1(true)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	t.Cleanup(server.Close)
	return Node{Name: "api:80", Dial: func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", server.Listener.Addr().String())
	}}
}

func TestOnlyAServiceThatKnowsARequestHasItsRoute(t *testing.T) {
	type reply struct {
		status    int
		mediaType string
	}
	page, data := reply{http.StatusOK, "text/html"}, reply{http.StatusOK, "application/json"}
	missing, denied := reply{status: http.StatusNotFound}, reply{status: http.StatusUnauthorized}
	for name, c := range map[string]struct {
		route, others reply
		want          bool
	}{
		"an API":                       {data, missing, true},
		"an API that rejects the body": {reply{status: http.StatusUnprocessableEntity}, missing, true},
		"a route behind a login":       {denied, missing, true},
		"a proxy with a frontend":      {data, page, true},
		"a frontend":                   {page, page, false},
		"a dashboard":                  {missing, missing, false},
		"a dashboard with a login":     {denied, denied, false},
	} {
		node := nodeWith(t, func(w http.ResponseWriter, r *http.Request) {
			chosen := c.others
			if r.URL.Path == "/orders" {
				chosen = c.route
			}
			w.Header().Set("Content-Type", chosen.mediaType)
			w.WriteHeader(chosen.status)
		})
		if got := new(Search).HasRoute(t.Context(), node, template.Request{Method: http.MethodPost, Target: "/orders"}); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestAGRPCServiceHasTheRoutesOfItsMethods(t *testing.T) {
	node := nodeWith(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/shop.Orders/Create" {
			w.Header().Set("Grpc-Status", "12")
		}
	})
	for method, want := range map[string]bool{"/shop.Orders/Create": true, "/shop.Tax/Rate": false} {
		if got := new(Search).HasRoute(t.Context(), node, template.Request{Method: "GRPC", Target: method}); got != want {
			t.Errorf("%s: got %t", method, got)
		}
	}
}

func TestTheFirstHostThatAServiceAccepts(t *testing.T) {
	node := nodeWith(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Host != "shop.test":
			w.WriteHeader(http.StatusBadRequest)
		case r.URL.Path == "/":
			http.Redirect(w, r, "http://shop.test:8000/start", http.StatusFound)
		}
	})
	var search Search
	if got := search.FirstAccepted(t.Context(), node, []string{"localhost", ""}); got != "localhost" {
		t.Errorf("if all are rejected, got %q", got)
	}

	search = search.WithHost(search.FirstAccepted(t.Context(), node, []string{"localhost", "", "shop.test"}))
	if found := search.FindPages(t.Context(), []Node{node}, nil); !slices.Contains(found.Paths, "/") {
		t.Errorf("with the header %q, got %+v", search.Header, found)
	}
}

func TestDocumentedPagesMustSucceedAndBeUseful(t *testing.T) {
	const document = `{"servers": [{"url": "https://shop.example/v1"}], "paths": {"/admin": {"get": {}}, "/build": {"get": {}},
		"/flush": {"post": {}}, "/items/{id}": {"get": {}}, "/tags": {"get": {}, "parameters": []}}}`
	node := nodeWith(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v3/api-docs":
			_, _ = io.WriteString(w, document)
		case "/v1/admin":
			w.WriteHeader(http.StatusUnauthorized)
		}
	})

	var found Pages
	new(Search).AddDocumented(t.Context(), []Node{node}, &found, func(path string) bool { return path != "/v1/build" })
	if want := []string{"page=GET /v1/tags"}; !slices.Equal(found.Calls, want) {
		t.Errorf("got %q, want %q", found.Calls, want)
	}
}
