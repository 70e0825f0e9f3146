//go:build !linux

package replay

import "unsafe"

// Load does nothing, because only Linux can replay a run exactly.
func Load() {}

func read(int, unsafe.Pointer, uintptr)  {}
func write(int, unsafe.Pointer, uintptr) {}
func admitDebugger()                     {}
