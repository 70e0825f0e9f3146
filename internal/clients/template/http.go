package template

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Request is an HTTP request to any node.
type Request struct {
	Method      string
	Target      string // the path and the query, escaped
	Body        []byte
	ContentType string // "" if there is no body
}

// String returns the request in the syntax of a template.
func (r Request) String() string {
	return strings.TrimSpace(r.Method + " " + r.Target + " " + string(r.Body))
}

// Request fills in an HTTP template.
func (t *Template) Request(values Values) Request {
	return Request{Method: t.method, Target: t.target.fill(values), Body: []byte(t.body.fill(values)), ContentType: t.contentType}
}

// parseHTTP reads METHOD TARGET BODY, and returns the offset of the arrow or the end.
func (p *parser) parseHTTP(t *Template) (arrowAt int, err error) {
	start := requestStart.FindStringSubmatchIndex(p.source)
	if start == nil {
		return 0, p.badRequestLine()
	}
	t.method = p.source[start[2]:start[3]]
	t.Protocol = ProtocolOf(t.method + " /")
	if start[4] >= 0 {
		port, err := strconv.ParseUint(p.source[start[4]:start[5]], 10, 16)
		if err != nil || port == 0 {
			return 0, p.errorAt(start[4], "invalid port").Try("use a port from 1 to 65535")
		}
		t.Port = int(port)
	}

	arrowAt = p.findArrow()
	end := len(strings.TrimRight(p.source[:arrowAt], space))
	targetStart := start[6]
	targetEnd := p.findSpace(targetStart, end)
	if i := strings.Index(p.source[targetStart:targetEnd], arrow); i >= 0 {
		return 0, p.errorAt(targetStart+i, "-> is part of the path").Try("put a space before ->")
	}
	bodyStart, end, err := p.parseHeaderOptions(t, targetEnd, end)
	if err != nil {
		return 0, err
	}
	if bodyStart < end && t.IsSafe() {
		if bodyStart > targetEnd || !strings.Contains(p.source[targetStart:targetEnd], "?") {
			return 0, p.errorAt(p.skipSpace(bodyStart), "a %s request has no body", t.method).
				Try("write -> before the place of the result, or %20 for a space in the path")
		}
		targetEnd = end // the query contains spaces
		bodyStart = end
	}

	if t.target, err = p.parseTarget(targetStart, targetEnd); err != nil {
		return 0, err
	}
	if bodyStart < end {
		err = p.parseBody(t, p.skipSpace(bodyStart), end)
	}
	if err == nil && t.Protocol == GRPC {
		err = p.checkGRPC(t, targetStart, targetEnd)
	}
	return arrowAt, err
}

func (p *parser) badRequestLine() error {
	methodEnd := p.findSpace(0, len(p.source))
	method := p.source[:methodEnd]
	if !httpStart.MatchString(method + " /") {
		return p.errorAt(0, "%q is not an HTTP method", method).
			Try("begin with GET, HEAD, POST, PUT, PATCH, DELETE or GRPC; for a Redis command, set speaks to redis")
	}
	return p.errorAt(p.skipSpace(methodEnd), "the path must begin with /").
		Try("write " + method + " /PATH, without a host; for a Redis command, set speaks to redis")
}

// findArrow returns the offset of the first arrow that follows white space and is not in double quotes, or the end.
func (p *parser) findArrow() int {
	quoted := false
	source := p.masked()
	for i := 1; i < len(source); i++ {
		switch {
		case quoted && source[i] == '\\':
			i++
		case source[i] == '"':
			quoted = !quoted
		case !quoted && isSpace(source[i-1]) && strings.HasPrefix(source[i:], arrow):
			return i
		}
	}
	return len(p.source)
}

// The punctuation that stays as it is in a literal. Some servers reject a semicolon in a query.
const (
	pathPunctuation  = "-._~!$&'()*+,;=:@/[]"
	queryPunctuation = "-._~!$&'()*+,=:@/[]?"
)

func (p *parser) parseTarget(from, to int) (text, error) {
	queryStart := to
	if i := strings.IndexByte(p.masked()[from:to], '?'); i >= 0 {
		queryStart = from + i
	}
	path, err := p.scan(from, queryStart)
	if err != nil {
		return nil, err
	}
	query, err := p.scan(queryStart, to)
	if err != nil {
		return nil, err
	}

	encodeURL(path, pathPunctuation, url.PathEscape)
	encodeURL(query, queryPunctuation, escapeQuery)
	if path[0].placeholder != "" {
		path[0].escape = targetOf
	}
	return append(path, query...), nil
}

// targetOf returns the path and the query of a URL from a response. Its host is ignored, so that no request leaves the cluster.
func targetOf(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return "/" + url.PathEscape(address)
	}
	return "/" + strings.TrimPrefix(parsed.RequestURI(), "/")
}

// escapeQuery writes a space as %20, which every server understands, instead of +.
func escapeQuery(value string) string { return strings.ReplaceAll(url.QueryEscape(value), "+", "%20") }

var keptInURL = regexp.MustCompile(`^([A-Za-z0-9]|%[0-9A-Fa-f]{2})`)

// encodeURL percent-encodes the characters of literals that a URL cannot contain, and sets the escaping of the placeholders.
func encodeURL(parts text, punctuation string, escape func(string) string) {
	for i, p := range parts {
		var encoded strings.Builder
		for at, c := range []byte(p.literal) {
			if strings.IndexByte(punctuation, c) >= 0 || keptInURL.MatchString(p.literal[at:]) {
				encoded.WriteByte(c)
			} else {
				fmt.Fprintf(&encoded, "%%%02X", c)
			}
		}
		parts[i].literal = encoded.String()
		parts[i].escape = escape
	}
}

var formStart = regexp.MustCompile(`^[\w.\[\]{}-]+=`)

// parseBody reads JSON, a form or plain text, depending on how the body begins.
func (p *parser) parseBody(t *Template, from, to int) (err error) {
	if t.body, err = p.scan(from, to); err != nil {
		return err
	}

	first := t.body[0]
	switch {
	case first.placeholder == "" && strings.ContainsAny(first.literal[:1], `{["`):
		t.contentType = "application/json"
		return p.encodeJSON(t.body)
	case formStart.MatchString(p.source[from:to]):
		t.contentType = "application/x-www-form-urlencoded"
		encodeURL(t.body, queryPunctuation, escapeQuery)
	default:
		t.contentType = "text/plain"
	}
	return nil
}

// encodeJSON checks the syntax of a body, and sets the escaping of its placeholders.
func (p *parser) encodeJSON(body text) error {
	// In the sample, each placeholder is a number of the same length, so that offsets agree with the source.
	var sample strings.Builder
	quoted := false
	for i, part := range body {
		if part.placeholder != "" {
			sample.WriteString(strings.Repeat("1", part.length()))
			body[i].escape = jsonValue
			if quoted {
				body[i].escape = jsonStringContent
			}
			continue
		}

		sample.WriteString(part.literal)
		for at := 0; at < len(part.literal); at++ {
			switch part.literal[at] {
			case '\\':
				at++
			case '"':
				quoted = !quoted
			}
		}
	}

	var syntax *json.SyntaxError
	if errors.As(json.Unmarshal([]byte(sample.String()), new(json.RawMessage)), &syntax) {
		return p.errorAt(body[0].offset+max(int(syntax.Offset)-1, 0), "the body is not valid JSON").
			Try(`put names and strings in double quotes, and close every bracket, as in {"{key}": {value}}`)
	}
	return nil
}

func jsonStringContent(value string) string {
	quoted, _ := json.Marshal(value) // every string can be encoded
	return string(quoted[1 : len(quoted)-1])
}

var jsonInteger = regexp.MustCompile(`^-?(0|[1-9]\d*)$`)

// jsonValue writes an integer as a number, and anything else as a string.
func jsonValue(value string) string {
	if jsonInteger.MatchString(value) {
		return value
	}
	return `"` + jsonStringContent(value) + `"`
}

// Sample returns the request with the value 1 for each placeholder.
func (t *Template) Sample() Request {
	values := Values{}
	for _, p := range slices.Concat(t.target, t.body) {
		values[p.placeholder] = "1"
	}
	return t.Request(values)
}

// IsGRPC reports whether the target of the request is a gRPC method.
func (r Request) IsGRPC() bool { return r.Method == grpcMethod }
