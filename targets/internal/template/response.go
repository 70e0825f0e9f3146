package template

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness/advice"
)

// Response is an HTTP response or a Redis reply.
type Response struct {
	status  int    // 0 for Redis
	body    string // without surrounding white space
	value   any    // the body as decoded JSON with json.Number, or else as a string
	isError bool   // according to the protocol
}

// HTTPResponse returns the response with a status and a body.
func HTTPResponse(status int, body []byte) Response {
	text := strings.TrimSpace(string(body))
	return Response{status: status, body: text, value: decode(text), isError: status/100 != 2}
}

// RedisError returns an error reply.
func RedisError(text string) Response { return Response{body: text, value: text, isError: true} }

// RedisReply returns the response for nil, an int64, a string, a []byte, or a []any of those.
func RedisReply(reply any) Response {
	var r Response
	switch value := r.convert(reply).(type) {
	case nil:
		r.body = "(nil)"
	case string:
		r.body = strings.TrimSpace(value)
		r.value = decode(r.body)
	default:
		encoded, _ := json.Marshal(value) // it consists of strings and numbers
		r.body = string(encoded)
		r.value = value
	}
	return r
}

// convert returns a Redis reply in the types of decoded JSON. An error inside an array makes the whole reply an error.
func (r *Response) convert(reply any) any {
	switch reply := reply.(type) {
	case nil, string:
		return reply
	case []byte:
		return string(reply)
	case int64:
		return json.Number(strconv.FormatInt(reply, 10))
	case []any:
		array := make([]any, len(reply))
		for i, element := range reply {
			array[i] = r.convert(element)
		}
		return array
	}
	r.isError = true
	return fmt.Sprint(reply)
}

// decode returns the value of a JSON text, or else the text itself.
func decode(text string) any {
	if !json.Valid([]byte(text)) {
		return text
	}
	var value any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	_ = decoder.Decode(&value) // it is valid
	return value
}

// Quote shortens what a server said for an error message, and removes secrets from it.
type Quote func([]byte) string

// Describe returns the response for an error message, such as "404 Not Found: no such key".
func (r Response) Describe(quote Quote) string {
	body := quote([]byte(r.body))
	if r.status == 0 {
		return body
	}
	return strings.TrimSuffix(fmt.Sprintf("%d %s: %s", r.status, http.StatusText(r.status), body), ": ")
}

// matches reports whether a rule matches the status, a space and the body, or the text of a Redis reply.
//
// A match that begins with a digit counts only at the start. Otherwise the rule 404 would match every read of the value 1404.
func (r Response) matches(rule *regexp.Regexp) bool {
	if rule == nil {
		return false
	}
	text := r.body
	if r.status != 0 {
		text = strings.TrimSpace(strconv.Itoa(r.status) + " " + r.body)
	}
	return slices.ContainsFunc(rule.FindAllStringIndex(text, -1), func(match []int) bool {
		start := match[0]
		return start == 0 || start == len(text) || text[start] < '0' || text[start] > '9'
	})
}

var (
	errorText = regexp.MustCompile(`(?i)^\W*(err|error|exception|failed|failure|fatal|panic)\b`)
	errorName = regexp.MustCompile(`(?i)^(err|errors?|exception)(_?(msg|message|code))?$`)
	noError   = regexp.MustCompile(`(?i)^(|0|false|ok|none|nil|null|success)$`)
)

// reportsError reports whether the response is an error, even if its status claims success.
func (r Response) reportsError(p *pick) bool {
	text, isText := r.value.(string)
	return r.isError || isText && errorText.MatchString(text) || hasErrorField(r.value, p)
}

// hasErrorField searches decoded JSON for the fields with which servers commonly report errors.
func hasErrorField(value any, p *pick) bool {
	switch value := value.(type) {
	case []any:
		return slices.ContainsFunc(value, func(element any) bool { return hasErrorField(element, p) })
	case map[string]any:
		for name, field := range value {
			if isErrorField(name, field, p) || hasErrorField(field, p) {
				return true
			}
		}
	}
	return false
}

func isErrorField(name string, field any, p *pick) bool {
	text, isScalar := scalar(field)
	switch lower := strings.ToLower(name); {
	case lower == "ok" || lower == "success":
		return text == "false" && !p.endsWith(name) // if the template picks it, it is the result
	case lower == "status":
		return errorText.MatchString(text) || strings.EqualFold(text, "fail")
	case !errorName.MatchString(name):
		return false
	case isScalar:
		return !noError.MatchString(text)
	}
	object, _ := field.(map[string]any)
	array, _ := field.([]any)
	return len(object)+len(array) > 0
}

// scalar returns the text of a value that is neither an object nor an array. That of null is empty.
func scalar(value any) (text string, isScalar bool) {
	switch value.(type) {
	case nil:
		return "", true
	case map[string]any, []any:
		return "", false
	}
	return strings.TrimSpace(fmt.Sprint(value)), true
}

// Rules are the user's regular expressions for responses. Each may be nil.
type Rules struct {
	empty    *regexp.Regexp // the key has no value
	mismatch *regexp.Regexp // the condition did not hold
	failed   *regexp.Regexp // the request certainly had no effect
}

const regexpAdvice = `put a backslash before each of ( ) [ ] { } . * + ? | that stands for itself`

// ParseRules compiles the values of empty_if, mismatch_if and failed_if.
func ParseRules(emptyIf, mismatchIf, failedIf string) (rules Rules, err error) {
	if rules.empty, err = parseRule("empty_if", emptyIf); err != nil {
		return rules, err
	}
	if rules.mismatch, err = parseRule("mismatch_if", mismatchIf); err != nil {
		return rules, err
	}
	rules.failed, err = parseRule("failed_if", failedIf)
	return rules, err
}

func parseRule(name, expression string) (*regexp.Regexp, error) {
	if expression == "" {
		return nil, nil
	}
	rule, err := regexp.Compile(expression)
	if err != nil {
		return nil, advice.Refuse("invalid %s: %v", name, err).Try(regexpAdvice)
	}
	if rule.MatchString("") && rule.MatchString("\x00") {
		return nil, advice.Refuse("invalid %s: %#q matches every response", name, expression).
			Try("name the status or the text of the response, such as '^404' or 'not found'")
	}
	return rule, nil
}
