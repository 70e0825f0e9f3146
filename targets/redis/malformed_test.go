package redis

import (
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestRepliesThatCannotBeDecodedAreMalformed(t *testing.T) {
	list := func(c *Client) error {
		_, _, err := c.List(t.Context(), "k")
		return err
	}
	swap := func(c *Client) error {
		_, err := c.CompareAndSet(t.Context(), "k", 1, 2)
		return err
	}
	release := func(c *Client) error { return c.EndLease(t.Context(), "k") }

	for _, example := range []struct {
		call        func(*Client) error
		reply       string
		isMalformed bool
	}{
		{list, "*2\r\n:1\r\n$-1\r\n", true},
		{list, "*x\r\n", true},
		{list, "*1\r\n$1\r\n123\r\n", true},
		{list, "-ERR out of order\r\n", false},
		{list, "", false}, // the connection breaks
		{swap, "$-1\r\n", true},
		{swap, ":2\r\n", true},
		{swap, "$1\r\n0\r\n", false},
		{release, ":0\r\n", true},
		{release, "$-1\r\n", false},
	} {
		server := newFake(t, map[string]string{"lrange": example.reply, "eval": example.reply})
		c, err := client(t, server.Addr().String(), 0)
		if err != nil {
			t.Fatal(err)
		}
		c.plain = true
		if err := example.call(c); err == nil || errors.Is(err, harness.ErrMalformed) != example.isMalformed {
			t.Errorf("%q: %v", example.reply, err)
		}
	}
}
