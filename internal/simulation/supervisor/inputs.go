//go:build linux && amd64

package supervisor

import (
	"crypto/rand"
	"path"
	"strings"

	"golang.org/x/sys/unix"
)

// hostFiles are the paths on the host that the result of an initializer depends on. They need not exist.
type hostFiles []string

// fixedInputs returns those that no lookup reveals.
func (p Preparation) fixedInputs() hostFiles {
	if p.Image == nil {
		return hostFiles{"/"} // a node's own root has an entry for each of the host's
	}
	var sources hostFiles // whether they are empty, and files or directories, decides how they are mounted
	for _, m := range p.Image.Mounts {
		sources = append(sources, p.onHost(m.Target)...)
	}
	return sources
}

// onHost returns the files of the host that a node's path may show. An image's own files never change.
func (p Preparation) onHost(name string) (files hostFiles) {
	if p.Image == nil {
		return hostFiles{name}
	}
	add := func(target, source string) {
		if rest, isBelow := strings.CutPrefix(path.Clean(name)+"/", target+"/"); isBelow && source != "" {
			files = append(files, path.Join(source, rest))
		}
	}
	for _, m := range p.Image.Mounts {
		add(path.Clean(m.Target), m.Store.Source)
	}
	for _, shown := range p.Image.Shown {
		add(path.Clean(shown), shown)
	}
	return files
}

// keyWith returns the key of a request together with the present versions of its inputs.
func (p Preparation) keyWith(request cacheKey, inputs hostFiles) cacheKey {
	// The coordinator wrote this file before any node had a copy of the host's files.
	var began unix.Stat_t
	must(unix.Stat(p.Node.Root+"/etc/hostname", &began), "examine the node's files")

	versions := []any{request}
	for _, name := range inputs {
		for _, flags := range []int{0, unix.AT_SYMLINK_NOFOLLOW} {
			var status unix.Stat_t
			err := unix.Fstatat(unix.AT_FDCWD, name, &status, flags)
			if status.Ctim.Nano() >= began.Ctim.Nano() { // the initializer may see an earlier version, so never match
				return keyOf(rand.Text())
			}
			versions = append(versions, name, err, versionOf(&status))
		}
	}
	return keyOf(versions)
}

// fileVersion identifies the content of a real file. No program can set the time of a change, as it can that of a
// modification. For a directory, it covers the names of the entries.
type fileVersion struct {
	Inode   uint64
	Size    int64
	Changed unix.Timespec
}

func versionOf(status *unix.Stat_t) fileVersion {
	return fileVersion{status.Ino, status.Size, status.Ctim}
}
