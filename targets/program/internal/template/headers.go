package template

import (
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/advice"
)

// Headers holds the user's headers, which are also the metadata of gRPC requests.
type Headers []header

type header struct {
	name       string
	value      text
	references []Reference
}

var (
	headerName       = regexp.MustCompile("^[\\w!#$%&'*+.^`|~-]+$")
	controlCharacter = regexp.MustCompile(`[\x00-\x08\x0a-\x1f\x7f]`)
)

// ParseHeaders reads lines of the form NAME: VALUE.
func ParseHeaders(lines []string) (Headers, error) {
	var headers Headers
	for _, line := range lines {
		name, _, hasColon := strings.Cut(line, ":")
		if !hasColon || !headerName.MatchString(name) {
			return nil, advice.Refuse("invalid header %q", line).Try("write NAME: VALUE, such as 'Authorization: Bearer {env:TOKEN}'")
		}

		p := &parser{name: "header " + name, source: line, allowed: []string{FromFormed}}
		value, err := p.scan(len(name)+len(":"), len(line))
		if err != nil {
			return nil, err
		}
		if controlCharacter.MatchString(strings.TrimSpace(value.fill(nil))) {
			return nil, advice.Refuse("invalid header %s: its value contains a line break or another control character", name).
				Try("remove the character from the header, or from the environment variable that it uses")
		}
		headers = append(headers, header{name, value, p.references})
	}
	return headers, nil
}

// References returns the references of all headers.
func (headers Headers) References() (all []Reference) {
	for _, h := range headers {
		all = append(all, h.references...)
	}
	return all
}

// Fill leaves out a header if one of its references has no value yet, as in the request that obtains a token.
func (headers Headers) Fill(values Values) http.Header {
	filled := http.Header{}
	for _, h := range headers {
		if !slices.ContainsFunc(h.references, func(r Reference) bool { return values[r.Name] == "" }) {
			filled.Add(h.name, strings.TrimSpace(h.value.fill(values)))
		}
	}
	return filled
}
