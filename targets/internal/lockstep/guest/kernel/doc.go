// Package kernel answers the system calls of a simulated node. It is compiled into the server, never into capsize, and its exported
// functions are called only by the hooks in the standard library.
//
// Sockets, pipes, clocks, signals and random numbers are simulated. Files are real ones in the node's own root directory: the kernel
// hides what would differ between runs, and reports changes so that the coordinator can simulate a power loss. Package abi lists
// what is accepted. Anything else is reported.
//
// Three rules apply to all code here:
//
//   - It runs before any package is initialized, including this one. Variables must not need initialization.
//   - It runs pinned to the only thread, so no other goroutine runs until it calls [waitQueue.wait], [sleep] or [ioPoint]. That is why
//     there are no locks.
//   - The memory that a system call points to may be on the caller's stack. It must be copied, never kept.
package kernel
