// Package runtimerand makes the Go runtime generate the same random numbers in every process that has the same seed, regardless
// of how the binary was built. These numbers determine select choices and map iteration order, among other things.
//
// The package has almost no imports, so that it is initialized before most other packages. This matters because random numbers
// that other packages consume during initialization also affect the run.
package runtimerand

import (
	"runtime"
	"syscall"
	"unsafe"
)

// FolderVariable is in the environment of the processes that have to be alike, and names their folder.
const FolderVariable = "CAPSIZE_VIRTUAL"

func init() {
	if _, alike := syscall.Getenv(FolderVariable); alike {
		Align()
	}
}

// The runtime keeps these names for others.
//
//go:linkname cheaprand runtime.cheaprand
func cheaprand() uint32

//go:linkname rand runtime.rand
func rand() uint64

//go:linkname getm runtime.getm
func getm() unsafe.Pointer

// Align takes both generators of this thread to the same place in all processes with one seed. They differ where two threads
// of a runtime have met at a lock, since one has then drawn a number more. So this draws until a number is rare.
func Align() {
	switchOffCache()
	for cheaprand()>>16 != 0 {
	}
	for rand()>>48 != 0 {
	}
}

// switchOffCache makes the runtime look up places in the program without its cache. There, a new entry replaces a random one,
// and which ones meet depends on their addresses: a change anywhere in a program would change the history of every seed.
//
// It returns false if the cache isn't where this looks for it.
//
//go:nocheckptr
func switchOffCache() bool {
	const (
		threadWords = 512         // enough of the runtime's description of a thread
		cacheWords  = 2 * 8 * 3   // the cache's entries, which begin with the address of a place
		places      = uintptr(64) // fill it
	)
	here, _, _, _ := runtime.Caller(0)
	begin := runtime.FuncForPC(here).Entry()
	for place := range places {
		runtime.FuncForPC(begin).FileLine(begin + place)
	}
	thread := (*[threadWords + cacheWords + 1]uintptr)(getm())
	for i, word := range thread[:threadWords] {
		if word-begin < places {
			users := &thread[i+cacheWords]
			found := *users == 0
			if found {
				*users = 1 // who finds it in use goes without
			}
			return found
		}
	}
	return false
}
