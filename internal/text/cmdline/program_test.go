package cmdline

import "testing"

func TestAdviceNamesTheProgramThatRuns(t *testing.T) {
	const text = "capsize found nothing: capsize check latest, or capsize --help. capsize itself stood still; /tmp/capsize repro x"
	if got := NameProgram(text, "capsize"); got != text {
		t.Error(got)
	}
	const want = "capsize found nothing: go run ./own check latest, or go run ./own --help. capsize itself stood still; /tmp/capsize repro x"
	if got := NameProgram(text, "go run ./own"); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
	if got := NameProgram("my-capsize run x", "my-capsize"); got != "my-capsize run x" { // it was adapted when the run was recorded
		t.Error(got)
	}
}
