package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// whyScreen prints an explanation part by part.
type whyScreen struct {
	w      io.Writer
	isFull bool // it includes the evidence

	hasBegun bool
	answered []why.Topic
}

// whyLabelWidth is the width of the first column of an explanation.
const whyLabelWidth = 13

func whyLead(label string) string { return fmt.Sprintf("  %-*s ", whyLabelWidth-3, label) }

func (s *whyScreen) row(label, text string) {
	fmt.Fprintln(s.w, console.Hanging(whyLead(label), text, console.Width(s.w)))
}

// beginning prints the violation in a sentence, and what had changed in the services, which needs no replay.
func (s *whyScreen) beginning(f harness.Finding, at time.Duration, res harness.Results) {
	if s.hasBegun {
		return
	}
	s.hasBegun = true
	headline := f.Name + " at " + prose.At(at)
	if example := runreport.Example(res, f); !strings.EqualFold(example, f.Name) {
		headline += ": " + example
	}
	fmt.Fprintln(s.w, console.Hanging("✗ ", console.OneLine(headline), console.Width(s.w)))
	fmt.Fprintln(s.w)

	res.Findings = []harness.Finding{f}
	in, _ := runreport.Gather(res) // without the run's files, there are no changes
	for _, change := range runreport.ChangesOf(in) {
		s.row(change.Service, change.Clause)
		if change.Quote != "" {
			s.row("", change.Quote)
		}
	}
}

func (s *whyScreen) answer(a investigate.Answer, res harness.Results) {
	s.beginning(a.Explanation.Violation.Finding, a.Explanation.Violation.At, res)
	s.conclusions(&a.Explanation, a.About)
}

// conclusions prints those about a topic, unless it has done so before.
func (s *whyScreen) conclusions(e *why.Explanation, about why.Topic) {
	if slices.Contains(s.answered, about) {
		return
	}
	s.answered = append(s.answered, about)

	label := string(about)
	for _, c := range e.Conclusions(about) {
		lead := whyLead(label)
		label = ""
		if c.Time != "" {
			lead += c.Time + "  "
		}

		fmt.Fprintln(s.w, console.Hanging(lead, console.OneLine(c.Text), console.Width(s.w)))
		if c.Evidence != "" && s.isFull {
			fmt.Fprintln(s.w, console.Hanging(strings.Repeat(" ", whyLabelWidth+2), c.Evidence, console.Width(s.w)))
		}
	}
}

// ending prints what an unfinished search has found so far, and what to do next.
func (s *whyScreen) ending(e *why.Explanation, run repro.SimulatedRun) {
	for _, about := range why.Topics {
		s.conclusions(e, about)
	}
	switch {
	case e.Futures == 0:
		s.row("evidence", prose.Counted(e.Diagram.Recorded, "message")+" in a replay with an identical history; no futures were run")
	case e.Incomplete:
		s.row("evidence", "incomplete: interrupted, or stopped by --budget, after "+prose.Counted(e.Replays, "replay"))
	case s.isFull:
		s.row("evidence", prose.Counted(e.Replays, "replay")+". "+why.Legend)
	}

	page := shell.Path(run.Folder.Path(store.ReportFile))
	if e.IsAboutLastingState() {
		fmt.Fprintln(s.w, whyLead("logs")+page)
		fmt.Fprintln(s.w, whyLead("test fix")+run.Command("repro").Typed())
		return
	}
	fmt.Fprintln(s.w, whyLead("diagram")+page)
	fmt.Fprintln(s.w, whyLead("debug")+e.AtDecision(run.Command("debug")).Typed())
	if e.Moment != nil {
		fmt.Fprintln(s.w, whyLead("test fix")+run.Command("repro").Enable("futures").Typed())
	}
}
