package maelstrom

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/bridge"
)

// Client sends requests to one node, one at a time, and never retries them.
type Client struct {
	network *Network
	session *Session
	id      string

	// Guarded by network.mu.
	lastID    int64
	response  chan json.RawMessage // receives the response to the request lastID
	unmatched json.RawMessage      // a message without in_reply_to that has arrived since that request

	lastRequest, lastResponse []byte
}

// NewClient returns a client with a new ID.
func (n *Network) NewClient(node string) *Client {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lastClient++
	c := &Client{network: n, session: n.sessions[node], id: clientID(n.lastClient)}
	n.clients[c.id] = c
	return c
}

// Close makes the network drop further messages to the client.
func (c *Client) Close() error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	delete(c.network.clients, c.id)
	return nil
}

// LastExchange implements harness.Transcriber.
func (c *Client) LastExchange() (request, response string) {
	return string(c.lastRequest), string(c.lastResponse)
}

// Call sends a request and returns the fields of a successful response. Its errors are those of a harness.Client. An error
// response is an [Error].
func (c *Client) Call(ctx context.Context, request Body) (map[string]json.RawMessage, error) {
	if err := c.session.checkReady(); err != nil {
		c.lastRequest = encode(request)
		c.lastResponse = nil
		return nil, harness.NotApplied(err)
	}
	return c.exchange(ctx, request)
}

func (c *Client) exchange(ctx context.Context, request Body) (map[string]json.RawMessage, error) {
	id, response := c.expectResponse()
	request = maps.Clone(request)
	request["msg_id"] = id
	c.lastRequest = encode(request)
	c.lastResponse = nil
	if err := c.session.send(bridge.Message{Src: c.id, Dest: c.session.node, Body: c.lastRequest}); err != nil {
		return nil, harness.NotApplied(err)
	}

	// Keep waiting if the connection ends, because another node may respond.
	select {
	case c.lastResponse = <-response:
		return c.interpret(request["type"].(string), c.lastResponse)
	case <-ctx.Done():
		return nil, c.timeout(request["type"].(string), ctx.Err())
	}
}

// expectResponse returns the ID for a new request, and the channel that receives its response.
func (c *Client) expectResponse() (int64, <-chan json.RawMessage) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.network.unrequested--
	c.lastID++
	c.response = make(chan json.RawMessage, 1)
	c.unmatched = nil
	return c.lastID, c.response
}

// receive keeps the first response to the current request, and drops other messages. The caller holds network.mu.
func (c *Client) receive(body json.RawMessage) {
	var fields struct {
		InReplyTo *int64 `json:"in_reply_to"`
	}
	if json.Unmarshal(body, &fields) != nil || fields.InReplyTo == nil {
		c.unmatched = body
		return
	}
	if *fields.InReplyTo == c.lastID {
		select {
		case c.response <- body:
		default:
		}
	}
}

// timeout returns the error of a request without a response. A success that names no request is malformed.
func (c *Client) timeout(requestType string, cause error) error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.unmatched == nil {
		return fmt.Errorf("no response: %w", cause)
	}

	err := fmt.Errorf(`no response, only a message without a numeric "in_reply_to" (%s): %w`, c.network.Quote(c.unmatched), cause)
	if _, failure := c.interpret(requestType, c.unmatched); failure == nil {
		return fmt.Errorf("%w: %w", harness.ErrMalformed, err)
	}
	return err
}

// interpret returns the fields of a response, or its error. A response that is not understood is indeterminate.
func (c *Client) interpret(requestType string, body json.RawMessage) (map[string]json.RawMessage, error) {
	var fields map[string]json.RawMessage
	var responseType string
	_ = json.Unmarshal(body, &fields) // it is an object
	_ = json.Unmarshal(fields["type"], &responseType)
	if responseType == requestType+"_ok" {
		return fields, nil
	}

	var failure Error
	if responseType == "error" && json.Unmarshal(body, &failure) == nil {
		failure.Text = c.network.Quote([]byte(failure.Text))
		return nil, failure
	}
	return nil, fmt.Errorf("%w: expected the type %s_ok, or an error with a numeric code, but got %s",
		harness.ErrMalformed, requestType, c.network.Quote(body))
}
