package harness

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// eventful is a target that reports events after a while.
type eventful struct {
	fakeTarget
	after  time.Duration
	events []Event
}

func (e eventful) Start(ctx context.Context, env Env) (Cluster, error) {
	time.AfterFunc(e.after, func() {
		for _, event := range e.events {
			env.Event(event)
		}
	})
	return e.fakeTarget.Start(ctx, env)
}

const (
	goStack  = "\n\ngoroutine 7 [running]:\nmain.apply()"
	goPanic  = "panic: index out of range [3]" + goStack
	dataRace = "WARNING: DATA RACE\nWrite at 0x00c000012345 by goroutine 7:"
)

func TestAProcessThatEndsByItselfIsAFinding(t *testing.T) {
	crash := Event{Kind: NodeCrashed, Node: "n2", Text: "exit status 2", Log: goPanic}
	race := Event{Kind: NodeLogged, Node: "n2", Log: dataRace}
	silent := Event{Kind: NodeCrashed, Node: "n2", Text: "exit status 0"}
	killed := Event{Kind: NodeKilled, Node: "n2", Text: "signal: killed"}
	child := Event{Kind: ChildCrashed, Node: "n2", Text: "worker died of SIGSEGV", Log: "serving"}
	any, starving := fakeFault{node: "n2"}, fakeFault{node: "n2", mayEnd: true}
	for name, c := range map[string]struct {
		events []Event
		fault  fakeFault
		want   Validity
		say    string
	}{
		"a crash":                 {[]Event{crash}, any, Invalid, "n2 crashed at 4.000 s: panic: index out of range"},
		"without a word":          {[]Event{silent}, any, Invalid, "exit status 0"},
		"two alike":               {[]Event{crash, crash}, any, Invalid, "(and 1 more with the same cause)"},
		"its disk was taken away": {[]Event{crash}, starving, Valid, ""},
		"the disk of another":     {[]Event{crash}, fakeFault{node: "n1", mayEnd: true}, Invalid, "n2 crashed"},
		"a data race":             {[]Event{race}, starving, Invalid, "n2 logged a failure: WARNING: DATA"},
		"a child":                 {[]Event{child}, any, Invalid, "a child process on n2 crashed at 4.000 s: worker died of SIGSEGV"},
		"a child without a disk":  {[]Event{child}, starving, Valid, ""},
		"a child on a full disk":  {[]Event{{Kind: DiskFull, Node: "n2"}, child}, any, Unknown, "ran out of space"},
		"a stored harmless line":  {[]Event{{Kind: NodeLogged, Node: "n2", Log: "SIGTERM: shutting down"}}, any, Valid, ""},
		"a header alone":          {[]Event{{Kind: NodeLogged, Node: "n2", Log: "panic: recovered, continuing"}}, any, Valid, ""},
		"capsize ended it":        {[]Event{{Kind: NodeStopped, Node: "n2"}}, any, Valid, ""},
		"an operator ended it":    {[]Event{killed}, any, Unknown, "n2 at 4.000 s: signal: killed"},
		"capsize took its memory": {[]Event{killed}, starving, Valid, ""},
		"something else":          {[]Event{{Kind: Noticed, Text: "the connection broke"}}, any, Valid, ""},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			test.Target, test.Nemesis = eventful{after: 4 * time.Second, events: c.events}, lane(c.fault)
			res, err := inBubble(t, test)
			if err != nil || res.Verdict != c.want || !strings.Contains(res.Reason, c.say) {
				t.Fatalf("%s: %s, error %v", res.Verdict, res.Reason, err)
			}
			if c.want == Invalid && c.events[0].Kind == NodeCrashed {
				f, why := res.Findings[0], "at 4.000 s: "+c.events[0].Text+"."
				if f.Guarantee != StaysUp || f.Log != c.events[0].Log || len(f.Faults) != 1 ||
					!strings.Contains(f.Explanation, why) {
					t.Errorf("%+v", f)
				}
			}
			if c.events[0].Kind == Noticed && !slices.Contains(res.Notes, "at 4.000 s: the connection broke") {
				t.Errorf("notes: %q", res.Notes)
			}
		})
	}
}

// failingStart is a target whose n2 exits during startup.
type failingStart struct {
	fakeTarget
	log     string
	isFatal bool // the cluster does not start
}

func (f failingStart) Start(ctx context.Context, env Env) (Cluster, error) {
	env.Event(Event{Kind: NodeCrashed, Node: "n2", Text: "exit status 2", Log: f.log})
	if f.isFatal {
		return nil, errors.New("n2 exited during startup")
	}
	time.Sleep(time.Second)
	return f.fakeTarget.Start(ctx, env)
}

func TestAPanicBeforeTheLoadIsAFinding(t *testing.T) {
	for name, c := range map[string]struct {
		target failingStart
		want   Validity
	}{
		"the cluster does not start": {failingStart{log: goPanic, isFatal: true}, Invalid},
		"the other nodes start":      {failingStart{log: goPanic}, Invalid},
		"an error of the runtime":    {failingStart{log: "fatal error: concurrent map writes" + goStack, isFatal: true}, Invalid},
		"a rejected flag":            {failingStart{log: "flag provided but not defined: -x", isFatal: true}, Error},
		"a rejected configuration":   {failingStart{log: "fatal error: no peers are configured", isFatal: true}, Error},
		"an asserted configuration":  {failingStart{log: "AssertionError: --port is required", isFatal: true}, Error},
		"a wrong directory":          {failingStart{log: "panic: mkdir /db: read-only file system" + goStack, isFatal: true}, Error},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			test.Target = c.target
			res, _ := inBubble(t, test)
			message, _, _ := strings.Cut(c.target.log, "\n")
			if res.Verdict != c.want || c.want == Invalid && res.Reason != "n2 crashed before the load: "+message {
				t.Fatalf("%s: %s", res.Verdict, res.Reason)
			}

			rec, err := Open(res.Dir)
			if err != nil {
				t.Fatal(err)
			}
			if again := Judge(t.Context(), rec, test.Workload.Checker, Budget{}); again.Reason != res.Reason {
				t.Errorf("the stored run is %s: %s", again.Verdict, again.Reason)
			}
		})
	}
}

func TestARefusalAfterAPanicIsAViolation(t *testing.T) {
	for log, want := range map[string]Validity{goPanic: Invalid, "shutting down": Error} {
		test := fakeTest(t)
		test.Target = failingStart{log: log}
		test.Workload.Accepts = func(Client) error { return errors.New("no reads") }
		if res, err := inBubble(t, test); res.Verdict != want || errors.Is(err, ErrRefused) != (want == Error) {
			t.Errorf("%s (%s), error %v", res.Verdict, res.Reason, err)
		}
	}
}

func TestAPanicThatNamesAnOptionIsNoFinding(t *testing.T) {
	crash := Event{At: -time.Second, Kind: NodeCrashed, Node: "n1", Log: "panic: heartbeat_interval must be positive" + goStack}
	for target, want := range map[string]int{"etcd,heartbeat-interval=0": 0, "etcd,snapshot-count=1": 1} {
		rec := Recorded{Events: []Event{crash}, Info: RunInfo{Target: target, Error: "n1 exited during startup"}}
		if found := judged(t, rec).Findings; len(found) != want {
			t.Errorf("%s: the findings are %+v", target, found)
		}
	}
}

func TestExcerpts(t *testing.T) {
	before := strings.Repeat("[INFO] all is well\n", 100)
	if got := Excerpt(before + goPanic + "\n"); got != goPanic {
		t.Errorf("a panic: %q", got)
	}
	got := Excerpt(before + "\x1b[31mbye\x00")
	if !strings.HasSuffix(got, "well\nbye") || strings.Count(got, "\n") >= 20 {
		t.Errorf("no panic: %q", got)
	}
}

func TestEventsAreReadBack(t *testing.T) {
	test := fakeTest(t)
	test.Target = eventful{after: time.Second, events: []Event{{Kind: NodeLeads, Node: "n1", Term: 7}}}
	res, err := inBubble(t, test)
	if err != nil {
		t.Fatal(err)
	}
	rec, err := Open(res.Dir)
	want := []Event{{At: time.Second, Kind: NodeLeads, Node: "n1", Term: 7}}
	if err != nil || !slices.Equal(rec.Events, want) {
		t.Fatalf("%+v, %v", rec.Events, err)
	}
	path := filepath.Join(res.Dir, store.EventsFile)
	for text, want := range map[string]string{
		`{"kind":"leads","node":"n1"}` + "\n" + `{"kind":"le`: "",
		`{"kind":"left"}` + "\n":                              `events.jsonl:1:1: unknown event kind "left"`,
		"\n":                                                  "events.jsonl:1:",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Open(res.Dir)
		if (err != nil) != (want != "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %v", text, err)
		}
	}
}

func TestAnIOErrorExcusesOnlyTheAssertionsThatItCauses(t *testing.T) {
	failing := history.Strike{
		State: history.Healed, Nodes: []string{"n1"}, MayEnd: true, Effects: history.Effects{FailsDisks: true},
		Began: 2 * time.Second, Start: 2 * time.Second, Heal: 3 * time.Second, End: 3 * time.Second,
	}
	const assertion = "kv: log.c:40: append: Assertion `flushed' failed."
	const quotingTheError = assertion + "\nwrite log: input/output error"
	for _, c := range []struct {
		event Event
		want  bool
	}{
		{Event{Node: "n1", At: 2500 * time.Millisecond, Log: assertion}, true},
		{Event{Node: "n1", At: time.Minute, Log: quotingTheError}, true},
		{Event{Node: "n1", At: time.Minute, Log: assertion}, false},
		{Event{Node: "n1", At: time.Second, Log: quotingTheError}, false},
		{Event{Node: "n2", At: 2500 * time.Millisecond, Log: assertion}, false},
		{Event{Node: "n1", At: 2500 * time.Millisecond, Log: dataRace}, false},
	} {
		c.event.Kind = NodeLogged
		rec := Recorded{Events: []Event{c.event}, History: history.History{Strikes: []history.Strike{failing}}}
		if got := len(judged(t, rec).Findings) == 0; got != c.want {
			t.Errorf("%+v is excused: %t", c.event, got)
		}
	}
}
