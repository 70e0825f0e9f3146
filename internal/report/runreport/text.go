package runreport

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// printer writes the reports of one run for the terminal.
type printer struct {
	*layout.Printer
	textLayout
	drawn     int  // see figure.Draw
	isTrusted bool // see layout.TextOptions
}

func newPrinter(options layout.TextOptions) *printer {
	return &printer{
		Printer: layout.NewPrinter(options), textLayout: textLayout{leaders: figure.MaxExampleLeaders},
		drawn: figure.MaxDrawnOps, isTrusted: options.IsTrusted,
	}
}

// Text writes the result for the terminal: the verdict, the evidence, what was tested, and the next step. It fits on a screen of 24
// lines, unless options.Full asks for all facts. No line is wider than options.Width, except for a single long word of a
// command or path, which must stay whole to be pasted.
func Text(w io.Writer, in figure.Input, options layout.TextOptions) error {
	in = withoutSoleLeaders(in)
	in.Folder = cmp.Or(options.RunName, in.Folder)
	if !options.Full {
		_, err := w.Write(firstScreen(in, options))
		return err
	}

	p := newPrinter(options)
	p.changed = ChangesOf(in)
	p.result(in, options.Runs)
	p.steps(in.Results)
	p.counterexample(in)
	p.full(in)
	_, err := w.Write(p.Out.Bytes())
	return err
}

// Command returns a stored command as this user would type it.
func (p *printer) Command(stored string) string {
	if c, isOurs := cmdline.Parse(stored); isOurs && p.isTrusted {
		stored = c.Without(cmdline.AllowFlag).String()
	}
	return p.Printer.Command(stored)
}

// fullText is everything that [Text] can say, for CI services.
func fullText(in figure.Input) string {
	var b strings.Builder
	_ = Text(&b, in, layout.TextOptions{Width: 110, Full: true}) // a builder returns no error
	return b.String()
}

// The most rows of the tables in the terminal. The page shows more.
const (
	maxTextRows   = 12
	maxTextKinds  = 4
	maxTextFaults = 4
)

// verdict writes the verdict and what came out.
func (p *printer) verdict(r harness.Results, summary string) {
	o := layout.OutcomeOf(r)
	head := o.Glyph + " " + o.Word
	indent := layout.Width(head) + 2
	if p.headline > 0 && r.Verdict != harness.Unknown { // whose reason may end with advice
		summary = strings.Join(wrapWithin(summary, p.Width-indent, p.headline), " ")
	}
	p.Paragraph(p.Style.Verdict(o)(head)+"  ", indent, p.Style.Bold, summary)
	if outage := longOutageText(r); outage != "" {
		p.Paragraph(p.Style.Fault("△")+" ", 2, p.Style.Plain, outage)
	}
	p.Line("")
}

// result writes the verdict of the run. For one of many runs, it first writes what they showed together: see layout.TextOptions.
func (p *printer) result(in figure.Input, runs string) {
	r := in.Results
	if runs == "" {
		summary := summaryLine(in)
		if r.Verdict == harness.Unknown { // the reason may end with advice
			summary = p.Reword(summary, r.AdviceParts...)
		}
		p.verdict(r, summary)
		return
	}

	together, which, _ := strings.Cut(runs, "\n")
	p.verdict(r, layout.Clean(together, layout.MaxSentenceLength))
	p.Paragraph("  ", 2, p.Style.Plain, layout.Clean(which, layout.MaxSentenceLength))
	p.Paragraph("  ", 2, p.Style.Bold, prose.UpperFirst(Brief(r))+".")
}

// trouble writes why the run itself failed: the last lines of the error.
func (p *printer) trouble(r harness.Results) {
	if r.Verdict == harness.Invalid && r.Ops.Total == 0 {
		return // a crash ended the run before the load, and its finding quotes the log
	}
	if r.Verdict == harness.Invalid && r.ErrorKind == record.ErrorDiskFull { // the headline is about the violation
		p.Labelled("error", DiskFull+", and the run's other files may be missing")
		p.Line("")
		return
	}
	const most = 6
	list := errorDetails(errorOf(r), p.Program, p.Naming)
	isAdvice := false
	for _, f := range list[max(0, len(list)-most):] {
		isAdvice = f.Label == "do" || f.Label == "" && isAdvice
		if isAdvice {
			f.Text = p.Reword(f.Text)
		}
		p.Labelled(f.Label, f.Text)
	}
	if len(list) > 0 {
		p.Line("")
	}
}

// summaryLine says what was run, and what came out.
func summaryLine(in figure.Input) string {
	return cmp.Or(layout.TargetName(in.Results.Target), layout.Clean(in.Results.Run, 120), "the history") + ": " + Brief(in.Results)
}

// Brief says in a few words what came out of a run.
func Brief(r harness.Results) string {
	switch {
	case r.Verdict == harness.Valid:
		text := "no anomalies in " + prose.Counted(r.Ops.Total, "operation")
		if figure.IsApplication(r) { // its data may be unchecked, or stale as promised
			text = "no violations in " + prose.Counted(r.Ops.Total, "request")
		}
		if r.Workload == testcommand.Workload {
			text = "no failures in " + prose.Counted(r.Ops.Total, operationNoun(r))
		}
		if len(r.Steps) > 0 {
			text = "every step happened, with " + text
		}
		if n := len(figure.InjectedFaults(r.Faults)); n > 0 {
			text += " under " + prose.Counted(n, "fault")
		}
		text += upgradeClause(r)
		text += survivalClause(r)
		if len(r.NeverInjected) > 0 {
			text += "; " + neverInjected(r.NeverInjected, r.Faults)
		}
		if len(r.Missed) > 0 {
			text += "; the run did not meet " + layout.Clean(prose.Listed(r.Missed, 3), 200)
		}
		if len(r.LeftOut) > 0 {
			text += "; " + layout.Clean(r.LeftOut.String(), 200)
		}
		for _, group := range r.Accounting.Reasons {
			text += "; " + layout.Clean(group.String(), 200)
		}
		return text
	case (r.Verdict == harness.Invalid || r.Verdict == harness.Allowed) && len(r.Findings) > 0:
		return cmp.Or(layout.Sentence(r.Findings[0].Summary), layout.Clean(r.Findings[0].Name, 60))
	case r.Error != "":
		first, _, _ := strings.Cut(r.Error, "\n")
		return layout.Sentence(first)
	}
	return cmp.Or(layout.Sentence(r.Reason), "no reason was recorded")
}

// counterexample writes what the first finding is about, with a drawing.
func (p *printer) counterexample(in figure.Input) {
	r := in.Results
	if len(r.Findings) == 0 {
		return
	}
	f := r.Findings[0]
	if text := findingHeadline(f, r.Phrases); text != prose.UpperFirst(layout.Sentence(f.Summary)) {
		if leader := leaderText(f); leader != "" {
			text += ". " + leader
		}
		p.Paragraph("  ", 2, p.Style.Plain, text+".")
		p.Line("")
	}
	p.changes(p.changed)
	if text := figure.LastError(in, f); text != "" {
		for _, line := range wrapWithin(text, p.Width-4, maxQuoteLines) {
			p.Line("  " + line)
		}
		p.Line("")
	}
	if len(f.Ops) == 0 || !p.noTimeline && !stepsShowProof(r) {
		p.drawing(f, r, figure.LeadershipsOf(in.Events, in.Info.Roles))
	}
	if text := exampleText(f, r.Phrases); text != "" && !p.noExplanation {
		p.Paragraph("  ", 2, p.Style.Plain, text+".")
	}
	isObvious := p.noTimeline && f.Guarantee == harness.Recovers
	if text := judgement(r); text != "" && !isObvious {
		p.Paragraph("  ", 2, p.Style.Plain, p.Reword(text, promisesAdvice)+".")
	}
	if len(r.Findings) > 1 && !p.noOtherFindings {
		p.Paragraph("  ", 2, p.Style.Plain, "Also found: "+alsoText(r.Findings[1:])+".")
	}
	if text := upgradeText(r); text != "" && !showsWholeUpgrade(f, r) {
		p.Paragraph("  ", 2, p.Style.Plain, "Upgrade "+text+".")
	}
	if p.noTuningDocs {
		in.Info.TuningDocs = nil
	}
	if text := tuningText(in.Info); text != "" {
		p.Paragraph("  ", 2, p.Style.Plain, text+".")
	}
	p.Gap()
	p.sites(r)
}

// nameAndCount says what went wrong, and how often: stale read (18 times).
func nameAndCount(f harness.Finding) string {
	if f.Count > 1 {
		return layout.Clean(f.Name, 60) + " (" + prose.Number(f.Count) + " times)"
	}
	return layout.Clean(f.Name, 60)
}

// Short is [Brief] in even fewer words, for a list of runs.
func Short(r harness.Results) string {
	switch {
	case r.Verdict == harness.Valid && r.LongOutage != nil:
		return prose.Counted(r.Ops.Total, "operation") + ", with a long outage"
	case r.Verdict == harness.Valid:
		return prose.Counted(r.Ops.Total, operationNoun(r))
	case (r.Verdict == harness.Invalid || r.Verdict == harness.Allowed) && len(r.Findings) > 0:
		return nameAndCount(r.Findings[0])
	}
	return Brief(r)
}

// alsoText lists what else went wrong, in short.
func alsoText(findings []harness.Finding) string {
	var parts []string
	for _, f := range findings {
		parts = append(parts, nameAndCount(f))
	}
	return prose.Listed(parts, 3)
}

func (p *printer) drawing(f harness.Finding, r harness.Results, leaders []figure.Leadership) {
	var omitted []record.FaultResult
	allFaults := r.Faults
	if len(f.Ops) > 0 && figure.CycleOf(f) == nil { // only a timeline shows faults
		f = figure.WithEarlierFaults(f, allFaults)
		r.Faults, omitted = figure.NearestFaults(f, allFaults, p.faults)
	}
	if len(omitted) > 0 {
		f.Events = figure.EssentialEvents(f.Events)
	}
	if len(omitted) == 1 && p.faults > 1 { // the fault rarely takes more room than the line that would replace it
		r.Faults, omitted = figure.NearestFaults(f, allFaults, 0)
	}

	rows := figure.LeaderRows(f, r.Faults, leaders, p.leaders)
	text := figure.Draw(f, r, rows, p.Width-6, p.drawn, p.Style)
	if text == "" {
		return
	}
	for line := range strings.Lines(text) {
		p.Line("    " + strings.TrimSuffix(line, "\n"))
	}
	if len(omitted) > 0 {
		p.Paragraph("    ", 6, p.Style.Dim, "… "+figure.MoreFaultsText(omitted)+" in the HTML report")
	}
	p.Line("")
}

// full writes everything that is known, and the exit code.
func (p *printer) full(in figure.Input) {
	for _, f := range textRows(in) {
		p.Labelled(f.Label, f.Text)
	}
	p.invariants(in.Results)
	if in.Info.Tests == nil {
		p.outages(in)
	}
	p.Line("")
	p.warnings(in.Results)
	if names := neverInjectedText(in.History.Strikes); names != "" {
		p.remark(step{Text: "planned, but never injected: " + names})
	}
	for _, s := range slices.Concat(nextSteps(in), p.notes(in.Results, in.Results.Notes)) {
		p.remark(s)
	}
	p.page()
	for _, c := range commands(in) {
		p.Pasteable(c.Label, p.Command(c.Text))
	}
	p.Exit(layout.OutcomeOf(in.Results))
}

// warnings writes the known bugs that the findings match, and the operations that were left out.
func (p *printer) warnings(r harness.Results) {
	for _, note := range knownBugsOf(r) {
		p.KnownBug("  ", note)
	}
	p.omissions(r)
}

// notes returns some notes of the results as remarks.
func (p *printer) notes(r harness.Results, notes []string) (remarks []step) {
	for _, note := range notes {
		if !inReason(r, note) {
			remarks = append(remarks, step{Text: p.Reword(noteSentence(r, note), r.AdviceParts...), isSentence: true})
		}
	}
	return remarks
}

// remark writes a step as a sentence, and its command below it.
func (p *printer) remark(s step) {
	text := s.Text
	if !s.isSentence {
		text = prose.UpperFirst(p.Reword(text, s.advice)) + "."
	}
	p.Paragraph("  ", 2, p.Style.Plain, text)
	if s.Command != "" {
		p.Pasteable("", p.Command(s.Command))
	}
}

func (p *printer) page() {
	if p.Page != "" {
		p.Pasteable("report", layout.Clean(layout.Quoted(p.Page), 300))
	}
}
