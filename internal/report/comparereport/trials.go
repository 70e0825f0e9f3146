package comparereport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Trial is a kind of further run that a comparison makes after the partitions.
type Trial string

// The further runs.
const (
	FlatOut   = Trial(correctness.FlatOut)   // no faults, and no pause between calls
	PowerLoss = Trial(correctness.PowerLoss) // of all nodes at once
	ClockSkew = Trial(correctness.ClockSkew) // the leader's clock is ahead
	Restart   = Trial(correctness.Restart)   // after a crash
	Swarm     = Trial(correctness.Swarm)     // a run that a [Search] has kept

	HungDisk         = Trial(correctness.HungDisk)         // the leader's disk hangs for much longer than a failover
	PartialPartition = Trial(correctness.PartialPartition) // for as long, the leader and a follower cannot reach each other
	VendorTimeouts   = Trial(correctness.VendorTimeouts)   // the partition again, without the timeouts that capsize has shortened
	IdleAfterHeal    = Trial(correctness.IdleAfterHeal)    // the partition again, with a load that ends at the heal, so that replicas can agree
)

// IsKnown reports whether this version of capsize has the kind of run. The zero value stands for the comparison's own faults.
func (t Trial) IsKnown() bool { return slices.Contains(correctness.Kinds, correctness.Kind(t)) }

// ownFaults stands for the runs with the comparison's own faults, which are usually partitions.
const ownFaults = Trial(correctness.OwnFaults)

// trialWords has the words for the further runs. The cause follows an anomaly in a sentence.
var trialWords = []struct {
	trial         Trial
	column, cause string
}{
	{Restart, "crash", " after a crash"},
	{PowerLoss, "power loss", " after a power loss"},
	{ClockSkew, "clock skew", " under clock skew"},
	{HungDisk, "hung disk", " while a disk hung"},
	{PartialPartition, "partial partition", " in a partial partition"},
	{VendorTimeouts, "vendor's timeouts", " with the vendor's timeouts"},
	{IdleAfterHeal, "idle afterwards", " with no load after the heal"},
	{FlatOut, "maximum load", " at maximum load"},
	{Swarm, "search", " in a simulated run"},
}

// trialOutages has the kinds of run that measure an outage: the metric of the run, and its key among the metrics of the target.
var trialOutages = map[Trial]struct{ ofRun, ofTarget string }{
	HungDisk:         {runreport.MetricStopped, "hung_disk_outage"},
	PartialPartition: {runreport.MetricStopped, "partial_partition_outage"},
	VendorTimeouts:   {runreport.MetricOutage, runreport.MetricVendorOutage},
}

// words returns the title of the trial's column, and the words that follow an anomaly of its runs.
func (t Trial) words(terms runreport.FaultTerms) (column, cause string) {
	for _, w := range trialWords {
		if w.trial == t {
			return w.column, w.cause
		}
	}
	return terms.Column, terms.Cause
}

func (t Trial) title() string { return "With " + string(t) }

// trialResult is what a further run showed.
type trialResult struct {
	kind        Trial
	run         int // its position in the evidence, or -1 if it was skipped
	text        string
	textIfClean string // the text unless there is an anomaly
	folder      string
	anomaly     *correctness.Anomaly // the worst that violates a requirement or a promise, or loses data; nil if there is none

	outage        runreport.Reading // zero unless the run is one of trialOutages, and is conclusive or has a long outage
	hasLongOutage bool
}

// trialOf returns the run that the cell of a kind links to, or the zero value. A long outage leaves few operations to check, and so tends to
// make its run inconclusive. That run comes first, or a repeat without the outage would hide it.
func (c *Compared) trialOf(kind Trial) trialResult {
	at := slices.IndexFunc(c.trials, func(t trialResult) bool { return t.kind == kind && t.hasLongOutage })
	if at < 0 {
		at = slices.IndexFunc(c.trials, func(t trialResult) bool { return t.kind == kind && t.folder == c.cellOf(kind).Folder })
	}
	if at < 0 {
		return trialResult{}
	}
	return c.trials[at]
}

// AddFlatOut adds a run without pauses and faults.
func (c *Compared) AddFlatOut(in figure.Input) { c.AddTrial(FlatOut, in) }

// AddPowerCut adds a run in which all nodes were unplugged.
func (c *Compared) AddPowerCut(in figure.Input) { c.AddTrial(PowerLoss, in) }

// AddWrongClock adds a run in which a clock was ahead.
func (c *Compared) AddWrongClock(in figure.Input) { c.AddTrial(ClockSkew, in) }

// AddTrial adds a further run. Its findings count against all requirements.
// A guarantee that no run with its fault could check is undecided, whatever the partitions showed.
func (c *Compared) AddTrial(kind Trial, in figure.Input) {
	r := in.Results
	evidence := evidenceOf(kind, in)
	result := trialResult{kind: kind, run: len(c.evidence), folder: in.Folder}
	c.BrokePromise = c.BrokePromise || slices.ContainsFunc(r.Findings, promised)
	if kind == FlatOut && r.IsConclusive() {
		c.Rate = runreport.Throughput(in)
	}

	if kind == IdleAfterHeal {
		c.idleRuns = append(c.idleRuns, in)
	}

	stoppedWrites := r.LongOutage != nil && r.LongOutage.F == "" // a comparison shows the outages of writes
	result.hasLongOutage = stoppedWrites && correctness.Kind(kind).IsLasting()
	if metric, measuresOutage := trialOutages[kind]; measuresOutage && (r.IsConclusive() || result.hasLongOutage) {
		result.outage = runreport.MetricsOf(in)[metric.ofRun]
	}

	_, countsLosses := runreport.LostReading(in)
	switch {
	case !evidence.CanPass():
		result.textIfClean = "inconclusive (" + whyInconclusive(r) + ")"
	case kind == FlatOut:
		result.textIfClean = prose.Number(int(c.Rate)) + " ops/s on this host"
	case result.outage.Text != "":
		result.textIfClean = "no violation in 1 run, and no writes for " + result.outage.String()
	case kind == PowerLoss && countsLosses:
		result.textIfClean = "no writes lost in 1 run"
	default:
		result.textIfClean = "no violation in 1 run"
	}

	c.evidence = append(c.evidence, evidence)
	c.trials = append(c.trials, result)
	c.assess()
}

// SkipTrial notes that a further run was not made, and why.
func (c *Compared) SkipTrial(kind Trial, reason string) {
	if !c.cellOf(kind).IsEmpty() {
		return // it would have repeated an inconclusive run
	}
	if correctness.Kind(kind).IsFault() || correctness.Kind(kind).IsLasting() {
		c.Untested = append(c.Untested, string(kind))
	}
	first, _, _ := strings.Cut(reason, "\n")
	c.trials = append(c.trials, trialResult{kind: kind, run: -1, textIfClean: "not tested (" + layout.Sentence(first) + ")"})
	c.assess()
}

// describeTrial sets the anomaly and the text of a further run. The JSON keys describe the run that the cell of its kind links to.
func (c *Compared) describeTrial(result *trialResult) {
	result.anomaly = nil
	result.text = result.textIfClean
	if result.run >= 0 {
		if a := c.assessed.Anomalies[result.run]; a != nil && (a.IsViolation() || a.Promised || correctness.LosesData(a.Finding)) {
			result.anomaly = a
			result.text = layout.Sentence(a.Summary)
		}
	}

	if result.folder != c.cellOf(result.kind).Folder {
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

func whyInconclusive(r harness.Results) string {
	if r.Error != "" {
		first, _, _ := strings.Cut(r.Error, "\n")
		return layout.Sentence(first)
	}
	if unmet, found := r.UnmetRule(); found {
		return layout.Sentence(cmp.Or(unmet.Detail, unmet.Rule))
	}
	if r.Verdict == harness.Unknown {
		return runreport.Brief(r)
	}
	return "the checker could not decide whether the requirements were met"
}
