package program

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/host/projectdir"
	"github.com/capsize-dev/capsize/internal/node/hub"
)

// Nodes cannot see home directories. An interpreted program needs more of them than the files that its command names: the other files of
// its project, its interpreter's installation, and its libraries. This file finds those, and leaves the rest hidden.

// language describes how the programs of a language find their code.
type language struct {
	interpreter *regexp.Regexp // matches the name of its executable
	extensions  []string
	variables   []string // lists of paths, which the nodes inherit
	companions  []string // files that its programs look for in their own directory
}

var python = &language{
	interpreter: regexp.MustCompile(`^python[\d.]*$`),
	extensions:  []string{".py"},
	variables:   []string{"PYTHONPATH"},
}

var languages = []*language{
	python,
	{
		interpreter: regexp.MustCompile(`^node(js)?$`),
		extensions:  []string{".js", ".mjs", ".cjs", ".ts"},
		variables:   []string{"NODE_PATH"},
		companions:  []string{"node_modules", "package.json"},
	},
	{
		interpreter: regexp.MustCompile(`^java$`),
		extensions:  []string{".jar", ".java", ".class"},
		variables:   []string{"CLASSPATH", "JAVA_HOME"},
	},
	{
		interpreter: regexp.MustCompile(`^ruby$`),
		extensions:  []string{".rb"},
		variables:   []string{"RUBYLIB", "GEM_HOME"},
	},
}

// languageRunBy returns nil unless a program is a known interpreter.
func languageRunBy(program string) *language {
	for _, l := range languages {
		if l.interpreter.MatchString(filepath.Base(program)) {
			return l
		}
	}
	return nil
}

// languageOf returns nil unless a file has the extension of a known language.
func languageOf(file string) *language {
	for _, l := range languages {
		if slices.Contains(l.extensions, filepath.Ext(file)) {
			return l
		}
	}
	return nil
}

// shareInterpreter adds the installation of an interpreter, and the libraries that the user's environment gives it.
func (n *named) shareInterpreter(program string, l *language) {
	for _, step := range linkChain(program) { // a virtual environment links to the installation that it was created from
		n.shareInstallation(step)
	}

	for _, name := range l.variables {
		var paths []string
		for _, path := range filepath.SplitList(os.Getenv(name)) {
			path, _ = filepath.Abs(path) // a node has another current directory
			paths = append(paths, path)
			n.shareImplied(withoutWildcard(path))
		}
		if len(paths) > 0 {
			n.env[name] = strings.Join(paths, ":")
		}
	}
	if l == python {
		n.shareUserPackages()
	}
}

// shareUserPackages adds what "pip install --user" has installed. Python would look for it in the node's home directory.
func (n *named) shareUserPackages() {
	const variable = "PYTHONUSERBASE"
	base := os.Getenv(variable)
	if base == "" {
		home, _ := os.UserHomeDir() // without one, nothing matches
		base = filepath.Join(home, ".local")
	}
	packages, _ := filepath.Glob(filepath.Join(base, "lib", "python*", "site-packages"))
	for _, dir := range packages {
		n.shareImplied(dir)
		n.env[variable] = base
	}
}

// shareInstallation adds PREFIX for a program in PREFIX/bin that has libraries in PREFIX/lib.
func (n *named) shareInstallation(program string) {
	n.shareImplied(program)
	prefix := filepath.Dir(filepath.Dir(program))
	libraries := filepath.Join(prefix, "lib")
	switch {
	case filepath.Base(filepath.Dir(program)) != "bin" || !exists(libraries):
	case filepath.Base(prefix) == ".local" || projectdir.HoldsHome(prefix): // these also hold the user's data
		n.shareImplied(libraries)
	case isInVirtualEnvironment(program): // its packages may be editable, and refer to the project
		n.shareImplied(prefix)
		n.shareImplied(projectOf(prefix))
	default:
		n.shareImplied(prefix)
	}
}

// shareProject adds the project of a file of code. If the file lies directly in the home directory, or in one such as ~/.config, it adds
// only the code beside it.
func (n *named) shareProject(file string) {
	dir := filepath.Dir(file)
	isSettings := strings.HasPrefix(filepath.Base(dir), ".") && projectdir.HoldsHome(filepath.Dir(dir))
	if !isTooBroad(dir) && !isSettings {
		n.shareImplied(projectOf(dir))
		return
	}

	l := languageOf(file)
	entries, _ := os.ReadDir(dir) // the server reports what it cannot read
	for _, entry := range entries {
		name := entry.Name()
		if l != nil && !strings.HasPrefix(name, ".") && (languageOf(name) == l || slices.Contains(l.companions, name)) {
			n.shareImplied(filepath.Join(dir, name))
		}
	}
}

// projectOf prefers the project in which the user runs capsize, because its top directory may have no manifest.
func projectOf(dir string) string {
	own := projectdir.Of(dir)
	if here, err := os.Getwd(); err == nil && !isTooBroad(here) && projectdir.Contains(here, own) {
		return here
	}
	if isTooBroad(own) {
		return dir
	}
	return own
}

// shareImplied adds a path that the user has not named, if the nodes would not see it otherwise.
func (n *named) shareImplied(path string) {
	if isHidden(path) && !isTooBroad(path) && exists(path) && !slices.Contains(n.files, path) {
		n.files = append(n.files, path)
	}
}

func isHidden(path string) bool {
	return slices.ContainsFunc(hub.Hidden, func(dir string) bool { return projectdir.Contains(dir, path) })
}

// isTooBroad reports whether a directory holds much more than a project.
func isTooBroad(dir string) bool {
	return projectdir.HoldsHome(dir) || filepath.Dir(dir) == "/home" || belongsToNode(dir)
}

// maxScriptSize is how much of a shell script is searched for interpreters.
const maxScriptSize = 64 << 10

// interpretersOf returns the programs in a script's #! line. For a shell script, it adds the known interpreters that the script mentions.
func interpretersOf(script string) (programs []string) {
	words := shebangWords(firstLine(script))
	isShell := func(word string) bool { return strings.HasSuffix(word, "sh") }
	if filepath.Ext(script) == ".sh" || slices.ContainsFunc(words, isShell) {
		for _, word := range splitWords(beginningOf(script, maxScriptSize)) {
			if languageRunBy(word) != nil {
				words = append(words, word, filepath.Base(word)) // its directory may be a variable
			}
		}
	}

	for _, word := range words {
		if program, err := exec.LookPath(word); err == nil && filepath.IsAbs(program) {
			programs = append(programs, program)
		}
	}
	return programs
}

// beginningOf returns "" for a file that cannot be read: an executable need not be readable.
func beginningOf(path string, size int64) string {
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }()
	text, _ := io.ReadAll(io.LimitReader(file, size))
	return string(text)
}

func isCode(file string) bool {
	return languageOf(file) != nil || filepath.Ext(file) == ".sh" || len(shebangWords(firstLine(file))) > 0
}

func isInVirtualEnvironment(program string) bool {
	return exists(filepath.Join(program, "..", "..", "pyvenv.cfg"))
}

// linkChain returns a path, and each path through which its links lead.
func linkChain(path string) (chain []string) {
	for !slices.Contains(chain, path) {
		chain = append(chain, path)
		target, err := os.Readlink(path)
		if err != nil {
			break
		}
		if !filepath.IsAbs(target) {
			target = filepath.Join(filepath.Dir(path), target)
		}
		path = target
	}
	return chain
}

// withoutWildcard returns the directory of an entry of Java's class path such as lib/*.
func withoutWildcard(path string) string { return strings.TrimSuffix(path, "/*") }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
