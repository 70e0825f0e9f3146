package report

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/correctness"
)

// briefAnomaly describes an anomaly in a cell of a comparison's table: by its natural count, as in "lost 50 writes", or else by its name.
func briefAnomaly(a *correctness.Anomaly) Reading {
	count := func(noun string) string {
		if a.AtLeast {
			return "≥" + harness.Counted(a.Count, noun)
		}
		return harness.Counted(a.Count, noun)
	}

	text := clean(a.Name, 60)
	switch {
	case correctness.LosesData(a.Finding):
		text = "lost " + count("write")
	case a.Guarantee == harness.Exclusive:
		text = "granted " + count("lock") + " twice"
	case a.Guarantee == harness.Linearizable && a.StaleMS > 0:
		text = "returned " + count("stale read")
	}
	return Reading{Text: text, Folder: a.Folder}
}
