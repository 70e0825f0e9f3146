// Package gorun parses command lines of the form "go run [build flags] PACKAGE [arguments]".
package gorun

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Command is a parsed "go run" command line.
type Command struct {
	Go      string   // the go command as it was written
	Dir     string   // the value of -C; "" means the current directory
	Flags   []string // the build flags, each as one word: -race, -tags=a,b
	Package []string // a directory, an import path, PATH@VERSION, or several .go files
	Args    []string // the program's arguments
}

// valueFlags are the flags of "go run" whose value may be the next word.
var valueFlags = []string{
	"-C", "-asmflags", "-buildmode", "-compiler", "-covermode", "-coverpkg", "-exec", "-gccgoflags", "-gcflags", "-installsuffix",
	"-ldflags", "-mod", "-modfile", "-overlay", "-p", "-pgo", "-pkgdir", "-tags", "-toolexec",
}

// goCommand matches the name of the go command, and of the wrappers that golang.org/dl installs.
var goCommand = regexp.MustCompile(`^go(1\.[\w.]+|tip)?(\.exe)?$`)

// Parse returns nil and no error if the words are some other command.
func Parse(words []string) (*Command, error) {
	if len(words) == 0 || !goCommand.MatchString(filepath.Base(words[0])) {
		return nil, nil
	}
	c := &Command{Go: words[0]}
	rest, err := c.takeFlags(words[1:])
	if err != nil || len(rest) == 0 || rest[0] != "run" {
		return nil, err
	}
	if rest, err = c.takeFlags(rest[1:]); err != nil {
		return nil, err
	}
	if len(rest) == 0 {
		return nil, errors.New(`"go run" needs a package`)
	}

	files := 0
	for files < len(rest) && strings.HasSuffix(rest[files], ".go") {
		files++
	}
	c.Package = rest[:max(files, 1)]
	c.Args = rest[len(c.Package):]
	return c, nil
}

// takeFlags adds the leading flags to the command, and returns the remaining words.
func (c *Command) takeFlags(words []string) ([]string, error) {
	for len(words) > 0 && strings.HasPrefix(words[0], "-") {
		if words[0] == "--" {
			return words[1:], nil
		}
		flag := "-" + strings.TrimLeft(words[0], "-")
		words = words[1:]
		if slices.Contains(valueFlags, flag) {
			if len(words) == 0 {
				return nil, fmt.Errorf(`the flag %s of "go run" needs a value`, flag)
			}
			flag += "=" + words[0]
			words = words[1:]
		}

		if dir, isDir := strings.CutPrefix(flag, "-C="); isDir {
			c.Dir = dir
		} else {
			c.Flags = append(c.Flags, flag)
		}
	}
	return words, nil
}

// HasFiles reports whether the package is a list of .go files.
func (c Command) HasFiles() bool { return strings.HasSuffix(c.Package[0], ".go") }

// Versioned splits a package of the form PATH@VERSION. The version is "" for any other package.
func (c Command) Versioned() (importPath, version string) {
	name := c.Package[0]
	if c.HasFiles() || strings.HasPrefix(name, ".") || filepath.IsAbs(name) {
		return name, ""
	}
	importPath, version, _ = strings.Cut(name, "@")
	return importPath, version
}

var (
	majorVersion = regexp.MustCompile(`/v\d+$`)
	plainName    = regexp.MustCompile(`^[A-Za-z][\w-]{0,39}`)
)

// Name returns a short name for the program, or "" if the command line has none, as in "go run .".
func (c Command) Name() string {
	name, _ := c.Versioned()
	name = path.Join(filepath.ToSlash(c.Dir), filepath.ToSlash(name))
	if path.Base(name) == "main.go" {
		name = path.Dir(name)
	}
	return plainName.FindString(path.Base(majorVersion.ReplaceAllString(name, "")))
}
