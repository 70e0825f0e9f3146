package template

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/responses"
)

// maxFormFields is the size from which an object is taken for a collection, whose keys are data.
const maxFormFields = 40

// variableName matches a field's name or a part of a path that is likely to be data, or that a [responses.Form] cannot hold.
var variableName = regexp.MustCompile(`[^A-Za-z_@$-]|.{41}`)

// FormWords returns the words of the response for a [responses.Form].
func (r Response) FormWords() []string {
	var words []string
	if r.protocol == HTTP {
		words = append(words, strconv.Itoa(r.status))
	}
	if r.Visit.To != "" && r.Visit.To != r.Visit.From {
		words = append(words, pathForm(r.Visit.To))
	}
	words = append(words, r.bodyForm()...)
	if r.announcesError() {
		words = append(words, responses.ErrorWord)
	}
	return words
}

// announcesError is [Response.reportsError] for the response itself. An error deeper inside may be data, as in a list of jobs, and a number
// of errors is a statistic.
func (r Response) announcesError() bool {
	object, isObject := r.value.(map[string]any)
	if text, isText := r.value.(string); !isObject {
		return isText && errorText.MatchString(text)
	}
	for name, field := range object {
		_, isNumber := field.(json.Number)
		isCount := isNumber && strings.EqualFold(name, "errors")
		if !isCount && isErrorField(name, field, nil) {
			return true
		}
	}
	return false
}

func pathForm(path string) string {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		parts[i] = nameForm(strings.ReplaceAll(part, ".", "_"))
	}
	return strings.Join(parts, "/")
}

func nameForm(name string) string {
	if variableName.MatchString(name) {
		return "*"
	}
	return name
}

func (r Response) bodyForm() []string {
	switch value := r.value.(type) {
	case []any:
		return []string{responses.Content("list", len(value) == 0)}
	case map[string]any:
		return objectForm(value)
	case string:
		if strings.HasPrefix(value, "<") {
			return []string{"markup"}
		}
	}
	return []string{responses.Content("text", isEmptyValue(r.value))}
}

// objectForm includes the fields of each top-level object, because many applications wrap their results in one.
func objectForm(object map[string]any) []string {
	words := []string{responses.Content(responses.ObjectWord, len(object) == 0)}
	for _, name := range fixedNames(object) {
		words = append(words, responses.Field([]string{name}, isEmptyValue(object[name])))
		inner, _ := object[name].(map[string]any)
		for _, innerName := range fixedNames(inner) {
			words = append(words, responses.Field([]string{name, innerName}, isEmptyValue(inner[innerName])))
		}
	}
	return words
}

// fixedNames returns the sorted names of an object's fields, without those that are data, which come and go.
func fixedNames(object map[string]any) []string {
	if len(object) > maxFormFields {
		return nil
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(object)), func(name string) bool { return name == "" || nameForm(name) != name })
}

// isEmptyValue is also true of an object with nothing but empty values, which is how GraphQL reports that its resolvers have failed.
func isEmptyValue(value any) bool {
	switch value := value.(type) {
	case nil:
		return true
	case string:
		return value == ""
	case []any:
		return len(value) == 0
	case map[string]any:
		for _, field := range value {
			if !isEmptyValue(field) {
				return false
			}
		}
		return true
	}
	return false
}

// IsRejection reports whether the server has refused a request on purpose.
func (r Response) IsRejection() bool { return r.BlamesRequest() || r.IsRateLimited() }
