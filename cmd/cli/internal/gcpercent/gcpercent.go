// Package gcpercent tunes the garbage collector for what a command does, unless the user has set GOGC.
package gcpercent

import (
	"os"
	"runtime/debug"
	"sync"
)

// LongHistories is for a check that holds hundreds of thousands of operations in memory, next to the cluster under test. It saves much
// of that memory and costs little time.
func LongHistories() { set(30) }

// ManyShortHistories is for a search in simulation. With the setting for long histories, a third of its time would go into the garbage
// collector.
func ManyShortHistories() {
	set(200)
	ballast()
}

// ballast keeps the heap from shrinking between two runs. Otherwise each run would fault in its memory again. The ballast itself is never
// touched.
var ballast = sync.OnceValue(func() []byte { return make([]byte, 16<<20) })

func set(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}
