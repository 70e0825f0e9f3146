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
