package program

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// shebangLimit is how much of a script's first line Linux reads.
const shebangLimit = 256

func firstLine(path string) string {
	line, _, _ := strings.Cut(beginningOf(path, shebangLimit), "\n")
	return line
}

// shebangWords returns the interpreter of a script's #! line, followed by its arguments. It returns nil for any other line.
func shebangWords(line string) []string {
	command, isScript := strings.CutPrefix(line, "#!")
	if !isScript {
		return nil
	}
	return strings.Fields(command)
}

// checkScript returns an error if a program is a script that cannot be started. The kernel would only say "no such file
// or directory", and mean the interpreter. name is the program as the user wrote it.
func checkScript(name, path string) error {
	line := firstLine(path)
	words := shebangWords(line)
	isScript := len(words) > 0
	switch {
	case strings.HasPrefix(line, "\ufeff#!"):
		return advice.Refuse("the script %s begins with a byte order mark, so its #! line is not recognized", name).
			Try("save the script as UTF-8 without a byte order mark")
	case strings.HasSuffix(line, "\r") && (isScript || filepath.Ext(path) == ".sh"):
		return remedy.Verbatim(advice.Refuse("the script %s has Windows line endings (CRLF)", name).
			Try(`sed -i 's/\r$//' ` + plans.Command{name}.String()))
	case !isScript:
		return nil
	}
	if _, err := os.Stat(words[0]); err != nil {
		return missingInterpreter(name, words[0])
	}
	return nil
}

func missingInterpreter(script, interpreter string) error {
	return advice.Refuse("the script %s needs the interpreter %s, which is not installed", script, interpreter).
		Try("install the interpreter, or correct the script's #! line")
}

// programName matches an argument of env that it looks up in PATH, but not a flag, a variable or a path.
var programName = regexp.MustCompile(`^\w[\w.-]*$`)

// The exit codes of a shell, and of env.
const (
	exitSyntaxError   = 2
	exitNotExecutable = 126
	exitNotFound      = 127
)

// blameScript returns what is wrong with a script among the files that the commands name, if that explains why a server
// exited while it was starting. Otherwise it returns nil: Python, for one, runs such a script without complaint.
func blameScript(failure error, paths []string) error {
	var exit interface{ ExitCode() int }
	if !errors.As(failure, &exit) {
		return nil
	}
	for _, path := range paths {
		code := exit.ExitCode()
		if code != exitNotFound && code != exitNotExecutable && (code != exitSyntaxError || filepath.Ext(path) != ".sh") {
			continue
		}
		if err := checkScript(path, path); err != nil {
			return err
		}
		words := slices.DeleteFunc(shebangWords(firstLine(path)), func(word string) bool { return word == "-S" })
		if len(words) > 1 && strings.HasSuffix(words[0], "/env") && programName.MatchString(words[1]) {
			if _, err := exec.LookPath(words[1]); err != nil {
				return missingInterpreter(path, words[1])
			}
		}
	}
	return nil
}
