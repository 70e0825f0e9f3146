package wire

import (
	"bytes"
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// The longest lines of HTTP/1, in bytes. Targets are remembered until their response, so their limit is lower.
const (
	maxStartLine  = 8 << 10
	maxHeaderLine = 64 << 10
)

// HTTPVisitor is called at the first line of each request and response, with the labels of its direction. It returns a function that
// consumes the body, without the chunked encoding, or nil. [Labels.End] is called for it after the body.
type HTTPVisitor func(head HTTPHead, labels *Labels) (body func(data []byte))

// NewHTTP1 returns a labeler for HTTP/1. It labels nothing on a connection that does not begin with a request.
func NewHTTP1() harness.MessageLabeler {
	return VisitHTTP1(func(head HTTPHead, labels *Labels) func([]byte) {
		labels.Set(head.label())
		return nil
	})
}

// VisitHTTP1 returns a labeler for a protocol on top of HTTP/1.
func VisitHTTP1(visit HTTPVisitor) harness.MessageLabeler {
	h := &http1{visit: visit}
	h.scanRequest()
	h.scanResponse()
	return h.Label
}

type http1 struct {
	Connection
	visit   HTTPVisitor
	pending []HTTPHead // requests without a response, oldest first
}

func (h *http1) scanRequest() {
	h.Dialer.Line(maxStartLine, func(line []byte) {
		head, ok := parseRequestLine(string(line))
		if !ok || len(h.pending) == MaxPending {
			return
		}
		h.pending = append(h.pending, head)

		m := &http1Message{Direction: &h.Dialer, next: h.scanRequest}
		m.body = h.visit(head, &m.Labels)
		m.scanHeader()
	})
}

func (h *http1) scanResponse() {
	h.Acceptor.Line(maxStartLine, func(line []byte) {
		status, ok := parseStatusLine(string(line))
		if !ok || len(h.pending) == 0 {
			h.Stop()
			return
		}
		head := h.pending[0]
		head.Status = status
		if status >= http.StatusOK { // an informational response precedes the final response
			h.pending = h.pending[1:]
		}

		// Without a length, the body lasts until the connection closes.
		m := &http1Message{Direction: &h.Acceptor, next: h.scanResponse, length: math.MaxUint64}
		m.isBodyless = status < http.StatusOK || status == http.StatusNoContent || status == http.StatusNotModified ||
			head.Method == http.MethodHead
		if status == http.StatusSwitchingProtocols || head.Method == http.MethodConnect && status/100 == 2 {
			m.isBodyless = true
			m.next = h.Stop
		}
		m.body = h.visit(head, &m.Labels)
		m.scanHeader()
	})
}

func parseRequestLine(line string) (head HTTPHead, ok bool) {
	method, rest, _ := strings.Cut(line, " ")
	target, version, _ := strings.Cut(rest, " ")
	return HTTPHead{Method: method, Target: target}, isMethod(method) && target != "" && isHTTP1(version)
}

func parseStatusLine(line string) (status int, ok bool) {
	version, rest, _ := strings.Cut(line, " ")
	code, _, _ := strings.Cut(rest, " ")
	status, err := strconv.Atoi(code)
	return status, err == nil && status >= 100 && status <= 999 && isHTTP1(version)
}

func isHTTP1(version string) bool { return version == "HTTP/1.1" || version == "HTTP/1.0" }

// http1Message is a request or a response after its first line.
type http1Message struct {
	*Direction
	body func([]byte) // may be nil
	next func()       // requests the next message

	isBodyless bool // whatever the headers say
	isChunked  bool
	length     uint64
}

func (m *http1Message) scanHeader() {
	m.Line(maxHeaderLine, func(line []byte) {
		if len(line) == 0 {
			m.scanBody()
			return
		}

		name, value, _ := bytes.Cut(line, []byte(":"))
		value = bytes.TrimSpace(value)
		switch {
		case bytes.EqualFold(name, []byte("Transfer-Encoding")):
			m.isChunked = bytes.HasSuffix(bytes.ToLower(value), []byte("chunked"))
		case bytes.EqualFold(name, []byte("Content-Length")):
			var err error
			if m.length, err = strconv.ParseUint(string(value), 10, 64); err != nil {
				return
			}
		}
		m.scanHeader()
	})
}

func (m *http1Message) scanBody() {
	switch {
	case m.isBodyless:
		m.end()
	case m.isChunked:
		m.scanChunk()
	default:
		m.Pipe(m.length, m.body, m.end)
	}
}

func (m *http1Message) scanChunk() {
	m.Line(maxHeaderLine, func(line []byte) {
		digits, _, _ := bytes.Cut(line, []byte(";"))
		size, err := strconv.ParseUint(string(bytes.TrimSpace(digits)), 16, 64)
		switch {
		case err != nil:
		case size == 0:
			m.scanTrailer()
		default:
			m.Pipe(size, m.body, m.scanChunkEnd)
		}
	})
}

func (m *http1Message) scanChunkEnd() {
	m.Line(len("\r\n"), func([]byte) { m.scanChunk() })
}

func (m *http1Message) scanTrailer() {
	m.Line(maxHeaderLine, func(line []byte) {
		if len(line) == 0 {
			m.end()
			return
		}
		m.scanTrailer()
	})
}

func (m *http1Message) end() {
	m.End()
	m.next()
}
