// Package template turns the one-line request templates of a plan into HTTP requests, gRPC messages and Redis commands, and
// interprets the responses. It sends nothing itself. docs/calls.md introduces the syntax.
//
// A [Template] is one request. [Calls] holds the templates of a server's operations, and knows which workloads they can serve.
//
// A response counts as a success, a missing value or a definite failure only if it clearly says so, or if one of the user's [Rules]
// does. Every other response is indeterminate, so that an incomplete plan does not cause a violation.
//
// These details of the syntax apply beyond those in the reference of the key "calls":
//   - Braces are literal unless they form a placeholder, so {{key}} is the key as a Redis hash tag.
//   - GET and HEAD have no body, so their query may contain spaces.
//   - In a JSON body, a placeholder outside quotes becomes a number if its value is an integer, and otherwise a string.
//   - A Content-Type among the headers overrides the one that the body implies. -H may stand before or after the body, and overrides the
//     plan's header of the same name.
//   - White space separates the arguments of a Redis command. Within double quotes, \", \\, \n, \r and \t are escapes.
//   - The path "." is the whole response. A path also descends into a Redis array, and into a string that contains JSON.
//   - A regular expression picks its first group, or true if it has none. It may contain placeholders.
package template

import (
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Protocol is the name of a protocol that templates can be written for.
type Protocol string

// The protocols, named as in a plan.
const (
	HTTP  Protocol = "http"
	GRPC  Protocol = "grpc"
	Redis Protocol = "redis"
)

// Template is a request with placeholders, and the place of the result in its response. It is safe for concurrent use.
type Template struct {
	Protocol Protocol
	// Port is the port that an HTTP or gRPC template names, or 0.
	Port int
	// Polls means that the template begins with "until", so its request is repeated until it succeeds.
	Polls bool
	// Headers are those that follow -H.
	Headers Headers

	name        string // for errors
	summary     string
	method      string
	target      text // the path and the query
	body        text
	contentType string

	words []text // of a Redis command

	pick *pick    // nil if the template has no "->"
	uses []string // the names of its placeholders

	references []Reference
}

// Values holds the value of each placeholder, by name.
type Values map[string]string

// grpcMethod takes the place of an HTTP method in a gRPC template.
const grpcMethod = "GRPC"

const httpMethod = `(GET|HEAD|POST|PUT|PATCH|DELETE|` + grpcMethod + `)`

// urlStart matches the start of a placeholder that can stand for a whole URL.
const urlStart = `\{(?:` + IDPlaceholder + `\}|` + sourceSyntax + `:)`

var (
	httpStart = regexp.MustCompile(`^\s*` + httpMethod + `\s+(?::(\d+))?/`)
	// requestStart also matches a request to a URL from a response, which alone could be taken for a Redis command.
	requestStart = regexp.MustCompile(`^\s*(?:until\s+)?` + httpMethod + `\s+(?::(\d+))?(/|` + urlStart + `)`)
	untilPrefix  = regexp.MustCompile(`^\s*until\s+`)
	redisStart   = regexp.MustCompile(`^\s*[A-Z][A-Z0-9._]*(\s|$)`)
)

// ProtocolOf returns the protocol that a text appears to be written for, or "" if it does not look like a template.
func ProtocolOf(source string) Protocol {
	switch start := httpStart.FindStringSubmatch(source); {
	case start != nil && start[1] == grpcMethod:
		return GRPC
	case start != nil:
		return HTTP
	case redisStart.MatchString(source):
		return Redis
	}
	return ""
}

// Parse parses a template that may use the given placeholders, besides {env:NAME}. They include the sources of its references.
// The name identifies it in errors. HTTP and gRPC templates are told apart by their method, so either protocol accepts both.
func Parse(name, source string, protocol Protocol, placeholders []string) (*Template, error) {
	until := untilPrefix.FindString(source)
	source = source[len(until):]
	p := &parser{name: "template for " + name, source: strings.TrimSpace(source), allowed: placeholders}
	p.picksRecords = slices.Contains(placeholders, offsetPlaceholder)
	words := strings.Fields(source)
	t := &Template{Protocol: protocol, Polls: until != "", name: p.name, summary: strings.Join(words[:min(len(words), 2)], " ")}
	parseRequest := p.parseRedis
	if protocol != Redis {
		parseRequest = p.parseHTTP
	}

	end, err := parseRequest(t)
	if err != nil {
		return nil, err
	}
	if end < len(p.source) {
		if t.pick, err = p.parsePick(end+len(arrow), len(p.source)); err != nil {
			return nil, err
		}
	}
	t.uses = p.used
	t.references = p.references
	t.markCredentials()
	return t, nil
}

// Uses reports whether the template has a placeholder, or a reference to a source.
func (t *Template) Uses(name string) bool { return slices.Contains(t.uses, name) }

// arrow separates the request from the place of its result.
const arrow = "->"

// text is a sequence of literals and placeholders.
type text []part

// part is a literal or a placeholder.
type part struct {
	offset      int                 // in the source
	literal     string              // already escaped
	placeholder string              // "key", "env:NAME" or "read:.version"; "" for a literal
	isBase64    bool                // the placeholder's value is encoded
	escape      func(string) string // of a placeholder's value; nil means none
}

func (t text) fill(values Values) string {
	var out strings.Builder
	for _, p := range t {
		if p.placeholder == "" {
			out.WriteString(p.literal)
			continue
		}

		value := values[p.placeholder]
		if variable, isEnv := strings.CutPrefix(p.placeholder, "env:"); isEnv {
			value = envfile.Get(variable)
		}
		if p.isBase64 {
			value = base64.StdEncoding.EncodeToString([]byte(value))
		}
		if p.escape != nil {
			value = p.escape(value)
		}
		out.WriteString(value)
	}
	return out.String()
}

// parser reads one source. All offsets are in bytes from its start.
type parser struct {
	name    string
	source  string
	allowed []string
	used    []string

	references []Reference

	picksRecords bool // the result consists of offsets and values
}

// base64Filter encodes the value of a placeholder, or decodes the value at a path.
const base64Filter = "|base64"

// placeholder matches {word} and {env:NAME}, each with an optional filter, and references. Other braces, such as those of JSON, are literal.
var placeholder = regexp.MustCompile(`\{([a-z]+(?:\|(?:base\w*|b64|hex))?|env:[^{}]*|` + referenceSyntax + `)\}`)

// masked returns the source with each placeholder overwritten, because a reference may contain spaces, quotes and question marks.
func (p *parser) masked() string {
	return placeholder.ReplaceAllStringFunc(p.source, func(found string) string { return strings.Repeat("_", len(found)) })
}

// scan splits a range of the source into literals and placeholders.
func (p *parser) scan(from, to int) (text, error) {
	var parts text
	at := from
	for _, match := range placeholder.FindAllStringIndex(p.source[from:to], -1) {
		start, end := from+match[0], from+match[1]
		found, err := p.parsePlaceholder(start, end)
		if err != nil {
			return nil, err
		}
		if start > at {
			parts = append(parts, part{offset: at, literal: p.source[at:start]})
		}
		parts = append(parts, found)
		at = end
	}
	if to > at {
		parts = append(parts, part{offset: at, literal: p.source[at:to]})
	}
	return parts, nil
}

// parsePlaceholder reads a range that begins and ends with a brace.
func (p *parser) parsePlaceholder(start, end int) (part, error) {
	name := p.source[start+1 : end-1]
	if source, _, hasPath := strings.Cut(name, ":"); hasPath && source != "env" {
		return part{offset: start, placeholder: name}, p.parseReference(source, start, end)
	}

	name, isBase64 := strings.CutSuffix(name, base64Filter)
	if i := strings.IndexByte(name, '|'); i >= 0 {
		return part{}, p.errorAt(start+1+i, "unknown filter %s", name[i:]).Try("the only filter is " + base64Filter)
	}
	return part{offset: start, placeholder: name, isBase64: isBase64}, p.use(name, start)
}

// length returns the number of bytes that a placeholder has in the source.
func (p part) length() int {
	if p.isBase64 {
		return len(p.placeholder) + len("{}") + len(base64Filter)
	}
	return len(p.placeholder) + len("{}")
}

var graphQLBody = regexp.MustCompile(`"query"\s*:`)

// use records a placeholder, if the template may have it.
func (p *parser) use(name string, offset int) error {
	if variable, isEnv := strings.CutPrefix(name, "env:"); isEnv {
		if variable == "" {
			return p.errorAt(offset, "{env:} names no variable").Try("write {env:NAME}")
		}
		if _, isSet := envfile.Lookup(variable); !isSet {
			return p.errorAt(offset, "the environment variable %s is not set", variable).Try("export " + variable + "=VALUE")
		}
		return nil
	}

	plain := slices.DeleteFunc(slices.Clone(p.allowed), isSource)
	if !slices.Contains(plain, name) {
		do := "use " + or(braced(append(plain, "env:NAME")))
		if graphQLBody.MatchString(p.source) {
			do += "; to select a field in GraphQL, write { " + name + " } with spaces"
		}
		return p.errorAt(offset, "unknown placeholder {%s}%s", name, prose.DidYouMean(name, plain)).Try(do)
	}
	p.used = append(p.used, name)
	return nil
}

// errorAt returns a mistake at an offset. It quotes the source, which names secrets but does not contain them.
func (p *parser) errorAt(offset int, format string, args ...any) advice.Error {
	column := utf8.RuneCountInString(p.source[:offset]) + 1
	return advice.Refuse("invalid %s: %s", p.name, fmt.Sprintf(format, args...)).
		Because(errors.New(fmt.Sprint("see column ", column, " of: ", p.source)))
}

// skipSpace returns the offset of the first character at or after an offset that is not white space.
func (p *parser) skipSpace(offset int) int {
	return len(p.source) - len(strings.TrimLeft(p.source[offset:], space))
}

// findSpace returns the offset of the first white space in a range, or the end of the range.
func (p *parser) findSpace(from, to int) int {
	if i := strings.IndexAny(p.masked()[from:to], space); i >= 0 {
		return from + i
	}
	return to
}

const space = " \t\r\n"

func isSpace(c byte) bool { return strings.IndexByte(space, c) >= 0 }

func braced(names []string) []string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = "{" + name + "}"
	}
	return all
}

// or joins alternatives: "a, b or c".
func or(items []string) string {
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:last], ", ") + " or " + items[last]
}
