// Package memory reports how much memory is available on Linux to this process and its children, and tunes how this process uses its heap.
package memory

import (
	"bytes"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Unknown is the size of a memory that cannot be measured, as on other systems than Linux.
const Unknown = math.MaxInt64

// Status is the memory of the machine in bytes, reduced to the limits of the process's cgroups.
type Status struct {
	Total     int64
	Available int64 // files in a tmpfs count as used; other cached files do not
}

// Read returns the current status.
func Read() Status { return read(os.DirFS("/")) }

// hierarchy describes a version of cgroups.
type hierarchy struct {
	controller string   // its name in /proc/self/cgroup
	mount      string   // its usual mount point
	limit      string   // the file with the limit
	used       []string // the lines of memory.stat that count what the kernel cannot reclaim
}

var hierarchies = []hierarchy{
	{"", "sys/fs/cgroup", "memory.max", []string{"anon ", "shmem "}},
	{"memory", "sys/fs/cgroup/memory", "memory.limit_in_bytes", []string{"total_rss ", "total_shmem "}},
}

func read(root fs.FS) Status {
	status := Status{Total: Unknown, Available: Unknown}
	machine, _ := fs.ReadFile(root, "proc/meminfo")
	if kB, ok := Field(machine, "MemTotal:"); ok {
		status.Total = kB << 10
	}
	if kB, ok := Field(machine, "MemAvailable:"); ok {
		status.Available = kB << 10
	}

	// The limit of every ancestor applies. A container has its own group at the mount point, whatever its path is.
	membership, _ := fs.ReadFile(root, "proc/self/cgroup")
	for _, h := range hierarchies {
		for group := h.group(string(membership)); ; group = path.Dir(group) {
			h.reduce(&status, root, path.Join(h.mount, group))
			if group == "/" {
				break
			}
		}
	}
	return status
}

// group returns the absolute path of the process's cgroup, given the text of /proc/self/cgroup.
func (h hierarchy) group(membership string) string {
	for line := range strings.Lines(membership) {
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(parts) == 3 && slices.Contains(strings.Split(parts[1], ","), h.controller) {
			return path.Join("/", parts[2])
		}
	}
	return "/"
}

// reduce applies the limit of the cgroup in a directory, if it has one.
func (h hierarchy) reduce(status *Status, root fs.FS, dir string) {
	text, _ := fs.ReadFile(root, path.Join(dir, h.limit))
	limit, err := strconv.ParseInt(string(bytes.TrimSpace(text)), 10, 64)
	if err != nil {
		return // there is no such file, or it says "max"
	}

	available := limit
	stat, _ := fs.ReadFile(root, path.Join(dir, "memory.stat"))
	for _, name := range h.used {
		used, _ := Field(stat, name)
		available -= used
	}

	status.Total = min(status.Total, limit)
	status.Available = min(status.Available, max(available, 0))
}

// Field returns the number after a name at the beginning of a line, as the files in /proc have it.
func Field(text []byte, name string) (value int64, ok bool) {
	for line := range bytes.Lines(text) {
		if rest, found := bytes.CutPrefix(line, []byte(name)); found {
			_, err := fmt.Sscan(string(rest), &value)
			return value, err == nil
		}
	}
	return 0, false
}
