// Package kernel answers the system calls of a simulated node.
//
// Sockets, pipes, clocks and random numbers are simulated. Files are real ones in the node's own root directory: the kernel hides what
// would differ between runs, and reports changes so that the coordinator can simulate a power loss. Package abi lists what is accepted.
// Anything else is reported.
//
// The kernel has two builds, which share all files without a prefix:
//
//   - The guest build (guest_*.go) is compiled into a Go server. Its exported functions are called only by the hooks in the standard
//     library.
//   - The hosted build (hosted_*.go) is part of capsize, and serves the threads that package supervisor traces. It adds what programs
//     in other languages need, such as several processes, epoll and /proc.
//
// Three rules apply to the shared and the guest files:
//
//   - They run before any package is initialized, including this one. Variables must not need initialization.
//   - No other goroutine or thread runs until they wait, sleep, flush or reach an ioPoint. That is why there are no locks.
//   - The memory that a system call points to may be on the caller's stack, or in another process. It must be reached through at, put,
//     bytesAt, bufferFor and copyOut, and never be kept.
package kernel
