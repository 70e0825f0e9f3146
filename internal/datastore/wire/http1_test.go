package wire

import (
	"testing"

	"golang.org/x/net/http2"

	"github.com/capsize-dev/capsize/internal/datastore/wire/wiretest"
)

var (
	dialer   = wiretest.Dialer
	acceptor = wiretest.Acceptor
)

func TestHTTP1FollowsBodiesOnAKeptConnection(t *testing.T) {
	wiretest.Check(t, NewHTTP1,
		dialer("POST /raft/snapshot HTTP/1.1\r\nAuthorization: Bearer x\r\ncontent-length: 20\r\n\r\nab", "POST /raft/snapshot"),
		dialer("GET /no HTTP/1.1\r\n", "body of POST /raft/snapshot"),
		acceptor("HTTP/1.1 100 Continue\r\n\r\n", "100 Continue to POST /raft/snapshot"),
		acceptor("HTTP/1.1 200 Fine\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nab\r\n", "200 OK to POST /raft/snapshot"),
		acceptor("a\r\n0123456789\r\n0\r\nTrailer: x\r\n\r\n", "body of 200 OK to POST /raft/snapshot"),
		dialer("GET /log/17?wait=1 HTTP/1.1\r\n\r\n", "GET /log/*: /log/17?wait=1"),
		acceptor("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n", "404 Not Found to GET /log/*: /log/17?wait=1"),
	)
}

func TestHTTP1MatchesPipelinedResponses(t *testing.T) {
	wiretest.Check(t, NewHTTP1,
		dialer("HEAD /a HTTP/1.1\r\n\r\nPUT /b HTTP/1.1\r\n\r\nGET /c HTTP/1.0\r\n\r\n", "HEAD /a: and 2 more"),
		acceptor("HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n", "200 OK to HEAD /a"),
		acceptor("HTTP/1.1 204 No Content\r\n\r\n", "204 No Content to PUT /b"),
		acceptor("HTTP/1.0 200 OK\r\n\r\n", "200 OK to GET /c"),
		acceptor("HTTP/1.0 500 until the connection closes\r\n", "body of 200 OK to GET /c"),
	)
}

func TestHTTP1LabelsNoOtherProtocol(t *testing.T) {
	const request = "GET / HTTP/1.1\r\n\r\n"
	wiretest.Check(t, NewHTTP1, dialer("GET key\r\n", ""), dialer(request, ""))
	wiretest.Check(t, NewHTTP1, acceptor("INFO {}\r\n", ""), dialer(request, ""))
	wiretest.Check(t, NewHTTP1, dialer(http2.ClientPreface, ""))
	wiretest.Check(t, NewHTTP1,
		dialer(request, "GET /"),
		acceptor("HTTP/1.1 101 Switching Protocols\r\n\r\n", "101 Switching Protocols to GET /"),
		dialer(request, ""),
	)
}

func TestKindsOfHTTPHaveNoIDs(t *testing.T) {
	for target, want := range map[string]string{
		"/v2/members/8e9e05c52164694d":  "/v2/members/*",
		"/groups/12/append-entries?t=3": "/groups/*/append-entries",
		"/key/alpha/beta":               "/key/*",
		"/v3/kv/range":                  "/v3/kv/range",
		"/a/b/c/d/e/f/g":                "/a/b/c/d/e/*",
		"http://user:password@n2/join":  "/join",
	} {
		if got := (HTTPHead{Method: "GET", Target: target}).label().Kind; got != "GET "+want {
			t.Errorf("%s: got %q, want GET %s", target, got, want)
		}
	}
}

func TestHTTP1KeepsLittle(t *testing.T) {
	wiretest.CheckMemory(t, NewHTTP1, dialer("x", ""))
	wiretest.CheckMemory(t, NewHTTP1, dialer("GET / HTTP/1.1\r\n\r\n", ""))
	wiretest.CheckMemory(t, NewHTTP1, dialer("PUT / HTTP/1.1\r\nContent-Length: 999999999\r\n\r\n", ""), dialer("x", ""))
}
