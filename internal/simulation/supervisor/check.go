//go:build linux && amd64

package supervisor

import (
	"cmp"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/userns"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Check returns nil if this machine can supervise programs, and otherwise the cause and the remedy. It tries it once.
func Check() error { return checked() }

var checked = sync.OnceValue(func() error {
	const id = 1000 // any but root's

	cmd := exec.Command(Executable)
	cmd.Args = Command(check)
	cmd.Env = Environment
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS | syscall.CLONE_NEWNET | syscall.CLONE_NEWPID,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: id, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: id, HostID: os.Getgid(), Size: 1}},
		AmbientCaps: []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_SYS_CHROOT},
	}

	output, err := cmd.CombinedOutput()
	if err == nil {
		return nil
	}
	if err := userns.Check(); err != nil {
		return err
	}
	if failed, ok := errors.AsType[*os.PathError](err); ok {
		return userns.Refused(failed.Err)
	}

	failure := errors.New(cmp.Or(strings.TrimSpace(string(output)), err.Error()))
	if userns.IsConfined() { // native nodes would fail too
		return userns.Refused(failure)
	}
	return advice.Error{
		Err: fmt.Errorf("this host cannot simulate programs other than Go servers: %w", failure),
		Why: "that needs ptrace, seccomp filters and mounts in a user namespace, which a container or a security module may forbid",
	}.Tryf("use %s, or %s", remedy.Set("runtime", "native"), remedy.UseLinux())
})

// checkHost runs a program in a root directory of its own. It brings that program along, because a container may not even have a shell.
func checkHost() {
	const root = "/sys" // it exists everywhere, and no program needs it here

	must(unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""), "make the mounts private")
	must(unix.Mount("tmpfs", root, "tmpfs", 0, ""), "mount a root directory")
	for _, dir := range hub.Hidden {
		must(os.Mkdir(root+dir, 0o755), "create a directory")
	}
	const program = hub.Tmp + "/exit"
	must(os.WriteFile(root+program, exitProgram(), 0o755), "create a program")

	memory := new(wire.Memory)
	memory.Now = kernel.Epoch.UnixNano()
	memory.Input.Put(NewProgram([]string{program}, nil).Frame())

	runAlone(sandbox{root: root}, memory, &cache{fd: -1}, false, func(succeeded bool, _ []wire.Frame) {
		if !succeeded {
			fail(errors.New("a supervised program has failed"))
		}
	})
}

// exitProgram returns a static executable that only exits with 0.
func exitProgram() []byte {
	const base = 0x400000
	code := []byte{
		0x31, 0xff, // xor edi, edi
		0xb8, unix.SYS_EXIT_GROUP, 0, 0, 0, // mov eax, SYS_EXIT_GROUP
		0x0f, 0x05, // syscall
	}

	var headers struct {
		File    elf.Header64
		Segment elf.Prog64
	}
	fileSize, segmentSize := binary.Size(headers.File), binary.Size(headers.Segment)
	codeOffset := uint64(fileSize + segmentSize)
	size := codeOffset + uint64(len(code))
	headers.File = elf.Header64{
		Ident: [elf.EI_NIDENT]byte{0x7f, 'E', 'L', 'F', byte(elf.ELFCLASS64), byte(elf.ELFDATA2LSB), byte(elf.EV_CURRENT)},
		Type:  uint16(elf.ET_EXEC), Machine: uint16(elf.EM_X86_64), Version: uint32(elf.EV_CURRENT), Entry: base + codeOffset,
		Ehsize: uint16(fileSize), Phoff: uint64(fileSize), Phentsize: uint16(segmentSize), Phnum: 1,
	}
	headers.Segment = elf.Prog64{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_R | elf.PF_X), Vaddr: base, Filesz: size, Memsz: size}

	program, _ := binary.Append(nil, binary.LittleEndian, headers) // their size is fixed
	return append(program, code...)
}
