package sqlclient

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// failing is a connection on which the statements with some beginning fail.
type failing struct {
	at   string
	err  error
	sent []string // the first word of each
}

func (f *failing) Query(_ context.Context, statement string) ([][]string, error) {
	if f.sent = append(f.sent, strings.Fields(statement)[0]); strings.HasPrefix(statement, f.at) {
		return nil, f.err
	}
	return nil, nil
}

func (f *failing) Close() error {
	f.sent = append(f.sent, "close")
	return nil
}

func TestOnlyACommitWithoutAnAnswerIsIndefinite(t *testing.T) {
	for _, c := range []struct {
		conn     failing
		definite bool
		sent     string
	}{
		{failing{}, false, "BEGIN INSERT COMMIT"},
		{failing{at: "BEGIN", err: io.EOF}, true, "BEGIN close"},
		{failing{at: "INSERT", err: io.EOF}, true, "BEGIN INSERT close"},
		{failing{at: "COMMIT", err: io.EOF}, false, "BEGIN INSERT COMMIT close"},
		{failing{at: "INSERT", err: harness.ErrAborted}, true, "BEGIN INSERT ROLLBACK"},
		{failing{at: "COMMIT", err: harness.ErrAborted}, true, "BEGIN INSERT COMMIT ROLLBACK"},
	} {
		client := Client{Dialect: Dialect{Begin: "BEGIN"}, Connect: func(context.Context) (Conn, error) { return &c.conn, nil }}
		_, err := client.Write(t.Context(), "k", 1)
		if !errors.Is(err, c.conn.err) || errors.Is(err, harness.ErrNotApplied) != c.definite || strings.Join(c.conn.sent, " ") != c.sent {
			t.Errorf("%v at %s: %v after %v", c.conn.err, c.conn.at, err, c.conn.sent)
		}
	}
}
