package wire

// deviceShift leaves room for the inode numbers of a tmpfs.
const deviceShift = 32

// OnDevice returns the number by which frames refer to an inode on another disk than the node's own. For such a disk, SyncStarted
// stands for a whole sync.
func OnDevice(device, inode uint64) uint64 { return device<<deviceShift | inode }

// WithoutDevice undoes [OnDevice] in a frame that reports a change to a disk. The device is 0 for the node's own disk.
func (f Frame) WithoutDevice() (device uint32, plain Frame) {
	const inodeMask = 1<<deviceShift - 1
	if f.Kind == Renamed {
		f.B &= inodeMask
	}
	if f.Kind == Created || f.Kind == Removed || f.Kind == Renamed {
		device = uint32(f.A >> deviceShift)
		f.A &= inodeMask
		return device, f
	}
	device = uint32(f.ID >> deviceShift)
	f.ID &= inodeMask
	return device, f
}
