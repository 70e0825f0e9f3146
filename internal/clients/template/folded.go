package template

import (
	"encoding/json"
	"regexp"
	"strings"
)

// This file finds the requests that YAML has joined into one line, as it does unless "|" precedes them. The second request would become
// part of a body, a query or a pattern, and the call could then succeed without ever sending it.

var (
	// innerRequest matches the start of a request after other text. Its groups are the whole start, "until" and the method.
	innerRequest = regexp.MustCompile(`\s((?:` + eachPrefix + `\s*)?(until\s+)?` + httpMethod + `\s+(?:(?::\d+)?/|` + urlStart + `))`)
	// quotedText does not begin at an apostrophe within a word.
	quotedText = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\B'[^']*'`)
	// requestLine matches the method and the target of a masked request, and anyHeaderOption each of its headers.
	requestLine     = regexp.MustCompile(`^(?:` + eachPrefix + `\s*)?(?:until\s+)?\S+\s+\S+`)
	anyHeaderOption = regexp.MustCompile(headerOption)
	// afterSafeTarget matches all that can follow the target of a request without a body.
	afterSafeTarget = regexp.MustCompile(`^\s*($|-H|` + arrow + `|` + eachPrefix + `|until\s|` + httpMethod + `\s)`)
)

// checkNotFolded refuses an HTTP or gRPC request that contains the start of another. The name is that of their key in the plan.
func checkNotFolded(name string, requests []string) error {
	for _, source := range requests {
		p := &parser{name: "template for " + name, source: strings.TrimSpace(source)}
		if start := p.findSecondRequest(); start >= 0 {
			end := start + len(requestLine.FindString(p.masked()[start:]))
			return p.errorAt(start, "a second request, %q, is on the same line as the first", p.source[start:end]).
				Tryf(`write "%s: |" with one request on each line below it; without the |, YAML joins the lines`, name)
		}
	}
	return nil
}

// findSecondRequest returns an offset, or -1.
func (p *parser) findSecondRequest() int {
	for _, match := range innerRequest.FindAllStringSubmatchIndex(p.source, -1) {
		start := match[2]
		polls := match[4] >= 0
		method := p.source[match[6]:match[7]]
		if p.startsRequest(start, polls, method) {
			return start
		}
	}
	return -1
}

// startsRequest reports whether the text at an offset, which looks like a request, is meant as one.
func (p *parser) startsRequest(start int, polls bool, method string) bool {
	masked := p.masked()
	isFirst := start < len(requestLine.FindString(masked))
	isInReference := masked[start] != p.source[start]
	if isFirst || isInReference {
		return false
	}

	arrowAt := p.findArrow()
	if arrowAt < start {
		result := strings.TrimSpace(masked[arrowAt+len(arrow) : start])
		isOpenPattern := strings.HasPrefix(result, "/") && !strings.HasSuffix(result[1:], "/")
		return !isOpenPattern
	}
	for _, quoted := range quotedText.FindAllStringIndex(masked[:arrowAt], -1) {
		if quoted[0] < start && start < quoted[1] {
			return false
		}
	}
	if polls || strings.Contains(p.source[start:], "{"+FromPrevious+":") {
		return true
	}

	// Plain text may quote a request, as a line of an access log does.
	hasNoBody := method == "GET" || method == "HEAD"
	afterTarget := requestLine.ReplaceAllString(masked[start:], "")
	if hasNoBody && !afterSafeTarget.MatchString(afterTarget) || strings.HasPrefix(afterTarget, " HTTP/") {
		return false
	}
	return isComplete(p.source[:start])
}

// isComplete reports whether a request has no body, or one that words cannot continue: JSON, a form or a single placeholder.
func isComplete(request string) bool {
	const sample = "1" // is valid JSON both inside and outside a string
	request = placeholder.ReplaceAllString(request, sample)
	body := requestLine.ReplaceAllString(request, "")
	body = strings.TrimSpace(anyHeaderOption.ReplaceAllString(body, ""))
	isForm := formStart.MatchString(body) && !strings.ContainsAny(body, space)
	return body == "" || isForm || json.Valid([]byte(body))
}
