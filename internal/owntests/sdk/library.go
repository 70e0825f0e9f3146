package sdk

import (
	"debug/elf"
	"encoding/binary"
	"encoding/hex"
	"strings"
)

// symbols has every function that a release of an SDK or an instrumented program looks up. capsize collects no coverage from them.
var symbols = []struct {
	name string
	code routine
}{
	{"fuzz_json_data", writeMessage},
	{"fuzz_get_random", returnRandom},
	{"fuzz_getchar", returnRandom},
	{"fuzz_coin_flip", returnZero},
	{"fuzz_flush", returnZero},
	{"fuzz_putchar", returnZero},
	{"fuzz_info_message", returnZero},
	{"fuzz_error_message", returnZero},
	{"fuzz_set_source_name", returnZero},
	{"init_coverage_module", returnZero},
	{"notify_coverage", returnZero},
	{"__sanitizer_cov_trace_pc_guard_init", returnZero},
	{"__sanitizer_cov_trace_pc_guard", returnZero},
	{"__sanitizer_cov_trace_pc_guard_internal", returnZero},
}

// The offsets of the library's parts.
const (
	segmentsAt = 0x40
	dynamicAt  = 0x180
	hashAt     = 0x200
	symbolsAt  = 0x280
	namesAt    = 0x400
	codeAt     = 0x600
	fileSize   = 0x900

	// largestPage is the distance between the two mappings of the file. Loaders write to the dynamic section, and the code is read-only.
	largestPage = 0x10000
)

// Library returns an ELF file that is both the SDKs' shared library and the executable that stops faults. It returns nil for an
// architecture other than amd64 and arm64.
func Library(architecture string) []byte {
	switch architecture {
	case "amd64":
		return link(elf.EM_X86_64, amd64Code)
	case "arm64":
		return link(elf.EM_AARCH64, arm64Code)
	}
	return nil
}

type elfFile []byte

func (f elfFile) put(offset int, value any) {
	if _, err := binary.Encode(f[offset:], binary.LittleEndian, value); err != nil {
		panic(err) // the offsets are constants
	}
}

func addressOf(r routine) int { return codeAt + int(r)*routineSize }

func link(machine elf.Machine, code machineCode) []byte {
	f := make(elfFile, fileSize)
	f.putHeaders(machine)
	f.putSymbols()
	for r, instructions := range code {
		encoded, _ := hex.DecodeString(strings.Join(instructions, "")) // the tests execute every routine
		f.put(addressOf(routine(r)), encoded)
	}
	f.put(addressOf(routineCount), []byte(prefix+suffix+output))
	return f
}

func (f elfFile) putHeaders(machine elf.Machine) {
	const dynamicSize = hashAt - dynamicAt
	readable, writable := uint32(elf.PF_R), uint32(elf.PF_R|elf.PF_W)
	segments := []elf.Prog64{
		{Type: uint32(elf.PT_LOAD), Flags: readable | uint32(elf.PF_X), Filesz: fileSize, Memsz: fileSize, Align: largestPage},
		{Type: uint32(elf.PT_LOAD), Flags: writable, Vaddr: largestPage, Filesz: hashAt, Memsz: hashAt, Align: largestPage},
		{Type: uint32(elf.PT_DYNAMIC), Flags: writable, Off: dynamicAt, Vaddr: largestPage + dynamicAt, Filesz: dynamicSize, Memsz: dynamicSize},
		{Type: uint32(elf.PT_GNU_STACK), Flags: writable},
	}
	f.put(segmentsAt, segments)

	header := elf.Header64{
		Type: uint16(elf.ET_DYN), Machine: uint16(machine), Version: uint32(elf.EV_CURRENT), Entry: uint64(addressOf(stopFaults)),
		Ehsize: segmentsAt, Phoff: segmentsAt, Phentsize: uint16(binary.Size(segments[0])), Phnum: uint16(len(segments)),
	}
	copy(header.Ident[:], elf.ELFMAG)
	header.Ident[elf.EI_CLASS] = byte(elf.ELFCLASS64)
	header.Ident[elf.EI_DATA] = byte(elf.ELFDATA2LSB)
	header.Ident[elf.EI_VERSION] = byte(elf.EV_CURRENT)
	f.put(0, header)
}

func (f elfFile) putSymbols() {
	const definedInSection = 1
	count := uint32(len(symbols))
	hash := []uint32{1, count + 1, count, 0} // a single bucket, whose chain counts down from the last symbol
	table := []elf.Sym64{{}}
	names := "\x00"
	for i, s := range symbols {
		hash = append(hash, uint32(i))
		table = append(table, elf.Sym64{
			Name: uint32(len(names)), Info: elf.ST_INFO(elf.STB_GLOBAL, elf.STT_FUNC), Shndx: definedInSection, Value: uint64(addressOf(s.code)),
		})
		names += s.name + "\x00"
	}

	f.put(hashAt, hash)
	f.put(symbolsAt, table)
	f.put(namesAt, []byte(names))
	f.put(dynamicAt, []elf.Dyn64{
		{Tag: int64(elf.DT_HASH), Val: hashAt},
		{Tag: int64(elf.DT_SYMTAB), Val: symbolsAt},
		{Tag: int64(elf.DT_SYMENT), Val: elf.Sym64Size},
		{Tag: int64(elf.DT_STRTAB), Val: namesAt},
		{Tag: int64(elf.DT_STRSZ), Val: uint64(len(names))},
	})
}
