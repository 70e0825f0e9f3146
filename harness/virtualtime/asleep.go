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

	"github.com/capsize-dev/capsize/internal/replay"
)

// allAsleep reports whether neither a process nor any of its descendants has anything to do. A process that waits for a busy node is
// not stuck.
func allAsleep(pid int) bool {
	return asleep(pid) && !slices.ContainsFunc(children(pid), func(child int) bool { return !allAsleep(child) })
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

// cpuTime returns the CPU time that a process and its descendants have used, or 0 where the system does not say. It omits that
// of the supervisors, whose timers keep running while they wait.
func cpuTime(pid int) time.Duration {
	const (
		utime, cstime = 11, 14                // the first and last CPU time among the fields of statFields
		tick          = 10 * time.Millisecond // USER_HZ
	)
	var total time.Duration
	if fields := statFields(fmt.Sprintf("/proc/%d/stat", pid)); len(fields) > cstime && !isSupervisor(pid) {
		for _, field := range fields[utime : cstime+1] {
			ticks, _ := strconv.Atoi(field)
			total += time.Duration(ticks) * tick
		}
	}
	for _, child := range children(pid) {
		total += cpuTime(child)
	}
	return total
}

func isSupervisor(pid int) bool {
	command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	return bytes.HasPrefix(command, []byte(replay.SupervisorName+"\x00"))
}

// children returns the living child processes of a process. It reads the state of every process, because only some kernels list the
// children of a thread.
func children(pid int) []int {
	var found []int
	processes, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, path := range processes {
		if state, parent := readStat(path); parent == pid && state != stateZombie {
			child, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
			found = append(found, child)
		}
	}
	return found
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
