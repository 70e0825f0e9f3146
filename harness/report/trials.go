package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// Trial is a kind of further run that a comparison makes after the partitions.
type Trial string

// The further runs.
const (
	FlatOut   Trial = "maximum load"      // no faults, and no pause between calls
	PowerLoss Trial = "power loss"        // of all nodes at once
	ClockSkew Trial = "clock skew"        // the leader's clock is ahead
	Restart   Trial = "a leader restart"  // after a crash
	Swarm     Trial = "a simulated swarm" // a run that a [Search] has kept
)

// ownFaults stands for the runs with the comparison's own faults, which are usually partitions.
const ownFaults Trial = ""

// trialWords has the further runs in the order of their columns. The cause follows an anomaly in a sentence.
var trialWords = []struct {
	trial         Trial
	column, cause string
}{
	{Restart, "crash", " after a crash"},
	{PowerLoss, "power loss", " after a power loss"},
	{ClockSkew, "clock skew", " under clock skew"},
	{FlatOut, "maximum load", " at maximum load"},
	{Swarm, "search", " in a simulated run"},
}

// words returns the title of the trial's column, and the words that follow an anomaly of its runs.
func (t Trial) words(terms faultTerms) (column, cause string) {
	for _, w := range trialWords {
		if w.trial == t {
			return w.column, w.cause
		}
	}
	return terms.column, terms.cause
}

func (t Trial) title() string { return "With " + string(t) }

// isFault reports whether the runs test one kind of fault. A target has no verdict unless one of them is conclusive.
func (t Trial) isFault() bool { return t != FlatOut && t != Swarm }

// trialResult is what a further run showed.
type trialResult struct {
	kind    Trial
	text    string
	folder  string
	anomaly *observedAnomaly // the worst that violates a requirement or a promise, or loses data; nil if there is none
}

// AddFlatOut adds a run without pauses and faults.
func (c *Compared) AddFlatOut(in Input) { c.AddTrial(FlatOut, in) }

// AddPowerCut adds a run in which all nodes were unplugged. It comes after the runs of [Compared.Add].
func (c *Compared) AddPowerCut(in Input) { c.AddTrial(PowerLoss, in) }

// AddWrongClock adds a run in which a clock was ahead. It comes after the runs of [Compared.Add].
func (c *Compared) AddWrongClock(in Input) { c.AddTrial(ClockSkew, in) }

// AddTrial adds a further run. It comes after the runs of [Compared.Add]. Its findings count against all requirements.
// A guarantee that no run with its fault could check is undecided, whatever the partitions showed.
func (c *Compared) AddTrial(kind Trial, in Input) {
	r := in.Results
	isDecided := decides(r)
	result := trialResult{kind: kind, folder: in.Folder}
	if a := c.addToCell(kind, in, isDecided); a != nil && (a.isViolation() || a.Promised || losesData(a.Finding)) {
		result.anomaly = a
	}
	c.BrokePromise = c.BrokePromise || slices.ContainsFunc(r.Findings, promised)
	if kind == FlatOut && conclusive(r) {
		c.Rate = throughput(in)
	}

	_, countsLosses := lostReading(in)
	switch {
	case result.anomaly != nil:
		result.text = sentence(result.anomaly.Summary)
	case !isDecided:
		result.text = "inconclusive (" + whyInconclusive(r) + ")"
	case kind == FlatOut:
		result.text = harness.Number(int(c.Rate)) + " ops/s on this host"
	case kind == PowerLoss && countsLosses:
		result.text = "no writes lost in 1 run"
	default:
		result.text = "no violation in 1 run"
	}
	c.record(result)
}

// SkipTrial notes that a further run was not made, and why.
func (c *Compared) SkipTrial(kind Trial, reason string) {
	if !c.cellOf(kind).isEmpty() {
		return // it would have repeated an inconclusive run
	}
	if kind.isFault() {
		c.Untested = append(c.Untested, string(kind))
	}
	first, _, _ := strings.Cut(reason, "\n")
	c.record(trialResult{kind: kind, text: "not tested (" + sentence(first) + ")"})
}

// record lists a further run. The JSON keys describe the run that the cell of its kind links to.
func (c *Compared) record(result trialResult) {
	c.trials = append(c.trials, result)
	if result.folder != c.cellOf(result.kind).folder {
		return
	}

	if result.folder != "" {
		if c.TrialFolders == nil {
			c.TrialFolders = map[Trial]string{}
		}
		c.TrialFolders[result.kind] = result.folder
	}
	switch result.kind {
	case PowerLoss:
		c.PowerCut = result.text
	case ClockSkew:
		c.WrongClock = result.text
	case Restart:
		c.Restart = result.text
	}
}

// decides reports whether a run is conclusive, and has checked every requirement.
func decides(r harness.Results) bool {
	for _, s := range standings(r) {
		if s == needUnchecked {
			return false
		}
	}
	return conclusive(r)
}

// conclusive reports whether a run has a verdict and met the conditions of a valid one, so that its figures count.
func conclusive(r harness.Results) bool {
	return r.Error == "" && r.Verdict != harness.Unknown && unmetRule(r) == ""
}

// unmetRule says what a run lacked to be able to find a violation, or returns "".
func unmetRule(r harness.Results) string {
	at := slices.IndexFunc(r.Coverage, func(rule harness.CoverageRule) bool { return !rule.Met })
	if at < 0 {
		return ""
	}
	return cmp.Or(r.Coverage[at].Detail, r.Coverage[at].Rule)
}

func whyInconclusive(r harness.Results) string {
	if r.Error != "" {
		first, _, _ := strings.Cut(r.Error, "\n")
		return sentence(first)
	}
	if why := unmetRule(r); why != "" {
		return sentence(why)
	}
	if r.Verdict == harness.Unknown {
		return Brief(r)
	}
	return "the checker could not decide whether the requirements were met"
}
