package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// The most rows that the page shows of each list. It says how many it leaves out.
const (
	maxFindings  = 20
	maxFaultRows = 300
	maxWrongOps  = 100
	maxUndecided = 50
)

// HTML writes the report as one self-contained page. The page makes no requests and has no scripts. It stays below 2 MB,
// however long the history is.
func HTML(w io.Writer, in Input) error {
	return pages().ExecuteTemplate(w, "page.html", pageOf(in))
}

// page is the data of the template. All texts and numbers are formatted already.
type page struct {
	Outcome  Outcome
	Word     string // of the verdict
	Target   string
	Setting  string // the workload, the nodes and the length
	Headline string
	Lede     string
	Proof    *proof
	Stack    string // of a crash
	Key      string // of the counterexample
	Clients  *clientsPicture
	Figures  []fact
	Next     []step
	Command  string
	// The rest is in closed sections. A section without content is left out.
	Findings     []findingRow
	MoreFindings int
	Wrong        []opRow
	WrongAbout   string
	Heat         *heatmap
	Faults       []faultRow
	MoreFaults   int
	Logs         []nodeLog
	LogsAbout    string
	Coverage     []harness.CoverageRule
	Checks       []checkRow
	Notes        []string
	Setup        []fact
}

type findingRow struct{ Name, Summary, Guarantee, Held, Key, Explanation, During string }

// opRow is an operation as a row of a table.
type opRow struct {
	Index, Process                       int
	Node, Key, Text, Called, Took, Error string
}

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
	Wrong    string // how long the answers were wrong, on both sides
	Recovery string
}

type checkRow struct {
	Name, Verdict, Guarantee, Reason, Ops, Keys, Took string
	Undecided                                         string
	Stats                                             []fact
}

func pageOf(in Input) page {
	r := in.Results
	p := page{
		Outcome: OutcomeOf(r), Target: clean(r.Target, 60), Setting: settingOf(in), Headline: headline(in), Clients: clientsPictureOf(in),
		Figures: figuresOf(in), Next: nextSteps(in), Command: command(r.Repro), Heat: heatmapOf(in), Checks: checkRows(r),
		Setup: setupOf(in),
	}
	for i := range p.Next {
		p.Next[i].Text = upper(p.Next[i].Text)
	}
	p.Word = strings.ToUpper(p.Outcome.Word[:1]) + strings.ToLower(p.Outcome.Word[1:])
	if text := judgement(r); text != "" {
		p.Lede = text
		if how := upper(sentence(r.Findings[0].Summary)); how != "" && how != p.Headline {
			p.Lede = how + ". " + text
		}
		if leader := leaderText(r.Findings[0]); leader != "" {
			p.Lede = leader + ". " + p.Lede
		}
	}
	if len(r.Findings) > 0 {
		p.Proof, p.Key = proofOf(r.Findings[0], r.Faults, maxDrawnOps), clean(r.Findings[0].Key, 60)
		p.Stack = stackOf(r.Findings[0], 120, maxStack)
		p.Wrong, p.WrongAbout = wrongOps(r.Findings[0], in)
	}
	for i, f := range r.Findings {
		if i == maxFindings {
			p.MoreFindings = len(r.Findings) - i
			break
		}
		p.Findings = append(p.Findings, findingRowOf(f, r.Faults))
	}
	for _, note := range r.Notes {
		p.Notes = append(p.Notes, noteText(note))
	}
	for _, c := range r.Coverage {
		p.Coverage = append(p.Coverage, harness.CoverageRule{Rule: sentence(c.Rule), Met: c.Met, Detail: sentence(c.Detail)})
	}
	p.Faults, p.MoreFaults = faultRows(r.Faults)
	p.Logs, p.LogsAbout = troubleLogs(in)
	return p
}

// settingOf says what was run, such as "register, 5 nodes, 30 s".
func settingOf(in Input) string {
	parts := []string{clean(in.Results.Workload, 60)}
	if n := len(in.Info.Nodes); n > 0 {
		parts = append(parts, harness.Counted(n, "node"))
	}
	if in.Info.TimeLimit > 0 {
		parts = append(parts, harness.HowLong(in.Info.TimeLimit))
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

// wrongOps returns the operations that were wrong in the way of a finding.
func wrongOps(f harness.Finding, in Input) (rows []opRow, about string) {
	wrong := map[int]bool{}
	for _, i := range f.Wrong {
		wrong[i] = true
	}
	for i := range in.History.Pairs {
		p := &in.History.Pairs[i]
		if !wrong[p.Index] {
			continue
		}
		if len(rows) == maxWrongOps {
			return rows, fmt.Sprintf("The first %d of %s wrong operations", maxWrongOps, harness.Number(len(f.Wrong)))
		}
		op := harness.OpResultOf(*p)
		row := opRow{Index: op.Index, Process: op.Process, Node: clean(op.Node, 40), Key: clean(op.Key, 60), Text: opText(op),
			Called: timeAt(op.CallMS), Took: "–", Error: clean(op.Error, 200)}
		if op.ReturnMS != nil {
			row.Took = span(*op.ReturnMS - op.CallMS)
		}
		rows = append(rows, row)
	}
	return rows, "All " + harness.Counted(len(rows), "wrong operation")
}
