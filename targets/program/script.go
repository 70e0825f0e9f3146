package program

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
)

// shebangLimit is how much of a script's first line Linux reads.
const shebangLimit = 256

// checkScript returns an error if a program is a script that cannot be started. The kernel would only say "no such file
// or directory", and mean the interpreter. name is the program as the user wrote it.
func checkScript(name, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return nil // a binary need not be readable
	}
	defer func() { _ = file.Close() }()
	start, _ := io.ReadAll(io.LimitReader(file, shebangLimit))

	line, _, _ := bytes.Cut(start, []byte("\n"))
	switch {
	case bytes.HasPrefix(line, []byte("\ufeff#!")):
		return advice.Refuse("the script %s begins with a byte order mark, which hides its #! line", name).
			Try("save it as UTF-8 without a byte order mark")
	case !bytes.HasPrefix(line, []byte("#!")):
		return nil
	case bytes.HasSuffix(line, []byte("\r")):
		return advice.Refuse("the script %s has Windows line endings (CRLF)", name).
			Try(`sed -i 's/\r$//' ` + plans.Command{name}.String())
	}

	if interpreter := missingInterpreter(string(line[2:])); interpreter != "" {
		return advice.Refuse("the script %s needs the interpreter %s, which is not installed", name, interpreter).
			Try("install it, or correct the first line of the script")
	}
	return nil
}

// missingInterpreter returns the program that a #! line names, if this machine lacks it, or "".
func missingInterpreter(line string) string {
	words := strings.Fields(line)
	if len(words) == 0 {
		return ""
	}
	if _, err := os.Stat(words[0]); err != nil {
		return words[0]
	}
	if filepath.Base(words[0]) != "env" || len(words) != 2 || strings.ContainsAny(words[1], "=/") || words[1][0] == '-' {
		return ""
	}

	// The PATH of a node ends with the usual directories, which the user's need not have.
	for _, dir := range filepath.SplitList(os.Getenv("PATH") + ":" + usualPath) {
		if _, err := exec.LookPath(filepath.Join(cmp.Or(dir, "."), words[1])); err == nil {
			return ""
		}
	}
	return words[1]
}

// brokenScript returns the error of the first of some files that is a script which cannot be started, if there is one.
func brokenScript(paths []string) (refusal advice.Error, found bool) {
	for _, path := range paths {
		if errors.As(checkScript(path, path), &refusal) {
			return refusal, true
		}
	}
	return refusal, false
}
