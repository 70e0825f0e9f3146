package scenario

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
)

// Call is an operation with its arguments. The value is nil, a number, a list of numbers, or a transaction: a list of
// steps [f key value].
type Call struct {
	F, Key string
	Value  any
}

// String returns the call as a step has it.
func (c Call) String() string {
	words := []string{c.F, c.Key}
	if parts, isTransaction := partsOf(c.Value); isTransaction {
		var texts []string
		for _, part := range parts {
			texts = append(texts, part.String())
		}
		words = append(words, strings.Join(texts, ", "))
	} else if list, isList := history.Elements(c.Value); isList {
		for _, element := range list {
			words = append(words, fmt.Sprint(element))
		}
	} else if c.Value != nil {
		words = append(words, fmt.Sprint(c.Value))
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

// partsOf returns the steps of a transaction.
func partsOf(value any) (parts []Call, isTransaction bool) {
	list, _ := value.([]any)
	for _, element := range list {
		part, _ := element.([]any)
		if len(part) != 3 {
			return nil, false
		}
		parts = append(parts, Call{fmt.Sprint(part[0]), fmt.Sprint(part[1]), part[2]})
	}
	return parts, len(parts) > 0
}

func transactionOf(parts []Call) (value []any) {
	for _, part := range parts {
		value = append(value, []any{part.F, part.Key, part.Value})
	}
	return value
}

// Keys returns the keys that the call names.
func (c Call) Keys() (keys []string) {
	c.WithKeys(func(key string) string {
		keys = append(keys, key)
		return key
	})
	return keys
}

// WithKeys returns the call with other keys.
func (c Call) WithKeys(rename func(key string) string) Call {
	if c.Key != "" {
		c.Key = rename(c.Key)
	}
	if parts, isTransaction := partsOf(c.Value); isTransaction {
		for i, part := range parts {
			parts[i] = part.WithKeys(rename)
		}
		c.Value = transactionOf(parts)
	}
	return c
}

var (
	keyForm = regexp.MustCompile(`^[a-zA-Z][\w-]*$`)
	loadKey = regexp.MustCompile(`^k\d+$`)
)

// Call reads the arguments of an operation. The examples are calls of the workload, and show which ones it takes.
func (s Step) Call(examples []Call) (Call, error) {
	at := slices.IndexFunc(examples, func(c Call) bool { return c.F == s.Name })
	if at < 0 {
		return Call{}, fmt.Errorf("a step cannot send %s, whose arguments depend on earlier responses", s.Name)
	}
	call, isValid := readArguments(s.Arguments, examples[at], examples)
	if !isValid {
		example := examples[at].WithKeys(func(string) string { return "x" })
		return call, fmt.Errorf(`invalid arguments; write it like "%s on %s"`, example, s.Nodes)
	}
	if slices.ContainsFunc(call.Keys(), loadKey.MatchString) {
		return call, errors.New("keys such as k0 belong to the random load; use another one, such as x")
	}
	return call, nil
}

// readArguments returns a call with the same shape as an example.
func readArguments(text string, like Call, examples []Call) (call Call, isValid bool) {
	if _, isTransaction := partsOf(like.Value); isTransaction {
		return readTransaction(text, like.F, examples)
	}
	call.F = like.F
	words := strings.Fields(text)
	if like.Key != "" {
		if len(words) == 0 || !keyForm.MatchString(words[0]) {
			return call, false
		}
		call.Key, words = words[0], words[1:]
	}

	var numbers []int64
	for _, word := range words {
		number, err := strconv.ParseInt(word, 10, 64)
		if err != nil {
			return call, false
		}
		numbers = append(numbers, number)
	}
	switch value := like.Value.(type) {
	case int64:
		if len(numbers) == 1 {
			call.Value = numbers[0]
		}
		return call, call.Value != nil
	case []int64:
		call.Value = numbers
		return call, len(numbers) == len(value)
	}
	return call, like.Value == nil && len(numbers) == 0
}

func readTransaction(text, f string, examples []Call) (call Call, isValid bool) {
	var known, parts []Call
	for _, example := range examples {
		some, _ := partsOf(example.Value)
		known = append(known, some...)
	}
	for step := range strings.SplitSeq(text, ",") {
		name, arguments, _ := strings.Cut(strings.TrimSpace(step), " ")
		at := slices.IndexFunc(known, func(c Call) bool { return c.F == name })
		if at < 0 {
			return call, false
		}
		part, isValid := readArguments(arguments, known[at], nil)
		if !isValid {
			return call, false
		}
		parts = append(parts, part)
	}
	return Call{F: f, Value: transactionOf(parts)}, true
}
