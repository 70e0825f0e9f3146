package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/capsize-dev/capsize/internal/host/store"
)

// logging is a target in which n2 has a log.
type logging struct {
	Target
	log io.Reader
}

type loggingCluster struct {
	*fakeCluster
	log io.Reader
}

func (l logging) Start(ctx context.Context, env Env) (Cluster, error) {
	cluster, err := l.Target.Start(ctx, env)
	return loggingCluster{cluster.(*fakeCluster), l.log}, err
}

func (c loggingCluster) Logs(_ context.Context, node string) (io.ReadCloser, error) {
	if node != "n2" {
		return io.NopCloser(strings.NewReader("")), nil
	}
	return io.NopCloser(c.log), nil
}

func TestALogIsSearchedToItsEnd(t *testing.T) {
	stack, endless := strings.Repeat("\nmain.apply()", 40)+"\n", strings.Repeat("x", 2<<20)
	for name, c := range map[string]struct {
		log     io.Reader
		starved bool // a fault excuses panics
		verdict Validity
		reason  string
	}{
		"clean":               {strings.NewReader(endless), false, Valid, ""},
		"after a long line":   {strings.NewReader(endless + "\n" + goPanic), false, Invalid, "panic: index out of range"},
		"an excused panic":    {strings.NewReader(goPanic + stack), true, Valid, ""},
		"a race after it":     {strings.NewReader(goPanic + stack + dataRace), true, Invalid, "DATA RACE"},
		"deep in a long line": {strings.NewReader(endless + strings.Replace(dataRace, "\n", endless+"\n", 1)), true, Invalid, "DATA RACE"},
		"alarming lines":      {strings.NewReader("SIGTERM: shutting down\nfatal error: none\nno assertion failed\n"), false, Valid, ""},
		"a panic after them":  {strings.NewReader("panic: recovered, continuing\n" + goPanic), false, Invalid, "panic: index out of range"},
		"it cannot be read":   {iotest.ErrReader(errors.New("ouch")), false, Unknown, "could not search the log of n2 (ouch)"},
	} {
		test := fakeTest(t)
		test.Target = logging{fakeTarget{}, c.log}
		test.Nemesis = []Nemesis{script{{At: 3 * time.Second, For: 2 * time.Second, Fault: fakeFault{node: "n2", mayEnd: c.starved}}}}
		if res, err := inBubble(t, test); err != nil || res.Verdict != c.verdict || !strings.Contains(res.Reason, c.reason) {
			t.Errorf("%s: %s: %s, error %v", name, res.Verdict, res.Reason, err)
		}
	}
}

func TestTheHistoryOfAClientThatFailedIsNeverChecked(t *testing.T) {
	test := fakeTest(t)
	test.Target = eventful{after: 5 * time.Second, events: []Event{{Kind: ClientFailed, Node: "n1", Text: "an extra line"}}}
	res, err := inBubble(t, test)
	if err == nil || res.Verdict != Error || res.Error != "an extra line" || res.Checks[0].Verdict != Unknown {
		t.Fatalf("%s: %s, %+v, error %v", res.Verdict, res.Reason, res.Checks, err)
	}
	rec, err := Open(res.Dir)
	if again := Judge(t.Context(), rec, test.Workload.Checker, Budget{}); err != nil || again.Verdict != Error || again.Checks[0].Verdict != Unknown {
		t.Errorf("checked again: %s: %s, %+v, error %v", again.Verdict, again.Reason, again.Checks, err)
	}
}

// leaky is a target that repeats a secret wherever it can.
type leaky struct {
	fakeTarget
	secret string
}

func (leaky) SecretVariables() []string { return []string{"PW"} }

func (l leaky) Start(ctx context.Context, env Env) (Cluster, error) {
	env.Progress(l.secret)
	env.Log.Warn("refused", "error", errors.New(l.secret))
	env.Event(Event{Kind: Noticed, Text: l.secret, Log: Excerpt(strings.Repeat("x", lineBytes-12) + l.secret + l.secret)})
	dir, err := env.NodeDir("n1")
	if err = errors.Join(err, os.WriteFile(filepath.Join(dir, "node.log"), []byte(l.secret), 0o600)); err != nil {
		return nil, err
	}
	return l.fakeTarget.Start(ctx, env)
}

func TestNoSecretLeavesARun(t *testing.T) {
	const secret = `Zq9"&-hunter2`
	t.Setenv("PW", secret)
	refuse := func(ctx context.Context, _ string, n int) (Result, error) {
		if n%100 == 0 {
			return Result{}, fmt.Errorf("wrong password %q", secret)
		}
		return okAfter(ctx, 10*time.Millisecond)
	}
	for _, target := range []fakeTarget{{answer: refuse}, {startErr: errors.New(secret)}} {
		var said, watched strings.Builder
		test := fakeTest(t)
		test.Target = leaky{target, secret}
		test.Log = slog.New(slog.NewTextHandler(&said, nil))
		test.Watch = func(s Status) { watched.WriteString(s.PhaseDetail) }
		res, err := inBubble(t, test)

		outputs := map[string]string{"log": said.String(), "progress": watched.String(), "error": fmt.Sprint(err)}
		_ = filepath.WalkDir(res.Dir, func(path string, _ fs.DirEntry, _ error) error {
			text, _ := os.ReadFile(path)
			outputs[filepath.Base(path)] = string(text)
			return nil
		})
		for name, text := range outputs {
			if strings.Contains(text, "Zq9") {
				t.Errorf("the secret is in %s", name)
			}
		}
		if outputs["node.log"] != "{env:PW}" || !strings.Contains(outputs["error"]+outputs[store.HistoryFile], "{env:PW}") {
			t.Errorf("the placeholder is missing: %q, %v", outputs["node.log"], err)
		}
	}
}
