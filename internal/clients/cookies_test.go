package clients

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestEveryCookieThatABrowserKeepsIsSentBackVerbatim(t *testing.T) {
	for line, want := range map[string]string{
		`koa:sess=abc==; Path=/; HttpOnly`:     `own=1; koa:sess=abc==`,
		`user[id]=7`:                           `own=1; user[id]=7`,
		`state={"name":"a\\b", "n":1}; Path=/`: `own=1; state={"name":"a\\b", "n":1}`,
		`quoted="a b"`:                         `own=1; quoted="a b"`,
		`nameless`:                             `own=1; nameless`,
		`own=2`:                                `own=1`,
		`gone:old=1; Max-Age=0`:                `own=1`,
		`admin:only=1; Path=/admin`:            `own=1`,
	} {
		login := &response{request: httptest.NewRequest(http.MethodPost, "/login", nil), header: http.Header{"Set-Cookie": {line}}}
		next := httptest.NewRequest(http.MethodGet, "/orders", nil)
		next.Header.Set("Cookie", "own=1")

		cookiesOf(login).addTo(next)
		if got := next.Header.Get("Cookie"); got != want {
			t.Errorf("after %#q: got %#q, want %#q", line, got, want)
		}
	}
}
