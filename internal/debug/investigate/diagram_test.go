package investigate

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// script builds the messages of a run. Each pair of nodes has one connection.
type script struct{ all []messages.Message }

// send adds a message that is delivered a millisecond later. The result is valid until the next call.
func (s *script) send(at time.Duration, from, to, kind string, term uint64) *messages.Message {
	s.all = append(s.all, messages.Message{
		ID: len(s.all) + 1, From: from, To: to, Connection: int(from[1]) * int(to[1]), Type: messages.Data, Sent: at, Delivered: new(at + ms),
		MessageLabel: harness.MessageLabel{Kind: kind, Term: term, FromLeader: kind == "heartbeat"},
	})
	return &s.all[len(s.all)-1]
}

// lateVote is a run in which a partition holds a vote for n1 until n2 has been elected.
func lateVote() *analysis {
	s := &script{}
	for at := time.Duration(0); at < 900*ms; at += 10 * ms {
		s.send(at, "n1", "n2", "heartbeat", 2)
	}
	s.send(990*ms, "n1", "n3", "vote request", 3)
	vote := s.send(time.Second, "n3", "n1", "vote granted", 3)
	vote.Held = new(time.Second)
	vote.Delivered = new(violationAt)
	s.send(1200*ms, "n2", "n3", "vote request", 4)
	s.send(1210*ms, "n3", "n2", "vote granted", 4)
	s.send(1220*ms, "n3", "n2", "ping", 0).Plumbing = true
	for at := 1230 * ms; at < violationAt; at += 10 * ms {
		s.send(at, "n2", "n3", "heartbeat", 4)
	}
	return model{faults: 1, messages: s.all}.analysis(1)
}

func shown(d why.Diagram) []string {
	var lines []string
	for _, m := range d.Messages {
		lines = append(lines, m.Route()+" "+m.Title())
	}
	return lines
}

func TestDiagramPicksElectionsAndLateMessages(t *testing.T) {
	d := lateVote().diagram()
	want := []string{"n3 → n1 vote granted, term 3", "n2 → n3 vote request, term 4", "n3 → n2 vote granted, term 4"}
	if diff := cmp.Diff(want, shown(d)); diff != "" {
		t.Error(diff)
	}

	// The request for votes shows that n1 had stepped down.
	wantTerms := []why.Term{{Node: "n1", Term: 2, Until: 990 * ms}, {Node: "n2", Term: 4, From: 1230 * ms, Until: violationAt}}
	if diff := cmp.Diff(wantTerms, d.Terms); diff != "" {
		t.Error(diff)
	}
}

func TestDiagramWithoutLabels(t *testing.T) {
	a := lateVote()
	for i := range a.messages {
		a.messages[i].MessageLabel = harness.MessageLabel{}
	}
	d := a.diagram()
	if len(d.Terms) != 0 || len(d.Messages) != 1 || d.Messages[0].Held == nil || d.LastReceived != d.Messages[0].ID {
		t.Errorf("want only the held message, got %q and the terms %v", shown(d), d.Terms)
	}
}

// A cluster that does not recover has no guilty node, and may have lost its data long after the last fault.
func TestDiagramShowsTheRecoveryAfterAShortenedLoad(t *testing.T) {
	s := &script{}
	s.send(1900*ms, "n2", "n3", "snapshot", 0)
	s.send(2100*ms, "n2", "n3", "transfer", 0) // after a fault that does not matter
	a := model{faults: 2, messages: s.all}.analysis(1)
	a.Violation.Node = ""
	a.Horizon = why.Horizon{LoadEnd: 1600 * ms, FinalReads: true}
	if diff := cmp.Diff([]string{"n2 → n3 snapshot"}, shown(a.diagram())); diff != "" {
		t.Error(diff)
	}
}

func TestADeposedLeaderLeadsUntilItHearsOfItsSuccessor(t *testing.T) {
	s := &script{}
	s.send(0, "n1", "n2", "heartbeat", 1)
	s.send(time.Second, "n2", "n3", "heartbeat", 2)
	s.send(time.Second, "n2", "n1", "heartbeat", 2).Delivered = new(3 * time.Second)
	events := []harness.Event{{At: 900 * ms, Kind: harness.NodeLeads, Node: "n2", Term: 2}, {At: 4 * time.Second, Kind: harness.NodeStopped, Node: "n2"}}

	want := []why.Term{{Node: "n1", Term: 1, Until: 3 * time.Second}, {Node: "n2", Term: 2, From: 900 * ms, Until: 4 * time.Second}}
	if diff := cmp.Diff(want, termsOf(s.all, events, violationAt)); diff != "" {
		t.Error(diff)
	}
}

func TestCompareHistories(t *testing.T) {
	write := func(lines ...string) store.Folder {
		folder := store.Folder{Dir: t.TempDir()}
		if err := os.WriteFile(folder.Path(store.HistoryFile), []byte(strings.Join(lines, "")), 0o600); err != nil {
			t.Fatal(err)
		}
		return folder
	}
	const first, second, earlier = `{"t":10,"v":1}` + "\n", `{"t":30,"v":1}` + "\n", `{"t":20,"v":1}` + "\n"

	for name, c := range map[string]struct {
		other store.Folder
		want  Difference
	}{
		"identical":       {write(first, second), Difference{}},
		"another value":   {write(first, strings.Replace(second, ":1}", ":2}", 1)), Difference{true, 30}},
		"an earlier line": {write(first, earlier), Difference{true, 20}},
		"shorter":         {write(first), Difference{true, 30}},
		"a torn line":     {write(first, second[:5]), Difference{true, 30}},
	} {
		if got, err := CompareHistories(write(first, second), c.other); got != c.want || err != nil {
			t.Errorf("%s: %+v, %v; want %+v", name, got, err, c.want)
		}
	}
	if _, err := CompareHistories(write(first), store.Folder{Dir: t.TempDir()}); err == nil {
		t.Error("a missing history was compared")
	}
}

func TestARunCannotNameAFlagAsItsPackage(t *testing.T) {
	for _, text := range []string{"-toolexec=sh TestX", "./... TestX", "../other TestX", "example.com/db", ""} {
		if test, err := GoTestOf(harness.RunInfo{GoTest: text}); err == nil {
			t.Errorf("%q was accepted as %+v", text, test)
		}
	}
	test, err := GoTestOf(harness.RunInfo{GoTest: "example.com/my-db/v2 TestX/a+b"})
	if err != nil || test.Package != "example.com/my-db/v2" || TestPattern(test.Name) != `^TestX$/^a\+b$` {
		t.Errorf("%+v, %v", test, err)
	}
}
