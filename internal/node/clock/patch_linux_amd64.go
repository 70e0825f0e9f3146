package clock

import (
	"bytes"
	"encoding/binary"
	"unsafe"
)

// places has the addresses of the assembler's functions, which the linker keeps in this order.
var places struct{ state, clockGettime, gettimeofday, seconds, original, end *byte }

func newPatch() patch {
	at := func(place *byte) int {
		return int(uintptr(unsafe.Pointer(place)) - uintptr(unsafe.Pointer(places.state)))
	}
	return patch{
		code: bytes.Clone(unsafe.Slice(places.state, at(places.end))), gettime: "__vdso_clock_gettime", original: at(places.original),
		entries: map[string]int{
			"__vdso_clock_gettime": at(places.clockGettime), "__vdso_gettimeofday": at(places.gettimeofday), "__vdso_time": at(places.seconds),
		},
	}
}

const (
	landing  = "" // what a function must begin with
	jumpSize = 5
)

func jump(from, to int) []byte {
	return binary.LittleEndian.AppendUint32([]byte{0xe9}, uint32(to-from-jumpSize))
}

// prologue has the sizes of instructions that begin functions and work anywhere, by their first bytes.
var prologue = map[string]int{
	"\xf3\x0f\x1e\xfa": 4,                                                                        // endbr64
	"\x55":             1, "\x53": 1, "\x41\x54": 2, "\x41\x55": 2, "\x41\x56": 2, "\x41\x57": 2, // push
	"\x48\x89\xe5": 3, "\x49\x89\xf0": 3, // mov rbp, rsp; mov r8, rsi
	"\x48\x83\xe4": 4, "\x48\x83\xec": 4, // and rsp, N; sub rsp, N
	"\x83\xff": 3, "\x31\xc0": 2, // cmp edi, N; xor eax, eax
}

// movable returns the size of the instructions that a jump replaces, or 0 if one is not known to work elsewhere.
func movable(code []byte) (size int) {
	for size < jumpSize {
		next := 0
		for n := 1; n <= 4; n++ {
			next += prologue[string(code[size:size+n])]
		}
		if next == 0 {
			return 0
		}
		size += next
	}
	return size
}
