package program

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/spawner"
)

// lines returns the protocol of a user's client.
func (t *target) lines() nodes.Protocol {
	return t.protocolOf("lines", nodes.Spec{Ports: []int{spawner.Port}}, func(n *nodes.Node, _ nodes.Access) carrier {
		return &process{start: n.Port(spawner.Port), quote: t.quote}
	})
}

// process is the carrier that gives a line to a user's client for each call, and reads one.
type process struct {
	start   nodes.Dialer
	quote   func([]byte) string
	conn    net.Conn // nil if no process runs
	answers *bufio.Scanner
}

// Close ends the process.
func (p *process) Close() error {
	conn := p.conn
	if p.conn = nil; conn == nil {
		return nil
	}
	return conn.Close()
}

func (p *process) carry(ctx context.Context, c call) ([]byte, error) {
	if p.conn == nil {
		conn, err := p.start(ctx)
		if err != nil {
			return nil, err
		}
		p.conn, p.answers = conn, bufio.NewScanner(conn)
		p.answers.Buffer(nil, longestAnswer)
	}
	conn := p.conn
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	result, err := p.exchange(ctx, c)
	// After any doubt the next call has a new process: a late line would be taken for its answer.
	if !stop() || err != nil && !errors.Is(err, harness.ErrNotApplied) {
		_ = p.Close()
	}
	return result, err
}

func (p *process) exchange(ctx context.Context, c call) ([]byte, error) {
	switch answered := json.NewEncoder(p.conn).Encode(c) == nil && p.answers.Scan(); {
	case answered:
		return p.outcome(c, p.answers.Bytes())
	case ctx.Err() != nil:
		return nil, fmt.Errorf("the client wrote no line, or did not flush it: %w", ctx.Err())
	case errors.Is(p.answers.Err(), bufio.ErrTooLong):
		return nil, fmt.Errorf("the answer is longer than %s", harness.Size(longestAnswer))
	}
	return nil, errors.New("the client ended without an answer")
}

// outcome says what a line means. One that is not understood never counts as a success.
func (p *process) outcome(c call, line []byte) ([]byte, error) {
	var said map[string]json.RawMessage
	if json.Unmarshal(line, &said) != nil || said == nil || len(said) > 1 {
		return nil, fmt.Errorf("the client wrote %q, which is no JSON object with at most one field", p.quote(line))
	}
	for field, value := range said {
		why := p.quote(bytes.Trim(value, `"`))
		switch field {
		case "value":
			return value, nil
		case "not":
			return nil, fmt.Errorf("%w: %s", harness.ErrConditionFailed, why)
		case "aborted":
			return nil, fmt.Errorf("%w: %s", harness.ErrAborted, why)
		case "fail":
			return nil, fmt.Errorf("%w: %s", harness.ErrNotApplied, why)
		case "info":
			return nil, errors.New(why)
		}
		return nil, fmt.Errorf("the client wrote %q: expected value, not, aborted, fail or info", p.quote(line))
	}
	if c.F == "read" || c.F == "dequeue" {
		return nil, fmt.Errorf(`the client answered a %s with {}: expected a value, which may be null`, c.F)
	}
	return nil, nil
}
