package program

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

func TestAKnownRefusalReplacesOtherAdvice(t *testing.T) {
	const (
		refusal  = `{"s":"F",  "c":"CONTROL",  "id":12257600,"ctx":"main","msg":"MongoDB cannot start"}`
		another  = `{"s":"F",  "c":"CONTROL",  "id":20574,"ctx":"main","msg":"Error during global initialization"}`
		tunables = "GLIBC_TUNABLES: glibc.pthread.rseq=1"
		omit     = "leave it out"
	)
	exited := errors.New("db exited")
	advised := func(log string) error {
		return fmt.Errorf("the project did not start: %w", advice.Error{Err: loggedFailure{exited, log}}.Try(omit))
	}

	for name, c := range map[string]struct {
		err            error
		want, unwanted string
	}{
		"without advice":  {loggedFailure{exited, refusal}, tunables, omit},
		"with advice":     {advised(refusal), tunables, omit},
		"another refusal": {advised(another), omit, tunables},
	} {
		err := explainRefusal(c.err)
		if text := err.Error(); !errors.Is(err, exited) || !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
			t.Errorf("%s: got %q, want the cause with %q and without %q", name, text, c.want, c.unwanted)
		}
	}
}
