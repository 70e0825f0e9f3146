package nats

import (
	"context"
	"encoding/json"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

// request sends a request to the JetStream API once, and decodes the response into result, which may be nil. A nil body is an empty
// request. If the server responds with an error, that is a *jetstream.APIError.
func (c *Client) request(ctx context.Context, api string, body, result any) error {
	return c.requestAt(ctx, "$JS.API."+api, body, result)
}

// requestAt is request for any subject whose responses have that form.
func (c *Client) requestAt(ctx context.Context, api string, body, result any) error {
	conn, err := c.connected(ctx)
	if err != nil {
		return err
	}
	var payload []byte
	if body != nil {
		if payload, err = json.Marshal(body); err != nil {
			return err
		}
	}
	response, err := conn.RequestWithContext(ctx, api, payload)
	if err != nil {
		return err
	}

	var status struct{ Error *jetstream.APIError }
	if err := json.Unmarshal(response.Data, &status); err != nil {
		return parse.Malformed("a JSON response to "+api, response.Data)
	}
	if status.Error != nil {
		return status.Error
	}
	if result == nil {
		return nil
	}
	return parse.JSON(response.Data, result)
}
