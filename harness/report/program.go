package report

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/shell"
)

// Program returns how the user runs this program. A program with parts of its own is not called capsize, and `go run` leaves
// nothing installed.
func Program() string {
	name := strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe")
	executable, err := os.Executable()
	build, known := buildInfo()
	switch {
	case strings.HasSuffix(name, ".test"), strings.HasSuffix(executable, ".test") && name == "capsize": // it has no commands
		return "capsize"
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

// advised matches a command in a text, unless it has a path. Texts name the program capsize, so that they can be stored and
// compared.
var advised = regexp.MustCompile(`(^|[^/\w-])capsize (--help|(run|demo|compare|nightly|merge|repro|shrink|why|debug|check|explain|power|export|` +
	`init|contract|ls|show|list|doctor|clean|version|completion)\b)`)

// Advice returns a text in which the commands are as this user types them.
func Advice(text string) string { return advice(Program(), text) }

func advice(program, text string) string {
	if program == "capsize" {
		return text
	}
	return advised.ReplaceAllString(text, "${1}"+strings.ReplaceAll(program, "$", "$$")+" $2")
}

// Quoted quotes a word of a command for a shell if necessary. The result is one line of printable text.
func Quoted(word string) string { return shell.Quote(word) }

// command returns a recorded command as this user types it.
func command(text string) string { return clean(Advice(text), longestCommand) }

// longestCommand is how many characters of a recorded command a report shows.
const longestCommand = 4000

// BisectCommand returns the command that builds this program from each commit, and asks its repro, with some arguments.
func BisectCommand(arguments string) string {
	main := "./cmd/capsize"
	if build, known := debug.ReadBuildInfo(); known && build.Main.Path != "" && !strings.HasSuffix(build.Path, ".test") {
		main = "." + strings.TrimPrefix(build.Path, build.Main.Path)
	}
	return "git bisect run " + shell.Script("go build -o capsize.bisect "+main+" || exit 125; ./capsize.bisect repro", arguments, "--bisect")
}
