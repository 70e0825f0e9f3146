package crash

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

func TestDescribe(t *testing.T) {
	for name, c := range map[string]struct{ excerpt, ending, want string }{
		"a Go panic": {
			excerpt: "panic: runtime error: index out of range [7] with length 3 [recovered, repanicked]\n\ngoroutine 81 [running]:\n" +
				"panic({0x5a1, 0xc0001})\n\t/usr/local/go/src/runtime/panic.go:783 +0x132\n" +
				"example.com/db/wal.(*Log).Cut.func2(0xc000123, {0x1, 0x2})\n\t/src/wal/log.go:88 +0x1d\nmain.main()\n",
			want: "panic: runtime error: index out of range [N] with length N, in wal.(*Log).Cut",
		},
		"a panic in a logger": {
			excerpt: "panic: tocommit(222) is out of range\n\ngoroutine 1 [running]:\ngo.uber.org/zap/zapcore.CheckWriteAction.OnWrite(0x1)\n" +
				"\t/zap/entry.go:196\nexample.com/db/server.(*logger).Panicf(0xc0, {0x1})\n\t/db/logger.go:9\n" +
				"go.etcd.io/raft/v3.(*raftLog).commitTo(0xc0, 0xde)\n\t/raft/log.go:324\n",
			want: "panic: tocommit(N) is out of range, in raft.(*raftLog).commitTo",
		},
		"Python": {
			excerpt: "serving\nTraceback (most recent call last):\n  File \"/srv/app.py\", line 11, in <module>\n    main()\n" +
				"  File \"/srv/app.py\", line 4, in expire\n    raise KeyError(\"session 7\")\nKeyError: 'session 7'",
			ending: "exit code 1", want: "KeyError: 'session N', in app.py:expire",
		},
		"an assertion in Python": {
			excerpt: "AssertionError\n  File \"/srv/app.py\", line 4, in commit\n    assert index > last", want: "AssertionError, in app.py:commit",
		},
		"Java": {
			excerpt: "java.lang.RuntimeException: Unable to run\n\tat org.db.Peer.start(Peer.java:10)\n" +
				"Caused by: java.io.EOFException\n\tat java.base/java.io.DataInputStream.readInt(DataInputStream.java:398)\n" +
				"\tat org.db.log.Header.read(Header.java:96)\n\t... 4 more\n12:00:01.5 ERROR Exiting JVM with code 1",
			ending: "exit code 1", want: "java.io.EOFException, in org.db.log.Header.read",
		},
		"Node.js": {
			excerpt: "TypeError: x is not a function\n    at apply (/srv/store.js:10:5)\n    at main (/srv/main.js:1:1)\n\nNode.js v20.1.0",
			ending:  "exit code 1", want: "TypeError: x is not a function, in apply",
		},
		"Rust": {
			excerpt: "thread 'main' panicked at src/log.rs:12:5:\nthe log has 3 gaps\nnote: run with `RUST_BACKTRACE=1`",
			want:    "the log has N gaps, in log.rs",
		},
		"C": {
			excerpt: "db: /src/tree.c:41: split: Assertion `n > 0' failed.", ending: "exit code 134 (signal 6)",
			want: "db: N split: Assertion `n > N' failed., in tree.c",
		},
		"a fatal message": {
			excerpt: "1:M 31 Dec 2026 12:00:00.1 * Reading the log\n1:M 31 Dec 2026 12:00:00.2 # Bad file format in aof.3",
			ending:  "exit code 1", want: "Bad file format in N",
		},
		"a message before a farewell": {
			excerpt: "2026-12-31 12:00:00 0 [ERROR] Can't init tc log\n2026-12-31 12:00:00 0 [ERROR] Aborting", ending: "exit code 1",
			want: "Can't init tc log",
		},
		"a date and a directory": {excerpt: "Thu Dec 31 cannot open /tmp/run-a/data/log", ending: "exit code 1", want: "cannot open log"},
		"a shortened line":       {excerpt: `{"level":"fatal","ts":"1","msg":"failed to read WAL","stacktrace":"go.et…`, want: "failed to read WAL"},
		"a signal":               {excerpt: "served request 12", ending: "worker died of SIGSEGV", want: "worker died of SIGSEGV"},
		"no log":                 {ending: "exit code 3", want: "exit code 3"},
	} {
		if got := Describe(c.excerpt, c.ending); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		if got := DescribeAsBefore(c.excerpt, c.ending); WithoutPrefixes(got) != c.want {
			t.Errorf("%s: it was %q before, want %q", name, got, c.want)
		}
	}
}

func traceback(function, source, exception string) string {
	return "Traceback (most recent call last):\n" + strings.Repeat("  File \"app.py\", line 9, in call\n    call()\n", 8) +
		"  File \"app.py\", line 4, in " + function + "\n    " + source + "\n" + exception + "\n"
}

func TestACrashIsDescribedByItsCause(t *testing.T) {
	const exit, abort, segfault = "exit code 1", "exit code 134 (signal 6)", "exit code 139 (signal 11)"
	const wraps = "\nThe above exception was the direct cause of the following exception:\n\n"
	cleanup := strings.Repeat("INFO closing\n", 40)
	outer := traceback("main", `raise OSError("failed") from e`, "OSError: failed")

	for _, c := range []struct{ log, ending, want, before string }{
		{"FATAL the log is empty\n" + cleanup, exit, "the log is empty", "INFO closing"},
		{"FATAL refused\nINFO ready\nFATAL no log\nFATAL stopped\nERROR cannot close", exit, "no log", "cannot close"},
		{`{"level":"fatal","msg":"no log"}` + "\n" + `{"level":"info","msg":"bye"}`, exit, "no log", "bye"},
		{"fatal: no log\nclosing", exit, "fatal: no log", "closing"},
		{"ERROR no log\nWARN unclean stop\nINFO closing", exit, "no log", "INFO closing"},
		{"ERROR no log\nclosing", exit, "no log; closing", "closing"},
		{cleanup, exit, exit, "INFO closing"},
		{"FATAL two leaders", abort, "two leaders", abort},
		{"FATAL refused", segfault, segfault, segfault},
		{
			traceback("load", `raise Corrupt("bad header")`, "Corrupt: bad header") + wraps + outer + wraps + outer, exit,
			"Corrupt: bad header, in app.py:load; OSError: failed, in app.py:main", "OSError: failed, in app.py:main",
		},
		{
			traceback("f", `raise KeyError(f"no lease for {tenant}")`, "KeyError: 'no lease for acme'"), exit,
			"KeyError: 'no lease for NAME', in app.py:f", "KeyError: 'no lease for acme', in app.py:f",
		},
		{traceback("f", "leases[tenant]", "KeyError: 'acme'"), exit, "KeyError: 'NAME', in app.py:f", "KeyError: 'acme', in app.py:f"},
		{traceback("f", `state["term"]`, "KeyError: 'term'"), exit, "KeyError: 'term', in app.py:f", "KeyError: 'term', in app.py:f"},
		{
			traceback("f", `raise OSError("open: " + why)`, "OSError: open: bad header"), exit,
			"OSError: open: bad header, in app.py:f", "OSError: open: bad header, in app.py:f",
		},
		{
			traceback("f", `if "a" in m and v is not None: v()`, "TypeError: int is not callable"), exit,
			"TypeError: int is not callable, in app.py:f", "TypeError: int is not callable, in app.py:f",
		},
		{`panic: no table "users" for tenant=acme`, exit, `panic: no table "NAME" for tenant=NAME`, `panic: no table "users" for tenant=acme`},
	} {
		excerpt := strings.Join(nodelog.Explain(c.log), "\n")
		if got, before := Describe(excerpt, c.ending), DescribeAsBefore(excerpt, c.ending); got != c.want || before != c.before {
			t.Errorf("got %q and before %q, want %q and %q", got, before, c.want, c.before)
		}
	}
}

func TestTheOwnFrameIsNeverThatOfAnotherGoroutine(t *testing.T) {
	lines := []string{
		"panic: boom", "", "goroutine 1 [running]:", "panic({0x1, 0x2})", "\t/go/src/runtime/panic.go:783 +0x1", "",
		"goroutine 2 [select]:", "main.idle()", "\t/src/main.go:9 +0x1",
	}
	if got := FromOwnFrame(lines); len(got) != len(lines) {
		t.Errorf("got %q", got)
	}
}
