package resp

import (
	"context"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"sync"
	"testing"
)

// fakeCluster is a set of servers on port 6379 that give prepared replies. The client's own server is n1. Like some real servers, they
// respond only to the first command in each read.
type fakeCluster struct {
	// replies has the replies by node and first word, as in "n1 GET". An empty reply closes the connection, and "hang" sends nothing.
	replies map[string]string
	probes  int

	mu       sync.Mutex
	received []string // in the form of the keys of replies, without PING
}

var firstWord = regexp.MustCompile(`^\*\d+\r\n\$\d+\r\n(\w+)`)

func (f *fakeCluster) nameOf(address string) string {
	name, _ := strings.CutSuffix(address, ":6379")
	if len(name) != 2 {
		return ""
	}
	return name
}

func (f *fakeCluster) dial(_ context.Context, node string) (net.Conn, error) {
	if node == "n9" {
		return nil, fmt.Errorf("n1 cannot reach %s", node)
	}
	near, far := net.Pipe()
	go f.serve(node, far)
	return near, nil
}

func (f *fakeCluster) probe() { f.probes++ }

func (f *fakeCluster) dialHome(ctx context.Context) (net.Conn, error) { return f.dial(ctx, "n1") }

func (f *fakeCluster) serve(node string, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	buffer := make([]byte, 4096)
	for {
		size, err := conn.Read(buffer)
		if err != nil {
			return
		}
		command := string(firstWord.FindSubmatch(buffer[:size])[1])
		reply, known := f.replies[node+" "+command]
		if command != "PING" {
			f.mu.Lock()
			f.received = append(f.received, node+" "+command)
			f.mu.Unlock()
		}

		switch {
		case !known && command == "PING":
			reply = "+PONG"
		case !known:
			reply = "-Error command " + command + " not supported"
		case reply == "hang":
			continue
		case reply == "":
			return
		}
		_, _ = io.WriteString(conn, reply+"\r\n")
	}
}

// log returns the commands that the servers have received, separated by commas.
func (f *fakeCluster) log() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return strings.Join(f.received, ", ")
}

func (f *fakeCluster) client(t *testing.T, auth ...any) *Conn {
	t.Helper()
	c := NewConn(f.dialHome, auth...)
	c.peers = f
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func bulk(text string) string { return fmt.Sprintf("$%d\r\n%s", len(text), text) }
