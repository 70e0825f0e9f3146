package template

import (
	"fmt"
	"slices"
)

// The sources of references.
const (
	FromRead     = "read"     // the response to the datatype's read, which is then sent first
	FromPrevious = "previous" // the earlier responses of the same operation
	FromFormed   = "formed"   // the responses to the requests that have set up the cluster
)

const sourceSyntax = `(?:` + FromRead + `|` + FromPrevious + `|` + FromFormed + `)`

// referenceSyntax matches SOURCE:PATH. The path may contain placeholders, or the counts of a regular expression. It also matches the
// bare name of a header, so that this mistake is explained.
const referenceSyntax = sourceSyntax + `:(?:[.\[/A-Z]|header)(?:[^{}]|\{[a-z\d,]+\})*`

// scopes says where each source may be used.
var scopes = map[string]string{
	FromRead:     "in the calls that change a register, a list, a set or a counter",
	FromPrevious: "in a call with several requests, from its second line on",
	FromFormed:   "in calls, headers, probes and the requests of formed",
}

func isSource(name string) bool { return scopes[name] != "" }

// Reference is a placeholder of the form {SOURCE:PATH}. It stands for a part of an earlier response.
type Reference struct {
	Source string
	Name   string // SOURCE:PATH, which is its key in [Values]
	pick   *pick

	isCredential bool
}

// References returns the template's references.
func (t *Template) References() []Reference { return t.references }

// parseReference reads a range that begins and ends with a brace.
func (p *parser) parseReference(source string, start, end int) error {
	if !slices.Contains(p.allowed, source) {
		return p.errorAt(start, "{%s:PATH} cannot be used here", source).
			Try("use it only " + scopes[source] + "; there, -H 'NAME: VALUE' after the path adds a header")
	}

	inner := *p
	inner.picksRecords = false
	path, err := inner.parsePick(start+len("{"+source+":"), end-len("}"))
	if err != nil {
		return err
	}
	p.used = append(p.used, source)
	p.references = append(p.references, Reference{Source: source, Name: p.source[start+1 : end-1], pick: path})
	return nil
}

// In returns the reference's value in the last of the responses that has one.
func (r Reference) In(responses []Response, values Values) (string, error) {
	for _, response := range slices.Backward(responses) {
		value, err := r.pick.from(response, values)
		if text := textOf(value); err == nil && text != "" {
			return text, nil
		}
	}
	return "", fmt.Errorf("no response has a value for {%s}", r.Name)
}

// IsHeader reports whether the reference stands for a header of the response.
func (r Reference) IsHeader() bool { return r.pick.header != "" }
