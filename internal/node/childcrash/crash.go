// Package childcrash observes the child processes of a server that die of a fatal signal.
//
// Only a parent can wait for a process, and a server usually replaces a dead worker without exiting. A [Watcher] therefore keeps a
// pidfd for each descendant that it finds, from which Linux 6.15 and later give the exit status even after the parent has collected it.
// That needs no privileges, and does not affect the process. The watcher misses a process that ends before it is found. On older
// kernels it also misses one that is reaped before the watcher has read the status of the zombie.
//
// The package is a part of cmd/capsize-node, so it imports nothing else of capsize.
package childcrash

// Signal is the name of a fatal signal, such as SIGSEGV.
type Signal string

// Crash is the death of a child process, at any depth.
type Crash struct {
	Program string `json:"program"` // the name that ps shows, which the process may have chosen
	Signal  Signal `json:"signal"`
	Log     string `json:"log,omitempty"` // the lines that explain it; whoever keeps the log adds them
}
