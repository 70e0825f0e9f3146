package x86

import (
	"bytes"
	"cmp"
	"debug/elf"
	"encoding/binary"
	"slices"
	"sort"
	"strings"
)

// Code describes the machine code in an ELF file.
type Code struct {
	Instructions []Instruction
	// Bias is the virtual address of the code minus its offset in the file.
	Bias uint64
}

// Scan finds the instructions of each [Kind] in an ELF file. It finds none in a file of another format.
//
// Their bytes also occur inside other instructions, and in tables among the code. So a candidate counts only if disassembling the code
// before it leads to its first byte.
func Scan(image []byte) (code Code) {
	file, err := elf.NewFile(bytes.NewReader(image))
	if err != nil || file.Machine != elf.EM_X86_64 {
		return code
	}

	functions := functionsOf(file, image)
	for _, text := range codeRanges(file) {
		if text.offset > uint64(len(image)) || text.size > uint64(len(image))-text.offset {
			continue
		}
		code.Bias = text.address - text.offset
		for _, found := range scanText(image[text.offset:][:text.size], text.address, functions) {
			found.Offset += text.offset
			code.Instructions = append(code.Instructions, found)
		}
	}
	code.Instructions = append(code.Instructions, templatesOf(file, image, code.Bias)...)
	code.Instructions = append(code.Instructions, throwsOf(file, image, code.Bias)...)
	return code
}

type textRange struct{ offset, size, address uint64 }

// codeRanges prefers sections, because an executable segment may also hold constants.
func codeRanges(file *elf.File) (ranges []textRange) {
	for _, s := range file.Sections {
		if s.Flags&elf.SHF_EXECINSTR != 0 && s.Type == elf.SHT_PROGBITS {
			ranges = append(ranges, textRange{s.Offset, s.Size, s.Addr})
		}
	}
	if len(ranges) > 0 {
		return ranges
	}

	for _, p := range file.Progs {
		if p.Type == elf.PT_LOAD && p.Flags&elf.PF_X != 0 {
			ranges = append(ranges, textRange{p.Off, p.Filesz, p.Vaddr})
		}
	}
	return ranges
}

// function is a range of virtual addresses that holds only instructions.
type function struct{ start, end uint64 }

// functionsOf returns the functions that have unwind information, in order. It understands the encoding that linkers use on x86-64.
func functionsOf(file *elf.File, image []byte) (functions []function) {
	const usualEncoding, headerSize, entrySize, sizeInDescription = "\x01\x1b\x03\x3b", 12, 8, 12

	i := slices.IndexFunc(file.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_GNU_EH_FRAME })
	if i < 0 {
		return nil
	}
	index := file.Progs[i]
	number := func(offset uint64) uint64 {
		if offset > uint64(len(image))-4 {
			return 0
		}
		return uint64(int32(binary.LittleEndian.Uint32(image[offset:])))
	}
	if index.Off > uint64(len(image)) || !bytes.HasPrefix(image[index.Off:], []byte(usualEncoding)) {
		return nil
	}

	for n := range min(number(index.Off+8), index.Filesz/entrySize) {
		entry := index.Off + headerSize + n*entrySize
		start := index.Vaddr + number(entry)
		functions = append(functions, function{start, start + number(index.Off+number(entry+4)+sizeInDescription)})
	}
	return functions
}

// opcodeStarts has the first two bytes of each opcode that [Decode] knows, as a little-endian number.
var opcodeStarts = [1 << 16]bool{0x310f: true, 0xa20f: true, 0x010f: true, 0xc70f: true}

// scanText returns the instructions in the code at a virtual address, with their offsets in that code.
func scanText(text []byte, address uint64, functions []function) (all []Instruction) {
	for at := nextOpcode(text, 0); at < len(text); at = nextOpcode(text, at+1) {
		if _, isCandidate := Decode(text[at:]); !isCandidate {
			continue
		}

		start, isCode := instructionAround(text, at, address, functions)
		if found, ok := Decode(text[start:]); isCode && ok && start+int(found.Length) > at {
			found.Offset = uint64(start)
			all = append(all, found)
		}
	}

	slices.SortFunc(all, func(a, b Instruction) int { return cmp.Compare(a.Offset, b.Offset) })
	return slices.Compact(all)
}

// nextOpcode returns the first offset from a given one at which one of opcodeStarts is, or the length of the text.
func nextOpcode(text []byte, from int) int {
	for at := from; at < len(text)-1; at++ {
		if opcodeStarts[binary.LittleEndian.Uint16(text[at:])] {
			return at
		}
	}
	return len(text)
}

// Outside known functions, as in Go and in handwritten assembly, disassembly begins at an arbitrary byte. It finds the real boundaries
// within a few instructions. A table of constants soon produces an invalid one.
const (
	runUp     = 1024 // bytes
	syncRange = 128  // at the start of the run-up, where invalid instructions mean nothing
	runOut    = 32   // after the candidate
)

// instructionAround returns the start of the instruction that contains a byte. isCode is false if the byte seems to be data.
func instructionAround(text []byte, at int, address uint64, functions []function) (start int, isCode bool) {
	target := address + uint64(at)
	start = max(at-runUp, 0)
	trusted := start + syncRange
	if start == 0 {
		trusted = 0
	}

	next := sort.Search(len(functions), func(i int) bool { return functions[i].start > target })
	isInFunction := next > 0 && target < functions[next-1].end && functions[next-1].start >= address
	switch {
	case isInFunction:
		start = int(functions[next-1].start - address)
		trusted = max(start, at-runUp)
	case next > 0 && functions[next-1].end > address+uint64(start) && functions[next-1].end <= target:
		start = int(functions[next-1].end - address)
		trusted = start
	}

	for {
		n := length(text[start:])
		if n == 0 && start >= trusted {
			return start, false
		}
		if start+n > at {
			return start, isInFunction || decodesFrom(text, start)
		}
		start += max(n, 1)
	}
}

// decodesFrom reports whether valid instructions follow, up to a return or a jump.
func decodesFrom(text []byte, start int) bool {
	for at := start; at < min(start+runOut, len(text)); {
		n := length(text[at:])
		if n == 0 {
			return false
		}
		if strings.IndexByte("\xc3\xe9\xeb", text[at]) >= 0 {
			break
		}
		at += n
	}
	return true
}
