package runreport

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// JUnit writes the verdict as one test case in the JUnit XML that CI servers read. A violation or a missed requirement is a failure.
// An unknown verdict, a failed environment and an interrupted run are errors. What went wrong but was allowed is skipped.
func JUnit(w io.Writer, in figure.Input) error {
	r, o := in.Results, layout.OutcomeOf(in.Results)
	name := strings.Join(nonEmpty(r.Target, r.Workload, in.Info.Nemesis), "/")
	suite := layout.JUnitSuite{
		Name: cmp.Or(name, r.Run), Time: fmt.Sprintf("%.3f", r.DurationMS/1000),
	}
	test := layout.JUnitCase{
		Name: caseName(in), Class: strings.Join(nonEmpty("capsize", r.Target, r.Workload), "."),
		Time: suite.Time,
	}
	if !in.Info.Started.IsZero() {
		suite.Timestamp = in.Info.Started.UTC().Format("2006-01-02T15:04:05")
	}
	suite.Properties = junitProperties(in)
	problem := &layout.JUnitProblem{Message: headline(in), Type: o.Class, Text: "\n" + fullText(in)}
	switch {
	case in.IsAccepted:
		test.Skipped = problem
	case r.Verdict == harness.Invalid:
		problem.Type = violationType(r)
		test.Failure = problem
	case r.Error != "":
		problem.Type = "environment"
		test.Error = problem
	case r.Interrupted:
		problem.Type = "interrupted"
		test.Error = problem
	case o.Exit == exitcode.TooSlow:
		problem.Message = o.Meaning
		test.Failure = problem
	case r.Verdict == harness.Allowed:
		test.Skipped = problem
	case r.Verdict != harness.Valid:
		test.Error = problem
	}
	if o.Exit == exitcode.Valid {
		test.Out = &layout.JUnitText{Text: "\n" + fullText(in)}
	}
	suite.Add(test)

	if search := in.Search; search != nil {
		suite.Properties = append(suite.Properties, layout.JUnitProperty{Name: "runs", Value: search.Counts.String()})
		for i, reason := range search.Reasons {
			suite.AddReason(i, reason)
		}
	}
	return suite.Write(w)
}

// caseName tells the runs of a target apart. CI servers show only the first of several test cases with the same name.
func caseName(in figure.Input) string {
	if in.Info.Schema == "" {
		return cmp.Or(layout.Clean(in.Results.Run, 200), "history")
	}
	return strings.Join(append(nonEmpty(in.Info.Nemesis), fmt.Sprintf("seed=%d", in.Results.Seed)), " ")
}

// violationType returns the name of the check that failed.
func violationType(r harness.Results) string {
	for _, c := range r.Checks {
		if c.Verdict == harness.Invalid && c.Name != "" {
			if c.Name == "linearizable" {
				return "linearizability"
			}
			return layout.Clean(c.Name, 60)
		}
	}
	return "violation"
}

func junitProperties(in figure.Input) []layout.JUnitProperty {
	var list []layout.JUnitProperty
	add := func(name, value string) {
		if value != "" {
			list = append(list, layout.JUnitProperty{Name: name, Value: layout.Clean(value, layout.MaxCommandLength)})
		}
	}
	add("verdict", in.Results.Verdict.String())
	add("seed", fmt.Sprint(in.Results.Seed))
	add("run", in.Results.Run)
	add("held to", heldTo(in.Results))
	add("repro", layout.RecordedCommand(in.Results.Repro))
	if in.Folder != "" {
		add("report", in.Folder+"/report.html")
	}
	return list
}

func nonEmpty(words ...string) []string {
	var list []string
	for _, word := range words {
		if word != "" {
			list = append(list, layout.Clean(word, 120))
		}
	}
	return list
}

// Markdown writes a summary for CI services: the headline, and what a terminal shows of the run.
func Markdown(w io.Writer, in figure.Input) error {
	o := layout.OutcomeOf(in.Results)
	m := layout.Markdown{Limit: layout.MarkdownLimit}
	m.Block("# " + o.Glyph + " " + o.Word + ": " + layout.EscapeMarkdown(headline(in)))
	writeGrid(&m, spreadOf(in.Results))
	m.Fence(fullText(in))
	writeTerms(&m, termsOf(in.Results))
	for _, o := range in.Offers {
		m.Block(o.Introduction)
		m.Fence(o.Lines)
	}
	_, err := w.Write(m.Out.Bytes())
	return err
}
