package run

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// printer writes the reports of one run for the terminal.
type printer struct {
	*layout.Printer
	textLayout
	drawn       int // see figure.Draw
	leaderLines int // written so far; they do not displace the table of unavailability
}

// textLayout says what a report leaves out to fit on a screen.
type textLayout struct {
	faults        int // the most faults in a timeline; 0 means all
	leaders       int // see figure.LeaderRows
	noTimeline    bool
	changed       []Change
	rowPerService bool // the grid has only the worst of each service's faults
}

func newPrinter(options layout.TextOptions) *printer {
	return &printer{Printer: layout.NewPrinter(options), textLayout: textLayout{leaders: figure.MaxExampleLeaders}, drawn: figure.MaxDrawnOps}
}

// Text writes the result for the terminal: the verdict, what happened, and what to type next. It fits on a screen of 24
// lines, unless options.Full asks for all facts. No line is wider than options.Width, except for a single long word of a
// command or path, which must stay whole to be pasted.
func Text(w io.Writer, in figure.Input, options layout.TextOptions) error {
	screen := layout.ScreenLines
	if options.Runs != "" {
		screen-- // the caller lists the seeds below
	}
	simulate := newPrinter(options)
	if canSimulate(in) && !options.Full && options.Runs == "" {
		simulate.Pasteable("simulate", simulate.Command(simulateCommand(in).String()))
		screen -= bytes.Count(simulate.Out.Bytes(), []byte("\n"))
	}
	text := fittedText(withoutSoleLeaders(in), options, screen)
	if !options.Full {
		text = withWhyCommand(text, in, options, screen)
	}
	_, err := w.Write(append(text, simulate.Out.Bytes()...))
	return err
}

// fittedText returns the report with as much detail as fits on the screen.
func fittedText(in figure.Input, options layout.TextOptions, screen int) []byte {
	changes := ChangesOf(in)
	if !options.Full {
		changes = changes[:min(len(changes), maxTextChanges)]
	}
	if figure.IsApplication(in.Results) && !options.Full {
		return applicationText(in, changes, options, screen)
	}
	whole := textLayout{faults: maxTextFaults, leaders: figure.MaxExampleLeaders, changed: changes}
	text := renderText(in, options, whole)
	tooLong := func() bool { return !options.Full && bytes.Count(text, []byte("\n")) >= screen }

	// The descriptions of parameters go first, then all leaders but one, then faults, and only then the last leader.
	if tooLong() {
		in.Info.TuningDocs = nil
		text = renderText(in, options, whole)
	}
	for leaders := 1; leaders >= 0; leaders-- {
		for faults := maxTextFaults; faults > 0 && tooLong(); faults-- {
			text = renderText(in, options, textLayout{faults: faults, leaders: leaders, changed: changes[:min(len(changes), 1)]})
		}
	}
	return text
}

// withWhyCommand appends the command that explains a simulated violation, if the screen has room for it.
func withWhyCommand(text []byte, in figure.Input, options layout.TextOptions, screen int) []byte {
	if in.Results.Verdict != harness.Invalid || !canInvestigate(in) {
		return text
	}
	p := newPrinter(options)
	p.Pasteable("why", p.Command(whyCommand(in).String()))
	if longer := slices.Concat(text, p.Out.Bytes()); bytes.Count(longer, []byte("\n")) < screen {
		return longer
	}
	return text
}

// renderText returns the output of [Text]. The limits apply unless options.Full is set.
func renderText(in figure.Input, options layout.TextOptions, limits textLayout) []byte {
	p := newPrinter(options)
	below := 1 // commands at the end
	if options.Runs == "" {
		summary := summaryLine(in)
		if in.Results.Verdict == harness.Unknown { // the reason may end with advice
			summary = p.Reword(summary, in.Results.AdviceParts...)
		}
		p.verdict(in.Results, summary)
	} else {
		p.runs(in, options.Runs)
		below = 0
	}
	if options.Full {
		p.changed = limits.changed
		p.counterexample(in)
		p.full(in)
	} else {
		p.drawn = figure.MaxTextOps
		p.textLayout = limits
		p.trouble(in.Results)
		p.counterexample(in)
		above := p.Out.Len()
		p.silence(in.Results)
		p.ending(in, below)
		if len(in.Results.Findings) > 0 && !figure.IsApplication(in.Results) && bytes.Count(p.Out.Bytes(), []byte("\n")) > maxTextLines+p.leaderLines {
			p.Out.Truncate(above) // the page has the table
			p.ending(in, below)
		}
	}
	return p.Out.Bytes()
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
	maxTextLines  = 20
	maxTextFaults = 4
)

// verdict writes the verdict and what came out.
func (p *printer) verdict(r harness.Results, summary string) {
	o := layout.OutcomeOf(r)
	head := o.Glyph + " " + o.Word
	p.Paragraph(p.Style.Verdict(o)(head)+"  ", layout.Width(head)+2, p.Style.Bold, summary)
	if outage := longOutageText(r); outage != "" {
		p.Paragraph(p.Style.Fault("△")+" ", 2, p.Style.Plain, outage)
	}
	p.Line("")
}

// runs writes what many runs showed together, and how to repeat the one that follows.
func (p *printer) runs(in figure.Input, text string) {
	together, which, _ := strings.Cut(text, "\n")
	p.verdict(in.Results, layout.Clean(together, layout.MaxSentenceLength))
	p.Paragraph("  ", 2, p.Style.Plain, layout.Clean(which, layout.MaxSentenceLength))
	if again := in.Results.Repro; again != "" {
		p.Pasteable("", p.Command(again))
	}
	p.Line("")
	p.Paragraph("  ", 2, p.Style.Bold, layout.UpperFirst(Brief(in.Results))+".")
}

// trouble writes why the run itself failed: the last lines of the error.
func (p *printer) trouble(r harness.Results) {
	if r.Verdict == harness.Invalid && r.Ops.Total == 0 {
		return // a crash ended the run before the load, and its finding quotes the log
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
		text := "no anomalies in " + harness.Counted(r.Ops.Total, "operation")
		if figure.IsApplication(r) { // its data may be unchecked, or stale as promised
			text = "no violations in " + harness.Counted(r.Ops.Total, "request")
		}
		if n := len(figure.InjectedFaults(r.Faults)); n > 0 {
			text += " under " + harness.Counted(n, "fault")
		}
		text += upgradeClause(r)
		text += survivalClause(r)
		if len(r.NeverInjected) > 0 {
			text += "; " + neverInjected(r.NeverInjected, r.Faults)
		}
		if len(r.Missed) > 0 {
			text += "; the run did not meet " + layout.Clean(harness.Listed(r.Missed, 3), 200)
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
	f, start := r.Findings[0], p.Out.Len()
	if text := findingHeadline(f, r.Phrases); text != layout.UpperFirst(layout.Sentence(f.Summary)) {
		if leader := leaderText(f); leader != "" {
			text += ". " + leader
		}
		p.Paragraph("  ", 2, p.Style.Plain, text+".")
		p.Line("")
	}
	p.changes(p.changed)
	if !p.noTimeline || len(f.Ops) == 0 {
		p.drawing(f, r, figure.LeadershipsOf(in.Events, in.Info.Roles))
	}
	if text := exampleText(f, r.Phrases); text != "" {
		p.Paragraph("  ", 2, p.Style.Plain, text+".")
		if !figure.IsApplication(r) { // the grid needs the room
			p.Line("")
		}
	}
	isObvious := p.noTimeline && f.Guarantee == harness.Recovers
	if text := judgement(r); text != "" && !isObvious {
		p.Paragraph("  ", 2, p.Style.Plain, p.Reword(text, promisesAdvice)+".")
	}
	if len(r.Findings) > 1 {
		p.Paragraph("  ", 2, p.Style.Plain, "Also found: "+alsoText(r.Findings[1:])+".")
	}
	if text := upgradeText(r); text != "" && !showsWholeUpgrade(f, r) {
		p.Paragraph("  ", 2, p.Style.Plain, "Upgrade "+text+".")
	}
	if text := tuningText(in.Info); text != "" {
		p.Paragraph("  ", 2, p.Style.Plain, text+".")
	}
	if p.Out.Len() > start && !bytes.HasSuffix(p.Out.Bytes(), []byte("\n\n")) {
		p.Line("")
	}
	p.sites(r)
}

// nameAndCount says what went wrong, and how often: stale read (18 times).
func nameAndCount(f harness.Finding) string {
	if f.Count > 1 {
		return layout.Clean(f.Name, 60) + " (" + harness.Number(f.Count) + " times)"
	}
	return layout.Clean(f.Name, 60)
}

// Short is [Brief] in even fewer words, for a list of runs.
func Short(r harness.Results) string {
	switch {
	case r.Verdict == harness.Valid && r.LongOutage != nil:
		return harness.Counted(r.Ops.Total, "operation") + ", with a long outage"
	case r.Verdict == harness.Valid:
		return harness.Counted(r.Ops.Total, "operation")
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
	return harness.Listed(parts, 3)
}

func (p *printer) drawing(f harness.Finding, r harness.Results, leaders []figure.Leadership) {
	var omitted []harness.FaultResult
	allFaults := r.Faults
	if len(f.Ops) > 0 && figure.CycleOf(f) == nil { // only a timeline shows faults
		f = figure.WithEarlierFaults(f, allFaults)
		r.Faults, omitted = figure.NearestFaults(f, allFaults, p.faults)
	}
	if len(omitted) > 0 {
		f.Events = figure.EssentialEvents(f.Events)
	}
	if len(omitted) == 1 { // the fault takes no more room than the line that would replace it
		r.Faults, omitted = figure.NearestFaults(f, allFaults, 0)
	}

	rows := figure.LeaderRows(f, r.Faults, leaders, p.leaders)
	if figure.CycleOf(f) == nil {
		p.leaderLines = len(rows)
	}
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
	p.outages(in)
	p.Line("")
	p.ending(in, allCommands)
	p.Exit(layout.OutcomeOf(in.Results))
}

// unavailableRow is a row of the tables of unavailability.
func unavailableRow(name, hit, others string) string {
	return "  " + layout.Pad(name, 28) + layout.PadLeft(hit, 16) + layout.PadLeft(others, 14)
}

var unavailableHead = unavailableRow("unavailable (reads / writes)", "affected nodes", "other nodes")

// slowRow follows a row of a table of unavailability if the nodes were also slow.
func (p *printer) slowRow(hit, others unserved) {
	if hit.wasSlow() || others.wasSlow() {
		p.Line(unavailableRow("    available, but slow", hit.slow.pair(), others.slow.pair()))
	}
}

// silence writes for how much of each kind of fault the nodes served no reads, and no writes. An application has its grid instead.
func (p *printer) silence(r harness.Results) {
	if g := spreadOf(r); g != nil {
		p.grid(g)
		return
	}
	kinds, names := map[string][]harness.FaultResult{}, []string{}
	for _, f := range figure.InjectedFaults(r.Faults) {
		name := layout.Clean(faultname.Kind(f.Fault), 30)
		if kinds[name] == nil {
			names = append(names, name)
		}
		kinds[name] = append(kinds[name], f)
	}
	rows := 0
	for _, name := range names {
		hit, others := unservedDuring(HitSide, kinds[name]...), unservedDuring(OtherSide, kinds[name]...)
		if !hit.wasTried() && !others.wasTried() {
			continue
		}
		rows++
		if rows == 1 {
			p.Line(p.Style.Dim(unavailableHead))
		}
		if rows > maxTextKinds {
			p.Line("    " + p.Style.Dim("…"))
			break
		}
		p.Line(unavailableRow("  "+harness.Counted(len(kinds[name]), name+" fault"), hit.down.pair(), others.down.pair()))
		p.slowRow(hit, others)
	}
	if r.Ops.Aborted > 0 {
		p.Paragraph("  ", 2, p.Style.Plain, r.Ops.AbortedText()+".")
	}
	if rows+r.Ops.Aborted > 0 {
		p.Line("")
	}
}

// outages writes the availability during each fault.
func (p *printer) outages(in figure.Input) {
	if g := spreadOf(in.Results); g != nil {
		p.fullGrid(g)
		return
	}
	const recoveryWidth = 14
	struck := figure.InjectedFaults(in.Results.Faults)
	for i, f := range struck {
		if i == 0 {
			p.Line("")
			p.Line(unavailableHead + layout.PadLeft("recovery", recoveryWidth))
		}
		if i == maxTextRows {
			p.Line("  " + p.Style.Dim(fmt.Sprintf("… %s in the HTML report", harness.Counted(len(struck)-i, "more fault"))))
			return
		}
		name := fmt.Sprintf("#%d %s", f.ID, layout.Clean(faultname.WithoutSites(f.Fault), 28))
		hit, others := unservedDuring(HitSide, f), unservedDuring(OtherSide, f)
		row := unavailableRow(name, hit.down.pair(), others.down.pair())
		p.Line(row + layout.PadLeft(recoveryText(f.Recovery), recoveryWidth))
		p.slowRow(hit, others)
	}
}

// allCommands is how many commands there can be at the end.
const allCommands = 4

// ending writes the next steps, the notes, the path of the report, and some commands.
func (p *printer) ending(in figure.Input, most int) {
	r := in.Results
	for _, note := range knownBugsOf(r) {
		p.KnownBug("  ", note)
	}
	p.omissions(r)
	for _, step := range nextSteps(in) {
		p.Paragraph("  ", 2, p.Style.Plain, layout.UpperFirst(p.Reword(step.Text, step.advice))+".")
		if step.Command != "" {
			p.Pasteable("", p.Command(step.Command))
		}
	}
	for _, note := range r.Notes {
		if !inReason(r, note) {
			p.Paragraph("  ", 2, p.Style.Plain, p.Reword(noteSentence(r, note), r.AdviceParts...))
		}
	}
	if most < allCommands {
		p.invariantSummary(r)
	}
	if ran := ranText(in.Info); ran != "" && most < allCommands { // the full text has it above
		p.Labelled("tested", ran)
	}
	if p.Page != "" {
		p.Pasteable("report", layout.Clean(layout.Quoted(p.Page), 300))
	}
	list := commands(in)
	for i, c := range list {
		if i < most || c.Label == labelControl && most > 0 {
			p.Pasteable(c.Label, p.Command(c.Text))
		}
	}
}
