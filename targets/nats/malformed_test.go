package nats

import (
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestResponsesThatCannotBeDecodedAreMalformed(t *testing.T) {
	for data, isMalformed := range map[string]bool{
		`{`: true, `{}`: true, `{"stream":"KV_capsize","message":{"data":"Nw=="}}`: true,
		`{"error":{"code":503,"err_code":10008,"description":"unavailable"}}`: false,
	} {
		c := serve(t, func(string, string, string) *reply { return &reply{data: data} }).client(t, false)
		_, writeErr := c.Write(t.Context(), "k", 1)
		_, _, _, readErr := c.Read(t.Context(), "k")
		for _, err := range []error{writeErr, readErr} {
			if err == nil || errors.Is(err, harness.ErrMalformed) != isMalformed || errors.Is(err, harness.ErrNotApplied) {
				t.Errorf("%s: %v", data, err)
			}
		}
	}
}
