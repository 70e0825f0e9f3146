package redis

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// After a refusal nothing was applied. After any other error the outcome is indeterminate, in particular if WAIT
// reports too few replicas.
func TestOutcomesOfAWrite(t *testing.T) {
	const copies1, copies0 = ":1\r\n", ":0\r\n"
	for _, test := range []struct {
		name, set, wait string
		copies          int
		want            error // nil, ErrNotApplied, or containerstest.ErrAny for unknown
	}{
		{"ok", "+OK\r\n", "", 0, nil},
		{"ok with a copy", "+OK\r\n", copies1, 1, nil},
		{"short count", "+OK\r\n", copies0, 1, errUnconfirmed},
		{"WAIT refused", "+OK\r\n", "-LOADING of WAIT alone\r\n", 1, errUnconfirmed},
		{"end before WAIT's answer", "+OK\r\n", "", 1, containerstest.ErrAny},
		{"end", "", "", 0, containerstest.ErrAny},
		{"READONLY", "-READONLY You can't write against a read only replica.\r\n", copies0, 1, harness.ErrNotApplied},
		{"NOREPLICAS", "-NOREPLICAS Not enough good replicas to write.\r\n", "", 0, harness.ErrNotApplied},
		{"MASTERDOWN", "-MASTERDOWN Link with MASTER is down\r\n", "", 0, harness.ErrNotApplied},
		{"LOADING", "-LOADING Redis is loading the dataset in memory\r\n", "", 0, harness.ErrNotApplied},
		{"MISCONF", "-MISCONF Errors writing to the AOF file\r\n", "", 0, harness.ErrNotApplied},
		{"OOM", "-OOM command not allowed\r\n", "", 0, harness.ErrNotApplied},
		{"BUSY", "-BUSY Redis is busy running a script\r\n", "", 0, harness.ErrNotApplied},
		{"NOPRIMARY", "-NOPRIMARY none\r\n", "", 0, harness.ErrNotApplied},
		{"another error", "-ERR who knows: READONLY\r\n", "", 0, containerstest.ErrAny},
		{"a word that only begins so", "-READONLYISH\r\n", "", 0, containerstest.ErrAny},
	} {
		t.Run(test.name, func(t *testing.T) {
			server := newFake(t, map[string]string{"set": test.set, "wait": test.wait})
			c, err := client(t, server.Addr().String(), test.copies)
			if err != nil {
				t.Fatal(err)
			}
			_, err = c.Write(containerstest.Within(t, 5*time.Second), "k", 1)
			containerstest.Outcome(t, err, test.want)
			if n := server.times("set"); n != 1 {
				t.Errorf("the write was sent %d times", n)
			}
		})
	}
}

func TestReadsAreOfAPrimary(t *testing.T) {
	const master, slave = "*1\r\n$6\r\nmaster\r\n", "*1\r\n$5\r\nslave\r\n"
	answers := map[string]string{
		"role": master, "exec": "x", "get": "$2\r\n42\r\n", "lrange": "*2\r\n$1\r\n3\r\n$1\r\n1\r\n", "smembers": "*0\r\n",
	}
	server := newFake(t, answers)
	c, err := client(t, server.Addr().String(), 0)
	if err != nil {
		t.Fatal(err)
	}
	ctx := containerstest.Within(t, 5*time.Second)
	if value, found, _, err := c.Read(ctx, "k"); value != 42 || !found || err != nil {
		t.Errorf("got %d, %t, %v", value, found, err)
	}
	if list, _, err := c.List(ctx, "k"); !slices.Equal(list, []int64{3, 1}) || err != nil {
		t.Errorf("got %v, %v", list, err)
	}
	if all, _, err := c.Members(ctx, "k"); len(all) != 0 || err != nil {
		t.Errorf("got %v, %v", all, err)
	}
	server.mu.Lock()
	server.answers["get"] = "$-1\r\n"
	server.mu.Unlock()
	if _, found, _, err := c.Read(ctx, "k"); found || err != nil {
		t.Errorf("of a key that is not there: %t, %v", found, err)
	}
	server.mu.Lock()
	server.answers["role"] = slave
	server.mu.Unlock()
	if _, _, _, err := c.Read(ctx, "k"); !errors.Is(err, errReplica) || !errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("a replica's answer: %v", err)
	}
}

func TestResultsOfOtherServers(t *testing.T) {
	server := newFake(t, map[string]string{"get": "+42\r\n", "lrange": "*2\r\n+3\r\n:1\r\n", "smembers": "*-1\r\n", "lpop": "+OK\r\n"})
	c, err := client(t, server.Addr().String(), 0)
	if err != nil {
		t.Fatal(err)
	}
	c.plain = true
	ctx := containerstest.Within(t, 5*time.Second)

	if value, found, _, err := c.Read(ctx, "k"); value != 42 || !found || err != nil {
		t.Errorf("a value in a status reply: %d, %t, %v", value, found, err)
	}
	if list, _, err := c.List(ctx, "k"); !slices.Equal(list, []int64{3, 1}) || err != nil {
		t.Errorf("a list of a status and an integer: %v, %v", list, err)
	}
	if all, _, err := c.Members(ctx, "k"); len(all) != 0 || err != nil {
		t.Errorf("a null set: %v, %v", all, err)
	}
	if _, _, _, err := c.Dequeue(ctx, "k"); !errors.Is(err, harness.ErrMalformed) || errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("a dequeue without a number: %v", err)
	}
	if _, err := c.CompareAndSet(ctx, "k", 1, 2); !errors.Is(err, harness.ErrUnsupported) {
		t.Errorf("a compare-and-set without EVAL: %v", err)
	}
}

func TestCompareAndSet(t *testing.T) {
	for _, test := range []struct {
		eval, wait string
		want       error
	}{
		{":1\r\n", ":1\r\n", nil},
		{":0\r\n", ":0\r\n", harness.ErrConditionFailed}, // whatever WAIT returns
		{":1\r\n", ":0\r\n", containerstest.ErrAny},
		{"-READONLY no\r\n", ":0\r\n", harness.ErrNotApplied},
		{"", "", containerstest.ErrAny},
	} {
		server := newFake(t, map[string]string{"eval": test.eval, "wait": test.wait})
		c, err := client(t, server.Addr().String(), 1)
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.CompareAndSet(containerstest.Within(t, 5*time.Second), "k", 1, 2)
		if test.want == harness.ErrConditionFailed {
			if !errors.Is(err, harness.ErrConditionFailed) {
				t.Errorf("eval %q: got %v", test.eval, err)
			}
			continue
		}
		if containerstest.Outcome(t, err, test.want); errors.Is(err, harness.ErrConditionFailed) {
			t.Errorf("eval %q, wait %q: got %v, and nothing was compared", test.eval, test.wait, err)
		}
	}
}

// A call ends with its context even if the server does not respond; the outcome is indeterminate. The next call opens
// a new connection.
func TestACallEndsWithItsContext(t *testing.T) {
	server := newFake(t, map[string]string{"set": "hang"})
	c, err := client(t, server.Addr().String(), 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, end := range []func() (context.Context, context.CancelFunc){
		func() (context.Context, context.CancelFunc) {
			return context.WithTimeout(t.Context(), 50*time.Millisecond)
		},
		func() (context.Context, context.CancelFunc) {
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(50*time.Millisecond, cancel)
			return ctx, cancel
		},
	} {
		ctx, cancel := end()
		_, err := c.Write(ctx, "k", 1)
		cancel()
		containerstest.Outcome(t, err, containerstest.ErrAny)
	}
	sent := server.times("set")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = c.Write(ctx, "k", 1)
	if containerstest.Outcome(t, err, harness.ErrNotApplied); server.times("set") != sent {
		t.Error("a call whose context had ended was sent")
	}
	server.mu.Lock()
	server.answers["set"] = "+OK\r\n"
	server.mu.Unlock()
	if _, err := c.Write(containerstest.Within(t, 5*time.Second), "k", 1); err != nil {
		t.Errorf("the next call: %v", err)
	}
}

// A call on a connection that broke since the last one is not repeated. The next call opens a new connection.
func TestABrokenConnection(t *testing.T) {
	server := newFake(t, map[string]string{"set": "+OK\r\n", "get": ""})
	var conn net.Conn
	c := &Client{conn: resp.NewConn(func(ctx context.Context) (_ net.Conn, err error) {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", server.Addr().String())
		return conn, err
	})}
	defer func() { _ = c.Close() }()
	if err := c.conn.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	_ = conn.Close()
	_, err := c.Write(containerstest.Within(t, 5*time.Second), "k", 1)
	containerstest.Outcome(t, err, containerstest.ErrAny)
	if _, err := c.Write(containerstest.Within(t, 5*time.Second), "k", 1); err != nil || server.times("set") != 1 {
		t.Errorf("the call after: %v, sent %d times", err, server.times("set"))
	}
}

func TestNobodyToConnectTo(t *testing.T) {
	for greeting, text := range map[string]string{
		"-LOADING Redis is loading the dataset in memory\r\n": "LOADING", "": "EOF",
		"-NOPRIMARY no primary can be reached from here\r\n": resp.NoPrimary,
	} {
		server := newFake(t, map[string]string{"ping": greeting})
		_, err := client(t, server.Addr().String(), 0)
		if containerstest.Outcome(t, err, harness.ErrNotApplied); err != nil && !strings.Contains(err.Error(), text) {
			t.Errorf("got %v, which does not speak of %s", err, text)
		}
	}
}
