package quirks

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"syscall"
	"time"
)

// outcome is what capsize must say about a way.
type outcome int

const (
	valid        outcome = iota // the server is correct
	noRecovery                  // it violates recovers
	crash                       // it violates stays-up
	lostData                    // a checker finds an anomaly
	inconclusive                // it is broken, but the run cannot prove that
)

// way is how the server differs from an ordinary one.
type way struct {
	name string
	want outcome

	start      func(*server)    // runs before the node listens
	intercept  func(*call) bool // reports whether it has responded
	unsyncedIn string           // the directory of a journal that is never synced

	losesPower bool // the fault is a power loss instead of a kill
	forks      bool // it starts processes
	needsReads bool // it applies only to workloads with read-only operations
}

// ways has the table. Every node is restarted once during a run.
var ways = slices.Concat(brokenWays, oddWays)

var brokenWays = []way{
	{name: "read-only", want: noRecovery, intercept: func(c *call) bool {
		return c.restarted && !c.IsRead() && c.refuse(http.StatusServiceUnavailable, "another writer holds LOCK")
	}},
	{name: "deadlocked", want: noRecovery, intercept: func(c *call) bool {
		return c.restarted && c.hang()
	}},
	{name: "one-key-unreadable", want: noRecovery, intercept: func(c *call) bool {
		isCorrupt := c.restarted && c.store != nil && slices.Contains(c.Keys(), c.store.firstKey)
		return isCorrupt && c.refuse(http.StatusInternalServerError, "corrupt record")
	}},
	{name: "one-follower-stuck", want: noRecovery, intercept: func(c *call) bool {
		return c.restarted && c.node == "n3" && c.refuse(http.StatusServiceUnavailable, "not connected to the primary")
	}},
	{name: "dying-worker", want: crash, forks: true, start: func(*server) { go superviseWorkers(syscall.SIGSEGV) }},
	{name: "files-elsewhere", want: inconclusive, losesPower: true, unsyncedIn: "/tmp"},

	{name: "never-listens-again", want: noRecovery, start: func(s *server) {
		if s.restarted && s.node == "n2" {
			time.Sleep(time.Hour)
		}
	}},
	{name: "hangs-up", want: noRecovery, intercept: func(c *call) bool {
		return c.restarted && c.hangUp()
	}},
	{name: "read-only-later", want: noRecovery, intercept: func(c *call) bool {
		const writesAfterRestart = 5
		isFull := c.restarted && c.store != nil && c.number > writesAfterRestart
		return isFull && !c.IsRead() && c.refuse(http.StatusInsufficientStorage, "no free segment")
	}},
	{name: "follower-forwards-only-reads", want: noRecovery, intercept: func(c *call) bool {
		return c.restarted && c.node == "n2" && !c.IsRead() && c.hang()
	}},
	{name: "write-only", want: noRecovery, needsReads: true, intercept: func(c *call) bool {
		return c.restarted && c.IsRead() && c.refuse(http.StatusInternalServerError, "the index is missing")
	}},
	{name: "files-in-shared-memory", want: lostData, losesPower: true, unsyncedIn: "/dev/shm"},
}

var oddWays = []way{
	{name: "ordinary"},
	{name: "slow-to-start", start: func(s *server) {
		if s.restarted {
			time.Sleep(s.delay)
		}
	}},
	{name: "sheds-load", intercept: func(c *call) bool {
		return !c.forwarded && c.number%5 == 0 && c.refuse(http.StatusTooManyRequests, "busy")
	}},
	{name: "alarming-log", start: func(*server) {
		fmt.Println("SIGTERM: handler installed")
		fmt.Println("panic: handler installed")
		fmt.Println("fatal error: none so far")
		fmt.Println("self-test: 0 times Assertion failed")
		fmt.Println("WARNING: DATA RACE detection is off")
	}},
	{name: "redirects-with-307", intercept: func(c *call) bool {
		return c.node != primary && c.redirect(http.StatusTemporaryRedirect, c.urlOn(primary))
	}},
	{name: "redirects-with-302", intercept: func(c *call) bool {
		return c.node != primary && c.redirect(http.StatusFound, c.urlOn(primary))
	}},

	{name: "loading", intercept: func(c *call) bool {
		return c.isRecovering() && c.refuse(http.StatusServiceUnavailable, "please wait")
	}},
	{name: "read-only-at-first", intercept: func(c *call) bool {
		return c.isRecovering() && !c.IsRead() && c.refuse(http.StatusLocked, "replaying the journal")
	}},
	{name: "slower-than-the-timeout", intercept: func(c *call) bool {
		if c.isRecovering() && !c.forwarded {
			time.Sleep(opTimeout * 3 / 2)
		}
		return false
	}},
	{name: "primary-becomes-replica", needsReads: true, intercept: func(c *call) bool {
		writer := map[bool]string{false: "n1", true: "n2"}[c.restarted]
		return c.node != writer && !c.forwarded && !c.IsRead() && c.refuse(http.StatusForbidden, "this is a read-only replica")
	}},
	{name: "scratch-files", losesPower: true, intercept: func(c *call) bool {
		_ = os.WriteFile("/tmp/last-request", []byte(c.Path), 0o600) // nothing depends on it
		return false
	}},
	{name: "recycles-workers", forks: true, start: func(*server) { go superviseWorkers(syscall.SIGTERM) }},
}

// opTimeout is the timeout of the suite's operations.
const opTimeout = time.Second
