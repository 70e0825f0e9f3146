package clock

import (
	"bytes"
	"encoding/binary"
	"unsafe"
)

// places has the addresses of the assembler's block and of what follows it.
var places struct{ block, end *byte }

func newPatch() patch {
	size := uintptr(unsafe.Pointer(places.end)) - uintptr(unsafe.Pointer(places.block))
	return patch{
		code: bytes.Clone(unsafe.Slice(places.block, size)), state: 16, gettime: "__kernel_clock_gettime", original: 80,
		entries: map[string]int{"__kernel_clock_gettime": 0, "__kernel_gettimeofday": 4},
	}
}

// landing is "bti c", with which a function must begin on a processor that protects branches.
const landing = "\x5f\x24\x03\xd5"

func jump(from, to int) []byte {
	return binary.LittleEndian.AppendUint32(nil, 0x14000000|uint32((to-from)/4)&0x03ffffff)
}

// movable returns the size of the instructions that a jump replaces, or 0 if one is not known to work elsewhere.
func movable(code []byte) (size int) {
	for ; size < 8; size += 4 {
		word := binary.LittleEndian.Uint32(code[size:])
		if hint, compare := word&0xfffff01f == 0xd503201f, word&0x7f80001f == 0x7100001f; !hint && !compare {
			return 0
		}
	}
	return size
}
