package clients

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/spawner"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// drainTimeout is how long Close waits for the last lines of a client. It is less than harness.Grace, after which a worker
// no longer waits for Close.
const drainTimeout = 400 * time.Millisecond

// lines returns the protocol of a user's client. report, which may be nil, is told when a client writes an extra line.
func (cl *Clients) lines(report func(harness.Event)) nodes.Protocol {
	var once sync.Once // the other clients are the same program
	return cl.protocolOf("lines", nodes.Spec{Ports: []int{spawner.Port}}, func(n *nodes.Node, _ nodes.Access) carrier {
		return &process{start: n.Port(spawner.Port), quote: cl.quote, onExtraLine: func(err error) {
			if report != nil {
				once.Do(func() { report(harness.Event{Kind: harness.ClientFailed, Node: n.Name(), Text: err.Error()}) })
			}
		}}
	})
}

// process is the carrier that gives a line to a user's client for each call, and reads one.
//
// Lines have no identifiers, so after an extra line every response would be taken for that of the next call. The carrier
// therefore keeps reading while no call is open. An extra line that arrives during a call shows in the same way, when the
// real response follows it.
type process struct {
	start       nodes.Dialer
	quote       func([]byte) string
	onExtraLine func(error)
	session     *session // nil if no process runs

	lastCall call
	lastLine []byte // the response to lastCall; nil if none arrived
}

// session is the connection to one process of a client.
type session struct {
	conn     net.Conn
	suspect  bool          // the outcome of its last call was indeterminate, so it gets no more calls
	awaited  atomic.Bool   // a call is open
	closing  atomic.Bool   // its input has ended
	response chan []byte   // closed like done
	done     chan struct{} // closed when no more lines are read
	err      error         // why; valid once either is closed
}

// Close ends the process, after reading what it still writes.
func (p *process) Close() error {
	s := p.session
	if s == nil {
		return nil
	}
	p.session = nil

	s.closing.Store(true)
	if conn, ok := s.conn.(interface{ CloseWrite() error }); ok && conn.CloseWrite() == nil {
		select {
		case <-s.done:
		case <-time.After(drainTimeout):
		}
	}
	if err := s.conn.Close(); !errors.Is(err, net.ErrClosed) { // as it is after a timeout
		return err
	}
	return nil
}

// LastExchange implements [harness.Transcriber].
func (p *process) LastExchange() (request, response string) {
	line, _ := json.Marshal(p.lastCall) // it is numbers and texts
	return string(line), string(p.lastLine)
}

func (p *process) carry(ctx context.Context, c call) ([]byte, error) {
	p.lastCall = c
	p.lastLine = nil
	if p.session != nil && p.session.suspect {
		_ = p.Close()
	}
	if p.session == nil {
		conn, err := p.start(ctx)
		if err != nil {
			return nil, err
		}
		p.session = &session{conn: conn, response: make(chan []byte, 1), done: make(chan struct{})}
		go p.read(p.session)
	}

	s := p.session
	s.awaited.Store(true)
	stop := context.AfterFunc(ctx, func() { _ = s.conn.Close() })
	result, err := p.exchange(ctx, s, c)
	// After any doubt the next call has a new process: a late line would be taken for its answer.
	s.suspect = !stop() || err != nil && !errors.Is(err, harness.ErrNotApplied)
	return result, err
}

func (p *process) exchange(ctx context.Context, s *session, c call) ([]byte, error) {
	if err := json.NewEncoder(s.conn).Encode(c); err != nil {
		_ = s.conn.Close() // which ends the reader
	}
	line, answered := <-s.response
	p.lastLine = line
	switch {
	case answered:
		return p.outcome(c, line)
	case errors.As(s.err, new(advice.Error)):
		return nil, s.err
	case ctx.Err() != nil:
		return nil, fmt.Errorf("no response arrived from the client program (check that it flushes its output): %w", ctx.Err())
	case errors.Is(s.err, bufio.ErrTooLong):
		return nil, errTooLong
	}
	return nil, errors.New("the client exited without writing a response")
}

// read passes on one line for each call, until the process ends or writes a line that no call asked for.
func (p *process) read(s *session) {
	defer close(s.done)
	defer close(s.response)
	lines := bufio.NewScanner(s.conn)
	lines.Buffer(nil, longestAnswer)
	var followed bool // another line has arrived with this one, so that it cannot be the response to a later call
	lines.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		advance, line, err := bufio.ScanLines(data, atEOF)
		followed = bytes.IndexByte(data[advance:], '\n') >= 0
		return advance, line, err
	})

	for lines.Scan() {
		line := bytes.Clone(lines.Bytes())
		switch awaited := s.awaited.Swap(false); {
		case awaited && !followed:
			s.response <- line
			continue
		case awaited:
			lines.Scan()
			s.err = extraLine(fmt.Sprintf("%#q, then %#q", p.quote(line), p.quote(lines.Bytes())))
		case s.closing.Load() && !isObject(line): // a farewell cannot have been taken for a response
			continue
		default:
			s.err = extraLine(fmt.Sprintf("%#q, while no request was pending", p.quote(line)))
		}
		p.onExtraLine(s.err)
		return
	}
	s.err = lines.Err()
}

func extraLine(written string) error {
	return advice.Error{
		Err: errors.New("the client wrote an unexpected line: " + written),
		Why: "responses can no longer be matched to requests, so the history cannot be checked",
		Do:  "write exactly one line to stdout for each request, and send all other output to stderr",
	}
}

func isObject(line []byte) bool {
	var fields map[string]json.RawMessage
	return json.Unmarshal(line, &fields) == nil && fields != nil
}

// outcome says what a line means. One that is not understood never counts as a success.
func (p *process) outcome(c call, line []byte) ([]byte, error) {
	var said map[string]json.RawMessage
	if json.Unmarshal(line, &said) != nil || said == nil || len(said) > 1 {
		return nil, fmt.Errorf("%w: the client wrote %q: expected a JSON object with at most one field", harness.ErrMalformed, p.quote(line))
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
		case "unsupported":
			if why == "false" || why == "null" {
				return nil, fmt.Errorf(`%w: the client wrote %q, but the value of "unsupported" must be true`, harness.ErrMalformed, p.quote(line))
			}
			return nil, harness.NotApplied(harness.ErrUnsupported)
		}
		return nil, fmt.Errorf(`%w: the client wrote %q, but the field's name must be "value", "not", "aborted", "fail", "info" or "unsupported"`,
			harness.ErrMalformed, p.quote(line))
	}
	if c.F == "read" || c.F == "dequeue" || c.F == "poll" {
		return nil, fmt.Errorf(`%w {} to a %s: it must have a "value" field (which may be null)`, harness.ErrMalformed, c.F)
	}
	return nil, nil
}
