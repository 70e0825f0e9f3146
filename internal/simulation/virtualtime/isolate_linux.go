package virtualtime

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/host/userns"
)

// isolatedID is the user and group of a child in namespaces. It is the same for every user, because nodes can observe it. It is not
// root, so a node has no capabilities unless they are passed on to it.
const isolatedID = 1000

// isolate makes a child start in namespaces of its own, in which it can mount and chroot. The kernel removes them with the child.
func isolate(cmd *exec.Cmd) {
	cmd.Path = "/proc/self/exe" // in the new namespace, even root may be unable to search the executable's directory
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: isolatedID, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: isolatedID, HostID: os.Getgid(), Size: 1}},
		AmbientCaps: []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_SYS_CHROOT, unix.CAP_DAC_OVERRIDE}, // overlayfs needs the last
		Pdeathsig:   syscall.SIGKILL,
	}
}

// startTraced starts a child that stops before its first instruction.
//
// To map the user of a new namespace, package syscall forks this process instead of borrowing its memory. Every page of this process
// then faults again, which costs up to a tenth of a run. A traced child waits anyway, so its user is mapped afterwards.
func startTraced(cmd *exec.Cmd) error {
	attr := cmd.SysProcAttr
	attr.Ptrace = true
	if attr.UidMappings == nil {
		return cmd.Start()
	}

	user, group := attr.UidMappings[0], attr.GidMappings[0]
	attr.UidMappings = nil
	attr.GidMappings = nil
	attr.Cloneflags |= syscall.CLONE_VM | syscall.CLONE_VFORK
	if err := cmd.Start(); err != nil {
		return err
	}

	write := func(name, text string) error {
		return os.WriteFile(fmt.Sprintf("/proc/%d/%s", cmd.Process.Pid, name), []byte(text), 0)
	}
	err := cmp.Or(
		write("uid_map", fmt.Sprintf("%d %d 1", user.ContainerID, user.HostID)),
		write("setgroups", "deny"),
		write("gid_map", fmt.Sprintf("%d %d 1", group.ContainerID, group.HostID)),
	)
	if err != nil {
		_ = cmd.Process.Kill()
		_, _ = wait(cmd.Process.Pid, ended)
	}
	return err
}

// explainStart adds the cause and the remedy to the error of a child that could not start in namespaces. ErrNoTrace is left as it is:
// both refusals look alike, and the next attempt is made without ptrace.
func explainStart(cmd *exec.Cmd, err error) error {
	var failed *os.PathError
	isolated := cmd.SysProcAttr != nil && cmd.SysProcAttr.Cloneflags != 0
	if !isolated || cmd.Process != nil || errors.Is(err, ErrNoTrace) || !errors.As(err, &failed) {
		return err
	}
	return userns.Refused(failed.Err)
}

// keepFilesFromNodes keeps the processes that a child starts from inheriting its folder and its checkpoints. An open directory would
// lead out of their sandbox.
func keepFilesFromNodes() {
	for _, fd := range []int{folderFD, requestFD, replyFD, cacheFD} {
		syscall.CloseOnExec(fd)
	}
}
