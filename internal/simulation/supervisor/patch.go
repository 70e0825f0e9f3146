//go:build linux && amd64

package supervisor

import (
	"crypto/sha256"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/coredump"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor/x86"
)

// programFile identifies a file with code. Its device would differ for each mount of an image.
type programFile struct {
	fileVersion
	Path string
}

// codeRange is a part of a file that a process has mapped for execution.
type codeRange struct {
	start, end uint64
	name       string // of the file, without its directory
	base       uint64 // the address of the file's virtual address 0
}

// patchLoadedFiles patches what execve has mapped: the program and its loader.
func (t *thread) patchLoadedFiles() {
	for _, m := range t.mappings() {
		if !m.IsExecutable || m.IsShared || m.Inode == 0 {
			continue
		}
		if fd, err := unix.Open(m.Path, unix.O_RDONLY, 0); err == nil {
			kernel.NoteExecuted(fd)
			t.patch(fd, m)
			_ = unix.Close(fd)
		}
	}
}

// patch replaces the instructions of each [x86.Kind] with traps, in a private mapping of a file.
func (t *thread) patch(fd int, m coredump.Mapping) {
	code, path := t.supervisor.codeOf(fd)
	for _, instruction := range code.Instructions {
		isHarmless := instruction.Kind == x86.XGETBV && !x86.HasProfile()
		if !isHarmless && instruction.Offset >= m.Offset && instruction.Offset-m.Offset < m.End-m.Start {
			_, _ = unix.PtracePokeText(t.realID, uintptr(m.Start+instruction.Offset-m.Offset), instruction.Trap())
		}
	}

	p := t.process
	p.code = slices.DeleteFunc(p.code, func(old codeRange) bool { return old.start < m.End && m.Start < old.end })
	p.code = append(p.code, codeRange{start: m.Start, end: m.End, name: filepath.Base(path), base: m.Start - m.Offset - code.Bias})
}

// codeOf disassembles a file, unless the cache has the result.
func (s *supervisor) codeOf(fd int) (code x86.Code, path string) {
	var status unix.Stat_t
	must(unix.Fstat(fd, &status), "read the status of a program")
	name := make([]byte, unix.PathMax)
	n, _ := unix.Readlinkat(coredump.ProcFD, "self/fd/"+strconv.Itoa(fd), name)
	path = string(name[:max(n, 0)])

	file := programFile{versionOf(&status), path}
	code, isKnown := s.code[file]
	if isKnown {
		return code, path
	}
	content, err := unix.Mmap(fd, 0, int(status.Size), unix.PROT_READ, unix.MAP_PRIVATE)
	if err != nil {
		return code, path // it is empty
	}
	defer func() { _ = unix.Munmap(content) }()

	// A file that has just been written is probably a copy that each run makes again, and may change once more within
	// the resolution of its time. Any other is not worth hashing.
	const settling = 10 * time.Minute
	key := keyOf(file)
	if time.Since(time.Unix(status.Ctim.Unix())) < settling {
		key = sha256.Sum256(content)
	}
	s.cache.remember(key, &code, func() { code = x86.Scan(content) })
	s.code[file] = code
	return code, path
}

// emulateInstruction reports whether a signal comes from an instruction of an [x86.Kind]. If so, it carries that out.
func (t *thread) emulateInstruction(signal syscall.Signal) bool {
	const instructionCost = 100 // nanoseconds

	r := t.registers
	address, decode := r.Rip, x86.Decode
	if signal == unix.SIGTRAP {
		address, decode = r.Rip-1, x86.DecodeTrap
	}
	var code [x86.MaxLength]byte
	instruction, isKnown := decode(code[:t.Read(uintptr(address), code[:])])
	if !isKnown {
		return false
	}

	kernel.Compute(instructionCost)
	switch instruction.Kind {
	case x86.RDTSCP:
		r.Rcx = 0
		fallthrough
	case x86.RDTSC:
		_, monotonic := kernel.ClockOffsets()
		cycles := uint64(kernel.Now() + monotonic) // at 1 GHz
		r.Rax = cycles & 0xffffffff
		r.Rdx = cycles >> 32
	case x86.CPUID:
		values := x86.Identify(uint32(r.Rax), uint32(r.Rcx))
		r.Rax, r.Rbx, r.Rcx, r.Rdx = uint64(values[0]), uint64(values[1]), uint64(values[2]), uint64(values[3])
	case x86.XGETBV:
		r.Rax = x86.EnabledState
		r.Rdx = 0
	case x86.RDPID:
		*generalRegisters(r)[instruction.Register] = 0
	case x86.RDRAND:
		t.setRandom(instruction)
	case x86.Throw:
		t.mayWaitAtThrow()
	}

	r.Rip = address + uint64(instruction.Length)
	r.Orig_rax = noCall
	t.areRegistersStale = true
	if kernel.IsStepOver() {
		t.yield()
	}
	return true
}

// statusFlags are the flags that arithmetic sets.
const statusFlags = 0x8d5

func (t *thread) setRandom(instruction x86.Instruction) {
	const carryFlag = 1 // means success

	var random uint64
	kernel.FillRandom(wire.Bytes(&random))
	register := generalRegisters(t.registers)[instruction.Register]
	switch instruction.Size {
	case 2:
		*register = *register&^0xffff | random&0xffff
	case 4:
		*register = random & 0xffffffff
	default:
		*register = random
	}
	t.registers.Eflags = t.registers.Eflags&^statusFlags | carryFlag
}

// generalRegisters returns the registers by their numbers in instructions.
func generalRegisters(r *unix.PtraceRegs) [16]*uint64 {
	return [16]*uint64{
		&r.Rax, &r.Rcx, &r.Rdx, &r.Rbx, &r.Rsp, &r.Rbp, &r.Rsi, &r.Rdi, &r.R8, &r.R9, &r.R10, &r.R11, &r.R12, &r.R13, &r.R14, &r.R15,
	}
}
