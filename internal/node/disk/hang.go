package disk

// Mode says what a disk does with fsync(2), which the kernel also sends for fdatasync(2), msync(2) and writes with O_SYNC.
type Mode string

// The modes of a disk.
const (
	Working Mode = "working"
	Hanging Mode = "hanging" // syncs block until the mode changes
	// Killable is like Hanging, but a sync fails with EINTR once its caller has received a signal. The kernel waits for the response
	// to a request even after SIGKILL, so a process cannot be killed in the mode Hanging. The disk cannot tell which signal arrived,
	// so this mode is only for the moment of a kill.
	Killable Mode = "killable"
)
