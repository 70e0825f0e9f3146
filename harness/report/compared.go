package report

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// Compared is one target of a comparison. Shares are of the clients' time while the network was cut, over all runs.
type Compared struct {
	Target   string   `json:"target"`
	Summary  string   `json:"summary"`
	Finding  string   `json:"finding"` // the lost writes of all runs, or else what was wrong in the worst run, or in a further one
	NoAnswer *float64 `json:"no_answer"`
	Wrong    *float64 `json:"wrong"`
	Reads    Calls    `json:"reads"`
	Writes   Calls    `json:"writes"`
	// Lost is how many of the Acknowledged writes were gone in the end, over all runs.
	Lost         int               `json:"lost_writes"`
	AtLeast      bool              `json:"lost_at_least,omitempty"` // there may be more than Lost
	Acknowledged int               `json:"acknowledged_writes"`
	BadRuns      int               `json:"bad_runs"` // with a wrong answer or a lost write
	LostWrites   int               `json:"runs_with_lost_writes"`
	Runs         int               `json:"runs"`
	Hollow       []string          `json:"runs_without_verdict,omitempty"` // the reason of each: these prove nothing
	WriteP50     float64           `json:"write_p50_ms"`                   // before the cut
	Needs        map[string]bool   `json:"needs,omitempty"`                // what was required, and whether every run with a verdict met it
	Open         []string          `json:"open_needs,omitempty"`           // what was required, and no run has decided
	Equal        []string          `json:"equal,omitempty"`                // targets that these figures can't tell apart from this one
	Errors       []string          `json:"errors,omitempty"`               // why runs failed
	Versions     map[string]string `json:"versions,omitempty"`
	Folders      []string          `json:"folders"`
	Shown        string            `json:"shown,omitempty"` // the folder of the run that the picture is of
	BrokePromise bool              `json:"broke_promise"`   // if not, what went wrong is as documented
	// CouldBeBad is the share of runs that could still be bad, with 95 % confidence, if none of these was.
	CouldBeBad float64 `json:"could_be_bad,omitempty"`
	Cost

	kinds  [2][2]tally  // of the reads and of the writes: on the side that was cut off, and on the other
	silent [2][]float64 // the shares of each run, the same
	wrong  []float64    // of each run
	writes []float64    // the median latency in each run
	runs   []Input
	shown  Input // the worst run, or the middle one if none was bad
}

// Add adds a run.
func (c *Compared) Add(in Input) {
	r := in.Results
	c.Folders, c.Versions = append(c.Folders, in.Folder), in.Info.Versions
	if r.Error != "" || len(struckFaults(r.Faults)) == 0 {
		first, _, _ := strings.Cut(r.Error, "\n")
		c.Errors = append(c.Errors, cmp.Or(sentence(first), "the network was not cut: "+sentence(r.Reason)))
		return
	}
	kinds := during(in, struckFaults(r.Faults)[0])
	both := sum(slices.Concat(kinds[0][:], kinds[1][:])...)
	for i := range kinds {
		c.kinds[i] = [2]tally{sum(c.kinds[i][0], kinds[i][0]), sum(c.kinds[i][1], kinds[i][1])}
		c.silent[i] = append(c.silent[i], value(sum(kinds[i][:]...).share(harness.NoAnswer)))
	}
	c.wrong, c.writes = append(c.wrong, value(both.share(harness.WrongAnswer))), append(c.writes, latency(in, 1, 0.5))
	all := sum(slices.Concat(c.kinds[0][:], c.kinds[1][:])...)
	c.NoAnswer, c.Wrong, c.WriteP50 = all.share(harness.NoAnswer), all.share(harness.WrongAnswer), median(c.writes)
	c.Reads, c.Writes = callsOf(c.kinds[0]), callsOf(c.kinds[1])
	c.runs = append(c.runs, in)
	c.Runs = len(c.runs)
	if len(r.Findings) > 0 {
		c.BadRuns++
		c.BrokePromise = c.BrokePromise || slices.ContainsFunc(r.Findings, promised)
	}
	if r.Verdict == harness.Unknown {
		c.Hollow = append(c.Hollow, sentence(r.Reason))
	}
	c.countLost(in)
	for need, met := range r.Met() {
		c.meets(need, met)
	}
}

func promised(f harness.Finding) bool { return f.Promised }

// countLost adds the lost writes of a run, and those that were acknowledged.
func (c *Compared) countLost(in Input) {
	lost := 0
	for _, f := range in.Results.Findings {
		if f.Breaks([]harness.Guarantee{harness.Durable}) != "" {
			lost += lostBy(f, in.History)
			c.AtLeast = c.AtLeast || f.AtLeast
		}
	}
	if lost > 0 {
		c.LostWrites++
	}
	c.Lost += lost
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.Outcome == history.OK && !p.OnlyReads() && p.F != "dequeue" {
			c.Acknowledged++
		}
	}
}

// lostBy returns how many writes a finding shows to be lost. All the wrong reads of one key may have missed the same one.
func lostBy(f harness.Finding, h history.History) int {
	lost, read := f.Count, map[string]bool{}
	for _, index := range f.Wrong {
		if p := h.Find(index); p != nil && p.OnlyReads() {
			if read[p.Key] {
				lost--
			}
			read[p.Key] = true
		}
	}
	return lost
}

// meets notes whether a run met a need.
func (c *Compared) meets(need string, met harness.Validity) {
	if c.Needs == nil {
		c.Needs = map[string]bool{}
	}
	before, known := c.Needs[need]
	c.Open = slices.DeleteFunc(c.Open, func(n string) bool { return n == need })
	switch {
	case met != harness.Unknown:
		c.Needs[need] = met == harness.Valid && (before || !known)
	case !known:
		c.Open = append(c.Open, need)
	}
}

// choose sets the run that is shown, and the finding.
func (c *Compared) choose() {
	order := make([]int, c.Runs)
	for i := range order {
		order[i] = i
	}
	broke := func(run int) int { return min(slices.IndexFunc(c.runs[run].Results.Findings, promised), 0) }
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(broke(a)-broke(b), cmp.Compare(len(c.runs[a].Results.Findings), len(c.runs[b].Results.Findings)),
			cmp.Compare(c.wrong[a], c.wrong[b]), cmp.Compare(c.silent[1][a], c.silent[1][b]))
	})
	switch {
	case c.Runs == 0:
	case c.BadRuns > 0:
		c.shown = c.runs[order[c.Runs-1]]
		f := c.shown.Results.Findings[max(slices.IndexFunc(c.shown.Results.Findings, promised), 0)]
		c.Finding = cmp.Or(upper(sentence(f.Summary)), clean(f.Name, 60))
	default:
		c.shown = c.runs[order[c.Runs/2]]
	}
	c.Shown = c.shown.Folder
	if sure := c.Runs - len(c.Hollow); c.BadRuns == 0 && sure > 0 {
		c.CouldBeBad = 1 - math.Pow(0.05, 1/float64(sure))
	}
	if c.Lost > 0 {
		c.Finding = fmt.Sprintf("%s of %s acknowledged writes were lost", c.lostText(), harness.Number(c.Acknowledged))
	}
}

// lostText counts the lost writes.
func (c *Compared) lostText() string {
	if c.AtLeast {
		return "≥" + harness.Number(c.Lost)
	}
	return harness.Number(c.Lost)
}

// story says in one sentence what was wrong, and in how many runs.
func (c *Compared) story() string {
	runs := fmt.Sprintf("%d of %s", c.BadRuns, harness.Counted(c.Runs, "run"))
	switch {
	case c.Runs == 0:
		return "No run ended"
	case c.Lost > 0:
		text := fmt.Sprintf("%s, in %d of %s", c.Finding, c.LostWrites, harness.Counted(c.Runs, "run"))
		if c.LostOverMS > 0 {
			text += ", over up to " + span(c.LostOverMS)
		}
		return text
	case c.BadRuns > 0:
		return fmt.Sprintf("Wrong answers in %s. The worst: %s", runs, c.Finding)
	case len(c.Hollow) == c.Runs:
		return cmp.Or(c.Finding, "No run proves anything")
	}
	if runs = harness.Counted(c.Runs-len(c.Hollow), "run"); c.WrongClock != "" || c.PowerCut != "" { // those runs may have had some
		runs = harness.Counted(c.Runs-len(c.Hollow), "partition")
	}
	if c.Finding != "" {
		return c.Finding + ". No wrong answer in " + runs
	}
	return "No wrong answer in " + runs + ". Up to " + harness.Percent(c.CouldBeBad) + " of runs could still have one"
}

// notes says what else there is to know: in short what failed, and which targets are alike.
func (c *Compared) notes() []string {
	var notes, lucky []string
	for _, g := range c.shown.Results.Require.Guarantees {
		if c.Needs[string(g)] && g != harness.Nothing && !slices.ContainsFunc(c.shown.Results.Promises, func(p harness.Guarantee) bool { return p.Includes(g) }) {
			lucky = append(lucky, clean(string(g), 40))
		}
	}
	if len(lucky) > 0 { // a few runs without a violation are easily taken for a promise
		notes = append(notes, "It does not promise "+strings.Join(lucky, " or "))
	}
	notes = append(notes, c.trials()...)
	if n := len(c.Errors); n > 0 {
		notes = append(notes, fmt.Sprintf("%s failed: %s", harness.Counted(n, "run"), c.Errors[0]))
	}
	if n := len(c.Hollow); n > 0 {
		notes = append(notes, fmt.Sprintf("%s without a verdict: %s", harness.Counted(n, "run"), c.Hollow[0]))
	}
	if len(c.Equal) > 0 {
		notes = append(notes, "It can't be told apart from "+strings.Join(c.Equal, ", "))
	}
	return notes
}

// mark tells a broken promise from what is documented.
func (c *Compared) mark() string {
	switch {
	case c.BrokePromise:
		return "✗ Broken promise:"
	case c.BadRuns > 0:
		return "△ As documented:"
	case c.Finding != "": // of a further run. A target's promises do not say whether they hold without power or with a wrong clock
		return "✗"
	case len(c.Hollow) == c.Runs:
		return "?"
	}
	return "✓"
}

// group is a heading of a comparison. The best come first.
type group int

const (
	meetsNeeds group = iota
	neverWrong
	missesNeeds
	givesWrong
	losesWrites
	noVerdict
	didNotRun
)

var groupNames = [...]string{
	"Did what you required", "Right answer or none", "Did not do what you required", "Wrong answers", "Loses acknowledged writes", "No verdict", "Did not run",
}

func (c *Compared) group(required bool) group {
	switch {
	case c.Runs == 0:
		return didNotRun
	case required && slices.Contains(slices.Collect(maps.Values(c.Needs)), false):
		return missesNeeds
	case required && len(c.Open) > 0:
		return noVerdict
	case required:
		return meetsNeeds
	case c.Lost > 0:
		return losesWrites
	case c.BadRuns > 0:
		return givesWrong
	case len(c.Hollow) == c.Runs:
		return noVerdict
	}
	return neverWrong
}

// like reports whether the figures of two targets can't tell them apart.
func (c *Compared) like(o *Compared) bool {
	return alike(c.silent[0], o.silent[0], 0.02) && alike(c.silent[1], o.silent[1], 0.02) && alike(c.wrong, o.wrong, 0.005) &&
		alike(c.writes, o.writes, 0.1*c.WriteP50)
}

// alike reports whether the means of two samples differ by no more than their noise and the slack explain.
func alike(a, b []float64, slack float64) bool {
	if len(a) < 2 || len(b) < 2 {
		return false
	}
	noise := math.Sqrt(variance(a)/float64(len(a)) + variance(b)/float64(len(b)))
	return math.Abs(mean(a)-mean(b)) <= 2*noise+slack
}

func variance(values []float64) float64 {
	m, sum := mean(values), 0.0
	for _, v := range values {
		sum += (v - m) * (v - m)
	}
	return sum / float64(len(values)-1)
}

func mean(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum / float64(max(len(values), 1))
}

func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[len(values)/2]
}

// value returns 0 for nil.
func value(share *float64) float64 {
	if share == nil {
		return 0
	}
	return *share
}
