package indocker

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

const (
	// connectTimeout ends a container whose host has died before it opened the control pipe.
	connectTimeout = time.Minute
	// cleanupTimeout is how long the processes that outlive the command get to remove its clusters.
	cleanupTimeout = time.Minute
)

// Enter is the main function of the container's first process. It runs a command as the host's user, and returns its exit code.
func Enter(command []string) (exit int, err error) {
	requests, err := awaitHost()
	if err != nil {
		return 0, fmt.Errorf("the container has lost its host: %w", err)
	}
	var user account
	if err := json.Unmarshal([]byte(os.Getenv(accountVariable)), &user); err != nil {
		return 0, err
	}
	if err := errors.Join(os.Unsetenv(accountVariable), prepare(user)); err != nil {
		return 0, fmt.Errorf("cannot prepare the container: %w", err)
	}

	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: credentialOf(user), Setpgid: true, Foreground: console.IsTerminal(os.Stdin)}
	if err := cmd.Start(); err != nil {
		return 0, advice.Error{Err: err}.Tryf("choose an image that has this program, with %s=IMAGE", flag)
	}
	forwardSignals(requests, cmd.Process.Pid)
	return reap(cmd.Process.Pid)
}

// awaitHost returns the control pipe once the host has requested the start.
func awaitHost() (*bufio.Reader, error) {
	if err := unix.Mkfifo(controlPipe, 0o600); err != nil {
		return nil, err
	}
	abandoned := time.AfterFunc(connectTimeout, func() { os.Exit(exitcode.Environment) })
	defer abandoned.Stop()

	pipe, err := os.Open(controlPipe)
	if err != nil {
		return nil, err
	}
	requests := bufio.NewReader(pipe)
	_, err = requests.ReadBytes(startRequest)
	return requests, err
}

// prepare gives a user a name, a home directory, the standard streams and FUSE.
func prepare(user account) error {
	// Without this device, only the disk faults are refused.
	if unix.Mknod("/dev/fuse", unix.S_IFCHR, int(unix.Mkdev(fuseMajor, fuseMinor))) == nil {
		_ = os.Chmod("/dev/fuse", 0o666)
	}
	for _, stream := range []*os.File{os.Stdin, os.Stdout, os.Stderr} {
		_ = stream.Chown(user.UID, user.GID) // needed only to open it again, as /dev/stdout
	}

	passwd, err := os.OpenFile("/etc/passwd", os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(passwd, "capsize:x:%d:%d::%s:/bin/sh\n", user.UID, user.GID, homeDir)
	return errors.Join(err, passwd.Close(), os.Chown(homeDir, user.UID, user.GID))
}

// credentialOf adds the group of Docker's socket, which the host does not know if the engine runs in a virtual machine.
func credentialOf(user account) *syscall.Credential {
	credential := &syscall.Credential{Uid: uint32(user.UID), Gid: uint32(user.GID)}
	for _, group := range user.Groups {
		credential.Groups = append(credential.Groups, uint32(group))
	}
	var socket unix.Stat_t
	if user.UID != 0 && unix.Stat(socketPath, &socket) == nil {
		credential.Groups = append(credential.Groups, socket.Gid)
	}
	return credential
}

// forwardSignals passes the host's interrupts and "docker stop" to the command's process group, as a terminal would.
func forwardSignals(requests *bufio.Reader, group int) {
	go func() {
		for {
			if _, err := requests.ReadBytes(interruptRequest); err != nil {
				_ = unix.Kill(-group, unix.SIGKILL)
				return
			}
			_ = unix.Kill(-group, unix.SIGINT)
		}
	}()

	stops := make(chan os.Signal, 1)
	signal.Notify(stops, unix.SIGTERM, unix.SIGINT, unix.SIGHUP)
	go func() {
		for range stops {
			_ = unix.Kill(-group, unix.SIGINT)
		}
	}()
}

// reap collects every process that ends, and returns the exit code of the command. It then waits for the others, because the kernel kills
// them together with this process, and one of them removes the containers of a command that was killed.
func reap(command int) (exit int, err error) {
	for {
		var status unix.WaitStatus
		pid, err := unix.Wait4(-1, &status, unix.WUNTRACED, nil)
		switch {
		case errors.Is(err, unix.EINTR):
		case errors.Is(err, unix.ECHILD):
			return exit, nil
		case err != nil:
			return 0, err
		case status.Stopped(): // by Ctrl-Z, after which no shell would resume the command
			_ = unix.Kill(-command, unix.SIGCONT)
		case pid == command:
			exit = exitCodeOf(status)
			_ = unix.Kill(-1, unix.SIGTERM) // for daemons, such as Gradle's; the processes that clean up ignore it
			time.AfterFunc(cleanupTimeout, func() { _ = unix.Kill(-1, unix.SIGKILL) })
		}
	}
}

// exitCodeOf returns what a shell would report.
func exitCodeOf(status unix.WaitStatus) int {
	const signalOffset = 128
	if status.Signaled() {
		return signalOffset + int(status.Signal())
	}
	return status.ExitStatus()
}
