package nodes

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/capsize-dev/capsize/harness"
)

// Protocol is how to talk to a server of which nothing else is known.
type Protocol struct {
	Name   string
	Port   int            // the usual one
	Client harness.Client // as in harness.About
	// Spec returns the parts of a Spec that follow from the protocol: its functions, and what is routed.
	Spec func(Access) Spec
}

// Access is where a server listens, and as whom clients log in. A text that is empty means what is usual.
type Access struct {
	Port                     int
	User, Password, Database string
}

// Get asks a server of HTTP, and returns up to a megabyte of its answer. Any status but 200 is an error, with a header.
func Get(ctx context.Context, dial Dialer, path string) (http.Header, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost"+path, nil)
	if err != nil {
		return nil, nil, err
	}
	way := http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) }}
	answer, err := way.RoundTrip(request)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(answer.Body, 1<<20))
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %s", path, answer.Status, body)
	}
	return answer.Header, body, err
}
