package server

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// spoolScript returns the lines that the spool takes from a script, which finds the SDK's file in $out.
func spoolScript(t *testing.T, script string) (lines []string, lost string) {
	t.Helper()
	var s spool
	dir := t.TempDir()
	if err := s.start(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	if !s.offered.isLeased {
		t.Skip("the temporary directory has no leases")
	}

	shell := exec.CommandContext(t.Context(), "sh", "-ec", script)
	shell.Env = append(os.Environ(), "out="+dir+"/sdk.jsonl")
	if output, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	taken := s.take(true)
	return strings.Fields(string(taken.Text)), taken.Lost
}

func TestTheSpoolKeepsWhatAWriterOverwrites(t *testing.T) {
	for name, script := range map[string]string{
		"appending":       `echo a >>$out; echo b >>$out; echo c >>$out`,
		"overwriting":     `echo a >$out; echo b >$out; echo c >$out`,
		"an open file":    `exec 3>$out; echo a >&3; echo b >$out; echo c >&3`,
		"a removed file":  `echo a >$out; rm $out; echo b >>$out; echo c >>$out`,
		"a replaced file": `echo a >$out; echo b >>$out; echo c >$out.new; mv $out.new $out`,
	} {
		lines, lost := spoolScript(t, script)
		if slices.Sort(lines); !slices.Equal(lines, []string{"a", "b", "c"}) || lost != "" {
			t.Errorf("%s: got %q, and the loss %q", name, lines, lost)
		}
	}
}

// Writers that open the file at the same moment can share it. The spool must then keep their lines, or say that it may not have.
func TestTheSpoolNeverLosesALineSilently(t *testing.T) {
	for _, redirection := range []string{">", ">>"} {
		lines, lost := spoolScript(t, `for i in 1 2 3 4 5 6 7 8; do echo $i `+redirection+`$out & done; wait`)
		if isComplete := len(lines) == 8; !isComplete && lost == "" || redirection == ">>" && (!isComplete || lost != "") {
			t.Errorf("with %s: got %q, and the loss %q", redirection, lines, lost)
		}
	}
}
