// Package parse decodes the results in successful responses. Its errors wrap [harness.ErrMalformed] and quote the text, so that a run
// cannot take a corrupt result for an ordinary failure.
package parse

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/capsize-dev/capsize/harness"
)

// Text is a part of a response.
type Text interface{ string | []byte }

// Malformed returns the error for a text that is not what was expected, such as "an integer".
func Malformed[T Text](expected string, text T) error {
	return fmt.Errorf("%w: expected %s, but got %.200q", harness.ErrMalformed, expected, text)
}

// Integer decodes a decimal integer.
func Integer[T Text](text T) (int64, error) {
	number, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		return 0, Malformed("an integer", text)
	}
	return number, nil
}

// Integers is a JSON array of integers. Unlike a []int64, it does not decode an element that is null as 0.
type Integers []int64

// UnmarshalJSON implements [json.Unmarshaler].
func (list *Integers) UnmarshalJSON(text []byte) error {
	if err := json.Unmarshal(text, (*[]int64)(list)); err != nil {
		return err
	}
	if len(*list) > 0 && bytes.Contains(text, []byte("null")) { // all other elements are numbers
		return errors.New("an element is null")
	}
	return nil
}

// List decodes a JSON array of integers.
func List(text []byte) ([]int64, error) {
	var elements Integers
	if json.Unmarshal(text, &elements) != nil || elements == nil {
		return nil, Malformed("a list of integers", text)
	}
	return elements, nil
}

// JSON decodes a JSON value into result.
func JSON(text []byte, result any) error {
	if json.Unmarshal(text, result) != nil {
		return Malformed("JSON of another form", text)
	}
	return nil
}
