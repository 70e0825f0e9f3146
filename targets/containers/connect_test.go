package containers

import (
	"context"
	"net/http/httptrace"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The race that [borrowedClient] prevents is too rare to test, so this test observes its precondition: a closed connection.
func TestOnlyTheOwnerClosesConnectionsToTheEngine(t *testing.T) {
	testtier.System(t)
	conn, err := connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.close()

	// On a busy host, net/http may discard a connection instead of keeping it.
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for isKept := false; !isKept; {
		isKept = tracePing(ctx, t, conn.docker).isKept
	}

	// testcontainers ends each of its calls this way.
	if err := conn.provider.Close(); err != nil {
		t.Fatal(err)
	}
	if !tracePing(ctx, t, conn.docker).isReused {
		t.Error("testcontainers closed the connections that all nodes share")
	}

	conn.close()
	if tracePing(ctx, t, conn.docker).isReused {
		t.Error("a connection stayed open after its owner closed it")
	}
}

// poolUse says whether a request took its connection from the client's pool, and whether it put the connection there afterwards.
type poolUse struct{ isReused, isKept bool }

func tracePing(ctx context.Context, t *testing.T, docker *client.Client) (use poolUse) {
	t.Helper()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn:     func(info httptrace.GotConnInfo) { use.isReused = info.Reused },
		PutIdleConn: func(err error) { use.isKept = err == nil },
	})
	if _, err := docker.Ping(ctx, client.PingOptions{}); err != nil {
		t.Fatal(err)
	}
	return use
}
