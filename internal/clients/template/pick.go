package template

import (
	"encoding/base64"
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// pick is the part of a template after the arrow: a path, a regular expression, or a header.
type pick struct {
	source  string
	steps   []step
	pattern *regexp.Regexp
	varying text // the source of the pattern, if it has placeholders
	header  string
	second  *pick // the path after a comma, in a fetch; it picks the values, and the first path picks their offsets
}

// step is one element of a path.
type step struct {
	kind     stepKind
	field    text
	index    int    // from the end if it is negative
	optional bool   // if the step finds nothing, the result is no value instead of an error
	path     string // the source of the path up to and including this step
}

type stepKind int

const (
	fieldStep stepKind = iota
	indexStep
	eachStep
	base64Step
)

// stepSyntax matches .name, ."name", [0] or [], and an optional question mark.
var stepSyntax = regexp.MustCompile(`^(?:\.([^.\[\]"?\s|]+)|\."([^"]+)"|\.?\[(-?\d{1,9})?\])(\?)?`)

const pickAdvice = "write a path such as .value, .rows[0].v or .items[], or a regular expression such as /value=(\\d+)/, " +
	"or a header such as header.ETag"

const headerPrefix = "header."

// parsePick reads a range of the source.
func (p *parser) parsePick(from, end int) (*pick, error) {
	from = p.skipSpace(from)
	result := &pick{source: p.source[from:end]}
	switch {
	case result.source == "":
		return nil, p.errorAt(from, "nothing follows ->").Try(pickAdvice)
	case result.source == ".":
		return result, nil
	case strings.HasPrefix(result.source, "."+base64Filter):
		return result, p.parsePath(result, from+len("."), end)
	case strings.HasPrefix(result.source, headerPrefix) && !p.picksRecords:
		result.header = http.CanonicalHeaderKey(result.source[len(headerPrefix):])
		if !headerName.MatchString(result.header) {
			return nil, p.errorAt(from, "invalid header name").Try(pickAdvice)
		}
		return result, nil
	case result.source[0] == '/':
		return result, p.parsePattern(result, from)
	}

	if comma := pathSeparator.FindStringIndex(result.source); comma != nil && p.picksRecords {
		p.picksRecords = false // there is no third path
		second, err := p.parsePick(from+comma[1], end)
		if err != nil {
			return nil, err
		}
		result.second = second
		end = from + comma[0]
	}
	return result, p.parsePath(result, from, end)
}

var pathSeparator = regexp.MustCompile(`\s*,\s+`)

func (p *parser) parsePath(result *pick, from, end int) error {
	for at := from; at < end; {
		if strings.HasPrefix(p.source[at:end], base64Filter) {
			at += len(base64Filter)
			result.steps = append(result.steps, step{kind: base64Step, path: p.source[from:at]})
			continue
		}

		match := stepSyntax.FindStringSubmatchIndex(p.source[at:end])
		if match == nil {
			return p.errorAt(at, "expected .FIELD, [INDEX], [] or |base64 in the path after ->").Try(pickAdvice)
		}

		s := step{kind: eachStep, optional: match[8] >= 0, path: p.source[from : at+match[1]]}
		// A name is either plain or quoted, and the offsets of the other group are -1.
		if nameStart, nameEnd := max(match[2], match[4]), max(match[3], match[5]); nameStart >= 0 {
			field, err := p.scan(at+nameStart, at+nameEnd)
			if err != nil {
				return err
			}
			s.kind = fieldStep
			s.field = field
		} else if match[6] >= 0 {
			s.kind = indexStep
			s.index, _ = strconv.Atoi(p.source[at+match[6] : at+match[7]]) // it has at most nine digits
		}
		result.steps = append(result.steps, s)
		at += match[1]
	}
	return nil
}

var patternPlaceholder = regexp.MustCompile(`\{((key|value|new)\}|` + sourceSyntax + `:)`)

// scanAside is scan for a pattern or a header, where {value} does not give the server the operation's argument.
func (p *parser) scanAside(from, to int) (text, error) {
	before := len(p.used)
	parts, err := p.scan(from, to)
	added := slices.DeleteFunc(p.used[before:], func(name string) bool { return name == "value" })
	p.used = p.used[:before+len(added)]
	return parts, err
}

func (p *parser) parsePattern(result *pick, from int) (err error) {
	expression, isClosed := strings.CutSuffix(result.source[1:], "/")
	if !isClosed || expression == "" {
		return p.errorAt(from, "expected a regular expression between two slashes").Try(pickAdvice)
	}
	if patternPlaceholder.MatchString(expression) && !p.picksRecords {
		if result.varying, err = p.scanAside(from+1, from+1+len(expression)); err != nil {
			return err
		}
		for i := range result.varying {
			result.varying[i].escape = func(value string) string { return "(?:" + regexp.QuoteMeta(value) + ")" }
		}
		expression = result.varying.fill(nil)
	}
	if result.pattern, err = regexp.Compile(expression); err != nil {
		return p.errorAt(from, "%v", err).Try(regexpAdvice)
	}
	if p.picksRecords && result.pattern.NumSubexp() != 2 {
		return p.errorAt(from, "the regular expression needs two groups").Try(`match the offset and then the value, as in /(\d+)=(-?\d+)/`)
	}
	return nil
}

// from returns the part of a response that the template picks. A nil pick returns all of it.
func (p *pick) from(r Response, values Values) (any, error) {
	switch {
	case p == nil:
		return r.value, nil
	case p.header != "" && r.header.Get(p.header) == "":
		return nil, fmt.Errorf("it has no %s", p.source)
	case p.header != "":
		return r.header.Get(p.header), nil
	case p.pattern == nil:
		return follow(p.steps, r.value, lookup{values, r.protocol == GRPC})
	}

	pattern := p.pattern
	if p.varying != nil {
		var err error
		if pattern, err = regexp.Compile(p.varying.fill(values)); err != nil {
			return nil, err
		}
	}
	match := pattern.FindStringSubmatch(r.body)
	switch len(match) {
	case 0:
		return nil, fmt.Errorf("it does not match %s", p.source)
	case 1:
		return true, nil
	}
	if r.IsPage() { // a form's token may have &#43; for +
		return html.UnescapeString(match[1]), nil
	}
	return match[1], nil
}

// hasValue reports whether the pick returns a part of the response, and not only that it matches.
func (p *pick) hasValue() bool { return p != nil && (p.pattern == nil || p.pattern.NumSubexp() > 0) }

// HasPick reports whether the template has an arrow.
func (t *Template) HasPick() bool { return t.pick != nil }

// PicksPattern reports whether the result is found by a regular expression, as it is in a page.
func (t *Template) PicksPattern() bool { return t.pick != nil && t.pick.pattern != nil }

// PicksLocation reports whether the result is the Location header. A redirect is then the wanted response.
func (t *Template) PicksLocation() bool { return t.pick != nil && t.pick.header == "Location" }

// endsWith reports whether the last step of the path is this field.
func (p *pick) endsWith(field string) bool {
	return p != nil && len(p.steps) > 0 && p.steps[len(p.steps)-1].field.fill(nil) == field
}

// missingError is the error of a path that a response does not have.
type missingError struct{ path string }

func (e missingError) Error() string { return "it has no " + e.path }

// lookup finds the fields of a path.
type lookup struct {
	values     Values
	isProtobuf bool // a field may also be named in camel case, as protobuf's JSON allows
}

func (l lookup) field(object map[string]any, name text) (value any, exists bool) {
	filled := name.fill(l.values)
	if value, exists = object[filled]; !exists && l.isProtobuf {
		value, exists = object[snakeCase(filled)]
	}
	return value, exists
}

// followDecoded follows a path whose first step decodes base64.
func followDecoded(steps []step, value any, how lookup) (any, error) {
	if elements, isArray := value.([]any); isArray {
		return followEach(steps, elements, how)
	}
	encoded, isScalar := scalar(value)
	decoded, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(encoded, "="))
	if err != nil || !isScalar {
		return nil, fmt.Errorf("it has no base64 at %s", strings.TrimSuffix(steps[0].path, base64Filter))
	}
	if encoded == "" {
		return follow(steps[1:], nil, how)
	}
	return follow(steps[1:], string(decoded), how)
}

// follow returns the value at the end of a path.
func follow(steps []step, value any, how lookup) (any, error) {
	if len(steps) == 0 {
		return value, nil
	}
	if steps[0].kind == base64Step {
		return followDecoded(steps, value, how)
	}
	if encoded, isString := value.(string); isString {
		value = decode(encoded) // stores often return a JSON document as a string
	}

	s := steps[0]
	object, isObject := value.(map[string]any)
	array, isArray := value.([]any)
	index := s.index
	if index < 0 {
		index += len(array)
	}
	switch {
	case s.kind == fieldStep && isObject:
		if field, exists := how.field(object, s.field); exists {
			return follow(steps[1:], field, how)
		}
	case s.kind == indexStep && isArray:
		if index >= 0 && index < len(array) {
			return follow(steps[1:], array[index], how)
		}
	case s.kind == eachStep && isArray:
		return followEach(steps[1:], array, how)
	case value != nil:
		// A value of another type is more likely an error message than an absent result, so even "?" does not accept it.
		return nil, fmt.Errorf("it has the wrong structure for %s", s.path)
	}

	if s.optional {
		return nil, nil
	}
	return nil, missingError{s.path}
}

// followEach follows a path from each element, and returns the results in one flat array.
func followEach(steps []step, array []any, how lookup) (any, error) {
	results := []any{}
	for _, element := range array {
		result, err := follow(steps, element, how)
		if err != nil {
			return nil, err
		}
		if inner, isArray := result.([]any); isArray {
			results = append(results, inner...)
		} else {
			results = append(results, result)
		}
	}
	return results, nil
}
