//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"fmt"
	"syscall"

	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
)

// If the root directory is an image, it is an overlayfs, and stores that other nodes write may be mounted in it. The node can modify these
// foreign files, but their real times and inode numbers depend on the host.

// Image describes a node whose root directory is an image.
type Image struct {
	DiskDevice uint64 // the real one; the disk may be mounted anywhere, or nowhere
	// OtherDisks has the real devices of the foreign disks that can lose power, and whose changes the node therefore reports.
	OtherDisks []uint64
}

// foreignTimes has the modification time of each foreign file of an image that the programs have modified since they were started.
var foreignTimes = map[fileKey]*int64{}

func bootImage() {
	if host.Image == nil {
		return
	}
	system, _ := statAt(atCurrentDir, "/dev", 0)
	diskDevice = host.Image.DiskDevice
	otherDisks = host.Image.OtherDisks
	rootDevice = system.Dev
	rootInode = 0 // nothing is read-only, unless it is mounted that way
}

func foreignModTime(status *syscall.Stat_t) *int64 {
	if host.Image == nil || status.Dev == procDevice || status.Dev == memoryDevice {
		return nil
	}
	key := fileKey{status.Dev, status.Ino}
	if foreignTimes[key] == nil {
		foreignTimes[key] = new(int64)
	}
	return foreignTimes[key]
}

// isUnpacked reports whether a real modification time is that of a file as the image has it. Only those are
// whole seconds, apart from the times that a survey has cleared.
func isUnpacked(seconds, nanoseconds int64) bool {
	return host.Image != nil && seconds != 0 && nanoseconds == 0
}

// refreshSize is called before an append. Another node may have made the file longer.
func (f *file) refreshSize() {
	if host.Image != nil {
		status, _ := statAt(f.real, "", atEmptyPath)
		f.inode.size = status.Size
	}
}

// descriptorToOpen returns the descriptor that the path of openat stands for, or nil. Images send logs to /proc/PID/fd/1, and through
// links to /dev/stdout.
func (c *call) descriptorToOpen() *descriptor {
	path := c.rawText(1)
	d := descriptorAt(path)
	if d != nil || host.Image == nil || c.int(2)&syscall.O_ACCMODE == syscall.O_RDONLY {
		return d
	}

	var pid, fd int
	if _, err := fmt.Sscanf(path, "/proc/%d/fd/%d", &pid, &fd); err != nil {
		target, _ := c.place(0).readLink()
		return descriptorAt(string(target))
	}
	owner := processNamed(fmt.Sprint(pid))
	if pid == 1 { // in a container, that is the server
		owner = processes[0]
	}
	if owner != nil {
		owner.as(func() { d = lookUp(fd) })
	}
	return d
}

// queryResolver reports whether a datagram is for Docker's DNS server, and if so delivers the response.
func (s *socket) queryResolver(query []byte, to address) bool {
	if host.Image == nil || to != (address{ip: ipFromBytes(resolver.Docker.As4()), port: resolver.Port}) {
		return false
	}
	zone := resolver.ReadZone(func(name string) ([]byte, error) { return rootfs.ReadFile("", name) })
	if response, err := zone.Respond(query); err == nil {
		s.deliverDatagram(response, to)
	}
	return true
}

// IsAsLaunched reports whether a process still has only the descriptors and the limits with which its program was launched.
func (p *Process) IsAsLaunched() bool {
	for fd, d := range p.descriptors {
		if fd < len(p.stdio) && (d == nil || d.object != p.stdio[fd]) || fd >= len(p.stdio) && d != nil {
			return false
		}
	}
	for resource, limit := range p.limits {
		if first := firstLimits[resource]; limit != nil && (first == nil || *first != *limit) {
			return false
		}
	}
	return true
}

// Surroundings returns the working directory and the umask of a process.
func (p *Process) Surroundings() (dir string, umask uintptr) { return pathOf(p.dir.real), p.umask }
