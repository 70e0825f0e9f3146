package harness

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// invariantTrend follows the evaluations of one invariant, to tell pending work from a broken rule.
type invariantTrend struct {
	failure *InvariantFailure // of the latest evaluation without an error
	err     error             // of the latest evaluation

	observedAt   time.Time // of the latest evaluation
	openAt       time.Time // of the latest evaluation that did not pass
	errorsSince  time.Time
	failingSince time.Time
	progressAt   time.Time // when the failure began, or last became smaller

	hasCleared  bool // a failure has gone away
	needsRepeat bool // the latest evaluation was the first to pass after a failure

	largest     int  // of the failures, in rows or lines
	smallest    int  // since the largest
	hasSumRisen bool // so its numbers do not count remaining work
}

// observe adds an evaluation, and reports whether a failure has made progress.
func (t *invariantTrend) observe(failure *InvariantFailure, err error) (hasProgressed bool) {
	now := time.Now()
	t.observedAt = now
	if t.err == nil {
		t.errorsSince = now
	}
	t.err = err

	switch {
	case err != nil:
		t.openAt = now
		return false
	case failure == nil:
		// Work that has just been done gets one more round to show its duplicates. The system's own jobs may cause brief failures forever.
		t.needsRepeat = t.failure != nil && !t.hasCleared
		t.hasCleared = t.hasCleared || t.failure != nil
	default:
		t.openAt = now
		hasProgressed = t.observeFailure(failure)
		if t.failure == nil {
			t.failingSince = now
		}
		if t.failure == nil || hasProgressed {
			t.progressAt = now
		}
	}
	t.failure = failure
	return hasProgressed
}

// decidedAt returns from when an evaluation with the same outcome as the latest needs no repeat.
func (t *invariantTrend) decidedAt(repairTime time.Duration) time.Time {
	switch {
	case t.err != nil:
		return t.errorsSince.Add(invariantRetryTime)
	case t.failure != nil:
		return t.progressAt.Add(repairTime)
	case t.needsRepeat:
		return t.observedAt.Add(firstInvariantPause)
	}
	return t.observedAt
}

// isDecided reports whether the latest evaluation needs no repeat.
func (t *invariantTrend) isDecided(repairTime time.Duration) bool {
	return !t.observedAt.Before(t.decidedAt(repairTime))
}

func (t *invariantTrend) observeFailure(failure *InvariantFailure) (hasProgressed bool) {
	lines := strings.Count(failure.Output, "\n")
	hasShrunk := t.observeSize(failure.RowCount + max(failure.OutputLines, lines))
	if t.failure == nil || hasShrunk {
		return hasShrunk
	}

	// In a part of a failure, another order of the same rows would look like progress.
	isWhole := len(failure.Rows) == failure.RowCount && failure.OutputLines <= lines+1
	return isWhole && (t.observeSum(failure) || replacesFailure(failure, t.failure))
}

// observeSize reports whether a backlog has reached a new low. A size that only wavers is no progress.
func (t *invariantTrend) observeSize(size int) (hasShrunk bool) {
	if size > t.largest || t.failure == nil {
		t.largest = size
		t.smallest = size
	}
	hasShrunk = size < t.smallest
	t.smallest = min(t.smallest, size)
	return hasShrunk
}

// observeSum reports whether a failure counts down, as count(*) or the length of a queue does.
func (t *invariantTrend) observeSum(failure *InvariantFailure) (hasFallen bool) {
	change := sumOfFailure(failure) - sumOfFailure(t.failure)
	t.hasSumRisen = t.hasSumRisen || change > 0
	return change < 0 && !t.hasSumRisen
}

// sumOfFailure adds up the whole numbers in a failure.
func sumOfFailure(f *InvariantFailure) (sum int64) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n,;=|(){}", r) }
	for _, word := range append(slices.Concat(f.Rows...), strings.FieldsFunc(f.Output, isSeparator)...) {
		if n, err := strconv.ParseUint(word, 10, 32); err == nil {
			sum += int64(n)
		}
	}
	return sum
}

// replacesFailure reports whether new rows have taken the place of earlier ones, as happens to a backlog under a LIMIT. The first column
// identifies a row, because others may change with the time.
func replacesFailure(f *InvariantFailure, earlier *InvariantFailure) bool {
	isGone := func(old []string) bool {
		return len(old) > 0 && !slices.ContainsFunc(f.Rows, func(row []string) bool { return slices.Index(row, old[0]) == 0 })
	}
	return f.RowCount == earlier.RowCount && slices.ContainsFunc(earlier.Rows, isGone)
}
