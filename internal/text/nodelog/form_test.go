package nodelog

import (
	"fmt"
	"strings"
	"testing"
)

const traceback = "Traceback (most recent call last):\n" +
	"  File \"/kv.py\", line 9, in <module>\n    apply()\n" +
	"  File \"/kv.py\", line 4, in apply\n    assert index > 0\n           ^^^^^^^^^\n"

// reports has a failure in each form, without a Python traceback.
var reports = map[string]Kind{
	"panic: boom" + stack: Panic,
	"panic: a [recovered]\n\tpanic: b\n[signal SIGSEGV: segmentation violation code=0x1]" + stack: Panic,
	"fatal error: concurrent map writes\n\ngoroutine 7 gp=0xc000002380 m=0 mp=0x5e0 [running]:\n": Panic,
	"fatal error: stack overflow\n\nruntime stack:\n":                                             Panic,
	"SIGSEGV: segmentation violation\nPC=0x495a21 m=0 sigcode=1\n":                                Panic,
	"2025/01/01 http: panic serving 10.0.0.1:4000: boom\ngoroutine 9 [running]:\n":                Panic,
	`{"msg":"http: panic serving 10.0.0.1:4000: boom\ngoroutine 9 [running]:\n"}` + "\n":          Panic,
	"thread 'main' (7) panicked at src/main.rs:2:5:\nboom\n":                                      Panic,
	"thread 'main' panicked at 'boom', src/main.rs:2:5\n":                                         Panic,

	`{"t":{"$date":"2025-01-01"},"s":"F",  "c":"ASSERT","msg":"Fatal assertion","attr":{"msgid":50853}}` + "\n": Panic,

	"panic: assertion failed: the page is free" + stack:                                                       Assertion,
	"assertion failed: no gaps\ndetails: {}\ngoroutine 7 [running]:\nmain.apply()\n\tkv/apply.go:40\n":        Assertion,
	"thread 'main' panicked at src/main.rs:2:5:\nassertion `left == right` failed\n":                          Assertion,
	"thread 'main' panicked at src/main.rs:2:5:\nassertion failed: index > 0\n":                               Assertion,
	"thread 'main' panicked at 'assertion failed: `(left == right)`\n":                                        Assertion,
	"kv: kv.c:2: main: Assertion `c == 7' failed.\n":                                                          Assertion,
	"/usr/include/c++/12/bits/stl_vector.h:1123: T& at(size_type): Assertion '__n < this->size()' failed.\n":  Assertion,
	"Fatal glibc error: malloc.c:2599 (sysmalloc): assertion failed: (old_top == 0)\n":                        Assertion,
	"ERROR:kv.c:12:apply: assertion failed: (index > 0)\n":                                                    Assertion,
	"Assertion failed: index > 0 (kv.c: apply: 12)\n":                                                         Assertion,
	"Assertion failed: (index > 0), function apply, file kv.c, line 12.\n":                                    Assertion,
	"7:M 01 Jan # === ASSERTION FAILED ===\n7:M 01 Jan # ==> db.c:12 'de != NULL' is not true\n":              Assertion,
	"Exception in thread \"main\" java.lang.AssertionError: x\n\tat Kv.main(Kv.java:1)\n":                     Assertion,
	`{"stack":"java.lang.AssertionError: x\n\tat Kv.main(Kv.java:1)"}` + "\n":                                 Assertion,
	"AssertionError [ERR_ASSERTION]: Expected values to be equal:\n\n1 !== 2\n\n    at apply (/kv.js:1:19)\n": Assertion,

	race + access: Sanitizer,
	"WARNING: ThreadSanitizer: data race (pid=9)\n":                                  Sanitizer,
	"==9==ERROR: AddressSanitizer: heap-buffer-overflow on address 0x602000000018\n": Sanitizer,
}

const stackDump = "SIGQUIT: quit\nPC=0x495a21 m=0 sigcode=0" + stack

// harmless is output that resembles a failure.
var harmless = strings.Join([]string{
	stackDump,
	"SIGTERM: shutting down", "SIGSEGV: handler installed", "Segmentation fault handler installed",
	"panic: recovered, continuing", "fatal error: none", "no panic serving requests today", "nobody panicked at startup",
	"no assertion failed", "assertion failed: 0", "Assertion checks failed: 0", "Assertion failed: never", "kv.c:12: no assertion failed",
	"=== ASSERTION FAILED === would be logged here", "AssertionError: none", "retrying after a java.lang.AssertionError",
	"WARNING: DATA RACE detection is off", "WARNING: ThreadSanitizer: disabled", "ERROR: AddressSanitizer is not available",
	traceback + "KeyError: 'x'", "AssertionError",
}, "\n") + "\n"

func scan(text string) []Failure {
	var s Scanner
	_, _ = s.Write([]byte(text))
	return s.Failures()
}

func TestHarmlessLinesAreNoFailures(t *testing.T) {
	if found := scan(harmless); len(found) > 0 {
		t.Errorf("found %+v", found)
	}
	for line := range strings.Lines(harmless) {
		if found := scan(line + chatter(10_000) + stack); len(found) > 0 {
			t.Errorf("found %+v", found)
		}
	}
}

func TestAFullFormIsAFailureAmongHarmlessLines(t *testing.T) {
	check := func(lead, report string, want Kind) {
		t.Helper()
		header, _, _ := strings.Cut(report, "\n")
		if marker := Marker(header); marker == "" || Marker(marker) != marker {
			t.Errorf("%q has the marker %q", header, marker)
		}

		// A summary is searched again, and so is the excerpt in an event.
		var log Log
		fmt.Fprint(&log, strings.Repeat(harmless, 5), chatter(3000), lead, report, chatter(2*SummaryTail))
		summary := log.Summary(0)
		found := scan(summary)
		if len(found) != 1 || found[0].Kind != want || found[0].Lines[0] != header {
			t.Fatalf("%q: found %+v", report, found)
		}
		excerpt := strings.Join(Explain(summary), "\n")
		if !strings.HasPrefix(excerpt, report) || KindOf(excerpt) != want || Unsound("before\n"+excerpt) != want.Unsound() {
			t.Errorf("%q: the excerpt %.100q is of kind %d", report, excerpt, KindOf(excerpt))
		}
	}

	for report, want := range reports {
		check("", report, want)
	}
	check(traceback, "AssertionError\n", Assertion)
	check(traceback, "AssertionError: the index went backwards\n", Assertion)
}

func TestAStackBelongsToTheLastHeader(t *testing.T) {
	found := scan("panic: recovered, continuing\npanic: boom" + stack)
	if len(found) != 1 || found[0].Lines[0] != "panic: boom" {
		t.Errorf("found %+v", found)
	}
}

func TestAHeaderAloneExplainsOnlyAnExitThatFollowsIt(t *testing.T) {
	const header = "fatal error: no peers"
	for log, want := range map[string]string{
		chatter(3000) + header + "\nexiting\n": header,
		header + "\n" + chatter(3000):          strings.TrimSpace(debugLine),
		stackDump + chatter(3000):              "SIGQUIT: quit",
	} {
		if got := Explain(log)[0]; got != want {
			t.Errorf("the excerpt begins with %q, want %q", got, want)
		}
	}
}

func TestASecretHidesNoFailure(t *testing.T) {
	for report, want := range reports {
		for _, secret := range []string{"error", "panic", "WARNING", "failed"} {
			if strings.Contains(report, "\nassertion") { // only headers are restored, so this becomes a panic
				continue
			}
			if text := Redact(report, strings.NewReplacer(secret, "{env:LEVEL}").Replace); KindOf(text) != want {
				t.Errorf("%q is of kind %d", text, KindOf(text))
			}
		}
	}
}

func TestEachCrashOfAChildIsExplainedByNewLines(t *testing.T) {
	var log Log
	for _, text := range []string{"panic: boom" + stack, "the next worker is ready\n"} {
		fmt.Fprint(&log, text)
		if got := log.ExplainCrash(); got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	}
}
