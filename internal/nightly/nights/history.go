package nights

import (
	"cmp"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// Run is a line of the history.
type Run struct {
	Night   string           `json:"night"` // its name, which sorts by time
	Cell    string           `json:"cell"`
	Target  string           `json:"target"`
	Faults  string           `json:"faults"` // the plan of the nemesis
	Seed    uint64           `json:"seed"`
	Virtual bool             `json:"virtual,omitempty"` // in virtual time
	Bug     string           `json:"bug,omitempty"`     // the known bug that the run was to find
	Verdict harness.Validity `json:"verdict"`
	Slow    bool             `json:"slow,omitempty"`    // a required figure was missed, though the history is correct
	Refused bool             `json:"refused,omitempty"` // the target does not support the workload or the faults
	Failure Fingerprint      `json:"failure,omitzero"`
	What    string           `json:"what,omitempty"` // went wrong, or why there is no verdict
	Clue    string           `json:"clue,omitempty"` // hints at the cause of a violation: see report.Clue
	Version string           `json:"version,omitempty"`
	Folder  string           `json:"folder,omitempty"` // of the run, seen from the history; "" if it was not kept
	Command string           `json:"command,omitempty"`
	Took    time.Duration    `json:"took_ns,omitempty"`
	Runs    int              `json:"runs,omitempty"` // that the line stands for, if there are several: see [Shorten]

	// Checkout is the state of the repository in which a user's own server was tested.
	Checkout harness.Checkout `json:"checkout,omitzero"`
	// LeftOut says which operations of the workload the run did not use.
	LeftOut string `json:"left_out,omitempty"`
	// Met and Unmet have a line for each Sometimes or Reachable assertion that the run has met, or has only declared. They may leave out
	// what an earlier run of the night has already said.
	Met   string `json:"met,omitempty"`
	Unmet string `json:"unmet,omitempty"`
	// Unsimulated describes the first thing that the server did and the simulator cannot reproduce.
	Unsimulated string `json:"unsimulated,omitempty"`
	// Threads is that of [harness.Results].
	Threads record.ThreadLimit `json:"threads,omitzero"`

	// Format is set by [Run.SetObservations]. Runs with different formats have been judged by different rules.
	Format string `json:"format,omitempty"`
	// Unreported is set until a night finishes. ReportedBy then names that night, unless it is the run's own.
	Unreported bool   `json:"unreported,omitempty"`
	ReportedBy string `json:"reported_by,omitempty"`
	// ErrorKind classifies the error with which the run ended.
	ErrorKind record.ErrorKind `json:"error_kind,omitempty"`

	// Observed has the [Run.Observations]. It is a pointer so that runs can be compared.
	Observed *[]Observation `json:"observed,omitempty"`
	// Supplements is that of the run's [Cell].
	Supplements string `json:"supplements,omitempty"`

	// Anomalies names the findings as earlier releases did, the worst first, so that their records can be recognized.
	Anomalies Names `json:"anomalies,omitempty"`
	// Injected names the kinds of fault that took effect.
	Injected Names `json:"injected,omitempty"`
	// Selected names those of them that had a selector or a shape, with it: "kill:leader".
	Selected Names `json:"selected,omitempty"`
	// After is how much of the night's budget had been spent when a failed run ended.
	After time.Duration `json:"after_ns,omitempty"`
	// Unrelated is set if the run was to find a [PublishedBug], and found only other anomalies.
	Unrelated bool `json:"unrelated,omitempty"`
	// Undecided is set if the verdict is unknown because of a check, as when replicas disagree without proof of a violation, and not
	// because the run did too little.
	Undecided bool `json:"undecided,omitempty"`
	// Cause classifies an unknown verdict, as "no-recovery" or "low-power" do. A run without it is never excused.
	Cause string `json:"cause,omitempty"`

	// Operations counts the successful operations, and Strikes the faults that took effect.
	Operations int `json:"operations,omitempty"`
	Strikes    int `json:"strikes,omitempty"`
	// Repeat is set if the seed was chosen because it had failed in an earlier night. Such a run is left out of every rate.
	Repeat bool `json:"repeat,omitempty"`
	// Steered is set if the seed was chosen because it avoids a frequent failure. No rate counts it either.
	Steered bool `json:"steered,omitempty"`
	// LogsRead is set if [Run.SetWarnings] has been called. A run then has WarningHashes if it passed, and otherwise Warnings.
	LogsRead      bool   `json:"logs_read,omitempty"`
	Warnings      Names  `json:"warnings,omitempty"`
	WarningHashes string `json:"warning_hashes,omitempty"`

	// Available and P99 are those of [harness.Results], if the run has a verdict and has measured them.
	Available Mean `json:"available,omitzero"`
	P99       Mean `json:"p99_ms,omitzero"`
}

// Mean is the mean of a metric over some runs. The zero value is that of no run.
type Mean struct {
	Value float64 `json:"mean"`
	Runs  int     `json:"runs"`
}

// With returns the mean of the runs of both.
func (m Mean) With(other Mean) Mean {
	if other.Runs <= 0 {
		return m
	}
	m.Runs += other.Runs
	m.Value += (other.Value - m.Value) * float64(other.Runs) / float64(m.Runs)
	return m
}

// Names is a list of names, joined so that it is comparable.
type Names string

const nameSeparator = "; "

// NamesOf joins names, each once.
func NamesOf(names ...string) Names {
	var distinct []string
	for _, name := range names {
		distinct = appendNew(distinct, strings.ReplaceAll(name, nameSeparator, ", "))
	}
	return Names(strings.Join(distinct, nameSeparator))
}

// List returns the names.
func (n Names) List() []string {
	if n == "" {
		return nil
	}
	return strings.Split(string(n), nameSeparator)
}

// isChosen reports whether the run's seed was not a random one, so that the run would distort a rate.
func (r Run) isChosen() bool { return r.Repeat || r.Steered }

// NoVerdict reports whether the run proved nothing, so that it counts neither as passed nor as failed.
func (r Run) NoVerdict() bool { return r.Verdict == harness.Unknown || r.Verdict == harness.Error }

// hasAllowedLoss reports whether the run lost acknowledged writes that nothing had promised to keep.
func (r Run) hasAllowedLoss() bool {
	return r.Verdict == harness.Allowed && slices.ContainsFunc(r.Observations(), func(o Observation) bool { return o.Guarantee == harness.Durable })
}

// counted returns the run as a tally takes it.
func (r Run) counted() runcount.Run {
	exit := exitcode.Valid
	switch {
	case r.Verdict == harness.Invalid:
		exit = exitcode.Violation
	case r.Verdict == harness.Error:
		exit = exitcode.Environment
	case r.Verdict == harness.Unknown:
		exit = exitcode.Unknown
	case r.Slow:
		exit = exitcode.TooSlow
	case r.Verdict == harness.Allowed:
		exit = exitcode.Allowed
	}
	return runcount.Run{
		Test: cmp.Or(r.Supplements, r.Cell), Seed: r.Seed, Exit: exit, Runs: r.Runs, Simulated: r.Virtual,
		Cause: cause.Cause(r.Cause), What: r.What, Folder: r.Folder, Command: r.Command,
	}
}

// Failed reports whether the run broke a guarantee although no known bug was to be found.
func (r Run) Failed() bool { return r.Verdict == harness.Invalid && r.Bug == "" }

// test names what the run is a part of: see [Cell].
func (r Run) test() string {
	if r.Refused {
		return r.Cell
	}
	return cmp.Or(r.Bug, r.Cell)
}

// Read reads a history, the oldest run first. If there is none, it returns nothing. A last line that was cut short is
// ignored.
func Read(path string) ([]Run, error) {
	runs, err := history.ReadLines[Run](path)
	for i := range runs {
		runs[i].Migrate()
	}
	return runs, err
}

// Append adds runs to a history. A last line that [Read] ignores is removed.
func Append(path string, runs ...Run) error { return history.AppendLines(path, runs...) }

// Write replaces a history.
func Write(path string, runs []Run) error {
	if err := os.Truncate(path, 0); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return Append(path, runs...)
}

// Latest returns the runs that count: of those with the same night, cell and seed the last one that gave a verdict, or the
// last one if none did. So a run that was repeated counts once.
func Latest(runs []Run) []Run {
	type key struct {
		night, cell string
		seed        uint64
	}
	at := make(map[key]int, len(runs))
	kept := make([]Run, 0, len(runs))
	for _, r := range runs {
		k := key{r.Night, r.Cell, r.Seed}
		i, repeated := at[k]
		switch {
		case !repeated:
			at[k] = len(kept)
			kept = append(kept, r)
		case !r.NoVerdict() || kept[i].NoVerdict():
			kept[i] = r
		}
	}
	return kept
}
