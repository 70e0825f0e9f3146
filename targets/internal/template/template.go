// Package template turns the one-line request templates of a plan into HTTP requests and Redis commands, and interprets the
// responses. It sends nothing itself. The manual describes the syntax in docs/calls.md.
//
// A [Template] is one request. [Calls] holds the templates of a server's operations, and knows which workloads they can serve.
//
// A response counts as a success, a missing value or a definite failure only if it clearly says so, or if one of the user's [Rules]
// does. Every other response is indeterminate, so that an incomplete plan does not cause a violation.
package template

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/envfile"
)

// Protocol is the name of a protocol that templates can be written for.
type Protocol string

// The protocols, named as in a plan.
const (
	HTTP  Protocol = "http"
	Redis Protocol = "redis"
)

// Template is a request with placeholders, and the place of the result in its response. It is safe for concurrent use.
type Template struct {
	Protocol Protocol
	// Port is the port that an HTTP template names, or 0.
	Port int

	method      string
	target      text // the path and the query
	body        text
	contentType string

	words []text // of a Redis command

	pick *pick    // nil if the template has no "->"
	uses []string // the names of its placeholders
}

// Values holds the value of each placeholder, by name.
type Values map[string]string

const httpMethod = `(GET|HEAD|POST|PUT|PATCH|DELETE)`

var (
	httpStart  = regexp.MustCompile(`^\s*` + httpMethod + `\s+(?::(\d+))?/`)
	redisStart = regexp.MustCompile(`^\s*[A-Z][A-Z0-9._]*(\s|$)`)
)

// ProtocolOf returns the protocol that a text appears to be written for, or "" if it does not look like a template.
func ProtocolOf(source string) Protocol {
	switch {
	case httpStart.MatchString(source):
		return HTTP
	case redisStart.MatchString(source):
		return Redis
	}
	return ""
}

// Parse parses a template that may use the given placeholders, besides {env:NAME}. The name identifies it in errors.
func Parse(name, source string, protocol Protocol, placeholders []string) (*Template, error) {
	p := &parser{name: "template for " + name, source: strings.TrimSpace(source), allowed: placeholders}
	p.picksRecords = slices.Contains(placeholders, offsetPlaceholder)
	t := &Template{Protocol: protocol}
	parseRequest := p.parseRedis
	if protocol == HTTP {
		parseRequest = p.parseHTTP
	}

	end, err := parseRequest(t)
	if err != nil {
		return nil, err
	}
	if end < len(p.source) {
		if t.pick, err = p.parsePick(end + len(arrow)); err != nil {
			return nil, err
		}
	}
	t.uses = p.used
	return t, nil
}

// arrow separates the request from the place of its result.
const arrow = "->"

// text is a sequence of literals and placeholders.
type text []part

// part is a literal or a placeholder.
type part struct {
	offset      int                 // in the source
	literal     string              // already escaped
	placeholder string              // "key" or "env:NAME"; "" for a literal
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

	picksRecords bool // the result consists of offsets and values
}

// placeholder matches {word} and {env:NAME}. Other braces, such as those of JSON, are literal.
var placeholder = regexp.MustCompile(`\{([a-z]+|env:[^{}]*)\}`)

// scan splits a range of the source into literals and placeholders.
func (p *parser) scan(from, to int) (text, error) {
	var parts text
	at := from
	for _, match := range placeholder.FindAllStringIndex(p.source[from:to], -1) {
		start, end := from+match[0], from+match[1]
		name := p.source[start+1 : end-1]
		if err := p.use(name, start); err != nil {
			return nil, err
		}
		if start > at {
			parts = append(parts, part{offset: at, literal: p.source[at:start]})
		}
		parts = append(parts, part{offset: start, placeholder: name})
		at = end
	}
	if to > at {
		parts = append(parts, part{offset: at, literal: p.source[at:to]})
	}
	return parts, nil
}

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

	if !slices.Contains(p.allowed, name) {
		return p.errorAt(offset, "unknown placeholder {%s}%s", name, harness.DidYouMean(name, p.allowed)).
			Try("use " + or(braced(append(slices.Clone(p.allowed), "env:NAME"))))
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
	if i := strings.IndexAny(p.source[from:to], space); i >= 0 {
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
