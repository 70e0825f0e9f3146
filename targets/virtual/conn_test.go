package virtual

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/nettest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
)

// started starts a cluster whose nodes run serve, and stops it with the test.
func started(t *testing.T, nodes int, serve func(context.Context, *Machine) error) *Cluster {
	t.Helper()
	c, err := Start(t.Context(), harness.Env{Nodes: nodes, Seed: 1, DiskLimit: 1 << 20}, Spec{Serve: serve})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return c
}

// listening serves nothing, but has a listener at port 1.
func listening(accepted chan<- net.Conn) func(context.Context, *Machine) error {
	return func(ctx context.Context, m *Machine) error {
		l, err := m.Listen("tcp", ":1")
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { _ = l.Close() })
		for {
			c, err := l.Accept()
			if err != nil {
				return nil
			}
			accepted <- c
		}
	}
}

// connected returns both ends of a connection of a client to n1.
func connected(t *testing.T, c *Cluster, accepted <-chan net.Conn) (ours, theirs net.Conn) {
	t.Helper()
	ours, err := c.nodes[0].DialContext(t.Context(), "tcp", "n1:1")
	if err != nil {
		t.Fatal(err)
	}
	return ours, <-accepted
}

// TestConnections is what golang.org/x/net expects of every net.Conn.
func TestConnections(t *testing.T) {
	accepted := make(chan net.Conn, 1)
	c := started(t, 1, listening(accepted))
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		ours, theirs := connected(t, c, accepted)
		return ours, theirs, func() { _, _ = ours.Close(), theirs.Close() }, nil
	})
}

func TestHowConnectionsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		accepted := make(chan net.Conn, 1)
		c := started(t, 2, listening(accepted))
		expect := func(what string, conn net.Conn, want error) {
			t.Helper()
			if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, want) {
				t.Errorf("%s: %v, expected %v", what, err, want)
			}
		}

		ours, theirs := connected(t, c, accepted)
		if _, err := ours.Write([]byte("all")); err != nil {
			t.Error(err)
		}
		if err := ours.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
			t.Error(err)
		}
		if text, err := io.ReadAll(theirs); string(text) != "all" || err != nil {
			t.Errorf("after half of it was closed: %q, %v", text, err)
		}
		if _, err := theirs.Write([]byte("right")); err != nil {
			t.Error(err)
		}
		if _, err := io.ReadFull(ours, make([]byte, 5)); err != nil {
			t.Errorf("the other half: %v", err)
		}
		if _, err := ours.Write([]byte("more")); !errors.Is(err, syscall.EPIPE) {
			t.Errorf("writing to the closed half: %v", err)
		}

		ours, theirs = connected(t, c, accepted)
		_ = theirs.Close()
		expect("the other side has closed", ours, io.EOF)
		_, _ = ours.Write([]byte("to nobody"))
		time.Sleep(time.Second)
		expect("written to a closed connection", ours, syscall.ECONNRESET)

		ours, _ = connected(t, c, accepted)
		_ = c.nodes[0].Kill(t.Context())
		expect("the node was killed", ours, syscall.ECONNRESET)
		if _, err := c.nodes[0].DialContext(t.Context(), "tcp", "n1:1"); !errors.Is(err, syscall.ECONNREFUSED) ||
			!errors.Is(err, harness.ErrNotApplied) {
			t.Errorf("dial a dead node: %v", err)
		}
		_ = c.nodes[0].Restart(t.Context())
		time.Sleep(time.Second)
		if _, err := c.nodes[0].DialContext(t.Context(), "tcp", "n1:2"); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dial a port at which nobody listens: %v", err)
		}
		if _, err := c.nodes[0].machine.DialContext(t.Context(), "tcp", "n9:1"); err == nil || !strings.Contains(err.Error(), "no such host") {
			t.Errorf("dial a node that does not exist: %v", err)
		}

		ours, _ = connected(t, c, accepted)
		_ = ours.SetReadDeadline(time.Now().Add(time.Minute))
		began := time.Now()
		expect("a deadline", ours, os.ErrDeadlineExceeded)
		if took := time.Since(began); took != time.Minute {
			t.Errorf("a deadline of a minute took %s", took)
		}
	})
}

// TestLinks: what is sent over a cut link comes when it is mended, and a refused one breaks connections at once.
func TestLinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		accepted := make(chan net.Conn, 1)
		c := started(t, 2, listening(accepted))
		from := c.nodes[1].machine
		there, back := harness.Link{From: "n2", To: "n1"}, harness.Link{From: "n1", To: "n2"}
		dial := func(patience time.Duration) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			return from.DialContext(ctx, "tcp", "n1:1")
		}
		conn, err := dial(time.Second)
		if err != nil {
			t.Fatal(err)
		}
		other := <-accepted
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		arrives := func(to, from net.Conn) time.Duration {
			t.Helper()
			began := time.Now()
			_, err := from.Write([]byte("x"))
			must(err)
			_, err = to.Read(make([]byte, 1))
			must(err)
			return time.Since(began)
		}
		if late := arrives(other, conn); late < simnet.MinLatency || late > simnet.MaxLatency {
			t.Errorf("the latency is %s", late)
		}

		must(c.Cut(t.Context(), []harness.Link{there}))
		must(c.Cut(t.Context(), []harness.Link{there}))
		if late := arrives(conn, other); late > simnet.MaxLatency {
			t.Errorf("against a one-way cut it took %s", late)
		}
		if _, err := dial(10 * time.Second); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("dial over a cut link: %v", err)
		}
		must(c.Mend(t.Context(), []harness.Link{there}))
		time.AfterFunc(time.Minute, func() { _ = c.Mend(context.Background(), []harness.Link{there}) })
		if late := arrives(other, conn); late < time.Minute || late > 75*time.Second+simnet.MaxLatency { // TCP has backed off
			t.Errorf("over a link that was cut for another minute it took %s", late)
		}
		if c.Mend(t.Context(), []harness.Link{there}) == nil {
			t.Error("a whole link was mended")
		}

		slow := harness.Shaping{Delay: time.Second, Rate: 41} // a byte with its header takes a second
		must(c.Shape(t.Context(), []harness.Link{there, back}, slow))
		if late := arrives(other, conn); late < 2*time.Second || late > 2*time.Second+simnet.MaxLatency {
			t.Errorf("over a slow link it took %s", late)
		}
		must(c.Unshape(t.Context(), []harness.Link{there, back}))

		must(c.Refuse(t.Context(), []harness.Link{there}))
		for _, end := range []net.Conn{conn, other} {
			if _, err := end.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
				t.Errorf("over a refused link: %v", err)
			}
		}
		if _, err := dial(time.Second); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dial over a refused link: %v", err)
		}
		must(c.Admit(t.Context(), []harness.Link{there}))
		if _, err := dial(time.Second); err != nil {
			t.Errorf("after it was admitted: %v", err)
		}
		traffic, err := c.Traffic(t.Context())
		must(err)
		if all := traffic[there]; all.Held == 0 || all.Passed == 0 || all.Delayed == 0 || all.Resets != 1 || len(traffic) != 2 {
			t.Errorf("traffic: %+v", traffic)
		}
		if c.Cut(t.Context(), []harness.Link{there, {From: "n1", To: "n9"}}) == nil {
			t.Error("a link that does not exist was cut")
		}
	})
}

// TestHTTP: net/http works, and a paused node answers when it is resumed.
func TestHTTP(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 2, func(ctx context.Context, m *Machine) error {
			l, err := m.Listen("tcp", ":80")
			if err != nil {
				return err
			}
			server := http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				_, _ = io.WriteString(w, m.Name()+" answers "+r.RemoteAddr[:2])
			})}
			context.AfterFunc(ctx, func() { _ = server.Close() })
			return server.Serve(l)
		})
		transport := &http.Transport{DialContext: c.nodes[1].machine.DialContext}
		defer transport.CloseIdleConnections()
		get := func() string {
			t.Helper()
			reply, err := (&http.Client{Transport: transport}).Get("http://n1/")
			if err != nil {
				t.Fatal(err)
			}
			defer reply.Body.Close()
			text, err := io.ReadAll(reply.Body)
			if err != nil {
				t.Fatal(err)
			}
			return string(text)
		}
		if text := get(); text != "n1 answers n2" {
			t.Errorf("the answer is %q", text)
		}
		_ = c.nodes[0].Pause(t.Context())
		time.AfterFunc(time.Hour, func() { _ = c.nodes[0].Resume(context.Background()) })
		began := time.Now()
		if get(); time.Since(began) < time.Hour {
			t.Errorf("a paused node has answered after %s", time.Since(began))
		}
	})
}
