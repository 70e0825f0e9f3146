//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// onSDKOutput answers the calls that write to a file in project.SDKDir which is meant for assertions. What they write goes to the device
// for those, so the real file stays empty, and nothing can be overwritten.
func (c *call) onSDKOutput() (result uintptr, errno syscall.Errno, isAnswered bool) {
	if host.Image == nil {
		return 0, 0, false
	}
	switch c.trap {
	case syscall.SYS_OPENAT:
		if c.int(2)&syscall.O_ACCMODE != syscall.O_RDONLY && c.place(0).isSDKOutput() {
			if fd, errno := openFile(c.place(0), syscall.O_RDONLY|syscall.O_CREAT, 0o666); errno == 0 { // scripts may test for it
				closeDescriptor(int(fd))
			}
			return openDevice(assertionsDevice, c.int(2)), 0, true
		}
	case syscall.SYS_RENAMEAT, abi.SysRenameat2:
		if c.place(2).isSDKOutput() {
			c.place(0).reportAsAssertions()
		}
	case syscall.SYS_UTIMENSAT:
		d := lookUp(c.int(0))
		return 0, 0, d != nil && isAssertionOutput(d.object)
	}
	return 0, 0, false
}

func (p place) isSDKOutput() bool {
	dir, name := splitPath(p.path)
	if name != project.SDKOutputName && name != project.SDKLibraryOutputName {
		return false
	}
	given, errno := statAt(p.dir, dir, 0)
	wanted, wantedErrno := statAt(atCurrentDir, project.SDKDir, 0)
	return errno == 0 && wantedErrno == 0 && given.Dev == wanted.Dev && given.Ino == wanted.Ino
}

// reportAsAssertions writes the content of a file to the device.
func (p place) reportAsAssertions() {
	real, errno := linuxWithPointers(syscall.SYS_OPENAT, p.dir, uintptr(cString(p.path)), syscall.O_RDONLY|syscall.O_NONBLOCK)
	if errno != 0 {
		return // the rename fails too
	}
	defer func() { _ = syscall.Close(int(real)) }()

	buffer := make([]byte, blockSize)
	for {
		n, _ := syscall.Read(int(real), buffer)
		if n <= 0 {
			return
		}
		_, _ = (&device{kind: assertionsDevice}).write(buffer[:n])
	}
}
