//go:build linux && amd64

package supervisor

import (
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/coredump"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor/x86"
)

// fileVersion identifies the content of a real file.
type fileVersion struct {
	Device, Inode uint64
	Size          int64
	Modified      unix.Timespec
	Path          string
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

// codeOf disassembles a file once in a search.
func (s *supervisor) codeOf(fd int) (code x86.Code, path string) {
	var status unix.Stat_t
	must(unix.Fstat(fd, &status), "read the status of a program")
	name := make([]byte, unix.PathMax)
	n, _ := unix.Readlinkat(coredump.ProcFD, "self/fd/"+strconv.Itoa(fd), name)
	path = string(name[:max(n, 0)])

	version := fileVersion{Device: status.Dev, Inode: status.Ino, Size: status.Size, Modified: status.Mtim, Path: path}
	if kernel.IsUnpacked(status.Mtim.Sec, status.Mtim.Nsec) {
		version.Device = 0 // each mount of the image has another
	}
	code, isKnown := s.code[version]
	if isKnown {
		return code, path
	}

	s.cache.remember(keyOf(version), &code, func() {
		if image, err := unix.Mmap(fd, 0, int(status.Size), unix.PROT_READ, unix.MAP_PRIVATE); err == nil {
			code = x86.Scan(image)
			_ = unix.Munmap(image)
		}
	})
	s.code[version] = code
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
