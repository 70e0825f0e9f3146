package disk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"sync"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// Service is the name of [Serve] as a service.
const Service = "disk"

// What [Mount] passes to [Serve].
const (
	deviceFile = 3
	folderFile = 4
)

// maxTransfer is the most bytes that the kernel reads or writes at once.
const maxTransfer = 128 << 10

// The memory of the disk's process: its undo data takes at most the size of the disk divided by undoDivisor.
const (
	undoDivisor = 4
	baseMemory  = 64 << 20
)

// request is what a [Disk] asks of its process.
type request struct {
	Forget bool
	Mode   *Mode
	Fail   *Failures
	// CountRefused asks for the number of changes that found the disk full.
	CountRefused bool
	// CountErrors asks for the number of I/O errors. A request without any field is a request to sync.
	CountErrors bool
}

type answer struct {
	Count int64 // of the bytes lost, the syncs blocked, the changes refused or the I/O errors
	Error string
}

// Disk is a mounted disk.
type Disk struct {
	path     string     // where this process sees it
	mu       sync.Mutex // held from a request to its answer
	requests *json.Encoder
	answers  *json.Decoder
}

// Mount covers an empty folder with a disk, whose files are kept in what it covers. device is the path of /dev/fuse,
// and process a command that runs [Serve].
//
// That must be a process of its own, which starts no other and does not use the disk. If any other held the device,
// or if it waited for itself, not even SIGKILL could end those that use the disk.
func Mount(at, device string, process *exec.Cmd) (*Disk, error) {
	kernel, covered, err := cover(at, device)
	if err != nil {
		return nil, err
	}
	defer func() { _, _ = kernel.Close(), covered.Close() }()
	process.ExtraFiles = []*os.File{kernel, covered} // deviceFile and folderFile
	in, err := process.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := process.Start(); err != nil {
		return nil, err
	}
	d := &Disk{path: at, requests: json.NewEncoder(in), answers: json.NewDecoder(out)}
	_, err = d.ask(request{}) // which waits until it serves
	return d, err
}

// cover mounts a disk on a folder. It returns the device at which the kernel's requests arrive, and the covered folder.
func cover(at, device string) (kernel, covered *os.File, err error) {
	if covered, err = os.Open(at); err != nil {
		return nil, nil, err
	}
	fd, err := unix.Open(device, unix.O_RDWR|unix.O_CLOEXEC, 0) // os.Open would make it non-blocking
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("open /dev/fuse: %w", err), covered.Close())
	}
	kernel = os.NewFile(uintptr(fd), device)
	options := fmt.Sprintf("fd=%d,rootmode=40000,user_id=0,group_id=0,allow_other,max_read=%d", fd, maxTransfer)
	if err := unix.Mount("capsize", at, "fuse", unix.MS_NOSUID|unix.MS_NODEV, options); err != nil {
		return nil, nil, errors.Join(fmt.Errorf("mount the FUSE file system that simulates power loss: %w", err), kernel.Close(), covered.Close())
	}
	return kernel, covered, nil
}

// Sync makes everything on the disk durable.
func (d *Disk) Sync() error {
	// Pages that were written through mmap(2) are still in the kernel's cache. Only fsync(2) waits until FUSE has them.
	_ = syncTree(d.path) // a fault may make it fail
	_, err := d.ask(request{})
	return err
}

// syncTree syncs all files below a directory, except those that a running server removes meanwhile, and commits the journal.
func syncTree(dir string) (err error) {
	_ = filepath.WalkDir(dir, func(path string, entry os.DirEntry, unreadable error) error {
		if unreadable == nil && entry.Type().IsRegular() {
			err = errors.Join(err, syncIfPresent(path))
		}
		return nil
	})
	return errors.Join(err, syncIfPresent(dir))
}

func syncIfPresent(path string) error {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	return errors.Join(unix.Fsync(fd), unix.Close(fd))
}

// Forget undoes all that was not synced, and returns how many written bytes that were. A loss of only metadata, such as a rename or a
// truncation, counts as one byte, so that 0 means that the disk is unchanged. No process may have a file of the disk open.
func (d *Disk) Forget() (int64, error) { return d.ask(request{Forget: true}) }

// SetMode changes the mode of the disk unless it is "", and returns how many syncs the disk has blocked so far.
func (d *Disk) SetMode(mode Mode) (blocked int64, err error) { return d.ask(request{Mode: &mode}) }

// Fail changes which operations fail.
func (d *Disk) Fail(failing Failures) error {
	_, err := d.ask(request{Fail: &failing})
	return err
}

// Errors returns how many operations have failed because of [Disk.Fail].
func (d *Disk) Errors() (int64, error) { return d.ask(request{CountErrors: true}) }

// RefusedWrites returns how many changes have failed or been cut short because the disk was full.
func (d *Disk) RefusedWrites() (int64, error) { return d.ask(request{CountRefused: true}) }

func (d *Disk) ask(r request) (int64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var a answer
	if err := errors.Join(d.requests.Encode(r), d.answers.Decode(&a)); err != nil {
		return a.Count, fmt.Errorf("the process that serves the FUSE file system has exited: %w", err)
	}
	if a.Error != "" {
		return a.Count, errors.New(a.Error)
	}
	return a.Count, nil
}

// Serve is the process of a disk, as a local.Service.
func Serve(context.Context, []string, func(string)) error {
	j, err := serveFiles(deviceFile, folderFile)
	if err != nil {
		return err
	}
	return j.answer(os.Stdin, os.Stdout)
}

// serveFiles begins to answer the kernel, with what [cover] has returned.
func serveFiles(kernel, covered uintptr) (*journal, error) {
	unix.Umask(0) // the kernel has applied that of the caller
	if err := unix.Fchdir(int(covered)); err != nil {
		return nil, err
	}
	if err := errors.Join(os.Mkdir(live, 0o777), os.Mkdir(removed, 0o700)); err != nil {
		return nil, err
	}
	root, err := fs.NewLoopbackRoot(live)
	if err != nil {
		return nil, err
	}

	var space unix.Statfs_t
	if err := unix.Statfs(live, &space); err != nil {
		return nil, err
	}
	j := newJournal(int64(space.Blocks) * int64(space.Bsize) / undoDivisor)
	debug.SetMemoryLimit(j.undoLimit + baseMemory) // or else garbage could take as much again

	// With these options the kernel remembers no names and sizes, and no content from one open to the next. So it
	// cannot show what the disk has forgotten. Without KILLPRIV_V2, it would ask for a file's capabilities before every write,
	// although the mount ignores them.
	options := &fs.Options{MountOptions: fuse.MountOptions{
		MaxWrite: maxTransfer, DisabledCapabilities: fuse.CAP_PASSTHROUGH, ExtraCapabilities: fuse.CAP_HANDLE_KILLPRIV_V2,
	}}
	_, err = fs.Mount(fmt.Sprint("/dev/fd/", kernel), &node{LoopbackNode: root.(*fs.LoopbackNode), journal: j}, options)
	return j, err
}

// answer answers the requests of a [Disk] until they end.
func (j *journal) answer(in io.Reader, out io.Writer) error {
	for requests := json.NewDecoder(in); ; {
		var r request
		if err := requests.Decode(&r); err != nil {
			return err
		}
		if err := json.NewEncoder(out).Encode(r.of(j)); err != nil {
			return err
		}
	}
}

func (r request) of(j *journal) answer {
	if r.Mode != nil {
		return answer{Count: j.syncs.set(*r.Mode)}
	}
	j.Lock()
	defer j.Unlock()
	switch {
	case r.Fail != nil:
		j.failing = *r.Fail
		return answer{}
	case r.CountRefused:
		return answer{Count: j.refused}
	case r.CountErrors:
		return answer{Count: j.ioErrors}
	case !r.Forget:
		j.syncAll()
		return answer{}
	}
	lost, err := j.forget()
	if err != nil {
		return answer{Error: err.Error()}
	}
	return answer{Count: lost}
}
