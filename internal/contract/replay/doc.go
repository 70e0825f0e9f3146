// Package replay changes a simulated run from one moment on, and nothing before it.
//
// The process that starts a replay leaves an [Order] for it. The simulation calls the functions of this package wherever an order can
// take effect: when it draws a random number, injects a fault, or sends or delivers a message.
//
// Starting a goroutine, setting a timer and creating a map all consume the Go runtime's random numbers, and allocating memory or growing
// a stack moves later allocations. Any of these would change the history. This package therefore uses static memory and raw system
// calls, and every simulated run executes the same code, with or without an order. It has no timer of its own: each call looks at the
// clock instead.
//
// A simulation runs one goroutine at a time, so the package needs no lock. Outside a simulation, its functions have no effect.
package replay
