package cli

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// checkQuotes refuses the two common mistakes with quotes on a command line that ends with a server's command. args are the
// arguments before "--".
func checkQuotes(p plans.Plan, args []string) error {
	if len(p.Run) == 0 {
		return nil
	}
	for _, arg := range args {
		if !plans.IsFile(arg) && (strings.HasPrefix(arg, "/") || strings.Contains(arg, "{")) {
			return advice.Refuse(`unexpected argument %q before "--"`, arg).
				Try("put quotes around a flag's value that has spaces, as in --call 'read=GET /{key}'")
		}
	}

	first, _, hasSpace := strings.Cut(p.Run[0], " ")
	if len(p.Run) > 1 || !hasSpace || p.Image != "" || !isExecutable(first) || isExecutable(p.Run[0]) {
		return nil
	}
	command, err := plans.ParseCommand(p.Run[0])
	if err != nil {
		return nil // there is no such program, and the target says so
	}
	return remedy.Verbatim(advice.Refuse("the server's command is in quotes, so all of it was taken for the name of a program").
		Try("end the command line with -- " + command.String()))
}

func isExecutable(name string) bool {
	_, err := exec.LookPath(strings.ReplaceAll(name, "{here}", "."))
	return err == nil
}

// distinctiveFlags are the flags of capsize that a server is unlikely to have too.
var distinctiveFlags = []string{"--speaks", "--call", "--nemesis", "--workload", "--time-limit", "--fault-duration", "--runs", "--promises"}

// misplacedFlag returns a note if a flag of capsize follows "--", where it is an argument of the server. Otherwise it returns "".
func misplacedFlag(command plans.Command) string {
	for _, word := range command {
		if name, _, _ := strings.Cut(word, "="); slices.Contains(distinctiveFlags, name) {
			return fmt.Sprintf(`%s follows "--", so it is passed to your server; if it is meant for capsize, move it before "--"`, name)
		}
	}
	return ""
}
