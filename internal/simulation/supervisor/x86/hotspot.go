package x86

import (
	"debug/elf"
	"slices"
	"strings"
)

// The JVM generates the code with which it examines the processor, so no scan can find those instructions.

// emitters has the functions of HotSpot that emit an instruction. Each has its first two bytes as a constant, which a trap can replace.
var emitters = map[string]struct {
	kind   Kind
	opcode string
}{
	"_ZN9Assembler5cpuidEv":  {CPUID, "\x0f\xa2"},
	"_ZN9Assembler5rdtscEv":  {RDTSC, "\x0f\x31"},
	"_ZN9Assembler6xgetbvEv": {XGETBV, "\x0f\x01"},
}

// templatesOf returns the constants from which a JVM generates the instructions. It finds none without the library's symbols.
func templatesOf(file *elf.File, image []byte, bias uint64) (all []Instruction) {
	if names, _ := file.DynString(elf.DT_SONAME); !slices.Contains(names, "libjvm.so") {
		return nil
	}
	symbols, _ := file.Symbols()
	for _, symbol := range symbols {
		emitter, isEmitter := emitters[symbol.Name]
		start := symbol.Value - bias
		if !isEmitter || start > uint64(len(image)) || symbol.Size > uint64(len(image))-start {
			continue
		}
		if body := string(image[start:][:symbol.Size]); strings.Count(body, emitter.opcode) == 1 {
			all = append(all, Instruction{Kind: emitter.kind, Offset: start + uint64(strings.Index(body, emitter.opcode))})
		}
	}
	return all
}
