package report

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestACrashIsShownWithItsStack(t *testing.T) {
	crash := harness.Finding{Log: "panic: \x1b[31mred\n" + strings.Repeat("\tmain.go:7\n", 100)}
	text := draw(crash, harness.Results{}, nil, 80, maxDrawnOps, style{})
	if !strings.HasPrefix(text, "panic: \\x1b[31mred\n  main.go:7\n") || strings.Count(text, "\n") != maxStack {
		t.Errorf("it is shown as\n%s", text)
	}
}

func TestAnExitIsShownWithTheLastLinesOfItsLog(t *testing.T) {
	exit := harness.Finding{Guarantee: harness.StaysUp, Log: strings.Repeat("loading\n", 9) + "bad file format"}
	if text := draw(exit, harness.Results{}, nil, 80, 2, style{}); text != "loading\nbad file format\n" {
		t.Errorf("it is shown as\n%s", text)
	}
}

func TestTheStackOfACrashShowsJavasException(t *testing.T) {
	frames := strings.Repeat("\tat org.example.Server.start(Server.java:40)\n", 40)
	log := "java.lang.IllegalStateException: no store\n" + frames + "Caused by: java.io.IOException: bad header\n" + frames
	want := "java.lang.IllegalStateException: no store\n  at org.example.Server.start(Server.java:40)\n  ...\n" +
		"Caused by: java.io.IOException: bad header\n  at org.example.Server.start(Server.java:40)\n  ...\n"
	if got := stackOf(harness.Finding{Guarantee: harness.StaysUp, Log: harness.Excerpt(log)}, 80, 4); got != want {
		t.Errorf("got:\n%s", got)
	}
}

func TestTheStackOfACrashShowsAFatalJavaErrorInsteadOfLaterLines(t *testing.T) {
	want := "[2026-01-01 00:00:24,161] ERROR Encountered fatal fault\njava.lang.IllegalStateException: no store\n"
	log := want + strings.Repeat("\tat org.example.Server.start(Server.java:40)\n", 40) +
		strings.Repeat("[2026-01-01 00:00:24,169] INFO Starting a thread\n", 40)
	want += "  at org.example.Server.start(Server.java:40)\n  ...\n"
	if got := stackOf(harness.Finding{Guarantee: harness.StaysUp, Log: harness.Excerpt(log)}, 80, 4); got != want {
		t.Errorf("got:\n%s", got)
	}
}
