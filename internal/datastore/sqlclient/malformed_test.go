package sqlclient

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// selecting is a connection on which every SELECT returns the same rows.
type selecting [][]string

func (s selecting) Query(_ context.Context, statement string) ([][]string, error) {
	if strings.HasPrefix(statement, "SELECT") {
		return s, nil
	}
	return nil, nil
}

func (selecting) Close() error { return nil }

func TestRowsOfAnotherShapeAreMalformed(t *testing.T) {
	ctx := t.Context()
	calls := map[string]func(*Client) error{
		"read":     func(c *Client) error { _, _, _, err := c.Read(ctx, "k"); return err },
		"list":     func(c *Client) error { _, _, err := c.List(ctx, "k"); return err },
		"dequeue":  func(c *Client) error { _, _, _, err := c.Dequeue(ctx, "k"); return err },
		"cas":      func(c *Client) error { _, err := c.CompareAndSet(ctx, "k", 7, 8); return err },
		"balances": func(c *Client) error { _, err := c.Balances(ctx); return err },
	}
	for _, c := range []struct {
		call        string
		rows        selecting
		isMalformed bool
	}{
		{"read", nil, false}, {"read", selecting{{"7", ""}}, false},
		{"read", selecting{{"", ""}}, true}, {"read", selecting{{"", " 7"}}, true}, {"read", selecting{{"7", ""}, {"8", ""}}, true},
		{"list", selecting{{"", " 7 8"}}, false}, {"list", selecting{{"7", ""}}, true},
		{"dequeue", nil, false}, {"dequeue", selecting{{"1", "7"}}, false}, {"dequeue", selecting{{"1", ""}}, true},
		{"cas", selecting{{"7"}}, false}, {"cas", selecting{{""}}, true},
		{"balances", selecting{{"0", "10"}}, false}, {"balances", selecting{{"0", ""}, {"1", "10"}}, true},
	} {
		err := calls[c.call](&Client{Connect: func(context.Context) (Conn, error) { return c.rows, nil }})
		if errors.Is(err, harness.ErrMalformed) != c.isMalformed || !c.isMalformed && err != nil {
			t.Errorf("%s of %q: %v", c.call, c.rows, err)
		}
	}
}
