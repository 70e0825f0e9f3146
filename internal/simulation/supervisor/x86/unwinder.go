package x86

import (
	"bytes"
	"debug/elf"
	"slices"
)

// branchTarget is endbr64, with which a function begins. It has no effect, so a trap can replace it.
const branchTarget = "\xf3\x0f\x1e\xfa"

// throwsOf returns the first instruction of the function that throws the exceptions of C++, if the file is GCC's runtime library.
func throwsOf(file *elf.File, image []byte, bias uint64) []Instruction {
	if names, _ := file.DynString(elf.DT_SONAME); !slices.Contains(names, "libgcc_s.so.1") {
		return nil
	}
	symbols, _ := file.DynamicSymbols()
	i := slices.IndexFunc(symbols, func(symbol elf.Symbol) bool { return symbol.Name == "_Unwind_RaiseException" })
	if i < 0 {
		return nil
	}

	start := symbols[i].Value - bias
	if start > uint64(len(image)) || !bytes.HasPrefix(image[start:], []byte(branchTarget)) {
		return nil
	}
	return []Instruction{{Kind: Throw, Offset: start, Length: byte(len(branchTarget))}}
}
