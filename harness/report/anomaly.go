package report

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/correctness"
)

// countedAnomaly describes an anomaly that has a natural count, as in "lost 50 writes". It returns nil for any other.
func countedAnomaly(a *correctness.Anomaly) citedText {
	text := func(before, noun, after string) citedText {
		count := harness.Counted(a.Count, noun)
		if a.AtLeast {
			count = "≥" + count
		}
		return citedText{{Text: before}, {Text: count, Folder: a.Folder}, {Text: after}}
	}
	switch {
	case correctness.LosesData(a.Finding):
		return text("lost ", "write", "")
	case a.Guarantee == harness.Exclusive:
		return text("granted ", "lock", " twice")
	case a.Guarantee == harness.Linearizable && a.StaleMS > 0:
		return text("returned ", "stale read", "")
	}
	return nil
}

func anomalyName(a *correctness.Anomaly) Reading {
	return Reading{Text: clean(a.Name, 60), Folder: a.Folder}
}

// briefAnomaly describes the anomaly in a cell of the table.
func briefAnomaly(a *correctness.Anomaly) citedText {
	if text := countedAnomaly(a); text != nil {
		return text
	}
	return citedText{anomalyName(a)}
}

// anomalyText says what a target did, as in "lost 50 writes after a power loss".
func anomalyText(a *correctness.Anomaly, terms faultTerms) citedText {
	text := countedAnomaly(a)
	if text == nil {
		text = citedText{{Text: "failed the " + clean(string(a.Guarantee), 40) + " check ("}, anomalyName(a), {Text: ")"}}
	}
	_, cause := Trial(a.Kind).words(terms)
	return append(text, Reading{Text: cause})
}
