// Package x86 finds and describes the instructions of x86-64 whose results depend on the host.
package x86

import (
	"math/bits"
	"slices"
	"strings"

	"golang.org/x/arch/x86/x86asm"
)

// Kind is an instruction that the supervisor replaces with a trap. Except for [Throw], its result depends on the host.
type Kind byte

// The kinds. RDRAND also stands for rdseed.
const (
	RDTSC Kind = iota + 1
	RDTSCP
	CPUID
	RDRAND
	RDPID
	XGETBV
	Throw // the first instruction of throwing an exception, which is a scheduling point
)

// MaxLength is the length in bytes of the longest instruction.
const MaxLength = 15

// Instruction is one occurrence of a [Kind].
type Instruction struct {
	Offset uint64 // in the file
	Kind   Kind
	Length byte
	// Register is the number of the destination of RDRAND and RDPID, and Size is its width in bytes.
	Register, Size byte
}

// Decode recognizes the instruction at the start of some code.
func Decode(code []byte) (found Instruction, ok bool) {
	const operandSizePrefix, repeatPrefix = 0x66, 0xf3

	found.Size = 4
	rest := code
	var prefix, rex byte
	if len(rest) > 0 && (rest[0] == operandSizePrefix || rest[0] == repeatPrefix) {
		prefix, rest = rest[0], rest[1:]
	}
	if len(rest) > 0 && isREX(rest[0]) {
		rex, rest = rest[0], rest[1:]
	}

	switch text := string(rest[:min(len(rest), 3)]); {
	case len(rest) == len(code) && strings.HasPrefix(text, "\x0f\x31"):
		return Instruction{Kind: RDTSC, Length: 2}, true
	case len(rest) == len(code) && strings.HasPrefix(text, "\x0f\xa2"):
		return Instruction{Kind: CPUID, Length: 2}, true
	case len(rest) == len(code) && text == "\x0f\x01\xf9":
		return Instruction{Kind: RDTSCP, Length: 3}, true
	case len(rest) == len(code) && text == "\x0f\x01\xd0":
		return Instruction{Kind: XGETBV, Length: 3}, true
	case len(text) < 3 || !strings.HasPrefix(text, "\x0f\xc7") || text[2] < 0xf0: // the operations 6 and 7 on a register
		return Instruction{}, false
	}

	found.Kind = RDRAND
	found.Length = byte(len(code) - len(rest) + 3)
	found.Register = rest[2]&7 | rex&1<<3
	switch {
	case prefix == repeatPrefix:
		found.Kind = RDPID
		return found, rest[2] >= 0xf8
	case rex&8 != 0:
		found.Size = 8
	case prefix == operandSizePrefix:
		found.Size = 2
	}
	return found, true
}

func isREX(b byte) bool { return b&0xf0 == 0x40 }

// int3 begins a trap. The next byte is one that no instruction begins with in 64-bit code, so a program's own int3 is not mistaken for it.
const int3 = 0xcc

var trapMarks = map[Kind]byte{RDTSC: 0x06, RDTSCP: 0x07, CPUID: 0x0e, RDRAND: 0x16, RDPID: 0x17, XGETBV: 0x1e, Throw: 0x1f}

// Trap returns the code that replaces the start of the instruction. It describes the instruction, so it needs no table of addresses.
func (i Instruction) Trap() []byte {
	trap := []byte{int3, trapMarks[i.Kind]}
	if i.Kind == RDRAND || i.Kind == RDPID {
		trap = append(trap, i.Register|byte(bits.TrailingZeros8(i.Size))<<4|(i.Length-3)<<6)
	}
	return trap
}

// DecodeTrap is the inverse of [Instruction.Trap].
func DecodeTrap(code []byte) (found Instruction, ok bool) {
	if len(code) < 3 || code[0] != int3 {
		return found, false
	}
	switch code[1] {
	case trapMarks[RDTSC]:
		return Instruction{Kind: RDTSC, Length: 2}, true
	case trapMarks[CPUID]:
		return Instruction{Kind: CPUID, Length: 2}, true
	case trapMarks[RDTSCP]:
		return Instruction{Kind: RDTSCP, Length: 3}, true
	case trapMarks[XGETBV]:
		return Instruction{Kind: XGETBV, Length: 3}, true
	case trapMarks[Throw]:
		return Instruction{Kind: Throw, Length: byte(len(branchTarget))}, true
	case trapMarks[RDRAND]:
		found.Kind = RDRAND
	case trapMarks[RDPID]:
		found.Kind = RDPID
	default:
		return found, false
	}

	found.Register = code[2] & 15
	found.Size = 1 << (code[2] >> 4 & 3)
	found.Length = 3 + code[2]>>6
	return found, true
}

// MaxCallLength is the length in bytes of the longest call instruction, without prefixes.
const MaxCallLength = 7

// EndsWithCall reports whether some code could end with a call instruction.
func EndsWithCall(code [MaxCallLength]byte) bool {
	for start := range len(code) - 1 {
		if inst, err := x86asm.Decode(code[start:], 64); err == nil && inst.Op == x86asm.CALL && inst.Len == len(code)-start {
			return true
		}
	}
	return false
}

// Operand returns the address of the memory that the instruction at the start of some code uses, or 0. canStep is false if single-stepping
// the instruction would leave a trace, or if it enters the kernel.
func Operand(code []byte, address, threadBase uint64, registers [16]uint64) (operand uint64, canStep bool) {
	inst, err := x86asm.Decode(code, 64)
	if err != nil {
		return 0, true
	}
	if slices.Contains([]x86asm.Op{x86asm.SYSCALL, x86asm.INT, x86asm.PUSHF, x86asm.PUSHFQ, x86asm.POPF, x86asm.POPFQ}, inst.Op) {
		return 0, false
	}

	valueOf := func(r x86asm.Reg) uint64 {
		switch {
		case r == x86asm.RIP:
			return address + uint64(inst.Len)
		case r == x86asm.FS:
			return threadBase
		case r >= x86asm.RAX && r <= x86asm.R15:
			return registers[r-x86asm.RAX]
		}
		return 0
	}
	for _, argument := range inst.Args {
		if m, isMemory := argument.(x86asm.Mem); isMemory {
			return valueOf(m.Segment) + valueOf(m.Base) + valueOf(m.Index)*uint64(m.Scale) + uint64(int32(m.Disp)), true
		}
	}
	return 0, true
}
