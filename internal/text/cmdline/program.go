package cmdline

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/text/shell"
)

// Program returns how the user runs this program. A program with parts of its own is not called capsize, and `go run` leaves
// nothing installed.
func Program() string {
	name := strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe")
	executable, err := os.Executable()
	build, known := buildInfo()
	switch {
	case IsInDocker():
		return os.Getenv(HostProgramVariable)
	case strings.HasSuffix(name, ".test"), strings.HasSuffix(executable, ".test") && name == "capsize": // it has no commands
		return StoredProgram
	case err == nil && known && strings.Contains(executable, "go-build") && build.Path != "command-line-arguments":
		return goRun(build)
	case strings.Contains(os.Args[0], "/") && !filepath.IsAbs(os.Args[0]): // such as ./capsize, which is not in PATH
		return shell.Path(os.Args[0])
	}
	return name
}

// buildInfo is cached because a report asks for it in every sentence.
var buildInfo = sync.OnceValues(debug.ReadBuildInfo)

// goRun returns the command that runs a program without installing it.
func goRun(build *debug.BuildInfo) string {
	if build.Main.Sum != "" { // it comes from the module cache
		return "go run " + build.Path + "@" + build.Main.Version
	}
	if _, err := os.Stat("go.mod"); err != nil {
		return "go run " + build.Path
	}
	return "go run ." + strings.TrimPrefix(build.Path, build.Main.Path)
}

// Subcommands lists the subcommands that the help may name.
var Subcommands = []string{
	"check", "clean", "compare", "completion", "contract", "debug", "demo", "doctor", "explain", "export", "files", "init", "list", "ls", "merge",
	"nightly", "power", "repro", "run", "serve", "show", "shrink", "trust", "version", "why",
}

// advised matches the beginning of a command in a text, unless its program has a path.
var advised = regexp.MustCompile(`(^|[^/\w-])` + StoredProgram + ` (--help|help\b|(` + strings.Join(Subcommands, "|") + `)\b)`)

// NameProgram puts the user's program into the commands that the help mentions, such as "see capsize list faults".
// It is only for constant text, because input could look like such a mention. Errors and advice contain a [Command] instead.
func NameProgram(text, program string) string {
	if program == StoredProgram {
		return text
	}
	return advised.ReplaceAllString(text, "${1}"+strings.ReplaceAll(program, "$", "$$")+" $2")
}

// MainPackage returns the directory of this program's main package, relative to the root of its module.
func MainPackage() string {
	if build, known := buildInfo(); known && build.Main.Path != "" && !strings.HasSuffix(build.Path, ".test") {
		return "." + strings.TrimPrefix(build.Path, build.Main.Path)
	}
	return "./cmd/capsize"
}
