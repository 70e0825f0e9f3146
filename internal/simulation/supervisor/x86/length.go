package x86

import (
	"strings"

	"golang.org/x/arch/x86/x86asm"
)

// length returns the length of the instruction at the start of some code, or 0 if there is no valid one.
func length(code []byte) int {
	if n := regularLength(code); n > 0 {
		return n
	}
	inst, err := x86asm.Decode(code, 64)
	if err != nil || inst.Op == 0 {
		return 0
	}
	return inst.Len
}

// regularLength handles the groups to which new instructions are added, and of which the disassembler therefore lacks some. Their
// encoding is regular. It returns 0 for any other instruction.
func regularLength(code []byte) int {
	var padded [2 * MaxLength]byte
	copy(padded[:], code)
	at := 0
	for at < 4 && strings.IndexByte("\x66\x67\xf2\xf3\x2e\x3e\x64\x65", padded[at]) >= 0 {
		at++
	}
	if isREX(padded[at]) {
		at++
	}

	// The opcode maps are 1 for 0F, 2 for 0F 38, and 3 for 0F 3A.
	var opcodeMap byte
	switch first, second := padded[at], padded[at+1]; {
	case first == 0xc5: // VEX
		opcodeMap, at = 1, at+2
	case first == 0xc4:
		opcodeMap, at = second&31, at+3
	case first == 0x62: // EVEX
		opcodeMap, at = second&7, at+4
	case first == 0x0f && second == 0x38:
		opcodeMap, at = 2, at+2
	case first == 0x0f && second == 0x3a:
		opcodeMap, at = 3, at+2
	case first == 0x0f && strings.IndexByte("\x01\x0d\x1e\xae\xc7", second) >= 0:
		opcodeMap, at = 1, at+1
	}
	if opcodeMap == 0 || opcodeMap > 6 {
		return 0
	}

	const zeroUpper = 0x77 // the only one without operands
	opcode := padded[at]
	at++
	if opcodeMap != 1 || opcode != zeroUpper {
		at += operandLength(padded[at], padded[at+1])
	}
	if opcodeMap == 3 || opcodeMap == 1 && strings.IndexByte("\x70\x71\x72\x73\xc2\xc4\xc5\xc6", opcode) >= 0 {
		at++ // an immediate
	}
	if at > len(code) {
		return 0
	}
	return at
}

// operandLength returns the length of a ModRM byte with what it implies: a SIB byte, and a displacement.
func operandLength(modRM, sib byte) int {
	mode, base := modRM>>6, modRM&7
	n := 1
	if mode != 3 && base == 4 {
		n++
		base = sib & 7
	}

	switch {
	case mode == 1:
		n++
	case mode == 2, mode == 0 && base == 5:
		n += 4
	}
	return n
}
