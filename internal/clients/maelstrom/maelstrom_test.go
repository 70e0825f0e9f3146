package maelstrom

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/bridge"
)

func newTestNetwork() *Network {
	return NewNetwork(Config{Nodes: []string{"n1", "n2"}, Topology: true, Quote: func(text []byte) string { return string(text) }})
}

// ask sends a request to a service, and returns the value, timestamp, error code or type of the response.
func ask(t *testing.T, s *services, client, service, body string) string {
	t.Helper()
	response, err := s.handle(bridge.Message{Src: client, Dest: service, Body: json.RawMessage(`{"msg_id":7,` + body + `}`)})
	var fields map[string]json.RawMessage
	if err != nil || json.Unmarshal(response, &fields) != nil || string(fields["in_reply_to"]) != "7" {
		t.Fatalf("%s: %s, %v", body, response, err)
	}
	for _, name := range []string{"value", "ts", "code"} {
		if fields[name] != nil {
			return string(fields[name])
		}
	}
	return strings.Trim(string(fields["type"]), `"`)
}

func TestLinearizableServices(t *testing.T) {
	s := newServices(1)
	for _, c := range [][3]string{
		{linKV, `"type":"read","key":1`, "20"},
		{linKV, `"type":"cas","key":1,"from":1,"to":2`, "20"},
		{linKV, `"type":"cas","key":1,"from":1,"to":{"b":1, "a":18446744073709551615},"create_if_not_exists":true`, "cas_ok"},
		{linKV, `"type":"read","key":"1"`, "20"},
		{linKV, `"type":"cas","key":1,"from":{"a":18446744073709551614,"b":1},"to":3,"create_if_not_exists":true`, "22"},
		{linKV, `"type":"cas","key":1,"from":{"a":18446744073709551615,"b":1},"to":3`, "cas_ok"},
		{linKV, `"type":"read","key":1`, "3"},
		{linKV, `"type":"write","key":1,"value":null`, "write_ok"},
		{linKV, `"type":"read","key":1`, "null"},
		{linKV, `"type":"ts"`, "10"},
		{linKV, `"type":7`, "12"},
		{linTSO, `"type":"ts"`, "0"},
		{linTSO, `"type":"ts"`, "1"},
		{linTSO, `"type":"read","key":1`, "10"},
	} {
		if got := ask(t, s, "n1", c[0], c[1]); got != c[2] {
			t.Errorf("%s %s: got %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestSeqKVIsStaleButSequential(t *testing.T) {
	s := newServices(1)
	read := func(client, key string) (value int) {
		_, _ = fmt.Sscan(ask(t, s, client, seqKV, `"type":"read","key":"`+key+`"`), &value)
		return value
	}

	// The values start above the error code of a missing key. x is written before y, so it is never behind y.
	last, stale := 0, 0
	for i := 100; i < 600; i++ {
		ask(t, s, "n1", seqKV, fmt.Sprint(`"type":"write","key":"x","value":`, i))
		ask(t, s, "n1", seqKV, fmt.Sprint(`"type":"write","key":"y","value":`, i))
		own, y, x := read("n1", "y"), read("n2", "y"), read("n2", "x")
		if own != i || y < last || x < y {
			t.Fatalf("after %d was written, the writer read %d; the reader read y=%d after y=%d, then x=%d", i, own, y, last, x)
		}
		last = y
		if y < i {
			stale++
		}
	}
	if stale < 100 {
		t.Errorf("only %d of 500 reads were stale", stale)
	}

	for range 100 {
		last = read("n2", "y")
	}
	if last != 599 {
		t.Errorf("repeated reads ended at %d", last)
	}
}

func TestLWWKVIsStaleButConverges(t *testing.T) {
	s := newServices(1)
	missed := 0
	for key := range 50 {
		read := fmt.Sprint(`"type":"read","key":`, key)
		for _, value := range []string{"1", "2"} {
			ask(t, s, "n1", lwwKV, fmt.Sprint(`"type":"write","value":`, value, `,"key":`, key))
		}
		if ask(t, s, "n1", lwwKV, read) != "2" {
			missed++
		}

		for range 200 {
			ask(t, s, "n1", lwwKV, read)
		}
		settled := ask(t, s, "n1", lwwKV, read)
		for range 20 {
			if got := ask(t, s, "n1", lwwKV, read); got != settled || got == "20" {
				t.Fatalf("key %d has the values %s and %s", key, settled, got)
			}
		}
	}
	if missed == 0 {
		t.Error("every read saw the last write")
	}
}

func TestTheServicesHaveALimit(t *testing.T) {
	s := newServices(1)
	s.stored = maxStored - 2*keyOverhead
	for range 10 {
		ask(t, s, "n1", linKV, `"type":"write","key":1,"value":1`)
	}
	_, err := s.handle(bridge.Message{Src: "n1", Dest: linKV, Body: json.RawMessage(`{"type":"write","key":2,"value":1}`)})
	if err == nil || !strings.Contains(err.Error(), "stored more than") {
		t.Errorf("got %v", err)
	}
}

func TestWhichErrorsAreDefinite(t *testing.T) {
	c := newTestNetwork().NewClient("n1")
	definite := map[string]bool{
		`{"type":"error"}`: false, `{"type":"error","code":"11"}`: false, `{"type":"read_ok"}`: false, `{"type":7,"code":11}`: false,
	}
	for code, isDefinite := range map[int]bool{
		0: false, 1: true, 10: true, 11: true, 12: true, 13: false, 14: true, 20: true, 21: true, 22: true, 30: true, 31: false, 1000: false,
	} {
		definite[fmt.Sprintf(`{"type":"error","code":%d}`, code)] = isDefinite
	}
	for body, want := range definite {
		if _, err := c.interpret("write", json.RawMessage(body)); err == nil || errors.Is(err, harness.ErrNotApplied) != want {
			t.Errorf("%s: %v", body, err)
		}
	}
}

func TestInvalidOutput(t *testing.T) {
	n := newTestNetwork()
	n.NewClient("n1")
	for line, want := range map[string]string{
		`starting`:                                 "not valid JSON",
		`{"src":"n1","dest":"n2","body":{}} {}`:    "not valid JSON",
		`[1]`:                                      `"src" and "dest"`,
		`{"src":null,"dest":"n2","body":{}}`:       `"src" and "dest"`,
		`{"src":"n1","dest":"n2","body":"hi"}`:     `"body"`,
		`{"src":"n1","dest":"c2","body":{}}`:       "`c2`, which does not exist",
		`{"src":"n1","dest":"c01","body":{}}`:      "`c01`, which does not exist",
		`{"src":"me","dest":"lin-kv","body":{}}`:   "`me`, which does not exist",
		`{"src":"n1","dest":"lin_kv","body":{  }}`: "of a service (lin-kv, ",
	} {
		if err := n.receive("n1", bridge.TagOutput, []byte(line)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestAFloodOfAClient(t *testing.T) {
	n := newTestNetwork()
	_ = n.NewClient("n1").Close()
	message := bridge.Message{Src: "n1", Dest: "c1", Body: json.RawMessage("{}")}
	for range maxUnrequested {
		if err := n.deliver("n1", message); err != nil {
			t.Fatal(err)
		}
	}
	if err := n.deliver("n1", message); err == nil || !strings.Contains(err.Error(), "flooded") {
		t.Errorf("got %v", err)
	}
}

func TestALateResponseIsNotTakenForTheNext(t *testing.T) {
	c := newTestNetwork().NewClient("n1")
	c.expectResponse()
	_, response := c.expectResponse()
	for _, body := range []string{`{"in_reply_to":1}`, `{}`, `{"in_reply_to":2}`, `{"in_reply_to":2,"again":true}`} {
		c.receive(json.RawMessage(body))
	}
	if got := string(<-response); got != `{"in_reply_to":2}` {
		t.Errorf("got %s", got)
	}
}

// fakeBridge is the node's end of a connection from the harness.
type fakeBridge struct {
	net.Conn
	lines *bufio.Scanner
}

// connectFake connects a session to n1. accept waits for its next connection, and writes the first lines of a bridge to it.
func connectFake(t *testing.T) (accept func(firstLines string) fakeBridge) {
	conns := make(chan net.Conn)
	session := newTestNetwork().Connect("n1", func(ctx context.Context) (net.Conn, error) {
		ours, theirs := net.Pipe()
		select {
		case conns <- theirs:
			return ours, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	})
	t.Cleanup(func() { _ = session.Close() })

	return func(firstLines string) fakeBridge {
		conn := <-conns
		_ = conn.SetDeadline(time.Now().Add(30 * time.Second))
		lines := bridge.Lines(conn, 0)
		lines.Scan()
		_, _ = fmt.Fprintln(conn, firstLines)
		return fakeBridge{conn, lines}
	}
}

func TestEachProgramIsInitializedOnce(t *testing.T) {
	accept := connectFake(t)
	for i, c := range []struct {
		tag      byte
		breaksAt string // the connection breaks before the response to this message
		want     string
	}{
		{bridge.TagNew, "", "init topology"},
		{bridge.TagRunning, "", ""},
		{bridge.TagNew, "init", "init"},
		{bridge.TagRunning, "topology", "topology"},
		{bridge.TagRunning, "", "topology"},
		{bridge.TagRunning, "", ""},
	} {
		node := accept(string(c.tag))
		var got []string
		for node.lines.Scan() && node.lines.Text() != "" {
			m, _ := bridge.Parse(node.lines.Bytes())
			var r request
			_ = json.Unmarshal(m.Body, &r)
			got = append(got, r.Type)
			if r.Type == c.breaksAt {
				break
			}
			_, _ = fmt.Fprintf(node, `%c{"src":"n1","dest":%q,"body":{"type":"%s_ok","in_reply_to":%s}}`+"\n", bridge.TagOutput, m.Src, r.Type, r.ID)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("connection %d: after %c, the node got %q, want %q", i, c.tag, got, c.want)
		}
		_ = node.Close()
	}
}

func TestARequestThatWaitedForAConnectionIsServed(t *testing.T) {
	const request = `{"src":"n1","dest":"lin-tso","body":{"type":"ts","msg_id":1}}`
	node := connectFake(t)(fmt.Sprintf("%c\n%c%s", bridge.TagRunning, bridge.TagOutput, request))
	for node.lines.Scan() {
		if strings.Contains(node.lines.Text(), "ts_ok") {
			return
		}
	}
	t.Errorf("the service did not respond: %v", node.lines.Err())
}

func TestGrid(t *testing.T) {
	want := map[string][]string{"a": {"b", "d"}, "b": {"a", "c", "e"}, "c": {"b"}, "d": {"a", "e"}, "e": {"b", "d"}}
	if got := grid([]string{"a", "b", "c", "d", "e"}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v", got)
	}
	if got := string(encode(grid([]string{"a"}))); got != `{"a":[]}` {
		t.Errorf("a single node has the topology %s", got)
	}
}

func TestASuccessThatNamesNoRequestIsMalformed(t *testing.T) {
	for body, want := range map[string]bool{`{"type":"read_ok","in_reply_to":"1"}`: true, `{"type":"gossip"}`: false} {
		c := newTestNetwork().NewClient("n1")
		c.expectResponse()
		c.receive(json.RawMessage(body))
		if err := c.timeout("read", context.DeadlineExceeded); errors.Is(err, harness.ErrMalformed) != want {
			t.Errorf("%s: %v", body, err)
		}
	}
}
