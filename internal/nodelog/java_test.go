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

func TestOtherStacksAreNotShortened(t *testing.T) {
	lines := slices.Repeat([]string{"    at open (/app/store.js:7:3)", "\t/app/store.go:7 +0x1d", `  File "store.py", line 7, in open`}, 4)
	if got := Tail(lines, 9); !slices.Equal(got, lines[3:]) {
		t.Errorf("got %q", got)
	}
}
