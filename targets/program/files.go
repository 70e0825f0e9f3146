package program

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/native/hub"
)

// usualPath is where the shell of a node looks for programs, after the folders of those that the commands name.
const usualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// named is what commands name of this machine.
type named struct {
	files    []string // and folders, by their absolute paths
	path     string   // the PATH with which a shell finds the same programs as the user
	relative string   // a file where the user is, which a node does not find by this name; "" if there is none
}

// namedBy looks for names in the arguments of commands. An argument may be a script, or a flag with its value.
func namedBy(arguments []string) named {
	var found named
	var folders, managed []string
	addProgram := func(program string) {
		if behind := behindShim(program); behind != program {
			managed = append(managed, filepath.Dir(behind))
			found.share(behind)
			return
		}
		folders = append(folders, filepath.Dir(program))
		found.share(program)
	}

	for _, argument := range arguments {
		for _, word := range wordsOf(argument) {
			info, missing := os.Stat(word)
			program, notInstalled := exec.LookPath(word)
			switch {
			case missing == nil && filepath.IsAbs(word):
				if (info.IsDir() || info.Mode().IsRegular()) && !strings.HasPrefix(word, hub.Data+"/") {
					found.share(word)
				}
				if shim := shimOfScript(word, info); shim != "" {
					addProgram(shim)
				}
			case notInstalled == nil && filepath.IsAbs(program):
				addProgram(program)
			case missing == nil && info.Mode().IsRegular():
				found.relative = cmp.Or(found.relative, word)
			}
		}
	}

	var used []string
	for _, folder := range filepath.SplitList(os.Getenv("PATH")) {
		if shimPath.MatchString(filepath.Join(folder, "program")) {
			used = append(used, slices.Compact(slices.Sorted(slices.Values(managed)))...)
		} else if slices.Contains(folders, filepath.Clean(folder)) {
			used = append(used, folder)
		}
	}
	found.path = strings.Join(append(used, usualPath), ":")
	return found
}

// share adds a file, and the installation that it cannot run without.
func (n *named) share(path string) {
	n.files = append(n.files, path)
	if installation := installationOf(path); installation != "" {
		n.files = append(n.files, installation)
	}
}

// wordsOf returns the parts of an argument that could be names of files.
func wordsOf(argument string) []string {
	_, value, _ := strings.Cut(argument, "=")
	words := strings.FieldsFunc(argument, func(r rune) bool { return strings.ContainsRune(" \t\n=,:;'\"()<>|&", r) })
	return slices.Concat([]string{argument, value}, strings.Split(argument, `"`), strings.Split(argument, "'"), words)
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
