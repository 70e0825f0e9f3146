package clients

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// scripted returns a carrier whose client writes the n-th text when it has read the n-th call, and the last one when its
// input has ended. The channel has the extra line that the carrier reports.
func scripted(t *testing.T, texts ...string) (*process, <-chan error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }()
		calls := bufio.NewScanner(conn)
		for _, text := range texts {
			calls.Scan()
			_, _ = io.WriteString(conn, text)
		}
	}()

	extra := make(chan error, 1)
	return &process{
		quote: quote, onExtraLine: func(err error) { extra <- err },
		start: func(context.Context) (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) },
	}, extra
}

func TestExtraLines(t *testing.T) {
	const ok = "{}\n"
	for name, c := range map[string]struct {
		texts []string
		want  string // in the report; "" if there is none
	}{
		"none":                      {[]string{ok, ok, ""}, ""},
		"a farewell":                {[]string{ok, ok, "bye\n"}, ""},
		"with a response":           {[]string{ok + `{"value":7}` + "\n", ""}, "`{}`, then `{\"value\":7}`"},
		"before a response":         {[]string{"connected\n" + ok, ""}, "`connected`, then `{}`"},
		"shifted until the end":     {[]string{ok, ok, ok}, "while no request was pending"},
		"shifted into a wrong type": {[]string{ok, "[]\n", ok}, "while no request was pending"},
	} {
		t.Run(name, func(t *testing.T) {
			p, extra := scripted(t, c.texts...)
			for range len(c.texts) - 1 {
				_, _ = p.carry(t.Context(), call{"register", "write", "k", 1})
			}
			session := p.session
			if err := p.Close(); err != nil {
				t.Error(err)
			}
			<-session.done

			got := ""
			if len(extra) > 0 {
				got = (<-extra).Error()
			}
			if !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("reported %q, want %q", got, c.want)
			}
		})
	}
}

func TestLinesThatHoldNoResultAreMalformed(t *testing.T) {
	for _, line := range []string{`{"value":[1,null]}`, `{"unsupported":false}`, strings.Repeat(" ", longestAnswer+1)} {
		p, _ := scripted(t, line+"\n")
		_, _, err := (&client{carrier: p, quote: quote}).List(t.Context(), "k")
		if _ = p.Close(); !errors.Is(err, harness.ErrMalformed) {
			t.Errorf("%.40s: %v", line, err)
		}
	}
}
