// Package supervisor runs unmodified Linux x86-64 programs in deterministic simulation.
//
// A node has one supervisor, which is a process of capsize itself. To the coordinator it looks like a simulated Go server: it takes steps
// through the memory of package wire. It traces all threads of the node's programs, and lets one of them run at a time.
//
// A seccomp filter stops a thread at each system call that could block or reveal the host. Calls on descriptors, files and clocks go to
// package kernel, the same one that Go servers contain, so the programs hold no real descriptors. This package answers the calls on
// threads, processes, signals and mappings, mostly by letting Linux execute them at a moment of its choosing. Each thread has a
// coroutine, in which the code for its calls can block.
//
// The other sources of nondeterminism are removed when a program starts: addresses are not randomized, a replacement vDSO reads the
// virtual clock, and instructions such as rdtsc and cpuid are replaced with traps. The address layout and the processor's features are the
// same on every host, so that a run of an image replays on another machine.
//
// Any program that imports this package becomes a supervisor during its initialization if it was started with [Command].
package supervisor
