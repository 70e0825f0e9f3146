package comparereport

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// dataOutcome is what happened to a setting's data. It ignores what was promised or required.
type dataOutcome int

const (
	dataConsistent dataOutcome = iota
	dataStaleOrWrong
	dataLost
	dataUndecided
)

// reach is who was still served during a partition.
type reach int

const (
	reachOneSide reach = iota
	reachReadsOnBoth
	reachWritesOnBoth
	reachUnknown
)

// axisLabel describes a row or a column of the map.
type axisLabel struct{ Name, Meaning string }

var dataLabels = [...]axisLabel{
	dataConsistent:   {"Consistent", "no stale, wrong or lost result"},
	dataStaleOrWrong: {"Stale or wrong", "but no write was lost"},
	dataLost:         {"Lost writes", "after acknowledging them"},
	dataUndecided:    {"Undecided", "the runs do not show it"},
}

// dataClasses give each outcome its color, which means nothing else on the page.
var dataClasses = [...]string{dataConsistent: "consistent", dataStaleOrWrong: "stale", dataLost: "lost", dataUndecided: "undecided"}

var reachLabels = [...]axisLabel{
	reachOneSide:      {"One side at most", "the other side was unavailable"},
	reachReadsOnBoth:  {"Reads on both sides", "writes on one side at most"},
	reachWritesOnBoth: {"Writes on both sides", "at least after a failover"},
}

// position is a cell of the map.
type position struct {
	data  dataOutcome
	reach reach
}

// title names the position in the terminal.
func (p position) title() string {
	if p.reach == reachUnknown {
		return dataLabels[p.data].Name
	}
	return dataLabels[p.data].Name + " · served " + layout.LowerFirst(reachLabels[p.reach].Name)
}

func (p position) isOnMap() bool { return p.data != dataUndecided && p.reach != reachUnknown }

// placement is where the runs with a comparison's own faults put a setting.
type placement struct {
	position
	evidence string // the directory of a run
	anomaly  string // the name of the finding of that run which decides the row; "" if there is none
	caveat   string // a sentence, if the runs alone do not explain the position
}

// placementOf places a setting. Only a partition has two sides.
func placementOf(t *Compared, isPartition bool) placement {
	p := placement{position: position{dataOutcomeOf(t.shown.Results.Findings...), reachUnknown}, evidence: t.Shown}
	p.anomaly = decisiveAnomaly(t.shown.Results.Findings)
	for _, run := range t.evidence {
		if found := dataOutcomeOf(run.Results.Findings...); run.Kind.HasOwnFaults() && found > p.data {
			p.data = found
			p.evidence = run.Folder
			p.anomaly = decisiveAnomaly(run.Results.Findings)
		}
	}
	if isPartition {
		p.reach = t.reach()
	}

	if p.data == dataConsistent {
		p.data, p.caveat = t.questionConsistency(p.reach)
	}
	if isPartition && p.reach == reachUnknown && p.caveat == "" {
		p.caveat = "No run measured both sides of the partition."
	}
	return p
}

// decisiveAnomaly names the first of the findings with the worst outcome for the data, or returns "".
func decisiveAnomaly(findings []harness.Finding) string {
	worst := dataOutcomeOf(findings...)
	if worst == dataConsistent {
		return ""
	}
	return layout.Clean(findings[slices.IndexFunc(findings, func(f harness.Finding) bool { return dataOutcomeOf(f) == worst })].Name, 60)
}

// dataOutcomeOf ignores the findings that are about the nodes, such as a crash.
func dataOutcomeOf(findings ...harness.Finding) dataOutcome {
	worst := dataConsistent
	for _, f := range findings {
		switch {
		case correctness.LosesData(f):
			return dataLost
		case f.Guarantee != harness.StaysUp && f.Guarantee != harness.Recovers:
			worst = dataStaleOrWrong
		}
	}
	return worst
}

// questionConsistency returns the outcome of a setting whose runs had no anomaly, and a sentence unless that is dataConsistent.
func (c *Compared) questionConsistency(served reach) (dataOutcome, string) {
	if len(c.measured) == 0 || c.cellOf(ownFaults).Result == correctness.Undecided {
		return dataUndecided, c.undecidedText()
	}
	if !slices.ContainsFunc(c.measured, hasCheckedResults) {
		return dataUndecided, "No run checked for stale or wrong results."
	}

	if g := c.knownWeakness(); g != "" {
		return dataStaleOrWrong, earlierTestText(c.KnownViolations[g])
	}

	// No consistent store can do this for one key, so the sides must have used different data, as with separate shards.
	acceptedWrites := c.serves(runreport.HitSide, availability.Writes) || c.serves(runreport.OtherSide, availability.Writes)
	if acceptedWrites && (served == reachReadsOnBoth || served == reachWritesOnBoth) {
		return dataUndecided, "Served both sides without an anomaly, so its runs cannot have tested the same data on both."
	}
	return dataConsistent, ""
}

// hasCheckedResults reports whether a run has passed a check for stale and wrong results.
func hasCheckedResults(in figure.Input) bool {
	checks := in.Results.Checks
	return len(checks) > 0 && checks[0].Verdict == harness.Valid && checks[0].Guarantee != harness.Converges
}

// knownWeakness returns a guarantee that the runs have kept, but that an earlier test has shown the setting to lack, or "". A known loss
// needs another fault, such as a crash, but a weak read is weak under any.
func (c *Compared) knownWeakness() harness.Guarantee {
	at := slices.IndexFunc(c.measured, hasCheckedResults)
	if at < 0 {
		return ""
	}
	for _, g := range slices.Sorted(maps.Keys(c.KnownViolations)) {
		if c.measured[at].Results.Checks[0].Guarantee.Includes(g) && dataOutcomeOf(harness.Finding{Guarantee: g}) == dataStaleOrWrong {
			return g
		}
	}
	return ""
}

func (c *Compared) reach() reach {
	servesBoth := func(kind availability.Kind) bool {
		return c.serves(runreport.HitSide, kind) && c.serves(runreport.OtherSide, kind)
	}
	wasTried := func(metric string) bool { return c.Metrics[metric].Text != "" }
	switch {
	case !wasTried(runreport.MetricOutage) || !slices.ContainsFunc(runreport.ServedMetrics[runreport.HitSide][:], wasTried):
		return reachUnknown
	case servesBoth(availability.Writes):
		return reachWritesOnBoth
	case servesBoth(availability.Reads):
		return reachReadsOnBoth
	}
	return reachOneSide
}

// serves reports whether a side still served a kind at the end of the fault, in the median run.
func (c *Compared) serves(of runreport.Side, kind availability.Kind) bool {
	if of == runreport.OtherSide && kind == availability.Writes {
		outage, hasSides := c.Metrics[runreport.MetricOutage]
		return hasSides && !math.IsInf(runreport.ValueOf(outage), 1)
	}
	return c.servedAtEnd[of][kind] >= runreport.MinAvailability
}

func (c *Compared) measureServiceAtEnd(runs []runreport.Measurement) {
	for _, of := range runreport.BothSides {
		for _, kind := range availability.Kinds {
			var fractions []float64
			for _, m := range runs {
				fractions = append(fractions, layout.OrZero(runreport.Responded(m.Tally(of, kind, runreport.FailoverPart))))
			}
			c.servedAtEnd[of][kind] = median(fractions)
		}
	}
}

// byPosition returns the targets in the order of the map's cells. Within a cell, the settings of a product stay together.
func (c *Comparison) byPosition() []*Compared {
	var all []*Compared
	for _, p := range c.products() {
		all = append(all, p.settings...)
	}
	slices.SortStableFunc(all, func(a, b *Compared) int {
		return cmp.Or(cmp.Compare(a.placed.data, b.placed.data), cmp.Compare(a.placed.reach, b.placed.reach))
	})
	return all
}
