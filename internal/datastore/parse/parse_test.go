package parse

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestGarbageIsMalformedAndQuoted(t *testing.T) {
	_, notAnInteger := Integer("1q")
	_, notAList := List([]byte("1q"))
	for _, err := range []error{notAnInteger, notAList, JSON([]byte("1q"), new(struct{}))} {
		if !errors.Is(err, harness.ErrMalformed) || !strings.Contains(err.Error(), `"1q"`) {
			t.Errorf("got %v", err)
		}
	}
}

func TestResults(t *testing.T) {
	if number, err := Integer([]byte("-12")); number != -12 || err != nil {
		t.Errorf("got %d, %v", number, err)
	}
	if list, err := List([]byte("[1, 2]")); !slices.Equal(list, []int64{1, 2}) || err != nil {
		t.Errorf("got %d, %v", list, err)
	}
}
