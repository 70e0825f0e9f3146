package comparereport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Compared is one target of a comparison. Shares are of the clients' time while the network was cut. All figures are of
// the conclusive runs; a proven loss counts in any run.
type Compared struct {
	Target   string          `json:"target"`
	Summary  string          `json:"summary"`
	Finding  string          `json:"finding"` // the lost writes of all runs, or else what was wrong in the worst run, or in a further one
	NoAnswer *float64        `json:"no_answer"`
	Wrong    *float64        `json:"wrong"`
	Reads    runreport.Calls `json:"reads"`
	Writes   runreport.Calls `json:"writes"`
	// Lost is how many of the Acknowledged writes were gone in the end, over all runs.
	Lost         int               `json:"lost_writes"`
	AtLeast      bool              `json:"lost_at_least,omitempty"` // there may be more than Lost
	Acknowledged int               `json:"acknowledged_writes"`
	BadRuns      int               `json:"bad_runs"` // with a wrong answer or a lost write
	LostWrites   int               `json:"runs_with_lost_writes"`
	Runs         int               `json:"runs"`
	Hollow       []string          `json:"runs_without_verdict,omitempty"` // the reason of each: these prove nothing
	WriteP50     float64           `json:"write_p50_ms"`                   // before the cut
	Needs        map[string]bool   `json:"needs,omitempty"`                // requirements that were broken (false), or checked and promised (true)
	Open         []string          `json:"open_needs,omitempty"`           // requirements that were not decided
	Unpromised   []string          `json:"unpromised_needs,omitempty"`     // required guarantees that no run broke, but that the target does not promise
	Untested     []string          `json:"untested,omitempty"`             // the faults of a use that the target was not tested with
	Equal        []string          `json:"equal,omitempty"`                // targets that these figures can't tell apart from this one
	Errors       []string          `json:"errors,omitempty"`               // why runs failed
	Versions     map[string]string `json:"versions,omitempty"`
	Folders      []string          `json:"folders"`
	Shown        string            `json:"shown,omitempty"`  // the folder of the run that the picture is of
	BrokePromise bool              `json:"broke_promise"`    // in any run
	Source       string            `json:"source,omitempty"` // the vendor's page that describes Finding, if there is one
	// Spared has the operations that its runs left out, although other targets were tested with them. Finish sets it.
	Spared []string `json:"spared_operations,omitempty"`
	// Documented is that of the target's [harness.About].
	Documented map[string]string `json:"-"`
	// CouldBeBad is the share of runs that could still be bad, with 95 % confidence, if none of these was.
	CouldBeBad float64 `json:"could_be_bad,omitempty"`
	Cost

	// Tradeoff says what happened to the target's data, who was served, and how long its write outage was.
	Tradeoff string `json:"tradeoff"`
	// Available says whether the target met the availability need of the comparison. It is nil if no run measured that.
	Available *bool `json:"available,omitempty"`
	// Metrics has the numbers that the reports show. Unlike the totals above, each comes from one run: the run with the median
	// value, or for writes_lost, staleness and time_to_agree, the worst run.
	Metrics map[string]runreport.Reading `json:"metrics,omitempty"`
	// Regions has the latencies in the run of the metric write_latency.
	Regions []record.RegionResult `json:"regions,omitempty"`
	// Overrides lists the settings that differ from the vendor's defaults.
	Overrides []harness.Override `json:"overrides,omitempty"`
	// Conditions says how this target was tested, as far as that differs from the other targets.
	Conditions   string           `json:"conditions,omitempty"`
	TrialFolders map[Trial]string `json:"additional_runs,omitempty"`

	// Product is the same for all settings of one system. If it is empty, the target is a product by itself.
	Product string `json:"product,omitempty"`
	// Rung is the target's position in the Ladder of another target's [harness.About], counted from 1. It is 0 if no ladder added it.
	Rung int `json:"rung,omitempty"`
	// Weaker is true if the target was added as one of the Weaker settings of another target's [harness.About].
	Weaker bool `json:"weaker,omitempty"`
	// Configuration is the target's configuration in the product's own syntax. It is nil if that is not known, or equals the defaults.
	Configuration []harness.Snippet `json:"configuration,omitempty"`
	// Settings has what the datastore of a Compose project has reported about its configuration, as NAME=VALUE.
	Settings []string `json:"settings,omitempty"`
	// FileDifferences has what the files of a Compose project have, but those of another project in the comparison lack.
	FileDifferences []string `json:"file_differences,omitempty"`
	// KnownBugs is that of the target's [harness.About]. Finish sets Bugs to those that the tested version may have.
	KnownBugs []harness.KnownBug `json:"-"`
	Bugs      []Bug              `json:"known_bugs,omitempty"`
	// KnownViolations is that of the target's [harness.About].
	KnownViolations map[harness.Guarantee]string `json:"-"`
	// Search is nil if the comparison had no search.
	Search *Search `json:"search,omitempty"`
	// Correct is true if the target promises the required guarantees, and every run has kept them. Violated is true if there is a
	// counterexample. Finish sets both.
	Correct  bool `json:"correct"`
	Violated bool `json:"violated"`
	// Simulated is true if the metrics come from simulation. Its latencies then lack the CPU time, and the reports omit them.
	Simulated bool `json:"simulated,omitempty"`

	kinds       [2][2]runreport.ClientTime // of the reads and of the writes: on the side that was cut off, and on the other
	silent      [2][]float64               // the shares of each measured run, the same
	wrong       []float64                  // of each measured run
	writes      []float64                  // the median latency in each measured run
	runs        []figure.Input
	measured    []figure.Input    // the conclusive runs
	idleRuns    []figure.Input    // see IdleAfterHeal
	shown       figure.Input      // the worst run, or the middle one if none was bad
	service     runreport.Service // in that run
	told        *harness.Finding  // the one that Finding is about
	toldFolder  string
	tradeoff    tradeoff
	servedAtEnd [len(runreport.BothSides)][len(availability.Kinds)]float64 // see serves
	placed      placement
	footnotes   []int // the numbers of its caveats
	worstOutage runreport.Reading
	worstLoss   runreport.Reading // includes idleRuns
	trials      []trialResult
	evidence    []correctness.Run
	assessed    correctness.Assessment
	position    int // in the order in which the targets were given, counted from 1
	hasRoles    bool
	ranAs       string // the target with the options that the comparison has added, if there are any
	inMemory    bool   // its disks were in memory, so an fsync cost nothing
	outcomes    runcount.Tally
}

// versionText returns the version of the target's server. With roles, that is the version of a datastore behind the target.
func (c *Compared) versionText() string {
	version := c.Versions["server"]
	if version != "" && c.hasRoles {
		return "with " + version
	}
	return version
}

// Add adds a run.
func (c *Compared) Add(in figure.Input) {
	r := in.Results
	c.Folders = append(c.Folders, in.Folder)
	if r.Error == "" || c.Runs == 0 { // a run that failed may not have recorded its server
		c.Versions = in.Info.Versions
		c.Settings = settingsIn(in.Events)
		c.hasRoles = len(in.Info.Roles) > 0
		if strings.HasPrefix(in.Info.Target, c.Target+",") {
			c.ranAs = in.Info.Target
		}
		c.inMemory = in.Info.Runtime == harness.NativeRuntime
		c.Simulated = in.Info.Runtime == harness.VirtualRuntime
	}

	counted := runcount.Run{Seed: r.Seed, Exit: layout.OutcomeOf(r).Exit, Cause: runcount.CauseOf(r)}
	c.outcomes.Add(counted)
	hadFaults := len(figure.InjectedFaults(r.Faults)) > 0 || isFaultless(in)
	if r.Error != "" || !hadFaults && len(r.Findings) == 0 {
		first, _, _ := strings.Cut(r.Error, "\n")
		c.Errors = append(c.Errors, cmp.Or(layout.Sentence(first), "no fault was injected: "+layout.Sentence(r.Reason)))
		return
	}

	c.runs = append(c.runs, in)
	c.Runs = len(c.runs)
	if len(r.Findings) > 0 {
		c.BadRuns++
		c.BrokePromise = c.BrokePromise || slices.ContainsFunc(r.Findings, promised)
	}
	c.countLost(in)

	if r.Verdict == harness.Unknown {
		c.Hollow = append(c.Hollow, layout.Sentence(r.Reason))
	}
	run := evidenceOf(ownFaults, in)
	run.IsPartial = !hadFaults || in.Info.StoppedAtViolation
	if run.CanPass() {
		c.measure(in)
	}
	c.evidence = append(c.evidence, run)
	c.assess()
}

// doubts lists the reasons of the runs without a verdict, except for runs that were only too weak.
func (c *Compared) doubts() string { return c.outcomes.Summarize(runcount.Policy{}).Doubts }

// isFaultless reports whether a run was meant to have no faults.
func isFaultless(in figure.Input) bool { return in.Info.Nemesis == "none" }

// measure adds the availability and the latency of a run.
func (c *Compared) measure(in figure.Input) {
	c.measured = append(c.measured, in)
	kinds := runreport.ClientTimeDuring(in, runreport.MeasuredFaults(in))
	both := runreport.SumClientTime(slices.Concat(kinds[0][:], kinds[1][:])...)
	for i := range kinds {
		c.kinds[i] = [2]runreport.ClientTime{runreport.SumClientTime(c.kinds[i][0], kinds[i][0]), runreport.SumClientTime(c.kinds[i][1], kinds[i][1])}
		c.silent[i] = append(c.silent[i], layout.OrZero(runreport.SumClientTime(kinds[i][:]...).Share(record.NoAnswer)))
	}
	_, writes := latency.BeforeFaults(in.History)
	c.wrong = append(c.wrong, layout.OrZero(both.Share(record.WrongAnswer)))
	c.writes = append(c.writes, writes.P50)

	all := runreport.SumClientTime(slices.Concat(c.kinds[0][:], c.kinds[1][:])...)
	c.NoAnswer, c.Wrong, c.WriteP50 = all.Share(record.NoAnswer), all.Share(record.WrongAnswer), median(c.writes)
	c.Reads, c.Writes = runreport.CallsOf(c.kinds[0]), runreport.CallsOf(c.kinds[1])
}

// leftOut returns the operations that some run did without.
func (c *Compared) leftOut() (all []string) {
	for _, in := range c.runs {
		for _, omission := range in.Results.LeftOut {
			if !slices.Contains(all, omission.F) {
				all = append(all, omission.F)
			}
		}
	}
	return all
}

// isAssumed reports whether the target's guarantees are capsize's default, because its plan promises nothing itself.
func (c *Compared) isAssumed() bool {
	return slices.ContainsFunc(c.runs, func(in figure.Input) bool { return in.Results.ByDefault })
}

func promised(f harness.Finding) bool { return f.Promised }

// countLost adds the lost writes of a run, and those that were acknowledged.
func (c *Compared) countLost(in figure.Input) {
	lost, atLeast := runreport.LostWrites(in)
	if lost == 0 && !in.Results.IsConclusive() {
		return // it does not show that its writes survived
	}

	if lost > 0 {
		c.LostWrites++
	}
	c.Lost += lost
	c.AtLeast = c.AtLeast || atLeast
	c.Acknowledged += runreport.AcknowledgedWrites(in)
}

// choose sets the run that is shown, and the finding.
func (c *Compared) choose() {
	switch {
	case c.BadRuns > 0:
		c.shown = slices.MaxFunc(c.runs, func(a, b figure.Input) int {
			return slices.Compare(evidenceOf(ownFaults, a).Severity(), evidenceOf(ownFaults, b).Severity())
		})
	case len(c.measured) > 0:
		hasMedianOutage := func(in figure.Input) bool { return in.Folder == c.Metrics[runreport.MetricOutage].Folder }
		c.shown = c.measured[max(slices.IndexFunc(c.measured, hasMedianOutage), 0)]
	case c.Runs > 0:
		c.shown = c.runs[0]
	}
	c.Shown = c.shown.Folder
	c.service = runreport.ServiceOf(c.shown)
	if sure := c.Runs - len(c.Hollow); c.BadRuns == 0 && sure > 0 {
		c.CouldBeBad = stats.Rate{Runs: sure}.UpperBound()
	}

	c.chooseFinding()
	if c.told != nil && !c.told.Promised {
		c.Source = c.sourceOf(*c.told)
	}
}

// chooseFinding sets what the row says first: a promise that a partition broke, or else lost writes, or else the worst
// that a partition showed, or else what a further run broke.
func (c *Compared) chooseFinding() {
	if c.BadRuns == 0 {
		if a := c.assessed.Worst; a != nil && a.IsViolation() {
			c.told = &a.Finding
			c.toldFolder = a.Folder
			c.Finding = Trial(a.Kind).title() + ": " + layout.Sentence(a.Summary)
		}
		return
	}

	findings := c.shown.Results.Findings
	c.told = &findings[max(slices.IndexFunc(findings, promised), 0)]
	c.toldFolder = c.shown.Folder
	c.Finding = cmp.Or(prose.UpperFirst(layout.Sentence(c.told.Summary)), layout.Clean(c.told.Name, 60))
	for _, in := range c.runs {
		if lost := runreport.LossFindings(in.Results); len(lost) > 0 && (lost[0].Promised || !c.told.Promised) {
			c.told = &lost[0]
			c.toldFolder = c.Metrics[runreport.MetricLost].Folder
			c.Finding = fmt.Sprintf("%s of %s acknowledged writes were lost", runreport.CountText(c.Lost, c.AtLeast), prose.Number(c.Acknowledged))
			return
		}
	}
}

// sourceOf returns the vendor's page that describes a finding, or "".
func (c *Compared) sourceOf(f harness.Finding) string {
	if f.Excluded != nil {
		return f.Excluded.Source
	}
	return c.Documented[f.Name]
}

// like reports whether the figures of two targets can't tell them apart.
func (c *Compared) like(o *Compared) bool {
	return alike(c.silent[0], o.silent[0], 0.02) && alike(c.silent[1], o.silent[1], 0.02) && alike(c.wrong, o.wrong, 0.005) &&
		c.latencyBand().overlaps(o.latencyBand())
}

// lostOver returns the time from the first lost write of a run to the last.
func lostOver(in figure.Input) float64 {
	var times []time.Duration
	for _, f := range in.Results.Findings {
		for _, index := range f.Wrong {
			if p := in.History.Find(index); p != nil && f.Guarantee == harness.Durable && !p.Final {
				times = append(times, p.Call)
			}
		}
	}
	if len(times) == 0 {
		return 0
	}
	return layout.Milliseconds(slices.Max(times) - slices.Min(times))
}
