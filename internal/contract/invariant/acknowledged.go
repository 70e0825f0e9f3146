package invariant

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// placeholder also matches what [callIn] rules out.
var placeholder = regexp.MustCompile(`\$?\{acknowledged:([\pL\pN_][\pL\pN_.-]*)\}`)

// literal is what follows the key in an object of JavaScript or jq, such as {acknowledged:true}.
var literal = regexp.MustCompile(`^(?:true|false|null|[\d.]+)$`)

// callIn returns the name in a match of [placeholder], or "" if the match is a variable of the shell or an object.
func callIn(match string) string {
	name := placeholder.FindStringSubmatch(match)[1]
	if strings.HasPrefix(match, "$") || literal.MatchString(name) {
		return ""
	}
	return name
}

// AcknowledgedCalls returns the names in the {acknowledged:NAME} placeholders of a check, each once.
func AcknowledgedCalls(text string) (names []string) {
	for _, match := range placeholder.FindAllString(text, -1) {
		if name := callIn(match); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// Acknowledged has the acknowledged values for each name of [AcknowledgedCalls].
type Acknowledged map[string][]int64

type acknowledgedKey struct{}

// WithAcknowledged returns the context for one evaluation of a check.
func WithAcknowledged(ctx context.Context, values Acknowledged) context.Context {
	return context.WithValue(ctx, acknowledgedKey{}, values)
}

// Expand replaces each placeholder with the values from [WithAcknowledged], as format writes them.
func Expand(ctx context.Context, text string, format func([]int64) string) string {
	values, _ := ctx.Value(acknowledgedKey{}).(Acknowledged)
	return placeholder.ReplaceAllStringFunc(text, func(match string) string {
		if name := callIn(match); name != "" {
			return format(values[name])
		}
		return match
	})
}

// Join writes values in decimal.
func Join(values []int64, separator string) string {
	words := make([]string, len(values))
	for i, value := range values {
		words[i] = strconv.FormatInt(value, 10)
	}
	return strings.Join(words, separator)
}
