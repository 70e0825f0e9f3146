package local

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestMain(m *testing.M) {
	Main(map[string]Service{"echo": echo, "broken": broken, "mute": mute})
	if os.Getenv(asHarness) != "" {
		harnessProcess()
	}
	os.Exit(m.Run())
}

// The interfaces that the harness looks for. Pauser is in node_unix_test.go.
var (
	_ harness.Cluster = (*Cluster)(nil)
	_ harness.Network = (*Cluster)(nil)
	_ harness.Shaper  = (*Cluster)(nil)
	_ harness.Logs    = (*Cluster)(nil)
)

// echo is a service that reads lines. "keep TEXT" writes a file, "kept" reads it, "open PEER" opens a connection to a
// peer and keeps it, "tell TEXT" sends a line on that connection and returns the response, "lead" reports that the node
// leads in term 7, "panic TEXT" panics, and any other line is returned.
func echo(ctx context.Context, args []string, ready func(string)) error {
	var m Membership
	flags := flag.NewFlagSet("echo", flag.ContinueOnError)
	m.Flags(flags)
	if err := errors.Join(flags.Parse(args), m.Validate()); err != nil {
		return err
	}
	listener, err := net.Listen("tcp", m.Listen)
	if err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "%s serves\n", m.Node)
	ready(listener.Addr().String())
	go func() { <-ctx.Done(); _ = listener.Close() }()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return ctx.Err()
		}
		go echoLines(conn, m)
	}
}

func echoLines(conn net.Conn, m Membership) {
	defer conn.Close()
	file := filepath.Join(m.Data, "kept")
	var peer net.Conn
	var fromPeer *bufio.Reader
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		word, rest, _ := strings.Cut(lines.Text(), " ")
		answer, err := m.Node+" "+lines.Text(), error(nil)
		switch word {
		case "keep":
			err = os.WriteFile(file, []byte(rest), 0o644)
		case "kept":
			var text []byte
			text, err = os.ReadFile(file)
			answer = string(text)
		case "lead":
			ReportLeader(7)
		case "panic":
			panic(rest)
		case "open":
			if peer, err = net.Dial("tcp", m.Peers[rest]); err == nil {
				fromPeer = bufio.NewReader(peer)
			}
		case "tell":
			if peer == nil {
				err = errors.New("no peer is open")
			} else if _, err = fmt.Fprintln(peer, rest); err == nil {
				answer, err = fromPeer.ReadString('\n')
			}
		}
		if err != nil {
			answer = "error: " + err.Error()
		}
		fmt.Fprintln(conn, strings.TrimSpace(answer))
	}
}

// broken is a service that fails at once.
func broken(context.Context, []string, func(string)) error {
	fmt.Fprintln(os.Stderr, "the log says why")
	return errors.New("no luck")
}

// mute is a service that never becomes ready.
func mute(ctx context.Context, _ []string, _ func(string)) error {
	fmt.Fprintln(os.Stderr, "thinking")
	<-ctx.Done()
	return nil
}

// lineClient is a client of echo.
type lineClient struct {
	net.Conn
	answers *bufio.Reader
}

func dialLine(ctx context.Context, n *Node) (harness.Client, error) {
	address, err := n.Address()
	if err != nil {
		return nil, err
	}
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &lineClient{conn, bufio.NewReader(conn)}, nil
}

// ask sends a line and returns the response.
func (c *lineClient) ask(line string, patience time.Duration) (string, error) {
	if err := c.SetDeadline(time.Now().Add(patience)); err != nil {
		return "", err
	}
	if _, err := fmt.Fprintln(c, line); err != nil {
		return "", err
	}
	return c.answer(patience)
}

func (c *lineClient) answer(patience time.Duration) (string, error) {
	if err := c.SetDeadline(time.Now().Add(patience)); err != nil {
		return "", err
	}
	answer, err := c.answers.ReadString('\n')
	return strings.TrimSpace(answer), err
}

// How long tests wait: soon to make sure that nothing arrives, inTime for something that must arrive.
const (
	soon   = 300 * time.Millisecond
	inTime = 20 * time.Second
)

func contextInTime() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), inTime)
}

var echoSpec = Spec{Service: "echo", Dial: dialLine}

// start starts a cluster of echo services and stops it when the test ends.
func start(t *testing.T, nodes int) *Cluster {
	t.Helper()
	c, err := Start(t.Context(), env(t, nodes), echoSpec)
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

func env(t *testing.T, nodes int) harness.Env {
	logs := t.TempDir()
	return harness.Env{
		Nodes: nodes, Run: t.Name(), Log: slog.New(slog.DiscardHandler),
		NodeDir: func(node string) (string, error) {
			dir := filepath.Join(logs, node)
			return dir, os.MkdirAll(dir, 0o755)
		},
	}
}

// dialNode makes a client of a node and closes it when the test ends.
func dialNode(t *testing.T, n *Node) *lineClient {
	t.Helper()
	var client harness.Client
	waitFor(t, "a connection to "+n.Name(), func() (err error) {
		client, err = n.Dial(t.Context())
		return err
	})
	t.Cleanup(func() { _ = client.Close() })
	return client.(*lineClient)
}

// expect sends a line and checks the response.
func expect(t *testing.T, c *lineClient, line, want string) {
	t.Helper()
	if got, err := c.ask(line, inTime); err != nil || got != want {
		t.Fatalf("%q was answered %q (%v), expected %q", line, got, err, want)
	}
}

// expectSilence sends a line and checks that neither a response nor the end of the connection arrives.
func expectSilence(t *testing.T, c *lineClient, line string) {
	t.Helper()
	if got, err := c.ask(line, soon); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("%q was answered %q (%v), expected silence", line, got, err)
	}
}

// waitFor repeats try until it succeeds.
func waitFor(t *testing.T, what string, try func() error) {
	t.Helper()
	for deadline := time.Now().Add(inTime); ; time.Sleep(2 * time.Millisecond) {
		err := try()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s: %v", what, err)
		}
	}
}

func vital(t *testing.T, n *Node) harness.ProcessState {
	t.Helper()
	v, err := n.ProcessState(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return v
}
