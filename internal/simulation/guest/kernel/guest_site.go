//go:build capsize_guest

package kernel

import (
	"runtime"
)

// mainModule is set by the linker. It is the only module whose path may lack a dot, like the paths of the standard library.
var mainModule string

var (
	callersByStack map[uint64]callers

	// untilYield is the number of scheduling points until the next random yield.
	untilYield int64
	// granted is the value that countdown was last set to.
	granted int64
)

// The number of frames in which the server's lines are sought. They start with the hooked function, or for I/O with the kernel.
const (
	lockDepth = 3
	ioDepth   = 20
)

func bootSites() {
	sitesByName = map[string]*site{}
	callersByStack = map[uint64]callers{}
	untilYield = shared.YieldInterval
	grant()
}

// grant lets the runtime pass as many scheduling points as it can without calling Visit.
func grant() {
	granted = untilYield
	if selecting {
		granted = 1
	}
	countdown = granted
}

// watchSites is called when the selections may have changed.
func watchSites() {
	if selecting && granted > 1 {
		grant()
	}
}

// Visit is called at a scheduling point when the countdown has run out. It may let the goroutine stall or yield.
//
//go:noinline
func Visit() {
	const ownFrames = 2 // Visit and the runtime's simPoint

	pin()
	untilYield -= granted
	yield := untilYield <= 0
	if yield {
		untilYield = 1 + int64(random()%uint64(2*shared.YieldInterval))
	}
	grant()

	if selecting {
		reach(callersOf(ownFrames, lockDepth), false)
	}
	yield = yield || now >= stepDeadline
	unpin()

	if yield {
		runtime.Gosched()
	}
}

// isServer reports whether the process belongs to the system under test.
func isServer() bool { return !shared.IsClient }

// ioPoint is the scheduling point before an operation on a file or socket. Other goroutines may run before it returns.
func ioPoint() {
	if !selecting {
		return
	}

	unpin()
	allowed := canYield()
	pin()
	if allowed {
		reach(callersOf(0, ioDepth), true)
	}
}

// callersOf returns the sites among depth frames of the stack, after skipping some of the caller's.
//
//go:noinline
func callersOf(skip, depth int) callers {
	key := stackKey(skip+1, depth)
	found, known := callersByStack[key]
	if known {
		return found
	}

	var pcs [ioDepth]uintptr
	count := runtime.Callers(skip+2, pcs[:depth])
	frames := runtime.CallersFrames(pcs[:count])
	for n, more := 0, count > 0; more && n < len(found); {
		var frame runtime.Frame
		frame, more = frames.Next()
		if isServerFile(frame.File) {
			found[n] = siteAt(frame.File, frame.Line)
			n++
		}
	}

	callersByStack[key] = found
	return found
}

// stackKey returns a hash of depth return addresses. It follows frame pointers, which is much faster than runtime.Callers. The
// stack must not move meanwhile.
//
//go:nosplit
//go:noinline
func stackKey(skip, depth int) uint64 {
	var key uint64
	frame := framePointer()
	for i := 0; i < skip+depth && frame != 0; i++ {
		words := (*[2]uintptr)(pointerAt(frame))
		if i >= skip {
			key = mix(key, uint64(words[1]))
		}
		frame = words[0]
	}
	return key
}

// isServerFile reports whether a file belongs to the server or its dependencies. Paths start with the module, because of -trimpath.
func isServerFile(path string) bool {
	if hasPrefix(path, "golang.org/x/sys") {
		return false
	}
	if hasPrefix(path, "./") || mainModule != "" && hasPrefix(path, mainModule+"/") {
		return true
	}

	for i := range len(path) {
		if path[i] == '/' || path[i] == '.' {
			return path[i] == '.'
		}
	}
	return false
}

func siteAt(path string, line int) *site {
	dir, file := splitPath(path)
	short := file + ":" + decimal(line)

	name := short
	if pkg := packageDir(dir); pkg != "" {
		name = pkg + "/" + short
	}
	return siteNamed(name, short)
}

// packageDir returns the last element of a directory without versions: "raft" for go.etcd.io/raft/v3@v3.6.0.
func packageDir(dir string) string {
	parent, last := splitPath(dir)
	for i := range len(last) {
		if last[i] == '@' {
			last = last[:i]
			break
		}
	}

	isMajorVersion := len(last) >= 2 && len(last) <= 3 && last[0] == 'v' && last[1] >= '0' && last[1] <= '9'
	switch {
	case isMajorVersion && parent != ".":
		return packageDir(parent)
	case last == ".":
		return ""
	}
	return last
}

func decimal(n int) string {
	if n < 10 {
		return string(rune('0' + n))
	}
	return decimal(n/10) + decimal(n%10)
}

func hasPrefix(s, prefix string) bool { return len(s) >= len(prefix) && s[:len(prefix)] == prefix }
