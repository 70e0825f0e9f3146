// Package abi lists the system calls, flags and options that a simulated node accepts, and how the simulator treats each of them.
//
// The kernel looks each of them up here, so that nothing succeeds without a row of [Table]. A call without a row fails with ENOSYS. A flag
// or an option without a row is ignored. Both are reported as unsimulated events. The manual's list is generated from the table.
//
// The package is compiled into servers, where it runs before any package is initialized. Its variables must not need initialization.
package abi
