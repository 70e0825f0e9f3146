package virtualtime

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// When a run counts as stuck. The limits are measured in such a way that a busy machine does not reach them.
const (
	lookEvery   = time.Second
	idleLimit   = 5                 // samples in a row in which every process was asleep and had used no CPU time
	busyLimit   = 100 * time.Second // of CPU time without progress
	silentLimit = 1000              // samples without progress, however little CPU time they took
	dumpLimit   = 10 * time.Second  // for printing the goroutines
)

var (
	errIdle = errors.New("the simulation is stuck: a goroutine is blocked on something outside the simulation")
	errBusy = errors.New("the simulation is stuck: a goroutine never blocks, so virtual time cannot advance")
	errHeld = errors.New("the simulation is stuck: a goroutine is waiting for a mutex whose holder is blocked, so virtual time cannot advance")
)

// guard ends the process of a run that is stuck, or whose context has ended.
type guard struct {
	over  chan struct{}
	done  sync.WaitGroup
	stuck error
	// checking is true while the process waits for its parent at a checkpoint, which may take long.
	checking *atomic.Bool
	// debugged is true if a debugger may stop the process for any length of time, so that it never counts as stuck.
	debugged bool
}

func (g *guard) begin(ctx context.Context, p *os.Process, folder store.Folder) {
	g.over = make(chan struct{})
	g.done.Go(func() { g.stuck = g.watch(ctx, p, folder) })
}

// end returns why the process was stuck, if it was.
func (g *guard) end() error {
	if g.over != nil {
		close(g.over)
		g.done.Wait()
	}
	return g.stuck
}

func (g *guard) watch(ctx context.Context, p *os.Process, folder store.Folder) (stuck error) {
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	var quiet silence
	var recorded progress
	for stuck == nil {
		select {
		case <-g.over:
			return nil
		case <-ctx.Done():
			_ = p.Kill()
			return nil
		case <-ticker.C:
		}
		if now := progressOf(folder); now != recorded || g.checking.Load() || g.debugged {
			quiet, recorded = silence{}, now
			continue
		}
		tree := treeOf(p.Pid)
		stuck = quiet.observe(tree.allAsleep(), tree.cpuTime())
	}
	_ = p.Signal(syscall.SIGQUIT) // prints all goroutines
	select {
	case <-g.over:
		return stuck
	case <-ctx.Done():
	case <-time.After(dumpLimit):
	}
	_ = p.Kill()
	return stuck
}

// silence is a period in which a run has made no progress.
type silence struct {
	samples, idle     int
	firstCPU, lastCPU time.Duration
}

// observe adds a sample, and returns an error if the run is stuck. The coordinator and the nodes take turns and are sampled one after
// another, so all of them can appear to be asleep in a healthy run. Their CPU time still grows then.
func (s *silence) observe(isAsleep bool, cpu time.Duration) error {
	if s.samples == 0 {
		s.firstCPU = cpu
		s.lastCPU = cpu
	}
	s.samples++
	s.idle++
	if !isAsleep || cpu != s.lastCPU {
		s.idle = 0
	}
	s.lastCPU = cpu

	switch {
	case s.idle >= idleLimit, s.samples >= silentLimit && isAsleep:
		return errIdle
	case cpu-s.firstCPU >= busyLimit, s.samples >= silentLimit:
		return errBusy
	case cpu == 0 && time.Duration(s.samples)*lookEvery >= busyLimit: // the system does not report CPU time
		return errBusy
	}
	return nil
}

// progress changes whenever a run records something, and as its virtual time advances.
type progress struct {
	size    int64
	touched int64 // when run.json was modified, in Unix nanoseconds
}

func progressOf(folder store.Folder) progress {
	p := progress{size: folderSize(folder)}
	if info, err := os.Stat(folder.Path(store.RunFile)); err == nil {
		p.touched = info.ModTime().UnixNano()
	}
	return p
}

// folderSize returns how much a run has recorded.
func folderSize(folder store.Folder) (size int64) {
	paths := []string{folder.Path(store.HistoryFile), folder.Path(store.FaultsFile), folder.Path(store.EventsFile)}
	nodes, _ := os.ReadDir(folder.Path(store.NodesDir))
	for _, node := range nodes { // a supervised server can take minutes to start
		paths = append(paths, filepath.Join(folder.Path(store.NodesDir), node.Name(), replay.CallsFile))
	}

	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			size += info.Size()
		}
	}
	return size
}

var (
	// inBubble matches the first line of a goroutine in a bubble. One that is durably blocked does not stop the time.
	inBubble = regexp.MustCompile(`^goroutine \d+ .*\[([^,\]]*).*synctest bubble`)
	// frame matches the function and the place of a stack frame.
	frame = regexp.MustCompile(`(?m)^([^\s(].*)\(.*\)\n\t(\S+:\d+)`)
)

// How many goroutines, and of each how many stack frames, an error shows.
const (
	shownGoroutines = 3
	shownFrames     = 6
)

// blockers returns, from what a Go program prints when it is asked for its goroutines, those that stop the virtual
// time: what they wait for, and where. onMutex reports whether one of them waits for a mutex.
func blockers(dump string) (description string, onMutex bool) {
	var text strings.Builder
	shown := 0
	for _, goroutine := range strings.Split(dump, "\n\n") {
		match := inBubble.FindStringSubmatch(goroutine)
		if match == nil || strings.Contains(match[1], "(durable)") || shown == shownGoroutines {
			continue
		}
		shown++
		onMutex = onMutex || strings.HasPrefix(match[1], "sync.Mutex") || strings.HasPrefix(match[1], "sync.RWMutex")
		fmt.Fprintf(&text, "\n  %s:%s", match[1], formatFrames(programFrames(goroutine), shownFrames))
	}
	return text.String(), onMutex
}

type stackFrame struct{ function, position string }

// programFrames returns the stack of a goroutine, without the frames of the runtime and its locks.
func programFrames(goroutine string) (frames []stackFrame) {
	for _, match := range frame.FindAllStringSubmatch(goroutine, -1) {
		function := match[1]
		if !strings.HasPrefix(function, "runtime.") && !strings.HasPrefix(function, "internal/") && !strings.HasPrefix(function, "sync.") {
			frames = append(frames, stackFrame{function: function, position: match[2]})
		}
	}
	return frames
}

// formatFrames returns a line for each of the innermost frames.
func formatFrames(frames []stackFrame, limit int) string {
	var text strings.Builder
	for _, f := range frames[:min(len(frames), limit)] {
		fmt.Fprintf(&text, "\n    %s at %s", f.function, f.position)
	}
	return text.String()
}
