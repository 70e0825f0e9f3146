package nodes

import (
	"errors"
	"testing"
)

func TestAServerIsStartingUntilItRespondsOtherwise(t *testing.T) {
	const timeout = "context deadline exceeded"
	for _, c := range []struct {
		errors []string
		up     bool
	}{
		{[]string{timeout}, false},
		{[]string{"connect to n1: dial tcp 10.77.0.1:5672: connect: connection refused"}, false},
		{[]string{"failed to receive message: unexpected EOF"}, false},
		{[]string{"server error: FATAL: the database system is starting up (SQLSTATE 57P03)", timeout}, false},
		{[]string{"FATAL: the database system is not yet accepting connections"}, false},
		{[]string{"LOADING Redis is loading the dataset in memory"}, false},
		{[]string{"connection refused", "500 Internal Server Error"}, true},
		{[]string{"connection refused", "etcdserver: no leader", timeout}, true},
	} {
		var w startupWatch
		for _, text := range c.errors {
			w.observe(errors.New(text), text == timeout)
		}
		if w.up != c.up {
			t.Errorf("after %q the server is up: %v", c.errors, w.up)
		}
	}
}
