// Package simulation is the directory of the deterministic simulator, in which a seed fixes the whole history of a run.
// It has no code of its own.
//
//	virtualtime: the run, in a child process with a virtual clock
//	  ├─ targets/virtual: Go services as goroutines ────────────────────┐
//	  └─ lockstep: one process for each node, and one step at a time ───┴─ simnet, powerloss
//	       ├─ guest: hooks that are compiled into a Go server ───┐
//	       └─ supervisor: ptrace and seccomp for other programs ─┴─ guest/kernel
//
// A run begins in virtualtime, which seeds the Go runtime (runtimerand) and crypto/rand (cryptorand). Its clients send
// their requests through simnet. lockstep passes the turn to each node that has input or a timer, and the node's system
// calls are served by guest/kernel. The kernel reports each change of a file to powerloss, which decides what a power
// loss discards. xattr reads the files' extended attributes for both.
//
// Other packages observe a simulation:
//
//   - depends records what a replay needs of the host.
//   - coverage reads the coverage counters of Go servers.
//   - coredump writes the core files of supervised processes.
//   - sitetest has the end-to-end tests of faults at call sites.
//
// internal/contract/replay changes a run from one moment on, for the experiments of internal/debug.
package simulation
