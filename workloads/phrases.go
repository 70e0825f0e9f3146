package workloads

import "github.com/capsize-dev/capsize/harness"

// How reports describe the operations of queues and locks.
var (
	dequeuePhrase = harness.Phrase{
		Text:    "dequeued {output} from {key}",
		IfEmpty: "reported {key} as empty",
	}
	acquirePhrase = harness.Phrase{
		Text:    "granted {key}",
		IfValue: "granted {key}, token {output}",
		IfFalse: "reported {key} as held",
	}
	releasePhrase = harness.Phrase{Text: "released {key}"}
)
