// Package runcount accounts for many runs. [Tally.Summarize] decides for every command how runs are counted, which inconclusive runs
// are excused, and what the others mean for the headline, the exit code and JUnit.
package runcount

import (
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Counts counts runs by their exit codes. Every run that was not interrupted is in exactly one field.
type Counts struct {
	Valid      int `json:"valid"`
	Violations int `json:"violations"`
	Unknown    int `json:"unknown"`
	Errors     int `json:"errors"`
	TooSlow    int `json:"too_slow"`
	Allowed    int `json:"allowed"`
}

// Add counts a run.
func (c *Counts) Add(exit int) { c.add(exit, 1) }

func (c *Counts) add(exit, runs int) {
	switch exit {
	case exitcode.Interrupted:
	case exitcode.Valid:
		c.Valid += runs
	case exitcode.Violation:
		c.Violations += runs
	case exitcode.Unknown:
		c.Unknown += runs
	case exitcode.TooSlow:
		c.TooSlow += runs
	case exitcode.Allowed:
		c.Allowed += runs
	default:
		c.Errors += runs
	}
}

// NoVerdict returns the number of runs that were inconclusive or failed.
func (c Counts) NoVerdict() int { return c.Unknown + c.Errors }

// Total returns the number of runs.
func (c Counts) Total() int { return c.Valid + c.Violations + c.TooSlow + c.Allowed + c.NoVerdict() }

// String lists the counts that are not zero: "12 valid, 8 inconclusive".
func (c Counts) String() string {
	var parts []string
	add := func(n int, outcome string) {
		if n > 0 {
			parts = append(parts, prose.Number(n)+" "+outcome)
		}
	}
	add(c.Valid, "valid")
	add(c.Violations, "violating")
	add(c.Allowed, "with allowed anomalies")
	add(c.TooSlow, "too slow")
	add(c.Unknown, "inconclusive")
	add(c.Errors, "failed")
	return strings.Join(parts, ", ")
}

// Run is what a [Tally] needs to know of a run.
type Run struct {
	Test string // the same for runs that differ only in their seeds
	Seed uint64
	Exit int
	Runs int // that ended in this way, if there are several
	// Simulated runs may be excused, because some seeds leave hardly a moment without a fault.
	Simulated bool
	// Expected is set if the run has only outcomes that are known or accepted. It then does not affect the exit code, unless most runs of
	// its test have no verdict.
	Expected bool

	// The rest matters only for a run without a verdict.
	Cause   cause.Cause
	What    string
	Folder  string // "" if the run was not kept
	Command string
}

func (r Run) count() int { return max(r.Runs, 1) }

func (r Run) hasVerdict() bool {
	var c Counts
	c.Add(r.Exit)
	return c.NoVerdict() == 0
}

func (r Run) isWeak() bool { return r.Exit == exitcode.Unknown && r.Cause.IsWeak() }

// varying matches what differs between runs with the same reason: details in brackets, and words with a number.
var varying = regexp.MustCompile(`\(.*\)|\S*\d\S*`)

// reasonKey is the same for runs with the same reason.
type reasonKey struct {
	failed, excused, expected bool
	cause                     cause.Cause
	text                      string
}

func (r Run) reasonKey(excused bool) reasonKey {
	key := reasonKey{failed: r.Exit != exitcode.Unknown, excused: excused, expected: r.Expected, cause: r.Cause}
	if r.Cause == "" { // errors, and the runs of earlier releases, have only a text
		key.text = strings.Join(strings.Fields(varying.ReplaceAllString(r.What, "")), " ")
	}
	return key
}

// isBetterExample prefers a run that can be opened, and then the lowest seed.
func (r Run) isBetterExample(than Run) bool {
	if isKept := r.Folder != ""; isKept != (than.Folder != "") {
		return isKept
	}
	return r.Test == than.Test && r.Seed < than.Seed
}

// Tally collects runs. The zero value has none.
type Tally struct {
	Counts
	exits     []int          // each once, of the runs that have a verdict or were interrupted
	balance   map[string]int // by test: how many more runs have a verdict than have none
	noVerdict []Run
}

// Add adds a run.
func (t *Tally) Add(r Run) {
	t.add(r.Exit, r.count())
	if t.balance == nil {
		t.balance = map[string]int{}
	}
	if !r.hasVerdict() {
		t.balance[r.Test] -= r.count()
		t.noVerdict = append(t.noVerdict, r)
		return
	}

	if r.Exit != exitcode.Interrupted {
		t.balance[r.Test] += r.count()
	}
	exit := r.Exit
	if r.Expected {
		exit = exitcode.Valid
	}
	if !slices.Contains(t.exits, exit) {
		t.exits = append(t.exits, exit)
	}
}

// Excuses reports whether a run is excused by the others.
func (t *Tally) Excuses(r Run) bool {
	return r.isWeak() && r.Simulated && t.balance[r.Test] > 0
}

// Expects reports whether a run does not affect the exit code because it is expected.
func (t *Tally) Expects(r Run) bool {
	return r.Expected && (r.hasVerdict() || t.balance[r.Test] >= 0)
}

// Has reports whether some run has no verdict because of a cause.
func (t *Tally) Has(c cause.Cause) bool {
	return slices.ContainsFunc(t.noVerdict, func(r Run) bool { return r.Cause == c })
}
