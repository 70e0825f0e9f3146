package raft

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
)

// One wrong "not applied" is a false alarm: every error of the library is classified here by name, and whatever is
// not named is unknown.
func TestErrorsOfTheLibraryAreClassified(t *testing.T) {
	for err, certain := range map[error]bool{
		hraft.ErrNotLeader:                    true,
		hraft.ErrEnqueueTimeout:               true,
		hraft.ErrLeadershipTransferInProgress: true,
		hraft.ErrLeadershipLost:               false,
		hraft.ErrAbortedByRestore:             false,
		hraft.ErrRaftShutdown:                 false, // also answered after an entry was replicated
		hraft.ErrLeader:                       false,
		context.DeadlineExceeded:              false,
		errors.New("the disk is full"):        false, // the leader's own log may still have it
	} {
		if got := errors.Is(classify(err), harness.ErrNotApplied); got != certain {
			t.Errorf("%v: not applied is %v, expected %v", err, got, certain)
		}
		if !errors.Is(classify(err), err) {
			t.Errorf("%v is lost in %v", err, classify(err))
		}
	}
}

func TestResponsesAreUnknownUnlessTheySayOtherwise(t *testing.T) {
	for _, test := range []struct {
		response
		ok, certain bool
	}{
		{response{}, false, false},
		{response{Outcome: done}, true, false},
		{response{Outcome: notApplied}, false, true},
		{response{Outcome: 99}, false, false},
		{failure(errors.New("no response")), false, false},
		{failure(classify(hraft.ErrNotLeader)), false, true},
		{failure(classify(hraft.ErrLeadershipLost)), false, false},
		{answerTo(""), true, false},
		{answerTo("the value is 4, expected 5"), false, true},
	} {
		err := test.response.err()
		if (err == nil) != test.ok || errors.Is(err, harness.ErrNotApplied) != test.certain {
			t.Errorf("%+v: %v", test.response, err)
		}
	}
}

// stub is the other end of a line. It answers with the value that it was sent.
type stub struct {
	conn net.Conn
	got  func(net.Conn, Call) // is called before it answers
}

func (s stub) Serve(c Call, a *Answer) error {
	s.got(s.conn, c)
	*a = Answer{Outcome: done, Value: c.Value}
	return nil
}

// lineToStub returns a line whose calls get the given function.
func lineToStub(t *testing.T, got func(net.Conn, Call)) *line {
	t.Helper()
	l := newLine("n2", func(context.Context) (net.Conn, error) {
		ours, theirs := net.Pipe()
		server := rpc.NewServer()
		if err := server.RegisterName("node", stub{theirs, got}); err != nil {
			return nil, err
		}
		go server.ServeConn(theirs)
		return ours, nil
	})
	t.Cleanup(l.close)
	return l
}

func TestConnectionThatBreaksAfterSendingLeavesItOpen(t *testing.T) {
	var calls atomic.Int64
	l := lineToStub(t, func(conn net.Conn, _ Call) {
		if calls.Add(1) == 1 {
			_ = conn.Close()
		}
	})
	_, err := l.call(context30(t), request{Op: opWrite})
	if err == nil || errors.Is(err, harness.ErrNotApplied) || calls.Load() != 1 {
		t.Errorf("sent, and the connection broke: %v after %d calls", err, calls.Load())
	}
	if r, err := l.call(context30(t), request{Op: opWrite, Value: 7}); err != nil || r.Value != 7 || calls.Load() != 2 {
		t.Errorf("on a new connection: %+v, %v after %d calls", r, err, calls.Load())
	}
}

// What ends a call after it was sent leaves its outcome open.
func TestCallsThatEndEarlyLeaveItOpen(t *testing.T) {
	for what, end := range map[string]func(*line, context.CancelFunc){
		"the deadline":     func(_ *line, cancel context.CancelFunc) { cancel() },
		"another leader":   func(l *line, _ context.CancelFunc) { l.giveUp() },
		"the line's close": func(l *line, _ context.CancelFunc) { l.close() },
	} {
		t.Run(what, func(t *testing.T) {
			ctx, cancel := context.WithCancel(context30(t))
			over := make(chan struct{})
			var l *line
			l = lineToStub(t, func(_ net.Conn, c Call) {
				if c.Value == 1 {
					end(l, cancel)
					<-over // the answer comes late
				}
			})
			_, err := l.call(ctx, request{Op: opWrite, Value: 1})
			close(over)
			if err == nil || errors.Is(err, harness.ErrNotApplied) {
				t.Errorf("sent without a response: %v", err)
			}
			r, err := l.call(ctx, request{Op: opRead, Value: 2})
			if sent := what == "another leader"; sent != (err == nil && r.Value == 2) || !sent && !errors.Is(err, harness.ErrNotApplied) {
				t.Errorf("the next call: %+v, %v", r, err)
			}
		})
	}
}

func TestLineThatCannotConnectHasNotSent(t *testing.T) {
	l := newLine("n2", func(context.Context) (net.Conn, error) { return nil, errors.New("connection refused") })
	if _, err := l.call(context30(t), request{Op: opWrite}); !errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("no connection: %v", err)
	}
	dialling, held := make(chan struct{}), make(chan struct{})
	defer close(held)
	l = newLine("n2", func(context.Context) (net.Conn, error) {
		close(dialling)
		<-held
		return nil, errors.New("too late")
	})
	go func() { _, _ = l.call(context.Background(), request{Op: opWrite}) }()
	<-dialling
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Millisecond)
	defer cancel()
	if _, err := l.call(ctx, request{Op: opWrite}); !errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("waiting for another's connection: %v", err)
	}
}

// A proposal that its caller gave up before the library was asked is never proposed.
func TestProposalGivenUpIsNeverMade(t *testing.T) {
	p := newProposer(&node{over: make(chan struct{})}) // it does not run
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Millisecond)
	defer cancel()
	if future := p.propose(ctx, []byte("x")); future != nil {
		t.Fatalf("a future: %v", future)
	}
	if future := p.submit(<-p.queue); future != nil { // would panic if it asked the library, which there is none of
		t.Errorf("a write was proposed after its caller was told that it never would be: %v", future)
	}
}

// A member that joined again is another one: it has forgotten what the old one knew and how it voted.
func TestConnectionForSomebodyElseIsRefused(t *testing.T) {
	for line, ok := range map[string]bool{
		"api mine\n": true, "raft mine n3+2\n": true, "raft mine n3\n": false, "raft mine\n": false, "api other\n": false,
		"http mine\n": false, "\n": false,
		strings.Repeat("x", 2*maxPreface): false,
	} {
		client, server := net.Pipe()
		go func() { _, _ = fmt.Fprint(client, line) }()
		answered := make(chan bool, 1)
		go func() {
			one := make([]byte, 1)
			n, _ := client.Read(one)
			answered <- n == 1 && one[0] == accepted
		}()
		_, err := readPreface(server, map[string]string{kindAPI: "mine", kindRaft: "mine n3+2"})
		_ = server.Close()
		if got := <-answered; (err == nil) != ok || got != ok {
			t.Errorf("%q: %v, accepted %v", line, err, got)
		}
		_ = client.Close()
	}
}

func TestLeaderIsWhomAMajorityNames(t *testing.T) {
	follows := func(node, leader string, term uint64) status { return status{Node: node, Leader: leader, Term: term} }
	for _, test := range []struct {
		name string
		all  []status
		want string
	}{
		{"no node answers", nil, ""},
		{"no leader is known", []status{follows("n1", "", 3), follows("n2", "", 3), follows("n3", "", 3)}, ""},
		{"three of five agree", []status{follows("n1", "n1", 2), follows("n2", "n1", 2), follows("n3", "n1", 2)}, "n1"},
		{"a cut-off leader calls itself one", []status{
			follows("n1", "n1", 2), follows("n2", "n3", 3), follows("n3", "n3", 3), follows("n4", "n3", 3)}, "n3"},
		{"two of five do not do", []status{follows("n1", "n1", 2), follows("n2", "n1", 2)}, ""},
		{"the same name in two terms", []status{
			follows("n1", "n1", 4), follows("n2", "n1", 4), follows("n3", "n1", 2)}, ""},
	} {
		if got := elected(test.all, 5); got != test.want {
			t.Errorf("%s: %q, expected %q", test.name, got, test.want)
		}
	}
	if got := elected([]status{follows("n1", "n1", 2), follows("n2", "n1", 2)}, 3); got != "n1" {
		t.Errorf("two of three agree: %q", got)
	}
}

func TestRecoveredWantsEveryReplicaCurrent(t *testing.T) {
	names := []string{"n1", "n2", "n3"}
	whole := func() []status {
		var all []status
		for _, name := range names {
			all = append(all, status{Node: name, Leader: "n1", Term: 2, Last: 9, Commit: 9, Applied: 8})
		}
		return all
	}
	if err := unsettled(whole(), names); err != nil {
		t.Errorf("a settled cluster: %v", err)
	}
	for what, spoil := range map[string]func([]status) []status{
		"a node does not answer":   func(s []status) []status { return s[:2] },
		"the leader does not":      func(s []status) []status { return s[1:] },
		"a node knows no leader":   func(s []status) []status { s[2].Leader = ""; return s },
		"a node is in an old term": func(s []status) []status { s[2].Term = 1; return s },
		"a node has not committed": func(s []status) []status { s[1].Commit = 8; return s },
		"a node has not applied":   func(s []status) []status { s[1].Applied = 7; return s },
		"the log goes on":          func(s []status) []status { s[0].Last = 10; return s },
	} {
		if unsettled(spoil(whole()), names) == nil {
			t.Errorf("%s, and the cluster counts as settled", what)
		}
	}

	behind := whole()
	behind[2].Commit = 7
	var lag catchup.Lag
	want := catchup.Position{Stored: 9, Committed: 7, Applied: 8}
	if err := unsettled(behind, names); !errors.As(err, &lag) || lag.Node != "n3" || lag.Position != want {
		t.Errorf("the position of a node that is behind: %#v", err)
	}
}
