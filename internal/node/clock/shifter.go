//go:build linux && (amd64 || arm64)

package clock

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// lookPace is how soon a program that starts has the wrong clock, too.
const lookPace = 20 * time.Millisecond

// Shifter shifts the clocks of the programs in this pid namespace. The zero value has shifted none.
type Shifter struct {
	mu     sync.Mutex
	values []byte          // of the shift in force; nil while the clocks are right
	done   map[string]bool // the programs that have them
	timer  *time.Timer
}

// Shift replaces the shift in force. The zero value sets the clocks right.
func (s *Shifter) Shift(by Shift) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values, s.done = nil, map[string]bool{}
	if by != (Shift{}) {
		s.values = by.values(time.Now())
	}
	if s.timer == nil {
		s.timer = time.AfterFunc(lookPace, s.lookAgain)
	}
	s.timer.Reset(lookPace)
	return s.apply()
}

func (s *Shifter) lookAgain() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.values != nil {
		_ = s.apply() // the evidence of the fault shows it if a server was missed
		s.timer.Reset(lookPace)
	}
}

// mostRounds ends the search where programs start all the time.
const mostRounds = 10

// apply changes every program that lacks the values, and looks again: it may have forked just before.
func (s *Shifter) apply() (err error) {
	for round, more := 0, true; more && round < mostRounds; round++ {
		more = false
		for _, pid := range programs() {
			id := identity(pid)
			if id == "" || s.done[id] {
				continue
			}
			s.done[id], more = true, true
			if failed := change(pid, s.values); failed != nil && identity(pid) == id {
				err = fmt.Errorf("process %d: %w", pid, failed)
			}
		}
	}
	return err
}

// identity differs between the programs that a process runs one after the other. It is "" if the process has ended.
func identity(pid int) string {
	addresses, err := os.ReadFile(fmt.Sprintf("/proc/%d/auxv", pid))
	if len(addresses) == 0 && !errors.Is(err, os.ErrPermission) {
		return ""
	}
	return fmt.Sprint(pid, " ", string(addresses))
}

// programs returns the processes of this pid namespace but those that only run the others: the first one, this one and
// its children, and runc on its way to becoming a server.
func programs() (all []int) {
	for _, pid := range numbered("/proc") {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		var state string
		var parent int
		_, gone := fmt.Sscan(string(stat[bytes.LastIndexByte(stat, ')')+1:]), &state, &parent)
		if gone == nil && state != "Z" && pid != 1 && pid != os.Getpid() && parent != os.Getpid() && !bytes.Contains(stat, []byte("(runc")) {
			all = append(all, pid)
		}
	}
	return all
}

// numbered returns the processes or threads in a folder of /proc.
func numbered(folder string) (all []int) {
	entries, _ := os.ReadDir(folder)
	for _, e := range entries {
		if n, err := strconv.Atoi(e.Name()); err == nil {
			all = append(all, n)
		}
	}
	return all
}

// Waiting returns the name of a thread that waits until a moment of the wall clock, or "". The kernel does not know the
// shift, so such a wait ends too late or at once, as on no real machine.
func Waiting() string {
	const futexByWallClock = 256
	for _, pid := range programs() {
		for _, thread := range numbered(fmt.Sprintf("/proc/%d/task", pid)) {
			folder := fmt.Sprintf("/proc/%d/task/%d/", pid, thread)
			text, _ := os.ReadFile(folder + "syscall")
			var call int
			var arg [4]uint64
			if _, runs := fmt.Sscan(string(text), &call, &arg[0], &arg[1], &arg[2], &arg[3]); runs != nil {
				continue
			}
			if call == unix.SYS_FUTEX && arg[1]&futexByWallClock != 0 && arg[3] != 0 ||
				call == unix.SYS_CLOCK_NANOSLEEP && arg[0] == unix.CLOCK_REALTIME && arg[1]&unix.TIMER_ABSTIME != 0 {
				name, _ := os.ReadFile(folder + "comm")
				return strings.TrimSpace(string(name))
			}
		}
	}
	return ""
}
