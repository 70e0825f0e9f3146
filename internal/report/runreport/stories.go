package runreport

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// story is what the page says about one wrong operation.
type story struct {
	ID                     int     // the index of the operation
	At                     float64 // its call, in milliseconds
	Name, Title, Lede, Why string
	Rows                   []figure.TimelineRow
	Keys                   []string `json:",omitempty"` // of the operation, as the page's filter has them
	IsWorst                bool     `json:",omitempty"` // see consistency.Proof
	Brief                  string   `json:"-"`          // for the list
}

// storiesOf returns the story of the first example, and all stories in the order of time. If there are more than
// [harness.MaxProofs], each finding has its share, from all over the run.
func storiesOf(in figure.Input) (first story, all []story) {
	findings := in.Results.Findings[:min(len(in.Results.Findings), maxFindings)]
	leaders := figure.LeadershipsOf(in.Events, in.Info.Roles)
	first = tell(findings[0], in.Results, leaders)
	first.Title = headline(in)
	// The evidence for a failure to recover would make the heading several lines long.
	if claim, evidence, isLong := strings.Cut(first.Title, ": "); isLong && figure.IsApplication(in.Results) && figure.IsOutageFinding(findings[0]) {
		first.Title = claim
		first.Lede = prose.UpperFirst(evidence)
	}
	if figure.CycleOf(findings[0]) != nil { // which is drawn
		first.Why = ""
	}
	all = []story{first}
	for i, f := range findings {
		room, others := consistency.MaxProofs-len(all), 0
		for _, later := range findings[i+1:] {
			others += min(len(later.Proofs)+1, room/(len(findings)-i))
		}
		examples := []harness.Finding{f}
		for _, p := range consistency.SpreadProofs(f.Proofs, max(room-others-min(i, 1), 0)) {
			examples = append(examples, f.WithExample(p, in.History, in.Events))
		}
		for _, e := range examples {
			if s := tell(e, in.Results, leaders); !slices.ContainsFunc(all, func(told story) bool { return told.ID == s.ID }) {
				all = append(all, s)
			}
		}
	}
	slices.SortFunc(all, func(a, b story) int { return a.ID - b.ID })
	return first, slices.DeleteFunc(all, func(s story) bool { return s.Rows == nil })
}

// tell returns the story of the example of a finding.
func tell(f harness.Finding, r harness.Results, leaders []figure.Leadership) story {
	s := story{ID: -1, Name: layout.Clean(f.Name, 80), Title: findingHeadline(f, r.Phrases)}
	r.Findings = []harness.Finding{f}
	if s.Lede = judgement(r); s.Lede != "" {
		for _, before := range []string{prose.UpperFirst(layout.Sentence(f.Summary)), leaderText(f)} {
			if before != "" && before != s.Title {
				s.Lede = before + ". " + s.Lede
			}
		}
	}
	if len(f.Ops) == 0 {
		return s
	}
	op, marked := figure.MarkedOp(f)
	if !marked {
		op = f.Ops[len(f.Ops)-1]
	}
	if exampleText(f, r.Phrases) != "" || figure.CycleOf(f) != nil {
		s.Why = strings.TrimSuffix(layout.Sentence(f.Explanation), ".") + "."
	}
	f = figure.WithEarlierFaults(f, r.Faults)
	rows, omitted := figure.TimelineOf(f, r, figure.LeaderRows(f, r.Faults, leaders, figure.MaxExampleLeaders), figure.MaxDrawnOps)
	s.ID, s.At, s.Rows, s.Brief = op.Index, op.CallMS, rows, clipSentences(cmp.Or(s.Why, s.Title), 240)
	isWorst := func(p consistency.Proof) bool { return p.IsWorst && p.Wrong == op.Index }
	s.IsWorst = slices.ContainsFunc(f.Proofs, isWorst)
	s.Keys = strings.Split(keysOf(op), "\t")
	if omitted > 0 {
		s.Why += " " + figure.OmittedText(omitted) + "."
	}
	return s
}

// clipSentences shortens a text like clip, but at the end of a sentence if there is one within the limit.
func clipSentences(text string, limit int) string {
	short := layout.Clip(text, limit)
	if end := strings.LastIndex(short, ". "); short != text && end > 0 {
		return short[:end] + ". …"
	}
	return short
}

// moments are times of a run in milliseconds, in increasing order.
type moments []float64

func momentsOf(stories []story) (list moments) {
	for _, s := range stories {
		list = append(list, s.At)
	}
	slices.Sort(list)
	return list
}

// distance returns how far a time is from the nearest moment.
func (list moments) distance(t float64) float64 {
	i, _ := slices.BinarySearch(list, t)
	nearest := math.Inf(1)
	for _, m := range list[max(i-1, 0):min(i+1, len(list))] {
		nearest = min(nearest, math.Abs(m-t))
	}
	return nearest
}
