package runreport

import (
	"cmp"
	"embed"
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

//go:embed *.html *.css
var files embed.FS

var templates = layout.Templates(files)

// The most rows that the page shows of each list. It says how many it leaves out.
const (
	maxFindings  = 20
	maxUndecided = 50
)

// HTML writes the report as one self-contained page. It makes no requests, and is complete without its script. Its size is
// bounded, however long the history is.
func HTML(w io.Writer, in figure.Input) error {
	return templates().ExecuteTemplate(w, "page.html", PageOf(in))
}

// Page is the data of the template. All texts and numbers are formatted already.
type Page struct {
	Outcome       layout.Outcome
	Word          string // of the verdict
	Target        string
	Setting       string // the workload, the nodes and the length
	Headline      string
	LongOutage    string
	Story         story   // of the first example
	Mark          float64 // where it is on the time axis, in percent; 0 if it is not
	Cycle         []figure.CycleRow
	Stack         string // of a crash
	LastError     string // before that crash
	Exchanges     []exchange
	Changes       []Change
	Steps         []stepRow
	Invariants    []invariantRow
	KnownBugs     []layout.BugNote
	Terms         []term
	Why           *whySection
	Heat          *figure.Heatmap
	Clients       *figure.ClientsPicture
	Grid          *gridPicture
	GridNotes     []string
	Requests      *figure.RequestsPicture
	Leaders       *figure.LeaderBand
	Figures       []layout.Fact
	NeverInjected string // names planned faults
	Metrics       layout.Section
	LeftOut       []omissionRow
	Next          []step
	Commands      []layout.Fact
	Data          string // for the script
	// InvariantsFirst is true if the headline is about a check, whose rows then follow it directly.
	InvariantsFirst bool
	// The call sites that the faults named, and what the simulator could not reproduce.
	Sites       []layout.Fact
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
	Coverage     []record.CoverageRule
	Checks       []checkRow
	Accounting   layout.Section
	Setup        layout.Section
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
	Stats                                             []layout.Fact
}

// PageOf returns all that the page of a run shows.
func PageOf(in figure.Input) Page {
	in.Results = withUnconfirmed(in.Results)
	in = withoutSoleLeaders(in)
	r := in.Results
	p := Page{
		Outcome: layout.OutcomeOf(r), Target: layout.TargetName(r.Target), Setting: settingOf(in), Headline: headline(in), Clients: figure.ClientsPictureOf(in),
		Figures: figuresOf(in), Next: nextSteps(in), Commands: pageCommands(in), Heat: figure.HeatmapOf(in), Checks: checkRows(r),
		Leaders: figure.LeaderBandOf(in), Why: whySectionOf(in),
		Grid: gridPictureOf(in), Requests: figure.RequestsPictureOf(in),
	}
	for i := range p.Next {
		p.Next[i].Text = prose.UpperFirst(p.Next[i].Text)
		p.Next[i].Command = layout.RecordedCommand(p.Next[i].Command)
	}
	p.Word = strings.ToUpper(p.Outcome.Word[:1]) + strings.ToLower(p.Outcome.Word[1:])
	if len(r.Findings) > 0 {
		p.Story, p.Stories = storiesOf(in)
		p.Headline = p.Story.Title
		p.MoreWrong = max(len(r.WrongOps())-len(p.Stories), 0)
		p.Cycle, p.Stack = figure.CycleOf(r.Findings[0]), figure.StackOf(r.Findings[0], 120, figure.MaxStack)
		if figure.IsOwnFailure(r.Findings[0]) {
			p.Stack = figure.DrawOwnFailure(r.Findings[0], r.Faults, 120, figure.MaxStack)
		}
		p.LastError = figure.LastError(in, r.Findings[0])
		p.Exchanges = exchangesOf(in)
		p.KnownBugs = knownBugsOf(r)
		p.InvariantsFirst = figure.InvariantOf(r.Findings[0], r) != nil
	}
	if len(r.Findings) == 0 && r.Verdict != harness.Valid && layout.Width(p.Headline) > longestReasonAsHeadline {
		p.Story.Lede = prose.UpperFirst(cmp.Or(layout.Sentence(r.Inconclusive), p.Headline))
		p.Headline = prose.UpperFirst(p.Outcome.Meaning)
	}
	p.LongOutage = longOutageText(r)
	p.Terms = termsOf(r)
	p.Metrics = pageSection(in, metricsTitle)
	p.Accounting = pageSection(in, checksTitle)
	p.Setup = pageSection(in, setupTitle)
	p.Steps = stepRows(r)
	p.Invariants = invariantRows(r)
	p.NeverInjected = neverInjectedText(in.History.Strikes)
	p.LeftOut = omissionRows(r)
	p.Unsimulated = unsimulatedRows(r)
	p.Sites, p.MoreSites = namedSites(r, maxPageSites)
	if p.Heat != nil && p.Story.Rows != nil && p.Story.At < layout.Milliseconds(figure.LoadLength(in)) {
		p.Mark = 100 * figure.AxisOf(in).Fraction(p.Story.At)
	}
	for i, f := range r.Findings {
		if i == maxFindings {
			p.MoreFindings = len(r.Findings) - i
			break
		}
		p.Findings = append(p.Findings, findingRowOf(f, r.Faults))
	}
	if p.Grid != nil { // the notes qualify the grid, so they are sentences below it
		for _, note := range r.Notes {
			p.GridNotes = append(p.GridNotes, noteSentence(r, note))
		}
	}
	for _, c := range r.Coverage {
		p.Coverage = append(p.Coverage, record.CoverageRule{Rule: layout.Sentence(c.Rule), Met: c.Met, Detail: layout.Sentence(c.Detail)})
	}
	p.Faults, p.MoreFaults = faultRows(r.Faults)
	if p.Grid != nil {
		p.Logs, p.LogsAbout = faultLogs(in, p.Story)
	} else {
		p.Logs, p.LogsAbout = troubleLogs(in, p.Story, p.Stories)
	}
	p.Changes = ChangesOf(in)
	p.Logs = withQuotedLines(p.Logs, p.Changes)
	p.Data = dataOf(in, &p)
	return p
}

// NameWidth returns the room, in characters, that the names beside the time chart need, or 0 if the default is enough.
func (p Page) NameWidth() int {
	width := figure.NameWidth(p.Clients, p.Leaders)
	if p.Requests != nil {
		return max(width, p.Requests.NameWidth())
	}
	return width
}

// settingOf says what was run, such as "register, 5 nodes, 30 s".
func settingOf(in figure.Input) string {
	parts := []string{layout.Clean(in.Results.Workload, 60)}
	if len(in.Info.Nodes) > 0 {
		parts = append(parts, nodesText(in.Info))
	}
	if in.Info.TimeLimit > 0 {
		parts = append(parts, prose.HowLong(lengthOfLoad(in)))
	}
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", ")
}

func findingRowOf(f harness.Finding, faults []record.FaultResult) findingRow {
	row := findingRow{Name: layout.Clean(f.Name, 80), Summary: layout.Sentence(f.Summary), Guarantee: layout.Clean(string(f.Guarantee), 40),
		Key: layout.Clean(f.Key, 60), Explanation: layout.Sentence(f.Explanation), During: prose.UpperFirst(duringText(f, faults)), Held: "no"}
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
