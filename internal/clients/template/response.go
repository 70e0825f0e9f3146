package template

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// Response is the response to a request in any protocol.
type Response struct {
	protocol Protocol
	status   int        // of HTTP
	code     codes.Code // of gRPC
	body     string     // without surrounding white space
	value    any        // the body as decoded JSON with json.Number, or else as a string
	isError  bool       // according to the protocol
	redirect Redirect
	header   http.Header
	// Visit is the zero value unless the protocol is HTTP.
	Visit Visit
}

// HTTPResponse returns the response with a status and a body.
func HTTPResponse(status int, body []byte) Response {
	text := strings.TrimSpace(string(body))
	return Response{protocol: HTTP, status: status, body: text, value: decode(text), isError: status/100 != 2}
}

// RedisError returns an error reply.
func RedisError(text string) Response {
	return Response{protocol: Redis, body: text, value: text, isError: true}
}

// RedisReply returns the response for nil, an int64, a string, a []byte, or a []any of those.
func RedisReply(reply any) Response {
	r := Response{protocol: Redis}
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
	switch r.protocol {
	case HTTP:
		return strings.TrimSuffix(fmt.Sprintf("%d %s: %s", r.status, http.StatusText(r.status), body), ": ")
	case GRPC:
		return strings.TrimSuffix(r.code.String()+": "+body, ": ")
	}
	return body
}

// isRejected reports whether gRPC's definition of the status rules out that the request had an effect. The other codes can also come from a
// library or a proxy after the request was sent, or from a server that has already acted on it.
func (r Response) isRejected() bool {
	return slices.Contains([]codes.Code{codes.InvalidArgument, codes.PermissionDenied, codes.Unauthenticated, codes.Unimplemented}, r.code)
}

// DeniesAccess reports whether the server has not accepted the request's credentials.
func (r Response) DeniesAccess() bool {
	const statusSessionExpired = 419 // of Laravel
	return r.Visit.AsksForLogin || r.status == statusSessionExpired ||
		r.status == http.StatusUnauthorized || r.status == http.StatusForbidden || r.code == codes.Unauthenticated ||
		r.code == codes.PermissionDenied
}

// IsRateLimited reports whether the status is 429.
func (r Response) IsRateLimited() bool { return r.status == http.StatusTooManyRequests }

// IsDeferred reports whether the status is 202.
func (r Response) IsDeferred() bool { return r.status == http.StatusAccepted }

// IsUnavailable reports whether the status is that of a server that is starting, or of a proxy without a server.
func (r Response) IsUnavailable() bool {
	return r.status >= http.StatusBadGateway && r.status <= http.StatusGatewayTimeout
}

// BlamesRequest reports whether the status says that the same request would be rejected again.
func (r Response) BlamesRequest() bool {
	temporary := []int{http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests}
	return r.status/100 == 4 && !slices.Contains(temporary, r.status) || r.isRejected() || r.code == codes.NotFound
}

// BlamesServer reports whether the status says that the server could not serve the request.
func (r Response) BlamesServer() bool {
	if r.protocol == HTTP {
		return r.status/100 == 5 || r.status == http.StatusRequestTimeout
	}
	return r.isError && !r.BlamesRequest()
}

var soundsExisting = regexp.MustCompile(`(?i)already.?(exists|(a )?member|in use)|exists already|BUSYGROUP`)

// SaysExists reports whether the response says that what the request should create is already there.
func (r Response) SaysExists() bool {
	return r.code == codes.AlreadyExists || r.reportsError(nil) && soundsExisting.MatchString(r.body)
}

// matches reports whether a rule matches the response: the HTTP status, a space and the body; the gRPC code, a colon, a space and the
// body; or the text of a Redis reply.
//
// A match that begins with a digit counts only at the start. Otherwise the rule 404 would match every read of the value 1404.
func (r Response) matches(rule *regexp.Regexp) bool {
	if rule == nil {
		return false
	}
	text := r.body
	switch r.protocol {
	case HTTP:
		text = strings.TrimSpace(strconv.Itoa(r.status) + " " + r.body)
	case GRPC:
		text = strings.TrimSpace(r.code.String() + ": " + r.body)
	}
	return slices.ContainsFunc(rule.FindAllStringIndex(text, -1), func(match []int) bool {
		start := match[0]
		return start == 0 || start == len(text) || text[start] < '0' || text[start] > '9'
	})
}

var (
	errorText = regexp.MustCompile(`(?i)^\W*(err|error|exception|failed|failure|fatal|panic)\b`)
	errorName = regexp.MustCompile(`(?i)^(err|errors?|exception)(_?(msg|message|code))?$`)
	noError   = regexp.MustCompile(`(?i)^(|0|false|ok|none|nil|null|success|no_?error)$`)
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
	case lower == "status" || lower == "msg" || lower == "message":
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

// textOf returns a scalar as text, and any other value as JSON.
func textOf(value any) string {
	if text, isScalar := scalar(value); isScalar {
		return text
	}
	encoded, _ := json.Marshal(value) // it was decoded from JSON
	return string(encoded)
}

// Rules are the user's regular expressions for responses. Each may be nil.
type Rules struct {
	empty    *regexp.Regexp // the key has no value
	mismatch *regexp.Regexp // the condition did not hold
	failed   *regexp.Regexp // the request certainly had no effect
	// elsewhere matches if the request certainly had no effect, and another node may serve it.
	elsewhere *regexp.Regexp
}

// SendsElsewhere reports whether the node has rejected a request that another node may serve.
func (rules Rules) SendsElsewhere(r Response) bool { return r.matches(rules.elsewhere) }

const regexpAdvice = `put a backslash before each of ( ) [ ] { } . * + ? | that stands for itself`

// ParseRules compiles the values of empty_if, mismatch_if, failed_if and elsewhere_if.
func ParseRules(emptyIf, mismatchIf, failedIf, elsewhereIf string) (rules Rules, err error) {
	if rules.empty, err = parseRule("empty_if", emptyIf); err != nil {
		return rules, err
	}
	if rules.mismatch, err = parseRule("mismatch_if", mismatchIf); err != nil {
		return rules, err
	}
	if rules.failed, err = parseRule("failed_if", failedIf); err != nil {
		return rules, err
	}
	rules.elsewhere, err = parseRule("elsewhere_if", elsewhereIf)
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
