package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// Trial is a kind of further run that a comparison for a use makes after the partitions.
type Trial string

// The further runs.
const (
	FlatOut   Trial = "maximum load"     // no faults, and no pause between calls
	PowerLoss Trial = "power loss"       // of all nodes at once
	ClockSkew Trial = "clock skew"       // the leader's clock is ahead
	Restart   Trial = "a leader restart" // shorter than a lease
)

// trialResult is what a further run showed.
type trialResult struct {
	kind    Trial
	text    string
	folder  string
	anomaly *observedAnomaly // the worst that matters to the comparison, or nil
}

func (t trialResult) title() string { return "With " + string(t.kind) }

// AddFlatOut adds a run without pauses and faults.
func (c *Compared) AddFlatOut(in Input) { c.AddTrial(FlatOut, in) }

// AddPowerCut adds a run in which all nodes were unplugged. It comes after the runs of [Compared.Add].
func (c *Compared) AddPowerCut(in Input) { c.AddTrial(PowerLoss, in) }

// AddWrongClock adds a run in which a clock was ahead. It comes after the runs of [Compared.Add].
func (c *Compared) AddWrongClock(in Input) { c.AddTrial(ClockSkew, in) }

// AddTrial adds a further run. It comes after the runs of [Compared.Add]. Its findings count against all requirements.
// If it has a fault, a guarantee that it required and could not check is undecided, whatever the partitions showed.
func (c *Compared) AddTrial(kind Trial, in Input) {
	r := in.Results
	result := trialResult{kind: kind, folder: in.Folder, anomaly: c.holdAgainst(in, kind)}

	decided := conclusive(r)
	for need, s := range standings(r) {
		decided = decided && s != needUnchecked
		switch {
		case s == needUnchecked && kind != FlatOut:
			c.raise(need, needUndecided)
		case s == needUnpromised && c.standings[need] == needHeld:
			c.raise(need, needUnpromised) // the promises exclude this fault
		}
	}
	if kind == FlatOut && conclusive(r) {
		c.Rate = throughput(in)
	}

	switch {
	case result.anomaly != nil:
		result.text = sentence(result.anomaly.Summary)
	case !decided:
		result.text = "inconclusive (" + whyInconclusive(r) + ")"
	case kind == FlatOut:
		result.text = harness.Number(int(c.Rate)) + " ops/s on this host"
	case kind == PowerLoss:
		result.text = "no writes lost in 1 run"
	default:
		result.text = "no violation in 1 run"
	}
	c.record(result)
}

// SkipTrial notes that a further run was not made, and why.
func (c *Compared) SkipTrial(kind Trial, reason string) {
	if kind != FlatOut {
		c.Untested = append(c.Untested, string(kind))
	}
	first, _, _ := strings.Cut(reason, "\n")
	c.record(trialResult{kind: kind, text: "not tested (" + sentence(first) + ")"})
}

func (c *Compared) record(result trialResult) {
	c.trials = append(c.trials, result)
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

// holdAgainst counts the findings of a further run against the promises and requirements. It returns the worst that
// breaks one or loses data, or nil.
func (c *Compared) holdAgainst(in Input, kind Trial) (worst *observedAnomaly) {
	for _, f := range in.Results.Findings {
		broken := c.brokenNeeds(f)
		for _, need := range broken {
			c.raise(need, needBroken)
		}
		c.BrokePromise = c.BrokePromise || f.Promised
		if !f.Promised && len(broken) == 0 && !losesData(f) {
			continue
		}
		if a := c.observe(f, in, kind); worst == nil || a.level > worst.level {
			worst = &a
		}
	}
	return worst
}

// decisiveTrial returns the first further run that broke a promise or a requirement, or nil.
func (c *Compared) decisiveTrial() *trialResult {
	for i, t := range c.trials {
		if t.anomaly != nil && (t.anomaly.Promised || len(c.brokenNeeds(t.anomaly.Finding)) > 0) {
			return &c.trials[i]
		}
	}
	return nil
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
