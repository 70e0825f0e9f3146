package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// jepsenFile writes operations such as "0 write 1", each as an invocation and its completion, and returns the path. An
// operation is ok unless it ends in "! ERROR".
func jepsenFile(t *testing.T, dir string, operations ...string) string {
	t.Helper()
	var text strings.Builder
	for _, op := range operations {
		op, failure, failed := strings.Cut(op, " ! ")
		part := strings.SplitN(op, " ", 3)
		input, outcome := part[2], ":ok"
		if part[1] == "read" || part[1] == "generate" {
			input = "nil"
		}
		if failed {
			outcome = ":fail, :error " + failure
		}
		fmt.Fprintf(&text, "{:process %s, :f :%s, :value %s, :type :invoke}\n", part[0], part[1], input)
		fmt.Fprintf(&text, "{:process %s, :f :%s, :value %s, :type %s}\n", part[0], part[1], part[2], outcome)
	}

	path := filepath.Join(dir, "history.edn")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func expectExit(t *testing.T, want int, args ...string) string {
	t.Helper()
	printed, exit := command(t, args...)
	if exit != want {
		t.Errorf("%q: exit code %d, expected %d:\n%s", args, exit, want, printed)
	}
	return printed
}

func TestFlagsTurnOffGuessesAboutTypes(t *testing.T) {
	for _, operations := range [][]string{
		{"0 write 4", `1 read "4"`},
		{`0 write "4"`, "1 read 4"},
		{"0 write 4", "1 read 4.0"},
		{"0 write 4", "1 read [4]"},
		{"0 write [4]", "1 read 4"},
		{"0 write 4", "1 read {:value 4}"},
		{"0 write 4", "1 read [7 4]"},
		{"0 write true", `1 read "true"`},
		{`0 write "a"`, `1 read "a\n"`},
		{"0 write 4", "1 read 4", "0 write 5", `1 read "5"`},
	} {
		file := jepsenFile(t, t.TempDir(), operations...)
		expectExit(t, ExitValid, "check", file)
		expectExit(t, ExitValid, "check", file, "--model", "register")
		expectExit(t, ExitViolation, "check", file, "--no-guess")
		expectExit(t, ExitViolation, "check", file, "--format", "edn", "--model", "register")
		expectExit(t, ExitViolation, "explain", file, "--no-guess")
	}

	for _, operations := range [][]string{
		{"0 write 4", "1 read [4 17]"},
		{"0 add 4", `1 read ["4"]`},
		{"0 txn [[:w :x 4]]", `1 txn [[:r :x "4"]]`},
	} {
		file := jepsenFile(t, t.TempDir(), operations...)
		expectExit(t, ExitValid, "check", file)
		expectExit(t, ExitViolation, "check", file, "--no-guess")
	}
}

// The empty text for a missing key is no change to a written value, so only --no-guess takes it literally.
func TestFormatAndModelKeepOtherGuesses(t *testing.T) {
	file := jepsenFile(t, t.TempDir(), `1 read ""`, `0 write "a"`, `1 read "a"`)
	expectExit(t, ExitValid, "check", file, "--format", "edn", "--model", "register")
	expectExit(t, ExitViolation, "check", file, "--no-guess")
}

func TestErrorsThatAreResponsesAreChecked(t *testing.T) {
	const (
		absent   = ` ! [:key-does-not-exist "no such key"]`
		mismatch = ` ! [:precondition-failed "another value"]`
	)
	for _, c := range []struct {
		operations []string
		flags      string
		exit       int
	}{
		{[]string{"1 read nil" + absent, "1 cas [1 2]" + absent, "0 write 1", "1 cas [3 4]" + mismatch, "1 read 1"}, "", ExitValid},
		{[]string{"0 write 1", "1 read 1", "1 read nil" + absent}, "", ExitViolation},
		{[]string{"0 write 1", "1 read 1", "1 cas [3 4]" + absent}, "", ExitViolation},
		{[]string{"0 write 1", "1 read 1", "1 cas [1 2]" + mismatch}, "", ExitViolation},
		{[]string{"0 write 1", "1 read 1", "1 cas [1 2] ! [:temporarily-unavailable]", "1 read nil ! :timeout"}, "", ExitValid},
		{[]string{"0 write 1", "1 read 1", "1 read nil ! :not-found"}, "", ExitViolation},
		{[]string{"0 write 1", "1 read 1", "1 read nil ! :not-found"}, "--no-guess", ExitValid},
		{[]string{"1 read nil" + absent, "1 read 0", "0 write 1", "1 read 1"}, "--initial 0", ExitValid},
		{[]string{"1 read 0", "0 write 1", "1 read nil" + absent}, "--initial 0", ExitViolation},
	} {
		file := jepsenFile(t, t.TempDir(), c.operations...)
		expectExit(t, c.exit, append([]string{"check", file}, strings.Fields(c.flags)...)...)
	}
}

func TestMaelstromWorkloads(t *testing.T) {
	for _, c := range []struct {
		operations []string
		exit       int
	}{
		{[]string{"0 generate 1", `1 generate "1"`, "0 generate [1 2]", "1 generate nil ! :timeout"}, ExitValid},
		{[]string{`0 generate ["n1" 2]`, `1 generate ["n1" 2]`}, ExitViolation},
		{[]string{"0 generate 1", "1 generate nil ! :timeout"}, ExitUnknown},
		{[]string{"0 broadcast 1", "1 broadcast 2", "2 read [2 1]"}, ExitValid},
		{[]string{"0 broadcast 1", "2 read [1 7]"}, ExitViolation},
	} {
		expectExit(t, c.exit, "check", jepsenFile(t, t.TempDir(), c.operations...))
	}
}

func TestRequirementsAreNeverPassedUnchecked(t *testing.T) {
	file := jepsenFile(t, t.TempDir(), "0 write 1", "0 write 2", "1 read 1")
	expectExit(t, ExitViolation, "check", file, "--require", "linearizable", "--require", "sequential")
	for _, requirement := range []string{"stays-up", "one-leader", "same-entries", "recovers", "p99=1ms", "available=50%"} {
		expectExit(t, ExitUsage, "check", file, "--require", requirement)
	}
}

func TestJepsenDirectoryOpensItsHistory(t *testing.T) {
	store := t.TempDir()
	jepsenFile(t, filepath.Join(store, "latest"), "0 write 1", "1 read 2")
	for _, dir := range []string{store, filepath.Join(store, "latest")} {
		expectExit(t, ExitViolation, "check", dir)
		expectExit(t, ExitViolation, "explain", dir)
	}
}

// TestPrintedCommandsGiveTheSameVerdict has a shell split each command that check prints, and runs it.
func TestPrintedCommandsGiveTheSameVerdict(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs a POSIX shell")
	}
	dir := filepath.Join(t.TempDir(), `it's a "test" $HOME`)
	printedCommand := regexp.MustCompile(`(?m)^  (?:rerun|explain|check)\s+((?:.*\\\n)*.*)$`)
	for _, c := range []struct {
		operations []string
		flags      []string
		exit       int
	}{
		{[]string{`1 read "at first"`, `0 write "b"`, `1 read "b"`}, []string{"--initial", "at first"}, ExitValid},
		{[]string{"0 write 1", "0 write 2", "1 read 1"}, []string{"--require", "sequential"}, ExitValid},
		{[]string{"0 write 1", `1 read "1"`}, []string{"--no-guess"}, ExitViolation},
		{[]string{"0 write 1", `1 read "1"`}, []string{"--format", "edn", "--model", "register"}, ExitViolation},
	} {
		file := jepsenFile(t, dir, c.operations...)
		printed := expectExit(t, c.exit, append([]string{"check", file, "--full"}, c.flags...)...)
		found := printedCommand.FindAllStringSubmatch(printed, -1)
		if len(found) == 0 {
			t.Fatalf("no command in:\n%s", printed)
		}
		for _, match := range found {
			words, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\n' `+match[1]).Output()
			if err != nil {
				t.Fatalf("%s: %v", match[1], err)
			}
			if args := strings.Split(strings.TrimSpace(string(words)), "\n"); args[1] == "check" || c.exit == ExitViolation {
				expectExit(t, c.exit, args[1:]...)
			}
		}
	}
}

func TestExportReadsAsCheckDoes(t *testing.T) {
	dir := t.TempDir()
	jepsenFile(t, dir, "0 write 1", `1 read "1"`)
	for flags, want := range map[string]string{"": `"v":1`, "--no-guess": `"v":"1"`, "--format edn --model register": `"v":"1"`} {
		printed := expectExit(t, ExitValid, append([]string{"export", dir, "--to", "jsonl"}, strings.Fields(flags)...)...)
		if !strings.Contains(printed, `"type":"ok","f":"read",`+want) {
			t.Errorf("%q: expected a read of %s:\n%s", flags, want, printed)
		}
	}
}

func TestInitialValuePrecedesEveryProcess(t *testing.T) {
	file := filepath.Join(t.TempDir(), "history.jsonl")
	for read, exit := range map[int]int{1: ExitValid, 0: ExitViolation} {
		text := fmt.Sprintf(`{"process":0,"type":"ok","f":"write","value":1}
{"process":0,"type":"ok","f":"read","value":%d}
{"process":1,"type":"ok","f":"read","value":0}
{"process":1,"type":"ok","f":"read","value":0}
`, read)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		expectExit(t, exit, "check", file, "--initial", "0")
	}
}
