package native

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/host/userns"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/runtimes/nodeprogram"
)

func init() {
	runtimesetup.Register(harness.NativeRuntime, func(ctx context.Context, progress func(string)) {
		if nodeprogram.NeedsSource(runtime.GOARCH) {
			_, _ = nodeprogram.Binary(ctx, runtime.GOARCH, progress)
		}
	})
}

// namespaces is a hub that runs, with all its nodes.
type namespaces struct {
	process *exec.Cmd
	control *net.UnixConn
	gone    chan struct{} // closed when everything has ended
	said    bytes.Buffer  // by the hub and the agents; complete when gone is closed
}

// makeNamespaces starts a hub, and returns when the agents of all nodes serve.
func makeNamespaces(ctx context.Context, all hub.Cluster, progress func(string)) (*namespaces, error) {
	if nodeprogram.IsSelf(runtime.GOARCH) {
		return startHub(ctx, all, nil)
	}
	program, buildErr := nodeprogram.Binary(ctx, runtime.GOARCH, progress)
	made, err := startHub(ctx, all, program)
	if err != nil && buildErr != nil {
		return nil, fmt.Errorf("%v, and this program failed in its place: %w", buildErr, err)
	}
	return made, err
}

// startHub is makeNamespaces with the content of the node program, or with nil for the running executable.
func startHub(ctx context.Context, all hub.Cluster, content []byte) (*namespaces, error) {
	description, err := json.Marshal(all)
	if err != nil {
		return nil, err
	}
	program, err := programFile(content)
	if err != nil {
		return nil, err
	}
	defer func() { _ = program.Close() }()
	ours, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	defer func() { _ = theirs.Close() }()
	n := &namespaces{control: ours, gone: make(chan struct{})}
	n.process = &exec.Cmd{
		Path: fmt.Sprintf("/proc/self/fd/%d", hub.ProgramFile), Args: []string{hub.Program, "node", hub.Service},
		ExtraFiles: []*os.File{theirs, program}, // hub.ControlFile and hub.ProgramFile
		Env:        []string{}, Stdin: bytes.NewReader(description), Stderr: &n.said,
	}
	n.process.SysProcAttr = &syscall.SysProcAttr{
		Setsid:      true, // Ctrl-C is for the harness
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET | syscall.CLONE_NEWPID | syscall.CLONE_NEWIPC,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	if all.IsProject {
		n.process.SysProcAttr.Cloneflags |= syscall.CLONE_NEWNS
	}
	ready, output, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, ours.Close())
	}
	n.process.Stdout = output
	err = n.process.Start()
	_ = output.Close()
	if err != nil {
		if failed := (*os.PathError)(nil); errors.As(err, &failed) { // the path says nothing to the user
			err = failed.Err
		}
		return nil, errors.Join(userns.Refused(err), ours.Close(), ready.Close())
	}
	go func() {
		_ = n.process.Wait()
		close(n.gone)
	}()
	defer context.AfterFunc(ctx, func() { _ = ready.Close() })()
	_, err = io.ReadFull(ready, make([]byte, len(all.Nodes)*len(hub.Ready+"\n")))
	_ = ready.Close()
	if err == nil {
		return n, nil
	}
	n.close()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	first, _, _ := strings.Cut(n.lastWords(), "\n") // the rest is what followed from it
	return nil, userns.Refused(errors.New(first))
}

// programFile returns a program as a file in memory, of which nothing can be left. For nil, it copies the running executable, whose
// original a node could otherwise change through /proc/PID/exe.
func programFile(program []byte) (*os.File, error) {
	var source io.Reader = bytes.NewReader(program)
	if program == nil {
		self, err := os.Open(nodemain.SelfPath)
		if err != nil {
			return nil, err
		}
		defer func() { _ = self.Close() }()
		source = self
	}

	fd, err := unix.MemfdCreate(hub.Program, unix.MFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("cannot create an in-memory file for the node program: %w", err)
	}
	file := os.NewFile(uintptr(fd), hub.Program)
	if _, err := io.Copy(file, source); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// socketPair returns the two ends of a connection, one of them to be passed on.
func socketPair() (ours *net.UnixConn, theirs *os.File, err error) {
	ends, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, err
	}
	file := os.NewFile(uintptr(ends[0]), "socket")
	defer func() { _ = file.Close() }()
	theirs = os.NewFile(uintptr(ends[1]), "socket")
	conn, err := net.FileConn(file)
	if err != nil {
		return nil, nil, errors.Join(err, theirs.Close())
	}
	return conn.(*net.UnixConn), theirs, nil
}

// dial connects to an address in the network of the nodes.
func (n *namespaces) dial(ctx context.Context, address string) (net.Conn, error) {
	ours, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	defer func() { _ = ours.Close() }()
	err = hub.Send(n.control, address, theirs)
	_ = theirs.Close()
	if err != nil {
		return nil, fmt.Errorf("the cluster is no longer running: %w", err)
	}
	defer context.AfterFunc(ctx, func() { _ = ours.Close() })()
	why, file, err := hub.Receive(ours)
	switch {
	case ctx.Err() != nil:
		if file != nil {
			_ = file.Close()
		}
		return nil, ctx.Err()
	case err != nil:
		return nil, fmt.Errorf("the cluster is no longer running: %w", err)
	case file == nil:
		return nil, errors.New(why)
	}
	defer func() { _ = file.Close() }()
	return net.FileConn(file)
}

// lastWords returns what the hub and the agents said, when all have ended.
func (n *namespaces) lastWords() string { return strings.TrimSpace(n.said.String()) }

// close ends all processes, and returns when they have ended.
func (n *namespaces) close() {
	_ = n.process.Process.Kill()
	<-n.gone
	_ = n.control.Close()
}
