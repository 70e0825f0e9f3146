//go:build linux && amd64

package supervisor

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/userns"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/kernel"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
	"github.com/capsize-dev/capsize/targets/native/hub"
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

// checkHost runs a shell in a root directory of its own.
func checkHost() {
	const root = "/sys" // it exists everywhere, and no program needs it here

	must(unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""), "make the mounts private")
	must(unix.Mount("tmpfs", root, "tmpfs", 0, ""), "mount a root directory")
	for _, dir := range hub.Hidden {
		must(os.Mkdir(root+dir, 0o755), "create a directory")
	}

	memory := new(wire.Memory)
	memory.Now = kernel.Epoch.UnixNano()
	memory.Input.Put(NewProgram([]string{"/bin/sh", "-c", ":"}, nil).Frame())

	runAlone(sandbox{root: root}, memory, &cache{fd: -1}, false, func(succeeded bool, _ []wire.Frame) {
		if !succeeded {
			fail(errors.New("a supervised shell has failed"))
		}
	})
}
