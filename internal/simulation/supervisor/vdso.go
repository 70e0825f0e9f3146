//go:build linux && amd64

package supervisor

import (
	"debug/elf"
	"encoding/binary"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
)

// Every supervised process has the same three pages at the same address: a replacement for the vDSO, and a [sharedPage].
const (
	pageSize    = 4096
	vdsoAddress = 0x7ffff8100000 // above the mappings that Linux places, and below the stack
	vdsoSize    = 3 * pageSize
	pageAddress = vdsoAddress + pageSize

	scratchOffset  = 256
	scratchAddress = pageAddress + scratchOffset

	// The code follows the ELF structures. It begins with the injector.
	codeOffset        = 0x400
	functionSize      = 0x100
	functionCount     = 5
	injectorAddress   = vdsoAddress + codeOffset
	afterInjectedCall = injectorAddress + syscallSize
)

const (
	clockCount  = 8   // the clocks with a higher ID take a system call
	readingCost = 100 // nanoseconds
	// maxReadings is how often a thread can read the clock without a stop. A loop that polls it could not be preempted otherwise.
	maxReadings = 256
)

// sharedPage is the memory in which the vDSO finds the time, and injected calls their arguments.
type sharedPage struct {
	now          int64
	readingsLeft int64
	offsets      [clockCount]int64
	readings     [clockCount]int64
	_            [scratchOffset - 16 - 16*clockCount]byte
	scratch      [2*pageSize - scratchOffset]byte
}

// stage copies data to the scratch area, and returns its address in the threads.
func (p *sharedPage) stage(data string) uintptr {
	copy(p.scratch[:], data)
	return scratchAddress
}

// publishTime is called before a thread computes.
func (p *sharedPage) publishTime() {
	wall, monotonic := kernel.ClockOffsets()
	p.now = kernel.Now()
	p.readingsLeft = maxReadings
	p.readings = [clockCount]int64{}
	for clock := range p.offsets {
		p.offsets[clock] = monotonic
	}
	p.offsets[unix.CLOCK_REALTIME] = wall
	p.offsets[unix.CLOCK_REALTIME_COARSE] = wall
}

// collectTime is called when the thread has stopped.
func (p *sharedPage) collectTime() {
	kernel.Compute(min(max(p.now-kernel.Now(), 0), maxReadings*readingCost))
	kernel.CountWallClockReads(p.readings[unix.CLOCK_REALTIME] + p.readings[unix.CLOCK_REALTIME_COARSE])
}

// vdsoCode returns the injector, followed by the functions of vdsoNames.
func vdsoCode(to *[functionCount]*[functionSize]byte)

var vdsoNames = [functionCount - 1]string{"__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time", "__vdso_getcpu"}

// createVDSO returns a file with the three pages.
func (s *supervisor) createVDSO() (fd int) {
	fd, memory := createShared("vdso", vdsoSize)
	writeVDSO(unsafe.Slice((*byte)(memory), pageSize))
	s.page = (*sharedPage)(unsafe.Add(memory, pageSize))
	return fd
}

// writeVDSO writes the smallest shared library that glibc, musl and Go accept.
func writeVDSO(image []byte) {
	const (
		dynamicAt, hashAt, versionsAt, symbolsAt, definitionAt, namesAt = 0x100, 0x1a0, 0x1e0, 0x200, 0x280, 0x300

		soname      = "linux-vdso.so.1"
		version     = "LINUX_2.6"
		versionHash = 0x3ae75f6
		versionID   = 2
	)
	put := func(offset int, values ...any) {
		for _, value := range values {
			n, _ := binary.Encode(image[offset:], binary.LittleEndian, value) // the values have a fixed size, and fit
			offset += n
		}
	}

	dynamic := []elf.Dyn64{
		{Tag: int64(elf.DT_HASH), Val: hashAt}, {Tag: int64(elf.DT_SYMTAB), Val: symbolsAt}, {Tag: int64(elf.DT_SYMENT), Val: elf.Sym64Size},
		{Tag: int64(elf.DT_STRTAB), Val: namesAt}, {Tag: int64(elf.DT_STRSZ), Val: codeOffset - namesAt}, {Tag: int64(elf.DT_SONAME), Val: 1},
		{Tag: int64(elf.DT_VERSYM), Val: versionsAt}, {Tag: int64(elf.DT_VERDEF), Val: definitionAt}, {Tag: int64(elf.DT_VERDEFNUM), Val: 1},
		{},
	}
	dynamicSize := uint64(binary.Size(dynamic))
	put(0,
		elf.Header64{
			Ident: [16]byte{0x7f, 'E', 'L', 'F', byte(elf.ELFCLASS64), byte(elf.ELFDATA2LSB), 1}, Type: uint16(elf.ET_DYN),
			Machine: uint16(elf.EM_X86_64), Version: 1, Phoff: 64, Ehsize: 64, Phentsize: 56, Phnum: 2,
		},
		elf.Prog64{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_R | elf.PF_X), Filesz: pageSize, Memsz: pageSize, Align: pageSize},
		elf.Prog64{Type: uint32(elf.PT_DYNAMIC), Flags: uint32(elf.PF_R), Off: dynamicAt, Vaddr: dynamicAt, Filesz: dynamicSize, Memsz: dynamicSize},
	)
	put(dynamicAt, dynamic)
	put(hashAt, []uint32{1, functionCount, 1}, []uint32{0, 2, 3, 4, 0}) // one bucket, whose chain has all symbols
	put(versionsAt, []uint16{0, versionID, versionID, versionID, versionID})
	put(definitionAt, []uint16{1, 0, versionID, 1}, []uint32{versionHash, 20, 0}, []uint32{uint32(len(soname) + 2), 0})

	var code [functionCount]*[functionSize]byte
	vdsoCode(&code)
	names := "\x00" + soname + "\x00" + version + "\x00"
	for i, function := range code {
		at := codeOffset + i*functionSize
		copy(image[at:], function[:])
		if i > 0 {
			info := elf.ST_INFO(elf.STB_GLOBAL, elf.STT_FUNC)
			put(symbolsAt+i*elf.Sym64Size, elf.Sym64{Name: uint32(len(names)), Info: info, Shndx: 1, Value: uint64(at), Size: functionSize})
			names += vdsoNames[i-1] + "\x00"
		}
	}
	copy(image[namesAt:], names)
}

func (t *thread) mapVDSO() {
	_, errno := t.bootstrap(unix.SYS_MMAP, vdsoAddress, vdsoSize, unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC,
		unix.MAP_SHARED|unix.MAP_FIXED_NOREPLACE, vdsoFD, 0)
	mustCall(errno, "map the vDSO")
}
