package report

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// The most rows that the page shows of each list. It says how many it leaves out.
const (
	maxFindings  = 20
	maxUndecided = 50
)

// maxFaultRows is how many faults a page lists or draws.
const maxFaultRows = 300

// HTML writes the report as one self-contained page. It makes no requests, and is complete without its script. Its size is
// bounded, however long the history is.
func HTML(w io.Writer, in Input) error {
	return pages().ExecuteTemplate(w, "page.html", pageOf(in))
}

// page is the data of the template. All texts and numbers are formatted already.
type page struct {
	Outcome    Outcome
	Word       string // of the verdict
	Target     string
	Setting    string // the workload, the nodes and the length
	Headline   string
	LongOutage string
	Story      story   // of the first example
	Mark       float64 // where it is on the time axis, in percent; 0 if it is not
	Cycle      []cycleRow
	Stack      string // of a crash
	Invariants []invariantRow
	KnownBugs  []bugNote
	Why        *whySection
	Heat       *heatmap
	Clients    *clientsPicture
	Grid       *gridPicture
	Requests   *requestsPicture
	Leaders    *leaderBand
	Figures    []fact
	Metrics    []fact
	Regions    []regionRow
	LeftOut    []omissionRow
	Next       []step
	Commands   []fact
	Data       string // for the script
	// InvariantsFirst is true if the headline is about a check, whose rows then follow it directly.
	InvariantsFirst bool
	// The call sites that the faults named, and what the simulator could not reproduce.
	Sites       []fact
	MoreSites   int
	Unsimulated []unsimulatedRow
	// The rest is in closed sections. A section without content is left out.
	Findings     []findingRow
	MoreFindings int
	Stories      []story
	MoreWrong    int
	Faults       []faultRow
	MoreFaults   int
	Logs         []logLine
	LogsAbout    string
	Coverage     []harness.CoverageRule
	Checks       []checkRow
	Accounting   []fact
	Notes        []string
	Setup        []fact
}

type findingRow struct{ Name, Summary, Guarantee, Held, Key, Explanation, During string }

type faultRow struct {
	ID       int
	Name     string
	Detail   string
	From     string
	For      string
	Effect   string
	Took     bool
	Struck   bool
	Evidence string
	Ops      string
	Hit      string // how long the clients of the nodes that were hit had no answer
	Others   string // and those of the other nodes
	Recovery string
}

type checkRow struct {
	Name, Verdict, Guarantee, Reason, Ops, Keys, Took string
	Undecided                                         string
	Stats                                             []fact
}

func pageOf(in Input) page {
	in.Results = withUnconfirmed(in.Results)
	in = withoutSoleLeaders(in)
	r := in.Results
	p := page{
		Outcome: OutcomeOf(r), Target: targetName(r.Target), Setting: settingOf(in), Headline: headline(in), Clients: clientsPictureOf(in),
		Figures: figuresOf(in), Next: nextSteps(in), Commands: pageCommands(in), Heat: heatmapOf(in), Checks: checkRows(r),
		Setup: setupOf(in), Leaders: leaderBandOf(in), Why: whySectionOf(in), Metrics: metricFacts(in), Regions: regionRows(r.Regions),
		Grid: gridPictureOf(in), Requests: requestsPictureOf(in),
	}
	for i := range p.Next {
		p.Next[i].Text = upper(p.Next[i].Text)
		p.Next[i].Command = recordedCommand(p.Next[i].Command)
	}
	p.Word = strings.ToUpper(p.Outcome.Word[:1]) + strings.ToLower(p.Outcome.Word[1:])
	if len(r.Findings) > 0 {
		p.Story, p.Stories = storiesOf(in)
		p.Headline = p.Story.Title
		p.MoreWrong = max(len(r.WrongOps())-len(p.Stories), 0)
		p.Cycle, p.Stack = cycleOf(r.Findings[0]), stackOf(r.Findings[0], 120, maxStack)
		p.KnownBugs = knownBugsOf(r)
		p.InvariantsFirst = invariantOf(r.Findings[0], r) != nil
	}
	if len(r.Findings) == 0 && r.Verdict != harness.Valid && cells(p.Headline) > longestReasonAsHeadline {
		p.Story.Lede = upper(cmp.Or(sentence(r.Inconclusive), p.Headline))
		p.Headline = upper(p.Outcome.Meaning)
	}
	p.LongOutage = longOutageText(r)
	p.Accounting = accountingRows(r)
	p.Invariants = invariantRows(r)
	p.LeftOut = omissionRows(r)
	p.Unsimulated = unsimulatedRows(r)
	p.Sites, p.MoreSites = namedSites(r, maxPageSites)
	if p.Heat != nil && p.Story.Rows != nil && p.Story.At < milliseconds(loadLength(in)) {
		p.Mark = 100 * p.Story.At / milliseconds(loadLength(in))
	}
	for i, f := range r.Findings {
		if i == maxFindings {
			p.MoreFindings = len(r.Findings) - i
			break
		}
		p.Findings = append(p.Findings, findingRowOf(f, r.Faults))
	}
	for _, note := range r.Notes {
		text := noteText(note)
		if p.Grid != nil { // they qualify the grid, so they are sentences below it
			text = noteSentence(r, note)
		}
		p.Notes = append(p.Notes, text)
	}
	for _, c := range r.Coverage {
		p.Coverage = append(p.Coverage, harness.CoverageRule{Rule: sentence(c.Rule), Met: c.Met, Detail: sentence(c.Detail)})
	}
	p.Faults, p.MoreFaults = faultRows(r.Faults)
	if p.Grid != nil {
		p.Logs, p.LogsAbout = faultLogs(in, p.Story)
	} else {
		p.Logs, p.LogsAbout = troubleLogs(in, p.Story, p.Stories)
	}
	p.Data = dataOf(in, &p)
	return p
}

// NameWidth returns the room, in characters, that the names beside the time chart need, or 0 if the default is enough.
func (p page) NameWidth() int {
	width := nameWidth(p.Clients, p.Leaders)
	if p.Requests != nil {
		return max(width, p.Requests.nameWidth())
	}
	return width
}

// settingOf says what was run, such as "register, 5 nodes, 30 s".
func settingOf(in Input) string {
	parts := []string{clean(in.Results.Workload, 60)}
	if len(in.Info.Nodes) > 0 {
		parts = append(parts, nodesText(in.Info))
	}
	if in.Info.TimeLimit > 0 {
		parts = append(parts, harness.HowLong(lengthOfLoad(in)))
	}
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", ")
}

func findingRowOf(f harness.Finding, faults []harness.FaultResult) findingRow {
	row := findingRow{Name: clean(f.Name, 80), Summary: sentence(f.Summary), Guarantee: clean(string(f.Guarantee), 40),
		Key: clean(f.Key, 60), Explanation: sentence(f.Explanation), During: upper(duringText(f, faults)), Held: "no"}
	switch {
	case f.Required:
		row.Held = "required"
	case f.Promised:
		row.Held = "promised"
	}
	return row
}

// longestReasonAsHeadline is the length above which the reason of a run without a verdict goes below the page's headline.
const longestReasonAsHeadline = 100
