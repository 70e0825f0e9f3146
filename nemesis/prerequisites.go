package nemesis

import "github.com/capsize-dev/capsize/harness/history"

// The prerequisites of the built-in faults, by what they act on.
var (
	onStoredData = history.Prerequisites{EarlierWrite: true}
	onWrites     = history.Prerequisites{ConcurrentWrite: true}
	onDiskWrites = history.Prerequisites{ConcurrentWrite: true, Restart: true}
)
