//go:build linux && amd64

package supervisor

import (
	"encoding/binary"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor/x86"
)

// Even without randomization, addresses depend on the version of Linux: on the size of its vDSO, the length of the auxiliary vector, and
// which mappings it aligns for huge pages. Programs hash addresses and seed random numbers with them, so this file pins all three.

// hideHost is called before the first instruction of a program.
func (t *thread) hideHost() {
	for _, m := range t.mappings() {
		if m.Path == "[vdso]" || strings.HasPrefix(m.Path, "[vvar") {
			_, _ = t.inject(unix.SYS_MUNMAP, uintptr(m.Start), uintptr(m.End-m.Start))
		}
	}
	t.rebuildStack()
}

// The keys of the auxiliary vector.
const (
	atEnd, atProgramHeaders, atHeaderSize, atHeaderCount, atPageSize, atBase, atFlags, atEntry = 0, 3, 4, 5, 6, 7, 8, 9

	atUser, atEffectiveUser, atGroup, atEffectiveGroup, atPlatform, atFeatures, atClockTicks = 11, 12, 13, 14, 15, 16, 17

	atSecure, atRandom, atMoreFeatures, atFileName, atVDSO, atMinSignalStack = 23, 25, 26, 31, 33, 51
)

// auxiliaryKeys are those of Linux 6.1, in its order.
var auxiliaryKeys = []uint64{
	atVDSO, atMinSignalStack, atFeatures, atPageSize, atClockTicks, atProgramHeaders, atHeaderSize, atHeaderCount, atBase, atFlags, atEntry,
	atUser, atEffectiveUser, atGroup, atEffectiveGroup, atSecure, atRandom, atMoreFeatures, atFileName, atPlatform, atEnd,
}

// rebuildStack gives a program that has just been loaded an auxiliary vector with fixed keys, the replacement vDSO, and random bytes from
// the seed. The lists of arguments and variables move accordingly.
func (t *thread) rebuildStack() {
	const signalFrameSize = 1024 // besides the registers

	words, values := t.readStack()
	values[atVDSO] = vdsoAddress
	values[atFeatures] = uint64(x86.Identify(1, 0)[3])
	values[atMoreFeatures] = 0
	values[atMinSignalStack] = max(values[atMinSignalStack], x86.SaveAreaSize+signalFrameSize)
	for _, key := range auxiliaryKeys {
		words = append(words, key, values[key])
	}

	var random [16]byte
	kernel.FillRandom(random[:])
	store(t, uintptr(values[atRandom]), random)

	encoded, _ := binary.Append(nil, binary.LittleEndian, words) // words have a fixed size
	end := values[atRandom]                                      // the strings begin there
	start := (end - uint64(len(encoded))) &^ 15
	t.Write(uintptr(t.registers.Rsp), make([]byte, end-t.registers.Rsp))
	t.Write(uintptr(start), encoded)
	t.registers.Rsp = start
	t.areRegistersStale = true
}

// readStack returns the words before the auxiliary vector of a program that has just been loaded, and the values in that vector.
func (t *thread) readStack() (words []uint64, values map[uint64]uint64) {
	const word, chunkSize = 8, 512

	address := uintptr(t.registers.Rsp)
	var chunk []byte
	next := func() uint64 {
		if len(chunk) < word {
			chunk = make([]byte, chunkSize)
			t.Read(address, chunk) // it is short only at the end of the stack, which comes after the vector
			address += chunkSize
		}
		value := binary.LittleEndian.Uint64(chunk)
		chunk = chunk[word:]
		return value
	}

	words = []uint64{next()}
	for lists := 0; lists < 2; { // the arguments and the variables
		words = append(words, next())
		if words[len(words)-1] == 0 {
			lists++
		}
	}
	values = map[uint64]uint64{}
	for key := next(); key != atEnd; key = next() {
		values[key] = next()
	}
	return words, values
}

// isLarge reports whether some versions of Linux would align a mapping of a length.
func isLarge(length uintptr) bool { return length > hugePageSize-pageSize }

// placeMapping chooses the address of a large mapping: the program's hint if that is free, and otherwise the highest aligned one.
func (t *thread) placeMapping(args *[6]uintptr) {
	const top = 0x7ffff7fff000 // where Linux begins, with a stack of kernel.StackLimit

	size := (uint64(args[lengthArg]) + pageSize - 1) &^ (pageSize - 1)
	if !isLarge(args[lengthArg]) || args[lengthArg] > top/2 || args[flagsArg]&(unix.MAP_FIXED|unix.MAP_FIXED_NOREPLACE|unix.MAP_32BIT) != 0 {
		return
	}

	space := openAddressSpace(t.realID)
	defer space.close()

	chosen := uint64(args[0]) &^ (pageSize - 1)
	if chosen < hugePageSize || chosen > top-size || space.nextMapping(chosen) < chosen+size {
		chosen = space.highestGap(top, size)
	}
	args[0] = uintptr(chosen)
	args[flagsArg] |= unix.MAP_FIXED_NOREPLACE
}

// moveMapping answers mremap, which the filter stops only if the new size is large.
func (t *thread) moveMapping(args [6]uintptr) (uintptr, syscall.Errno) {
	const newLengthArg, moveFlagsArg, newAddressArg = 2, 3, 4

	if args[moveFlagsArg] == unix.MREMAP_MAYMOVE {
		if address, errno := t.inject(unix.SYS_MREMAP, args[:moveFlagsArg]...); errno != unix.ENOMEM {
			return address, errno
		}
		moved := [6]uintptr{lengthArg: args[newLengthArg]}
		t.placeMapping(&moved)
		if moved[0] != 0 {
			args[moveFlagsArg] |= unix.MREMAP_FIXED
			args[newAddressArg] = moved[0]
		}
	}
	return t.inject(unix.SYS_MREMAP, args[:]...)
}
