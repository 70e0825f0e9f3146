package template

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// Headers holds the user's headers, which are also the metadata of gRPC requests.
type Headers []header

type header struct {
	name       string
	value      text
	references []Reference

	isIdempotencyKey bool
}

func (h header) uses(name string) bool {
	return slices.ContainsFunc(h.value, func(p part) bool { return p.placeholder == name })
}

var (
	headerName       = regexp.MustCompile("^[\\w!#$%&'*+.^`|~-]+$")
	controlCharacter = regexp.MustCompile(`[\x00-\x08\x0a-\x1f\x7f]`)
)

// ParseHeaders reads lines of the form NAME: VALUE.
func ParseHeaders(lines []string) (Headers, error) {
	var headers Headers
	for _, line := range lines {
		name, _, _ := strings.Cut(line, ":")
		p := &parser{name: "header " + name, source: line, allowed: []string{"key", "value", FromFormed}}
		h, err := p.parseHeader(0, len(line))
		if err != nil {
			return nil, err
		}
		headers = append(headers, h)
	}
	return headers, nil
}

func (p *parser) parseHeader(from, to int) (header, error) {
	line := p.source[from:to]
	name, _, hasColon := strings.Cut(line, ":")
	if !hasColon || !headerName.MatchString(name) {
		return header{}, advice.Refuse("invalid header %q", line).Try("write NAME: VALUE, such as 'Authorization: Bearer {env:TOKEN}'")
	}

	earlier := len(p.references)
	value, err := p.scanAside(from+len(name)+len(":"), to)
	if err != nil {
		return header{}, err
	}
	if controlCharacter.MatchString(strings.TrimSpace(value.fill(nil))) {
		return header{}, advice.Refuse("invalid header %s: its value contains a line break or another control character", name).
			Try("remove the character from the header, or from the environment variable that it uses")
	}
	h := header{name: name, value: value, references: p.references[earlier:]}
	h.isIdempotencyKey = h.uses("value") && isIdempotencyKey(name)
	return h, nil
}

const headerOption = `\s+-H\s*('[^']*'|"[^"]*")`

var (
	outerHeaderOption = regexp.MustCompile(`^` + headerOption + `|` + headerOption + `$`)
	unquotedHeader    = regexp.MustCompile(`^\s+-H\s`)
)

// parseHeaderOptions reads each -H 'NAME: VALUE' at the start and the end of a range, and returns the range between them.
func (p *parser) parseHeaderOptions(t *Template, from, to int) (bodyStart, bodyEnd int, err error) {
	for {
		match := outerHeaderOption.FindStringSubmatchIndex(p.masked()[from:to])
		if match == nil {
			break
		}
		// The offsets of the other group are -1.
		h, err := p.parseHeader(from+max(match[2], match[4])+1, from+match[1]-1)
		if err != nil {
			return 0, 0, err
		}
		t.Headers = append(t.Headers, h)
		if match[0] == 0 {
			from += match[1]
		} else {
			to = from + match[0]
		}
	}

	if unquotedHeader.MatchString(p.source[from:to]) {
		return 0, 0, p.errorAt(p.skipSpace(from), "the header after -H is not in quotes").Try("write -H 'NAME: VALUE'")
	}
	return from, to, nil
}

// Uses reports whether any header has a placeholder.
func (headers Headers) Uses(name string) bool {
	return slices.ContainsFunc(headers, func(h header) bool { return h.uses(name) })
}

// References returns the references of all headers.
func (headers Headers) References() (all []Reference) {
	for _, h := range headers {
		all = append(all, h.references...)
	}
	return all
}

// isKnown reports whether all placeholders of the header have a value.
func (h header) isKnown(values Values) bool {
	return !slices.ContainsFunc(h.value, func(p part) bool {
		return p.placeholder != "" && !strings.HasPrefix(p.placeholder, "env:") && values[p.placeholder] == ""
	})
}

// Fill leaves out a header if one of its placeholders has no value, as in the request that obtains a token. In an idempotency key, {value}
// stands for the entry [IdempotencyValue].
func (headers Headers) Fill(values Values) http.Header {
	filled := http.Header{}
	for _, h := range headers {
		own := values
		if h.isIdempotencyKey {
			own = Values{}
			maps.Copy(own, values)
			own["value"] = values[IdempotencyValue]
		}
		if h.isKnown(own) {
			filled.Add(h.name, strings.TrimSpace(h.value.fill(own)))
		}
	}
	return filled
}

// Describe returns the headers that differ between operations, in the syntax of a template. The others may be credentials.
func (headers Headers) Describe(sent http.Header) string {
	var options strings.Builder
	for _, h := range headers {
		varies := h.uses("key") || h.uses("value") || slices.ContainsFunc(h.references, func(r Reference) bool { return r.Source == FromRead })
		if value := sent.Get(h.name); varies && value != "" {
			options.WriteString(" -H '" + h.name + ": " + value + "'")
		}
	}
	return options.String()
}
