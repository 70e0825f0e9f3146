package bridge

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// maxLogged is how many bytes of an invalid line are copied to the log.
const maxLogged = 4096

// bridge routes the messages of one node.
type bridge struct {
	name      string
	links     map[string]*link // by the name of the other node
	inbox     *Queue           // for the program
	toHarness *Queue

	// Messages from other nodes wait until opened is closed. After a restart, they would otherwise arrive before init.
	opened chan struct{}
	open   func()

	received atomic.Bool // the harness has sent the program a message
	failed   atomic.Bool // the program has exceeded a limit

	mu     sync.Mutex
	detach func() // ends the current connection to the harness, and waits for that
}

func newBridge(name string, all []string) *bridge {
	b := &bridge{
		name: name, links: map[string]*link{}, inbox: NewQueue(), toHarness: NewQueue(),
		opened: make(chan struct{}), detach: func() {},
	}
	b.open = sync.OnceFunc(func() { close(b.opened) })
	for _, peer := range all {
		if peer != name {
			b.links[peer] = &link{address: net.JoinHostPort(peer, strconv.Itoa(peerPort)), outbox: NewQueue()}
		}
	}
	return b
}

// readProgram routes the program's output until that ends, or until the program exceeds a limit.
func (b *bridge) readProgram(output io.Reader) {
	lines := Lines(output, 0)
	for !b.failed.Load() && lines.Scan() {
		if line := lines.Bytes(); len(bytes.TrimSpace(line)) > 0 {
			b.route(line)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		b.fail(TagTooLong)
	}
}

// route ignores the source of a message, because a node may forward a client's request as it is.
func (b *bridge) route(line []byte) {
	m, err := Parse(line)
	switch {
	case err != nil:
		// If the program exits at once, the log is the only place where this line can be found.
		fmt.Fprintf(os.Stderr, "[stdout] %s\n", line[:min(len(line), maxLogged)])
	case m.Dest == b.name:
		b.deliver(line)
		return
	case b.links[m.Dest] != nil:
		b.open() // the program may need the response to finish its initialization
		b.links[m.Dest].outbox.Put(line)
		return
	}
	b.toHarness.Put(append([]byte{TagOutput}, line...))
}

// deliver queues a message for the program.
func (b *bridge) deliver(line []byte) {
	if !b.inbox.Put(line) {
		b.fail(TagBacklog)
	}
}

// fail tells the harness that the program has exceeded a limit. The harness then ends the run.
func (b *bridge) fail(tag byte) {
	if b.failed.Swap(true) {
		return
	}
	for !b.toHarness.Put([]byte{tag}) {
		b.toHarness.take()
	}
}

// servePeer delivers the messages from another bridge.
func (b *bridge) servePeer(conn net.Conn) {
	<-b.opened
	for lines := Lines(conn, 0); lines.Scan(); {
		if line := lines.Bytes(); len(line) > 0 {
			b.deliver(line)
		}
	}
}

// serveHarness serves a connection to [Port].
func (b *bridge) serveHarness(ctx context.Context, conn net.Conn) {
	lines := Lines(conn, MaxLine) // a service's response has a value and an envelope
	if !lines.Scan() {
		return
	}
	switch lines.Text() {
	case Clock:
		_, _ = fmt.Fprintln(conn, time.Now().UnixMilli())
	case Unlinked:
		_, _ = fmt.Fprintln(conn, strings.Join(b.unlinked(), ","))
	case Attach:
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		b.attach(ctx, conn)
		for lines.Scan() {
			if len(lines.Bytes()) == 0 {
				b.open()
				continue
			}
			b.received.Store(true)
			b.deliver(lines.Bytes())
		}
	}
}

func (b *bridge) unlinked() (peers []string) {
	for peer, l := range b.links {
		if !l.hasConnected.Load() {
			peers = append(peers, peer)
		}
	}
	slices.Sort(peers)
	return peers
}

// attach sends the lines for the harness through conn from now on, until ctx ends.
func (b *bridge) attach(ctx context.Context, conn net.Conn) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.detach()

	ctx, cancel := context.WithCancel(ctx)
	var sending sync.WaitGroup
	b.detach = func() {
		cancel()
		_ = conn.Close()
		sending.Wait()
	}

	state := byte(TagNew)
	if b.received.Load() {
		state = TagRunning
	}
	sending.Go(func() {
		if _, err := conn.Write([]byte{state, '\n'}); err == nil {
			b.toHarness.Drain(ctx, conn)
		}
	})
}
