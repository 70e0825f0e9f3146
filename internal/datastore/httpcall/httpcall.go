// Package httpcall makes single HTTP requests to a node, for the checks and the commands of a target.
package httpcall

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
)

const maxResponse = 1 << 20

// Do sends a request over a new connection, and returns up to a megabyte of the response. Any status but 200 is an error, with a header.
func Do(ctx context.Context, dial func(context.Context) (net.Conn, error), method, path string, body []byte) (http.Header, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://localhost"+path, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	transport := http.Transport{
		DisableKeepAlives: true,
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = response.Body.Close() }()

	body, err = io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %s", path, response.Status, body)
	}
	return response.Header, body, err
}
