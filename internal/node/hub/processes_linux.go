package hub

import (
	"fmt"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// maxProcesses is how many processes and threads a program can have, as in a container.
const maxProcesses = 4096

// reservedPIDs are the lowest pids, which the kernel skips when it wraps around.
const reservedPIDs = 300

// lastPID returns the pid after which the processes of a node's nth launch are numbered. The step divides the range in
// the golden ratio, which keeps the pids of recent launches far apart.
func lastPID(launch int64) int64 { return reservedPIDs + launch*1565%maxProcesses }

// limitNamespace limits the processes in the caller's pid namespace, and reports whether the kernel could do that.
func limitNamespace() bool {
	// Before Linux 6.14, pid_max is one setting for the whole machine, which root would change from here.
	if !kernelAtLeast(6, 14) {
		return false
	}
	return os.WriteFile("/proc/sys/kernel/pid_max", []byte(strconv.Itoa(reservedPIDs+maxProcesses)), 0) == nil
}

// limitUser is the fallback for older kernels. It limits a program that has just started in a user namespace of its own,
// unless capsize runs as root. Had the program inherited the limit, all nodes would share it.
func limitUser(pid int) {
	// Before Linux 5.14, the limit counts all processes of the user on the machine.
	if !kernelAtLeast(5, 14) {
		return
	}
	var limit unix.Rlimit
	if unix.Prlimit(pid, unix.RLIMIT_NPROC, nil, &limit) == nil {
		limit.Cur = min(limit.Cur, maxProcesses)
		limit.Max = min(limit.Max, maxProcesses)
		_ = unix.Prlimit(pid, unix.RLIMIT_NPROC, &limit, nil) // it may have exited
	}
}

func kernelAtLeast(major, minor int) bool {
	var name unix.Utsname
	return unix.Uname(&name) == nil && releaseAtLeast(unix.ByteSliceToString(name.Release[:]), major, minor)
}

func releaseAtLeast(release string, major, minor int) bool {
	var hasMajor, hasMinor int
	_, err := fmt.Sscanf(release, "%d.%d", &hasMajor, &hasMinor)
	return err == nil && (hasMajor > major || hasMajor == major && hasMinor >= minor)
}
