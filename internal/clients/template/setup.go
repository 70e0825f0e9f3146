package template

import (
	"errors"
	"regexp"
	"strings"
)

// Scope says how often a request of the plan's "formed" is sent.
type Scope int

// The scopes.
const (
	Once     Scope = iota
	EachNode       // its line begins with "each"
	EachKey        // it uses {key}, and is sent before the first operation on a key
)

// SetupRequest is a request of the plan's "formed".
type SetupRequest struct {
	*Template
	Scope Scope
}

const eachPrefix = "each "

const setupPrefixes = `^\s*(` + eachPrefix + `\s*)?(until\s+)?`

var (
	httpSetupStart  = regexp.MustCompile(setupPrefixes + httpMethod + `\s+(:\d+)?/`)
	httpSetupLine   = regexp.MustCompile(setupPrefixes + httpMethod + `\s+((:\d+)?/|` + urlStart + `)`)
	redisSetupStart = regexp.MustCompile(setupPrefixes + `[A-Z][A-Z0-9._]*(\s|$)`)
)

// IsSetup reports whether the plan's "formed" consists of requests, and is not a script. Only a server that speaks Redis gets commands.
func IsSetup(formed string, speaks Protocol) bool {
	return httpSetupStart.MatchString(formed) || speaks == Redis && redisSetupStart.MatchString(formed)
}

// ParseSetup parses a text for which [IsSetup] is true. The values of its placeholders name, number and ip are those of a node.
func ParseSetup(formed string) ([]SetupRequest, error) {
	protocol, start := HTTP, httpSetupLine
	if !httpSetupStart.MatchString(formed) {
		protocol, start = Redis, redisSetupStart
	}

	sources := splitRequests(formed, start)
	if protocol == HTTP {
		if err := checkNotFolded("formed", sources); err != nil {
			return nil, err
		}
	}

	var requests []SetupRequest
	for _, source := range sources {
		source, isForEachNode := strings.CutPrefix(strings.TrimSpace(source), eachPrefix)
		allowed := []string{"name", "number", "ip", FromFormed}
		if !isForEachNode {
			allowed = append(allowed, "key")
		}
		t, err := Parse("formed", source, protocol, allowed)
		if err != nil {
			return nil, err
		}

		request := SetupRequest{Template: t}
		switch {
		case isForEachNode:
			request.Scope = EachNode
		case t.Uses("key"):
			request.Scope = EachKey
		case t.Polls && t.Uses(FromFormed) && len(requests) > 0 && requests[len(requests)-1].Scope == EachKey: // it waits for that request
			request.Scope = EachKey
		}
		requests = append(requests, request)
	}
	return requests, nil
}

// CheckSetup returns an error unless a response shows success. A path or a pattern after the arrow must find it.
func (t *Template) CheckSetup(r Response, values Values, quote Quote) error {
	if t.Polls {
		return t.checkSuccess(Rules{}, r, values, quote)
	}
	if r.reportsError(t.pick) {
		return errors.New(r.Describe(quote))
	}
	return t.CheckReady(r, values, quote)
}

// Summary returns the start of a template as it was written, which identifies it in errors.
func (t *Template) Summary() string { return t.summary }
