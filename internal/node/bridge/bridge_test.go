package bridge

import (
	"bytes"
	"fmt"
	"net"
	"strings"
	"testing"
	"testing/synctest"
)

func message(dest string) string { return `{"src":"n1","dest":"` + dest + `","body":{}}` + "\n" }

func wantLines(t *testing.T, receiver string, q *Queue, want string) {
	t.Helper()
	if got := string(q.take()); got != want {
		t.Errorf("%s got %.200q, want %q", receiver, got, want)
	}
}

func TestOutputIsRoutedByDestination(t *testing.T) {
	b := newBridge("n1", []string{"n1", "n2", "n3"})
	unfinished := strings.TrimSpace(message("n3"))
	b.readProgram(strings.NewReader(message("n1") + message("n2") + " \n" + message("c1") + "debug\n" + unfinished))

	wantLines(t, "the program", b.inbox, message("n1"))
	wantLines(t, "n2", b.links["n2"].outbox, message("n2"))
	wantLines(t, "n3", b.links["n3"].outbox, "")
	wantLines(t, "the harness", b.toHarness, fmt.Sprintf("%c%s%[1]cdebug\n", TagOutput, message("c1")))
}

func TestALimitIsReportedEvenIfTheQueueIsFull(t *testing.T) {
	b := newBridge("n1", []string{"n1"})
	b.toHarness.lines = make([]byte, MaxBacklog)
	b.inbox.lines = b.toHarness.lines
	b.readProgram(strings.NewReader(message("n1") + message("c1")))
	wantLines(t, "the harness", b.toHarness, string(TagBacklog)+"\n")

	b = newBridge("n1", []string{"n1"})
	b.readProgram(bytes.NewReader(make([]byte, MaxLine+1)))
	wantLines(t, "the harness", b.toHarness, string(TagTooLong)+"\n")
}

func TestMessagesOfPeersWaitForInitialization(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBridge("n1", []string{"n1", "n2"})
		peer, peerEnd := net.Pipe()
		defer func() { _ = peer.Close() }()
		go b.servePeer(peerEnd)
		go func() { _, _ = fmt.Fprint(peer, "\nfrom n2\n") }() // a heartbeat and a message

		attach := func(want byte) net.Conn {
			harness, harnessEnd := net.Pipe()
			go b.serveHarness(t.Context(), harnessEnd)
			_, _ = fmt.Fprintln(harness, Attach)
			if lines := Lines(harness, 0); !lines.Scan() || lines.Text() != string(want) {
				t.Errorf("the bridge began with %q, want %c", lines.Text(), want)
			}
			return harness
		}

		_, _ = fmt.Fprintln(attach(TagNew), "init")
		synctest.Wait()
		wantLines(t, "the program", b.inbox, "init\n")

		second := attach(TagRunning)
		defer func() { _ = second.Close() }()
		_, _ = fmt.Fprintln(second)
		synctest.Wait()
		wantLines(t, "the program", b.inbox, "from n2\n")
	})
}

func TestABridgeNamesThePeersThatItHasNeverReached(t *testing.T) {
	b := newBridge("n1", []string{"n1", "n2", "n3"})
	ask := func() string {
		harness, harnessEnd := net.Pipe()
		defer func() { _ = harness.Close() }()
		go b.serveHarness(t.Context(), harnessEnd)
		_, _ = fmt.Fprintln(harness, Unlinked)
		lines := Lines(harness, 0)
		lines.Scan()
		return lines.Text()
	}
	if got := ask(); got != "n2,n3" {
		t.Errorf("at first: %q, want n2,n3", got)
	}

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	b.links["n2"].address = listener.Addr().String()
	go b.links["n2"].run(t.Context())
	peer, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = peer.Close() }()
	Lines(peer, 0).Scan() // the first heartbeat
	if got := ask(); got != "n3" {
		t.Errorf("after a connection to n2: %q, want n3", got)
	}
}
