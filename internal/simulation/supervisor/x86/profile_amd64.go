package x86

import (
	"encoding/binary"
	"strings"
	"sync"
)

// SaveAreaSize is what the profile reports as the size of the area of xsave. That instruction cannot be trapped, and stores the registers
// that the real processor has. So this is the size with AVX-512 and AMX, and not the 832 bytes that the profile's own registers need.
const SaveAreaSize = 11008

// EnabledState is the result of xgetbv in the profile: the registers of x87, SSE and AVX.
const EnabledState = 7

// The indexes of the results of cpuid.
const eax, ebx, ecx, edx = 0, 1, 2, 3

// extended is the first of the extended leaves.
const extended = 0x80000000

// features has the features of the profile, by leaf and register, with their names in /proc/cpuinfo. They are those of x86-64-v3, with AES
// and PCLMULQDQ.
var features = []struct {
	leaf     uint32
	register int
	bits     []int
	names    string
}{
	{1, edx, []int{0, 4, 8, 15, 19, 23, 24, 25, 26}, "fpu tsc cx8 cmov clflush mmx fxsr sse sse2"},
	{extended + 1, edx, []int{11, 20, 29}, "syscall nx lm"},
	{1, ecx, []int{0, 1, 9, 12, 13, 19, 20, 22, 23}, "pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe popcnt"},
	{1, ecx, []int{25, 26, 27, 28, 29}, "aes xsave osxsave avx f16c"},
	{extended + 1, ecx, []int{0, 5}, "lahf_lm abm"},
	{7, ebx, []int{3, 5, 8}, "bmi1 avx2 bmi2"},
}

// Flags returns the features that programs see, as /proc/cpuinfo lists them.
func Flags() string {
	var names []string
	for _, group := range features {
		for i, name := range strings.Fields(group.names) {
			if Identify(group.leaf, 0)[group.register]&(1<<group.bits[i]) != 0 {
				names = append(names, name)
			}
		}
	}
	return strings.Join(names, " ")
}

// HasProfile reports whether programs see the same processor as on other hosts. If this one lacks a feature, they see it as it is.
func HasProfile() bool { return profile() != nil }

// profile returns the results of cpuid that are not zero, by leaf and subleaf. It returns nil if the real processor cannot pass for that.
var profile = sync.OnceValue(func() map[[2]uint32][4]uint32 {
	const haswell, stateLeaf = 0x306c3, 0xd

	word := func(text string) uint32 { return binary.LittleEndian.Uint32([]byte(text)) }
	cache := func(kind, level, ways, size uint32) [4]uint32 {
		return [4]uint32{kind | level<<5 | 1<<8, (ways-1)<<22 | 63, size/ways/64 - 1}
	}
	results := map[[2]uint32][4]uint32{
		{0}:            {stateLeaf, word("Genu"), word("ntel"), word("ineI")},
		{1}:            {haswell, 1<<16 | 8<<8}, // one thread; cache lines of 64 bytes
		{2}:            {0xff01},                // leaf 4 describes the caches
		{4, 0}:         cache(1, 1, 8, 32<<10),
		{4, 1}:         cache(2, 1, 8, 32<<10),
		{4, 2}:         cache(3, 2, 8, 256<<10),
		{4, 3}:         cache(3, 3, 16, 8<<20),
		{0xb, 0}:       {0, 1, 0x100}, // one thread in a core
		{0xb, 1}:       {0, 1, 0x201}, // one core in a package
		{stateLeaf, 0}: {EnabledState, SaveAreaSize, SaveAreaSize},
		{stateLeaf, 2}: {256, 576}, // the size and the offset of the AVX registers
		{extended}:     {extended + 8},
		{extended + 2}: {word("caps"), word("ize\x00")},
		{extended + 8}: {48<<8 | 40}, // the bits of virtual and physical addresses
	}

	var real [4]uint32
	for _, group := range features {
		cpuid(group.leaf, 0, &real)
		result := results[[2]uint32{group.leaf}]
		for _, bit := range group.bits {
			if real[group.register]&(1<<bit) == 0 {
				return nil
			}
			result[group.register] |= 1 << bit
		}
		results[[2]uint32{group.leaf}] = result
	}
	cpuid(stateLeaf, 0, &real)
	if real[ebx] > SaveAreaSize {
		return nil
	}
	return results
})

func identifyProfile(leaf, subleaf uint32) [4]uint32 {
	if leaf != 4 && leaf != 7 && leaf != 0xb && leaf != 0xd { // the others have no subleaves
		subleaf = 0
	}
	return profile()[[2]uint32{leaf, subleaf}]
}
