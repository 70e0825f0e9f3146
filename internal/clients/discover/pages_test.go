package discover

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func respond(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

func redirect(to string) http.HandlerFunc {
	return http.RedirectHandler(to, http.StatusFound).ServeHTTP
}

func TestFindsThePagesThatSucceed(t *testing.T) {
	type routes = map[string]http.HandlerFunc
	ok, html := respond(200, "ok"), respond(200, "<html></html>")
	for name, c := range map[string]struct {
		routes         routes
		declared, want string
		isStarting     bool
	}{
		"no home page":    {routes: routes{"/healthz": ok}, want: "health=GET /healthz"},
		"declared":        {routes: routes{"/{$}": html, "/x": ok, "/up": ok}, declared: "/x /gone", want: "home=GET /, health=GET /x, health-2=GET /up"},
		"a single page":   {routes: routes{"/": html, "/api/health": ok}, want: "home=GET /, health=GET /api/health"},
		"a login form":    {routes: routes{"/": redirect("/login"), "/login": html}, declared: "/private", want: "home=GET /"},
		"a private check": {routes: routes{"/private": redirect("/login"), "/login": html}, declared: "/private"},
		"its own address": {routes: routes{"/{$}": redirect("http://n1/v1/"), "/v1/{$}": ok, "/v1/up": ok}, want: "home=GET /, health=GET /v1/up"},
		"a final slash":   {routes: routes{"/health/{$}": ok}, want: "health=GET /health"},
		"another site":    {routes: routes{"/{$}": redirect("http://sso.invalid/in"), "/in": ok}},
		"a loop":          {routes: routes{"/{$}": redirect("/")}},
		"unauthorized":    {routes: routes{"/": respond(401, "")}},
		"starting":        {routes: routes{"/readyz": respond(503, ""), "/livez": ok}, want: "health=GET /livez", isStarting: true},
	} {
		handlers := routes{"/": func(_ http.ResponseWriter, r *http.Request) { t.Errorf("%s: got a %s request", name, r.Method) }, "GET /": http.NotFound}
		for path, handler := range c.routes {
			handlers["GET "+path] = handler
		}
		got := new(Search).FindPages(t.Context(), []Node{serve(t, handlers)}, strings.Fields(c.declared))
		if strings.Join(got.Calls, ", ") != c.want || got.IsStarting != c.isStarting {
			t.Errorf("%s: got %+v, want %s", name, got, c.want)
		}
	}
}

func TestAPageMustSucceedOnEveryNode(t *testing.T) {
	nodes := []Node{serve(t, map[string]http.HandlerFunc{"/{$}": respond(200, "")}), serve(t, nil)}
	if got := new(Search).FindPages(t.Context(), nodes, nil); got.Calls != nil || !strings.Contains(fmt.Sprint(got.Failures), "GET / failed: 404") {
		t.Errorf("got %+v", got)
	}
}

func TestPathsInHealthChecks(t *testing.T) {
	for _, c := range []struct{ command, want string }{
		{`/usr/bin/curl -f http://localhost:8080/health?full=1 || exit 1`, "/health?full=1"},
		{`/bin/sh -c curl -s localhost/a&&wget -qO/dev/null api:80/b`, "/a /b"},
		{`wget --spider http://[::1]:3000/up`, "/up"},
		{`python -c import urllib.request as r; r.urlopen('http://127.0.0.1:8000/ht/')`, "/ht/"},
		{`python -c c = HTTPConnection("localhost", 80); c.request("GET", "/ok")`, "/ok"},
		{`node -e fetch('http://localhost:' + process.env.PORT + '/alive')`, "/alive"},
		{`node -e require('http').get({port: 3000, path: '/alive'})`, "/alive"},
		{`bash -c exec 3<>/dev/tcp/localhost/9000; echo 'GET /health/live HTTP/1.1' >&3`, "/health/live"},
		{`curl -X POST http://localhost/reset`, ""},
		{`pg_isready -h /tmp`, ""},
	} {
		if got := strings.Join(PathsIn(c.command), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.command, got, c.want)
		}
	}
}
