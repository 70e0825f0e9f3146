package nodes_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestProcessThatEndsAtOnce(t *testing.T) {
	f := newFake(t)
	f.fails = true
	_, err := f.start(harness.Env{})
	if err == nil {
		t.Fatal("it started")
	}
	for _, part := range []string{"explained: ", "exited during startup: exit code 4", "/server is broken"} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("the error lacks %q:\n%q", part, err)
		}
	}
	if !f.closed {
		t.Error("what was made is still there")
	}
}

// The fake's watcher reports none of these exits, as when the start fails before the watcher has seen them.
func TestAFailedStartShowsTheServersMessage(t *testing.T) {
	filler := strings.Repeat("\tanother line\n", 40)
	for message, c := range map[string]struct {
		rest    string
		crashes int
	}{
		"panic: nil map":                    {"\n\ngoroutine 1 [running]:\n", 3},
		"flag provided but not defined: -x": {"\nUsage of server:\n", 0},
		"FATAL the kernel is too new":       {"\nINFO closing\n", 0},
		"Error: DATABASE_URL is not set":    {"\n    at main (/app.js:1:7)\n", 0},
	} {
		f, seen := newFake(t), make(chan harness.Event, 20)
		f.fails = true
		f.log = "starting\n" + message + c.rest + filler
		_, err := f.start(harness.Env{Event: func(e harness.Event) { seen <- e }})
		if err == nil || !strings.Contains(err.Error(), "exit code 4: "+message+"\n  | "+message+"\n") {
			t.Errorf("the error lacks %q:\n%v", message, err)
		}

		close(seen)
		crashes := 0
		for e := range seen {
			if e.Kind == harness.NodeCrashed && strings.HasPrefix(e.Log, message) {
				crashes++
			}
		}
		if crashes != c.crashes {
			t.Errorf("%s: %d crashes were reported, want %d", message, crashes, c.crashes)
		}
	}
}

func TestAFailedStartShowsJavasException(t *testing.T) {
	const exception, cause = "java.lang.IllegalStateException: no store", "Caused by: java.io.IOException: bad header"
	frames := strings.Repeat("\tat org.example.Server.start(Server.java:40)\n", 40)
	trace := "starting\n" + exception + "\n" + frames + cause + "\n" + frames

	for later, isCause := range map[string]bool{"shutting down\n": true, strings.Repeat("serving\n", 20): false} {
		f := newFake(t)
		f.fails = true
		f.log = trace + later
		_, err := f.start(harness.Env{})
		if err == nil {
			t.Fatal("it started")
		}
		for _, part := range []string{"exit code 4: " + exception + "; " + cause + "\n", "  | " + exception + "\n", "  | " + cause + "\n"} {
			if strings.Contains(err.Error(), part) != isCause {
				t.Errorf("the error should have %q: %t\n%v", part, isCause, err)
			}
		}
		if strings.Contains(err.Error(), "(Server.java:40)\n  | \tat ") {
			t.Errorf("the error has too many frames:\n%v", err)
		}
	}
}

func TestCrashIsAnEventWithItsLog(t *testing.T) {
	f, seen := newFake(t), make(chan harness.Event, 10)
	if _, err := f.start(harness.Env{Event: func(e harness.Event) { seen <- e }}); err != nil {
		t.Fatal(err)
	}
	f.set("n2/server", nodes.State{ExitCode: 2})
	f.exits <- nodes.Exit{Node: "n2", Process: "server", ID: "n2/server", Code: 2}
	for e := range seen {
		if e.Kind == harness.NodeStarted {
			continue
		}
		if e.Kind != harness.NodeCrashed || e.Node != "n2" || e.Text != "exit code 2" || !strings.Contains(e.Log, "panic: n2/server") {
			t.Errorf("%+v", e)
		}
		return
	}
}

// Cuts may overlap, and one that an agent refuses is undone on the others.
func TestCutsAreCounted(t *testing.T) {
	f := newFake(t)
	cluster, err := f.start(harness.Env{})
	if err != nil {
		t.Fatal(err)
	}
	one := []harness.Link{{From: "n2", To: "n1"}}
	both := []harness.Link{{From: "n3", To: "n1"}, {From: "n1", To: "n3"}}
	f.refuses = "n3"
	for _, step := range []struct {
		name  string
		do    func(context.Context, []harness.Link) error
		links []harness.Link
		want  []string // whose packets n1 then drops
		fails bool
	}{
		{"cut", cluster.Cut, one, []string{"n2"}, false},
		{"cut again", cluster.Cut, one, []string{"n2"}, false},
		{"refused", cluster.Cut, both, []string{"n2"}, true},
		{"mended once", cluster.Mend, one, []string{"n2"}, false},
		{"mended twice", cluster.Mend, one, nil, false},
		{"mended too often", cluster.Mend, one, nil, false},
		{"cut at last", cluster.Cut, one, []string{"n2"}, false},
	} {
		if err := step.do(t.Context(), step.links); (err != nil) != step.fails {
			t.Errorf("%s: %v", step.name, err)
		}
		if got := f.faultsOf("n1").Drop; !slices.Equal(got, step.want) {
			t.Errorf("%s: n1 drops packets of %v, not of %v", step.name, got, step.want)
		}
	}
}
