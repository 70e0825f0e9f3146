package virtualtime

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// processTree is a process, followed by its living descendants.
type processTree []int

// treeOf reads the state of every process, because only some kernels list the children of a thread.
func treeOf(pid int) processTree {
	children := map[int][]int{}
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		child, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if state, parent := readStat(fmt.Sprintf("/proc/%d/stat", child)); state != stateZombie {
			children[parent] = append(children[parent], child)
		}
	}

	tree := processTree{pid}
	for i := 0; i < len(tree); i++ {
		tree = append(tree, children[tree[i]]...)
		delete(children, tree[i]) // a pid that was reused meanwhile could form a cycle
	}
	return tree
}

// allAsleep reports whether none of the processes has anything to do. A process that waits for a busy node is not stuck.
func (t processTree) allAsleep() bool {
	return !slices.ContainsFunc(t, func(pid int) bool { return !asleep(pid) })
}

// asleep reports whether no thread of a process has anything to do. It is false where the system does not say.
func asleep(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	for _, path := range threads {
		if state, _ := readStat(path); state != stateSleeping && state != stateTraced {
			return false
		}
	}
	return len(threads) > 0
}

// cpuTime returns the CPU time that the processes have used, or 0 where the system does not say. It omits that of the supervisors, whose
// timers keep running while they wait.
func (t processTree) cpuTime() (total time.Duration) {
	const (
		utime, cstime = 11, 14                // the first and last CPU time among the fields of statFields
		tick          = 10 * time.Millisecond // USER_HZ
	)
	for _, pid := range t {
		fields := statFields(fmt.Sprintf("/proc/%d/stat", pid))
		if len(fields) <= cstime || isSupervisor(pid) {
			continue
		}
		for _, field := range fields[utime : cstime+1] {
			ticks, _ := strconv.Atoi(field)
			total += time.Duration(ticks) * tick
		}
	}
	return total
}

func isSupervisor(pid int) bool {
	command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	return bytes.HasPrefix(command, []byte(replay.SupervisorName+"\x00"))
}

// States of a process or thread, as in proc_pid_stat(5).
const (
	stateSleeping = "S"
	stateTraced   = "t"
	stateZombie   = "Z"
)

// readStat returns the state and the parent's pid from a stat file in /proc, or zero values if the process has exited.
func readStat(path string) (state string, parent int) {
	fields := statFields(path)
	if len(fields) < 2 {
		return "", 0
	}
	parent, _ = strconv.Atoi(fields[1])
	return fields[0], parent
}

// statFields returns the fields of a stat file from the state on.
func statFields(path string) []string {
	text, _ := os.ReadFile(path)
	afterName := text[bytes.LastIndexByte(text, ')')+1:] // the name of the program may contain parentheses
	return strings.Fields(string(afterName))
}
