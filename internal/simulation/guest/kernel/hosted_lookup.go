//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"path"
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// Lookups, unless it is nil, collects the absolute paths at which programs have looked for a file that may be the
// host's, whether or not they found one. It has each path as it was given, and with its links resolved.
var Lookups map[string]bool

// NoteLookup adds an absolute path to [Lookups].
func NoteLookup(absolute string) { lookedUp(place{atCurrentDir, absolute}) }

// lookedUp adds a place to [Lookups], and returns it.
func lookedUp(p place) place {
	if Lookups == nil || p.path == "" {
		return p
	}

	// The longest part of the path that exists shows in which file system the rest would be.
	for existing, rest := p.path, ""; ; {
		real, errno := linuxWithPointers(syscall.SYS_OPENAT, p.dir, uintptr(cString(existing)), abi.OpenPath)
		if errno == 0 {
			p.record(real, rest)
			_, _ = linux(syscall.SYS_CLOSE, real)
			return p
		}
		dir, name := splitPath(existing)
		if dir == existing { // the descriptor is invalid
			return p
		}
		existing, rest = dir, path.Join(name, rest)
	}
}

// record adds a place to [Lookups]. It is the path rest below the open file real.
func (p place) record(real uintptr, rest string) {
	// An image's own disk can have copies of the host's files.
	if status, _ := statAt(real, "", atEmptyPath); host.Image == nil && !isInstalled(&status) {
		return
	}
	Lookups[path.Join(pathOf(real), rest)] = true

	switch {
	case path.IsAbs(p.path):
		Lookups[p.path] = true
	case p.dir == atCurrentDir:
		dir, _ := syscall.Getwd()
		Lookups[dir+"/"+p.path] = true
	default:
		Lookups[pathOf(p.dir)+"/"+p.path] = true
	}
}
