//go:build amd64 || arm64

package lockstep

import (
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

func TestTheExcerptOfASpinShowsTheTopOfTheStack(t *testing.T) {
	stack := "goroutine 7 [running]:\nmain.spin()\n\tmain.go:10\n" + strings.Repeat("main.caller()\n\tmain.go:20\n", 100)
	log := spinHeading + stack + spinFailure([]byte(stack))
	if excerpt := harness.Excerpt(log); !strings.Contains(excerpt, "main.spin()") {
		t.Errorf("the excerpt lacks the spinning function:\n%s", excerpt)
	}
}

// callInotify returns a node that has made an unsupported system call twice, and its events.
func callInotify(tuning harness.Tuning) (m *machine, events []harness.Event) {
	h := &host{reported: map[string]bool{}}
	h.Env.Tuning = tuning
	h.Env.Event = func(e harness.Event) { events = append(events, e) }
	m = &machine{host: h, name: "n1"}
	for range 2 {
		m.reportSyscall(wire.Frame{Kind: wire.Unsupported, A: unix.SYS_INOTIFY_INIT1})
	}
	return m, events
}

func TestAToleratedSystemCallLeavesANote(t *testing.T) {
	_, events := callInotify(harness.Tuning{tolerateSetting: "inotify_init1"})
	if len(events) != 1 || events[0].Kind != harness.Noticed || !strings.Contains(events[0].Text, "inotify_init1") {
		t.Errorf("the events are %+v", events)
	}
}

// loggedExit is the error of a server that exited with this log.
type loggedExit string

func (loggedExit) Error() string { return "n1 exited during startup" }
func (l loggedExit) Log() string { return string(l) }

func TestAFailedStartBlamesOnlyASystemCallThatTheServerLogged(t *testing.T) {
	m, _ := callInotify(nil)
	for log, want := range map[loggedExit]bool{"watch: function not implemented": true, "unknown flag: -x": false} {
		if err := explain(log, []*machine{m}); strings.Contains(err.Error(), "inotify_init1") != want {
			t.Errorf("%s: the error is %v", string(log), err)
		}
	}
}
