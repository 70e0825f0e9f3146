package program

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/projectdir"
	"github.com/capsize-dev/capsize/internal/node/hub"
)

// usualPath is where the shell of a node looks for programs, after the folders of those that the commands name.
// A container engine uses the same directories if the image sets no PATH.
const usualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// named is what commands name of this machine.
type named struct {
	files    []string          // and directories, by their absolute paths
	path     string            // the PATH with which a shell finds the same programs as the user
	env      map[string]string // the variables with which interpreters find the same libraries
	relative string            // a file where the user is, which a node does not find by this name; "" if there is none

	examined map[string]bool     // the files whose needs have been added
	binDirs  map[string][]string // by a directory of the user's PATH: where the programs that were found in it really are
}

// namedBy looks for names in the arguments of commands. An argument may be a script, or a flag with its value.
func namedBy(arguments []string) named {
	found := named{env: map[string]string{}, examined: map[string]bool{}, binDirs: map[string][]string{}}
	for _, argument := range arguments {
		for _, word := range wordsOf(argument) {
			found.addWord(withoutWildcard(word))
		}
	}

	var used []string
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		used = append(used, found.binDirs[filepath.Clean(dir)]...)
	}
	found.path = strings.Join(append(used, usualPath), ":")
	return found
}

func (n *named) addWord(word string) {
	info, missing := os.Stat(word)
	program, notInstalled := exec.LookPath(word)
	switch {
	case missing == nil && strings.HasPrefix(word, hub.Data+"/"):
	case missing == nil && filepath.IsAbs(word) && info.IsDir():
		n.files = append(n.files, word)
	case missing == nil && filepath.IsAbs(word) && info.Mode().IsRegular():
		n.shareFile(word)
	case notInstalled == nil && filepath.IsAbs(program):
		n.shareProgram(program)
	case missing == nil && info.Mode().IsRegular():
		n.relative = cmp.Or(n.relative, word)
	}
}

// shareProgram adds a program, and lets the nodes find it by its name if the user can.
func (n *named) shareProgram(program string) {
	real := behindShim(program)
	if dir := filepath.Dir(program); !slices.Contains(n.binDirs[dir], filepath.Dir(real)) {
		n.binDirs[dir] = append(n.binDirs[dir], filepath.Dir(real))
	}
	n.shareFile(real)
}

// shareFile adds a file, and what it cannot run without.
func (n *named) shareFile(path string) {
	if n.examined[path] {
		return
	}
	n.examined[path] = true
	n.files = append(n.files, path)

	switch l := languageRunBy(path); {
	case l != nil:
		n.shareInterpreter(path, l)
	case isCode(path):
		n.shareProject(path)
		n.shareProject(projectdir.Resolve(path))
		n.shareInstallation(path)
		for _, interpreter := range interpretersOf(path) {
			n.shareProgram(interpreter)
		}
	default:
		n.shareInstallation(projectdir.Resolve(path))
	}
}

// wordsOf returns the parts of an argument that could be names of files.
func wordsOf(argument string) []string {
	_, value, _ := strings.Cut(argument, "=")
	return slices.Concat([]string{argument, value}, strings.Split(argument, `"`), strings.Split(argument, "'"), splitWords(argument))
}

func splitWords(script string) []string {
	return strings.FieldsFunc(script, func(r rune) bool { return strings.ContainsRune(" \t\n=,:;'\"()<>|&", r) })
}

// filesNamedBy is namedBy for nodes that run no programs of this machine. It looks only at absolute paths, so that a simulation
// depends neither on PATH nor on the files in the current directory.
func filesNamedBy(arguments []string) named {
	found := named{path: usualPath}
	for _, argument := range arguments {
		for _, word := range wordsOf(argument) {
			path := filepath.Clean(word)
			if !filepath.IsAbs(path) || strings.HasPrefix(word, "//") || belongsToNode(path) || slices.Contains(found.files, path) {
				continue // "//" is the rest of a URL
			}
			if info, err := os.Stat(path); err == nil && (info.IsDir() || info.Mode().IsRegular()) {
				found.files = append(found.files, path)
			}
		}
	}
	return found
}

// belongsToNode reports whether a path means something of the node, even if this machine has it too.
func belongsToNode(path string) bool {
	within := func(dir string) bool { return strings.HasPrefix(path+"/", dir+"/") }
	return path == "/" || slices.Contains(hub.Hidden, path) || slices.ContainsFunc([]string{hub.Data, "/dev", "/proc", "/sys"}, within)
}

// find returns the absolute path of a program as the user's shell would find it.
func find(program string) (string, error) {
	path, err := exec.LookPath(program)
	if err == nil {
		if err := checkScript(program, path); err != nil {
			return "", err
		}
		return filepath.Abs(behindShim(path))
	}
	refusal := advice.Refuse("cannot find an executable named %s", program)
	switch info, missing := os.Stat(program); {
	case missing != nil || info.IsDir():
		return "", refusal.Try("install the program, add its directory to PATH, or give its full path")
	case info.Mode()&0o111 == 0:
		return "", refusal.Try("run chmod +x " + program + ", or put its interpreter at the start of the command")
	}
	return "", refusal.Try("./" + program)
}
