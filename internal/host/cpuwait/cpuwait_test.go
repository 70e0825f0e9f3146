package cpuwait

import (
	"fmt"
	"os"
	"testing"
	"testing/fstest"
	"time"
)

func TestOnlyTheWaitsOfTheFamilyCount(t *testing.T) {
	const first = 1 << 30 // above the ID of this process
	const child, grandchild, container, stranger = first, first + 1, first + 2, first + 3
	parents := map[int]int{os.Getpid(): 0, child: os.Getpid(), grandchild: child, container: 0, stranger: 0}

	for pid, want := range map[int]time.Duration{
		child: time.Second, grandchild: time.Second, container: time.Second, stranger: 0, os.Getpid(): 0,
	} {
		proc := fstest.MapFS{}
		setWait := func(pid int, wait time.Duration) {
			proc[fmt.Sprintf("%d/task/7/schedstat", pid)] = &fstest.MapFile{Data: fmt.Appendf(nil, "5 %d 3\n", wait)}
		}
		for pid, parent := range parents {
			proc[fmt.Sprintf("%d/stat", pid)] = &fstest.MapFile{Data: fmt.Appendf(nil, "%d (a) b) S %d 1", pid, parent)}
			setWait(pid, time.Hour)
		}
		meter := Meter{proc: proc}
		if got := meter.Longest([]int{container}); got != 0 {
			t.Errorf("the first reading is %s", got)
		}
		setWait(pid, time.Hour+time.Second)
		if got := meter.Longest([]int{container}); got != want {
			t.Errorf("after a wait of process %d, the reading is %s, want %s", pid, got, want)
		}
	}
}
