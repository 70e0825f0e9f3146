package gorun

import (
	"cmp"
	"go/build"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// IsIgnored reports whether a directory with this name has none of a project's own packages.
func IsIgnored(name string) bool {
	return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_") || slices.Contains([]string{"vendor", "testdata", "node_modules"}, name)
}

// ModuleRoot returns the directory of the go.mod that an absolute directory belongs to, or the directory itself if there is none.
func ModuleRoot(dir string) string {
	for root := dir; ; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			return root
		}
		if root == filepath.Dir(root) {
			return dir
		}
	}
}

// What the path of a main package says about it.
var (
	serverName = regexp.MustCompile(`(?i)serve|node|daemon|d$`)
	toolName   = regexp.MustCompile(`(?i)client|cli$|ctl|bench|test|example|demo|tool|script|gen|load`)
)

// FindServers returns a "go run" command for each main package below the current directory. The likeliest server comes first.
func FindServers() (commands [][]string) {
	var dirs []string
	_ = filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil
		}
		if path != "." && IsIgnored(entry.Name()) {
			return fs.SkipDir
		}
		if pkg, _ := build.ImportDir(path, 0); pkg.IsCommand() && len(pkg.GoFiles)+len(pkg.CgoFiles) > 0 { // the build reports any error
			dirs = append(dirs, path)
		}
		return nil
	})

	slices.SortStableFunc(dirs, func(a, b string) int { return cmp.Or(rankOf(a)-rankOf(b), len(a)-len(b)) })
	for _, dir := range dirs {
		commands = append(commands, commandFor(dir))
	}
	return commands
}

func rankOf(dir string) int {
	switch {
	case toolName.MatchString(dir):
		return 2
	case serverName.MatchString(filepath.Base(dir)):
		return 0
	}
	return 1
}

// commandFor returns the command that runs a package below the current directory, which may belong to a module of its own.
func commandFor(dir string) []string {
	here, _ := os.Getwd()
	module, err := filepath.Rel(here, ModuleRoot(filepath.Join(here, dir)))
	if err != nil || module == "." || !filepath.IsLocal(module) {
		return []string{"go", "run", packagePath(dir)}
	}
	inModule, _ := filepath.Rel(module, dir)
	return []string{"go", "-C", filepath.ToSlash(module), "run", packagePath(inModule)}
}

func packagePath(dir string) string {
	if dir == "." {
		return dir
	}
	return "./" + filepath.ToSlash(dir)
}
