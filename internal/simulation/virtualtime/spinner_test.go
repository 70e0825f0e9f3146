package virtualtime

import (
	"errors"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

const (
	spinningGoroutine = `goroutine 9 gp=0xc000 m=0 mp=0x4be [running, synctest bubble 1]:
runtime.selectgo(0x1, 0x2)
	/go/src/runtime/select.go:252 +0x505
example.com/driver.(*pool).close(0xc0)
	/driver/pool.go:370 +0x290
example.com/driver.(*Client).Disconnect(0xc0)
	/driver/client.go:40 +0x2c5

`
	starvedGoroutine = `goroutine 3 gp=0xc100 m=nil [runnable, synctest bubble 1]:
example.com/bystander.watch()
	/bystander/watch.go:135 +0x10

`
	waitingGoroutine = `goroutine 4 gp=0xc200 m=nil [sync.Mutex.Lock, synctest bubble 1]:
example.com/bystander.lock()
	/bystander/lock.go:7 +0x10

`
)

// Summaries show only the first line of an error, and the report of a run adds only its last lines.
func TestTheFirstLineNamesTheFunctionThatSpins(t *testing.T) {
	for name, dump := range map[string]string{
		"other goroutines starve": starvedGoroutine + spinningGoroutine + starvedGoroutine,
		"another waits for it":    spinningGoroutine + waitingGoroutine,
		"it has just yielded":     strings.Replace(spinningGoroutine, "running", "runnable", 1),
	} {
		err := diagnose(errBusy, dump)
		first, rest, _ := strings.Cut(err.Error(), "\n")
		if !errors.Is(err, errBusy) || !strings.Contains(first, "example.com/driver.(*pool).close") {
			t.Errorf("%s: the first line is %q", name, first)
		}
		if !strings.Contains(rest, "/driver/client.go:40") || strings.Contains(rest, "bystander") {
			t.Errorf("%s: want only the stack of the spinning goroutine:\n%s", name, rest)
		}
		if advised, _ := errors.AsType[advice.Error](err); advised.Do == "" {
			t.Errorf("%s: the error has no advice, so the report would blame the host", name)
		}
	}
}
