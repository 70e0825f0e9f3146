package childcrash

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// stat is what /proc says about a process.
type stat struct {
	name     string
	parent   int
	isZombie bool
	status   unix.WaitStatus // of a zombie; 0 if the reader may not trace it
}

func readStat(pid int) (s stat, ok bool) {
	// The fields after the name, which may contain spaces and parentheses.
	const stateField, parentField, statusField = 0, 1, 49

	data, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	text := string(data)
	open := strings.IndexByte(text, '(')
	end := strings.LastIndexByte(text, ')')
	fields := strings.Fields(text[end+1:])
	if open < 0 || end < open || len(fields) <= statusField {
		return s, false
	}

	s.name = text[open+1 : end]
	s.parent, _ = strconv.Atoi(fields[parentField])
	s.isZombie = fields[stateField] == "Z"
	if s.isZombie {
		status, _ := strconv.ParseUint(fields[statusField], 10, 32)
		s.status = unix.WaitStatus(status)
	}
	return s, true
}

// readName returns the name of a process, or "". It is cheaper than readStat.
func readName(pid int) string {
	name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
	return strings.TrimSuffix(string(name), "\n")
}

// InNamespace lists the processes in the caller's pid namespace.
func InNamespace() []int {
	dir, err := os.Open("/proc")
	if err != nil {
		return nil
	}
	defer func() { _ = dir.Close() }()

	names, _ := dir.Readdirnames(0)
	return pidsIn(names)
}

// inContainer returns a function that lists the processes of a container, given its main process. It returns nil unless the
// process's control group is named after the container, because the pid may be that of another machine or pid namespace.
func inContainer(id string, pid int) func() []int {
	groups, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	for line := range strings.Lines(string(groups)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) < 3 || !strings.Contains(fields[2], id) {
			continue
		}

		controllers, group := fields[1], fields[2] // cgroup v2 has no controllers here
		path := filepath.Join("/sys/fs/cgroup", controllers, group, "cgroup.procs")
		if _, err := os.ReadFile(path); err == nil {
			return func() []int {
				members, _ := os.ReadFile(path)
				return pidsIn(strings.Fields(string(members)))
			}
		}
	}
	return nil
}

func pidsIn(words []string) []int {
	var pids []int
	for _, word := range words {
		if pid, err := strconv.Atoi(word); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}
