package redis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// startRouter starts a router, and a sentinel that names the primary of the last call of names.
func startRouter(t *testing.T) (address string, sentinel *fake) {
	t.Helper()
	sentinel = newFake(t, map[string]string{"sentinel": "*-1\r\n"})
	ctx, cancel := context.WithCancel(t.Context())
	started, over := make(chan string, 1), make(chan error, 1)
	go func() {
		over <- Route(ctx, []string{"-listen", "127.0.0.1:0", "-sentinel", sentinel.Addr().String()},
			func(address string) { started <- address })
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-over; err != nil {
			t.Error(err)
		}
	})
	return <-started, sentinel
}

// names makes a sentinel name a primary.
func (f *fake) names(t *testing.T, primary *fake) {
	t.Helper()
	host, port, err := net.SplitHostPort(primary.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	f.says("sentinel", fmt.Sprintf("*2\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", len(host), host, len(port), port))
}

// eventually repeats a function until it returns no error.
func eventually(t *testing.T, try func() error) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(5 * time.Millisecond) {
		err := try()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

func TestTheRouterFollowsThePrimary(t *testing.T) {
	first := newFake(t, map[string]string{"set": "+OK\r\n"})
	second := newFake(t, map[string]string{"set": "+OK\r\n"})
	at, sentinel := startRouter(t)

	_, err := client(t, at, 0)
	containerstest.Outcome(t, err, harness.ErrNotApplied)

	sentinel.names(t, first)
	var c *Client
	eventually(t, func() (err error) {
		c, err = client(t, at, 0)
		return err
	})
	write := func() error {
		_, err := c.Write(containerstest.Within(t, 5*time.Second), "k", 1)
		return err
	}
	if err := write(); err != nil || first.times("set") != 1 {
		t.Fatalf("got %v, and the primary got %d writes", err, first.times("set"))
	}

	sentinel.names(t, second)
	eventually(t, func() error {
		if err := write(); err != nil {
			return err
		}
		if second.times("set") == 0 {
			return errors.New("the new primary got no write")
		}
		return nil
	})
	before := first.times("set")
	if err := write(); err != nil || first.times("set") != before {
		t.Errorf("after the change: %v, and the old primary got %d more writes", err, first.times("set")-before)
	}
}

// While a sentinel does not answer, its last answer counts. It is asked again on a new connection.
func TestTheRouterRemembers(t *testing.T) {
	primary := newFake(t, nil)
	at, sentinel := startRouter(t)
	sentinel.names(t, primary)
	reach := func() error {
		_, err := client(t, at, 0)
		return err
	}
	eventually(t, reach)
	for _, nonsense := range []string{"", "-ERR busy\r\n"} { // "" closes the connection
		sentinel.says("sentinel", nonsense)
		for before := sentinel.times("sentinel"); sentinel.times("sentinel") < before+2; {
			if err := reach(); err != nil {
				t.Fatalf("while the sentinel says %q: %v", nonsense, err)
			}
		}
	}
	other := newFake(t, nil)
	sentinel.names(t, other)
	eventually(t, func() error {
		if err := reach(); err != nil || other.times("ping") == 0 {
			return fmt.Errorf("the router does not follow the sentinel any more (%w)", err)
		}
		return nil
	})
}

func TestAPrimaryThatCannotBeReached(t *testing.T) {
	gone := newFake(t, nil)
	_ = gone.Close()
	at, sentinel := startRouter(t)
	sentinel.names(t, gone)
	eventually(t, func() error { // after the router has asked again
		_, err := client(t, at, 0)
		if containerstest.Outcome(t, err, harness.ErrNotApplied); !resp.Refused(err) || !strings.Contains(err.Error(), "refused") {
			return fmt.Errorf("got %w, want an answer that says %s and why", err, resp.NoPrimary)
		}
		return nil
	})
}
