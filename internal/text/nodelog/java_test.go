package nodelog

import (
	"slices"
	"strings"
	"testing"
)

// javaTrace has a cause with a message of two lines, and more frames than any excerpt.
func javaTrace(frames int) string {
	own := "\tat org.example.Store.open(Store.java:7)\n" + strings.Repeat("\tat org.example.Server.start(Server.java:40) ~[server.jar:1]\n", frames)
	return "Exception in thread \"main\" java.lang.IllegalStateException: cannot open the store\n" + own +
		"Caused by: java.io.IOException: bad header\nin segment 3\n" +
		strings.Repeat("\tat java.base/java.io.DataInputStream.readInt(DataInputStream.java:386)\n", 3) + own + "\t... 12 more\n"
}

func TestTheTailOfALogHasTheWholeChainOfAJavaException(t *testing.T) {
	want := []string{
		`Exception in thread "main" java.lang.IllegalStateException: cannot open the store`,
		"\tat org.example.Store.open(Store.java:7)",
		"\t...",
		"Caused by: java.io.IOException: bad header",
		"in segment 3",
		"\tat java.base/java.io.DataInputStream.readInt(DataInputStream.java:386)",
		"\t...",
		"\tat org.example.Store.open(Store.java:7)",
		"\t...",
		"INFO shutting down",
	}
	lines := strings.Split("INFO starting\n"+javaTrace(300)+"INFO shutting down", "\n")
	for n := 2; n <= len(want); n++ {
		if got := Tail(lines, n); !slices.Equal(got, want) {
			t.Errorf("%d lines:\n%s", n, strings.Join(got, "\n"))
		}
	}
	if got := JavaException(lines); got != want[0]+"; "+want[3] {
		t.Errorf("the exception is %q", got)
	}
}

func TestAnExcerptHasTheWholeChainOfAJavaException(t *testing.T) {
	log := strings.Repeat("INFO starting\n", 20) + javaTrace(300)
	got := Explain(log)

	text := strings.Join(got, "\n")
	if !strings.HasPrefix(text, "Exception in thread") || !strings.Contains(text, "Caused by: java.io.IOException") || len(got) > 20 {
		t.Errorf("got:\n%s", text)
	}
	if !strings.HasSuffix(text+"\n", LastLines(log, EndingLines)) {
		t.Errorf("the last lines, by which earlier releases named a crash, have changed:\n%s", text)
	}
}

func TestAnEarlierJavaExceptionIsNotTakenForTheCause(t *testing.T) {
	ending := slices.Repeat([]string{"INFO serving"}, EndingLines)
	log := javaTrace(30) + strings.Join(ending, "\n")
	if got := Explain(log); !slices.Equal(got, ending) {
		t.Errorf("the excerpt is %q", got)
	}

	tail := Tail(strings.Split(log, "\n"), 4)
	if !slices.Equal(tail, ending[:4]) || JavaException(tail) != "" {
		t.Errorf("the tail is %q", tail)
	}
}

func TestAFatalJavaErrorPrecedesTheLinesOfOtherThreads(t *testing.T) {
	ending := slices.Repeat([]string{"[2026-01-01 00:00:24,169] INFO Starting a thread"}, 3*EndingLines)
	for message, isCause := range map[string]bool{
		"ERROR Encountered fatal fault: the store failed": true,
		"ERROR Fatal error during startup":                true,
		"ERROR Cannot handle a request":                   false,
		"ERROR Ignoring a non-fatal error":                false,
		"WARN A fatal error occurred on another node":     false,
	} {
		line := "[2026-01-01 00:00:24,161] " + message
		got := Explain(line + "\n" + javaTrace(30) + strings.Join(ending, "\n"))

		cause := strings.Join(got[:len(got)-EndingLines], "\n")
		hasChain := strings.HasPrefix(cause, line+"\nException in thread") && strings.Contains(cause, "Caused by: java.io.IOException")
		if hasChain != isCause || !slices.Equal(got[len(got)-EndingLines:], ending[:EndingLines]) || strings.Contains(cause, "INFO") {
			t.Errorf("%s:\n%s", message, strings.Join(got, "\n"))
		}
	}
}

func TestOtherStacksAreNotShortened(t *testing.T) {
	lines := slices.Repeat([]string{"    at open (/app/store.js:7:3)", "\t/app/store.go:7 +0x1d", `  File "store.py", line 7, in open`}, 4)
	if got := Tail(lines, 9); !slices.Equal(got, lines[3:]) {
		t.Errorf("got %q", got)
	}
}
