// Package cpuwait measures for how long programs were ready to run, but had no CPU. That tells a program that is
// starved from one that is stuck, however high the host's load is. It measures nothing without the /proc of Linux.
package cpuwait

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Meter follows the threads of some families of processes.
type Meter struct {
	proc   fs.FS
	waited map[string]time.Duration // by thread, at the latest reading
}

// NewMeter returns a meter for this host.
func NewMeter() *Meter { return &Meter{proc: os.DirFS("/proc")} }

// Longest returns the longest time that one thread has waited since the previous call. The threads are those of some
// processes, of their descendants, and of the descendants of this process.
func (m *Meter) Longest(pids []int) (longest time.Duration) {
	waited := map[string]time.Duration{}
	for _, pid := range m.family(pids) {
		files, _ := fs.Glob(m.proc, fmt.Sprintf("%d/task/*/schedstat", pid)) // a process may end at any time
		for _, file := range files {
			var ran, total time.Duration
			text, _ := fs.ReadFile(m.proc, file)
			if _, err := fmt.Sscan(string(text), &ran, &total); err != nil {
				continue
			}
			waited[file] = total
			if m.waited != nil {
				longest = max(longest, total-m.waited[file])
			}
		}
	}
	m.waited = waited
	return longest
}

// family leaves out this process, whose own timers show when it stands still.
func (m *Meter) family(pids []int) []int {
	children := map[int][]int{}
	files, _ := fs.Glob(m.proc, "[0-9]*/stat")
	for _, file := range files {
		text, _ := fs.ReadFile(m.proc, file)
		_, afterName, _ := strings.CutLast(string(text), ")")
		var state string
		var parent int
		if _, err := fmt.Sscan(afterName, &state, &parent); err == nil {
			pid, _ := strconv.Atoi(path.Dir(file))
			children[parent] = append(children[parent], pid)
		}
	}

	all := slices.Concat(pids, children[os.Getpid()])
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
		delete(children, all[i])
	}
	return all
}
