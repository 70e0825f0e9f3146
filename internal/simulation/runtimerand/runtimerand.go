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

// HeldFolder is the path of the folder for a process that must be deterministic. It is the same for all runs: even the length of a
// path would change where the process's memory is, and with it the order of some maps.
const HeldFolder = "/proc/self/fd/3"

// ExitAgain is the exit code of a process that would not be deterministic. Its parent starts another one.
const ExitAgain = 75

func init() {
	if _, alike := syscall.Getenv(FolderVariable); !alike {
		return
	}

	// About half of all processes have too many threads by now. They exit before the other packages are initialized, which is slow.
	if extraThreads() > 0 {
		syscall.Exit(ExitAgain)
	}
	Align()
}

// CheckThreads exits if the process must be deterministic but has an unusual number of threads. Each thread takes a random number.
func CheckThreads() {
	if extraThreads() != 0 {
		syscall.Exit(ExitAgain)
	}
}

// extraThreads returns how many more threads than usual the process has, or 0 if that does not matter.
func extraThreads() int {
	if folder, _ := syscall.Getenv(FolderVariable); folder != HeldFolder {
		return 0
	}

	usual := 3
	if cgo {
		usual = 5
	}
	threads, _ := runtime.ThreadCreateProfile(nil)
	return threads - usual
}

// cgo reports whether this program has code in C, which starts two more threads. The runtime keeps this name for others.
//
//go:linkname cgo runtime.iscgo
var cgo bool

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
