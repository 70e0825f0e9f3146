// Package rootfs makes an unpacked container image the root directory of a native or simulated node.
//
// A user namespace without privileges has one user. That user owns every file, and has the names of all the image's accounts except root.
// Calls that change the user or an owner succeed without an effect. So an image starts as it does with "docker run --user".
//
// This package is compiled into cmd/capsize-node.
package rootfs

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// SystemDirs are the directories that the runtime provides. An unpacked image has them empty.
var SystemDirs = []string{"/dev", "/proc", "/sys"}

// UserID is the ID of the only user and group. Some servers refuse to run as root.
const UserID = 1000

// Layout describes the files of a node.
type Layout struct {
	Image      string            // the path of its project.ImageConfig, or of a link to that
	User       string            // the account whose name the only user gets, by name or ID
	Files      map[string]string // replace those of the image, by path
	Inline     []project.Mount   `json:",omitempty"` // files that are written like Files, with their own modes
	Mounts     []Mount
	Tmpfs      []string // directories that are emptied whenever the server starts
	Shown      []string // files and directories of the host, which appear read-only at the same paths
	WorkingDir string
	IsReadOnly bool
}

// Mount is a store with its place. The name "." stands for the whole disk.
type Mount struct {
	project.Mount
	Place project.Place
}

// Targets returns all paths at which something else than the image is mounted.
func (l Layout) Targets() []string {
	targets := slices.Concat(SystemDirs, l.Tmpfs, l.Shown)
	for _, m := range l.Mounts {
		targets = append(targets, m.Target)
	}
	return targets
}

// Site is where a node's image is mounted, and where the mounts below it come from.
type Site struct {
	Dir      string            // it gets a file system in memory, with the Root and the Layer
	Size     int64             // of that file system; 0 means the kernel's default
	Disks    map[string]string // the directory of each disk that the node's stores are on
	System   string            // has the SystemDirs of the node
	Temp     string            // has a directory for each Tmpfs
	HostRoot string            // precedes the paths of the host
}

// Root returns the root directory of the node's programs.
func (s Site) Root() string { return s.Dir + "/root" }

// Layer returns the directory with the files that the programs have changed outside their mounts.
func (s Site) Layer() string { return s.Dir + "/layer" }

// TmpfsDir returns the directory behind an element of Layout.Tmpfs.
func (s Site) TmpfsDir(index int) string { return s.Temp + "/.tmpfs-" + strconv.Itoa(index) }

// Resolve follows the links in a path as a process with that root directory would, and returns the result as that process would see it.
// The path need not exist.
func Resolve(root, name string) (string, error) {
	const maxLinks = 40

	resolved := "/"
	for links, rest := 0, name; rest != ""; {
		var element string
		element, rest, _ = strings.Cut(rest, "/")
		next := path.Join(resolved, element)
		target, err := os.Readlink(root + next)
		if err != nil {
			resolved = next
			continue
		}

		links++
		if links > maxLinks {
			return "", fmt.Errorf("too many links in %s", name)
		}
		if path.IsAbs(target) {
			resolved = "/"
		}
		rest = target + "/" + rest
	}
	return resolved, nil
}

// inRoot calls do with the name that a path has below a root directory. Even if a link changes meanwhile, do cannot leave that directory.
func inRoot(root, name string, do func(dir *os.Root, name string) error) error {
	resolved, err := Resolve(root, name)
	if err != nil {
		return err
	}
	dir, err := os.OpenRoot(root + "/")
	if err != nil {
		return err
	}
	return errors.Join(do(dir, "."+resolved), dir.Close())
}

// WriteFiles creates files below a root directory, with their parents.
func WriteFiles(root string, files map[string]string, mode fs.FileMode) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		err := inRoot(root, name, func(dir *os.Root, resolved string) error {
			return errors.Join(dir.MkdirAll(path.Dir(resolved), 0o755), dir.WriteFile(resolved, []byte(files[name]), mode))
		})
		if err != nil {
			return fmt.Errorf("write %s: %w", name, err)
		}
	}
	return nil
}

// maxRead is how much of a file ReadFile returns.
const maxRead = 1 << 20

// ReadFile returns a regular file below a root directory.
func ReadFile(root, name string) (content []byte, err error) {
	err = inRoot(root, name, func(dir *os.Root, resolved string) error {
		info, err := dir.Stat(resolved)
		if err != nil {
			return errors.Unwrap(err)
		}
		if !info.Mode().IsRegular() {
			return errors.New("it is not a regular file")
		}
		file, err := dir.Open(resolved)
		if err != nil {
			return err
		}
		content, err = io.ReadAll(io.LimitReader(file, maxRead))
		return errors.Join(err, file.Close())
	})
	return content, err
}

// LookPath returns the path of a program below a root directory, or its name if it is in no directory of searchPath.
func LookPath(root, name, searchPath string) string {
	if strings.Contains(name, "/") {
		return name
	}
	for dir := range strings.SplitSeq(searchPath, ":") {
		file := path.Join(dir, name)
		resolved, _ := Resolve(root, file) // a loop of links leads to the root directory, which is no program
		if info, err := os.Stat(root + resolved); err == nil && info.Mode().IsRegular() && info.Mode()&0o100 != 0 {
			return file
		}
	}
	return name
}
