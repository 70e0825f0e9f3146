package report

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/faultname"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// TextOptions holds the options of [Text] and [Explain].
type TextOptions struct {
	Width   int    // columns; 0 means 80, and the minimum is 60
	Color   bool   // whether to use ANSI escape sequences
	Full    bool   // everything that is known, instead of one screen
	Program string // how the user runs capsize; "" means as now: see [Program]
	Page    string // where the report for browsers is, if there is one
	// Runs is for one of many runs: what they showed together, and in a second line how this one was chosen. [Text] begins
	// with it and the command that repeats this run.
	Runs string
	// Wording, if it is not nil, rewrites the advice, which otherwise names flags.
	Wording Wording
	// Naming is how capsize's command line names the settings in advice. Its type is not part of the API.
	Naming remedy.Naming
}

// Wording adapts advice to the user, who may for example have to change a plan instead of a flag.
type Wording interface{ Reword(advice string) string }

// printer writes the reports of one run for the terminal.
type printer struct {
	*basePrinter
	textLayout
	drawn       int // see draw
	leaderLines int // written so far; they do not displace the table of unavailability
}

// textLayout says what a report leaves out to fit on a screen.
type textLayout struct {
	faults        int // the most faults in a timeline; 0 means all
	leaders       int // see leaderRows
	noTimeline    bool
	rowPerService bool // the grid has only the worst of each service's faults
}

func newPrinter(options TextOptions) *printer {
	return &printer{basePrinter: newBasePrinter(options), textLayout: textLayout{leaders: maxExampleLeaders}, drawn: maxDrawnOps}
}

// Text writes the result for the terminal: the verdict, what happened, and what to type next. It fits on a screen of 24
// lines, unless options.Full asks for all facts. No line is wider than options.Width, except for a single long word of a
// command or path, which must stay whole to be pasted.
func Text(w io.Writer, in Input, options TextOptions) error {
	screen := screenLines
	if options.Runs != "" {
		screen-- // the caller lists the seeds below
	}
	simulate := newPrinter(options)
	if canSimulate(in) && !options.Full && options.Runs == "" {
		simulate.pasted("simulate", simulate.command(simulateCommand(in).String()))
		screen -= bytes.Count(simulate.out.Bytes(), []byte("\n"))
	}
	text := fittedText(withoutSoleLeaders(in), options, screen)
	if !options.Full {
		text = withWhyCommand(text, in, options, screen)
	}
	_, err := w.Write(append(text, simulate.out.Bytes()...))
	return err
}

// fittedText returns the report with as much detail as fits on the screen.
func fittedText(in Input, options TextOptions, screen int) []byte {
	if isApplication(in.Results) && !options.Full {
		return applicationText(in, options, screen)
	}
	whole := textLayout{faults: maxTextFaults, leaders: maxExampleLeaders}
	text := renderText(in, options, whole)
	tooLong := func() bool { return !options.Full && bytes.Count(text, []byte("\n")) >= screen }

	// The descriptions of parameters go first, then all leaders but one, then faults, and only then the last leader.
	if tooLong() {
		in.Info.TuningDocs = nil
		text = renderText(in, options, whole)
	}
	for leaders := 1; leaders >= 0; leaders-- {
		for faults := maxTextFaults; faults > 0 && tooLong(); faults-- {
			text = renderText(in, options, textLayout{faults: faults, leaders: leaders})
		}
	}
	return text
}

// withWhyCommand appends the command that explains a simulated violation, if the screen has room for it.
func withWhyCommand(text []byte, in Input, options TextOptions, screen int) []byte {
	if in.Results.Verdict != harness.Invalid || !canInvestigate(in) {
		return text
	}
	p := newPrinter(options)
	p.pasted("why", p.command(whyCommand(in).String()))
	if longer := slices.Concat(text, p.out.Bytes()); bytes.Count(longer, []byte("\n")) < screen {
		return longer
	}
	return text
}

// renderText returns the output of [Text]. The limits apply unless options.Full is set.
func renderText(in Input, options TextOptions, limits textLayout) []byte {
	p := newPrinter(options)
	below := 1 // commands at the end
	if options.Runs == "" {
		summary := summaryLine(in)
		if in.Results.Verdict == harness.Unknown { // the reason may end with advice
			summary = p.reword(summary, in.Results.AdviceParts...)
		}
		p.verdict(in.Results, summary)
	} else {
		p.runs(in, options.Runs)
		below = 0
	}
	if options.Full {
		p.counterexample(in)
		p.full(in)
	} else {
		p.drawn = maxTextOps
		p.textLayout = limits
		p.trouble(in.Results)
		p.counterexample(in)
		above := p.out.Len()
		p.silence(in.Results)
		p.ending(in, below)
		if len(in.Results.Findings) > 0 && !isApplication(in.Results) && bytes.Count(p.out.Bytes(), []byte("\n")) > maxTextLines+p.leaderLines {
			p.out.Truncate(above) // the page has the table
			p.ending(in, below)
		}
	}
	return p.out.Bytes()
}

// fullText is everything that [Text] can say, for CI services.
func fullText(in Input) string {
	var b strings.Builder
	_ = Text(&b, in, TextOptions{Width: 110, Full: true}) // a builder returns no error
	return b.String()
}

// The most rows of the tables in the terminal. The page shows more.
const (
	maxTextRows   = 12
	maxTextKinds  = 4
	maxTextLines  = 20
	maxTextFaults = 4
)

// screenLines is the height of a small terminal. The prompt takes the last line.
const screenLines = 24

// verdict writes the verdict and what came out.
func (p *printer) verdict(r harness.Results, summary string) {
	o := OutcomeOf(r)
	head := o.Glyph + " " + o.Word
	p.paragraph(p.style.verdict(o)(head)+"  ", cells(head)+2, p.style.bold, summary)
	if outage := longOutageText(r); outage != "" {
		p.paragraph(p.style.fault("△")+" ", 2, p.style.plain, outage)
	}
	p.line("")
}

// runs writes what many runs showed together, and how to repeat the one that follows.
func (p *printer) runs(in Input, text string) {
	together, which, _ := strings.Cut(text, "\n")
	p.verdict(in.Results, clean(together, longestSentence))
	p.paragraph("  ", 2, p.style.plain, clean(which, longestSentence))
	if again := in.Results.Repro; again != "" {
		p.pasted("", p.command(again))
	}
	p.line("")
	p.paragraph("  ", 2, p.style.bold, upper(Brief(in.Results))+".")
}

// trouble writes why the run itself failed: the last lines of the error.
func (p *printer) trouble(r harness.Results) {
	if r.Verdict == harness.Invalid && r.Ops.Total == 0 {
		return // a crash ended the run before the load, and its finding quotes the log
	}
	const most = 6
	list := errorDetails(errorOf(r), p.program, p.naming)
	isAdvice := false
	for _, f := range list[max(0, len(list)-most):] {
		isAdvice = f.Label == "do" || f.Label == "" && isAdvice
		if isAdvice {
			f.Text = p.reword(f.Text)
		}
		p.labelled(f.Label, f.Text)
	}
	if len(list) > 0 {
		p.line("")
	}
}

// summaryLine says what was run, and what came out.
func summaryLine(in Input) string {
	return cmp.Or(targetName(in.Results.Target), clean(in.Results.Run, 120), "the history") + ": " + Brief(in.Results)
}

// Brief says in a few words what came out of a run.
func Brief(r harness.Results) string {
	switch {
	case r.Verdict == harness.Valid:
		text := "no anomalies in " + harness.Counted(r.Ops.Total, "operation")
		if isApplication(r) { // its data may be unchecked, or stale as promised
			text = "no violations in " + harness.Counted(r.Ops.Total, "request")
		}
		if n := len(struckFaults(r.Faults)); n > 0 {
			text += " under " + harness.Counted(n, "fault")
		}
		text += upgradeClause(r)
		text += survivalClause(r)
		if len(r.NeverInjected) > 0 {
			text += "; " + neverInjected(r.NeverInjected, r.Faults)
		}
		if len(r.Missed) > 0 {
			text += "; the run did not meet " + clean(harness.Listed(r.Missed, 3), 200)
		}
		if len(r.LeftOut) > 0 {
			text += "; " + clean(r.LeftOut.String(), 200)
		}
		for _, group := range r.Accounting.Reasons {
			text += "; " + clean(group.String(), 200)
		}
		return text
	case (r.Verdict == harness.Invalid || r.Verdict == harness.Allowed) && len(r.Findings) > 0:
		return cmp.Or(sentence(r.Findings[0].Summary), clean(r.Findings[0].Name, 60))
	case r.Error != "":
		first, _, _ := strings.Cut(r.Error, "\n")
		return sentence(first)
	}
	return cmp.Or(sentence(r.Reason), "no reason was recorded")
}

// counterexample writes what the first finding is about, with a drawing.
func (p *printer) counterexample(in Input) {
	r := in.Results
	if len(r.Findings) == 0 {
		return
	}
	f, start := r.Findings[0], p.out.Len()
	if text := findingHeadline(f, r.Phrases); text != upper(sentence(f.Summary)) {
		if leader := leaderText(f); leader != "" {
			text += ". " + leader
		}
		p.paragraph("  ", 2, p.style.plain, text+".")
		p.line("")
	}
	if !p.noTimeline || len(f.Ops) == 0 {
		p.drawing(f, r, leadershipsOf(in.Events, in.Info.Roles))
	}
	if text := exampleText(f, r.Phrases); text != "" {
		p.paragraph("  ", 2, p.style.plain, text+".")
		if !isApplication(r) { // the grid needs the room
			p.line("")
		}
	}
	isObvious := p.noTimeline && f.Guarantee == harness.Recovers
	if text := judgement(r); text != "" && !isObvious {
		p.paragraph("  ", 2, p.style.plain, p.reword(text, promisesAdvice)+".")
	}
	if len(r.Findings) > 1 {
		p.paragraph("  ", 2, p.style.plain, "Also found: "+alsoText(r.Findings[1:])+".")
	}
	if text := upgradeText(r); text != "" && !showsWholeUpgrade(f, r) {
		p.paragraph("  ", 2, p.style.plain, "Upgrade "+text+".")
	}
	if text := tuningText(in.Info); text != "" {
		p.paragraph("  ", 2, p.style.plain, text+".")
	}
	if p.out.Len() > start && !bytes.HasSuffix(p.out.Bytes(), []byte("\n\n")) {
		p.line("")
	}
	p.sites(r)
}

// nameAndCount says what went wrong, and how often: stale read (18 times).
func nameAndCount(f harness.Finding) string {
	if f.Count > 1 {
		return clean(f.Name, 60) + " (" + harness.Number(f.Count) + " times)"
	}
	return clean(f.Name, 60)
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

func (p *printer) drawing(f harness.Finding, r harness.Results, leaders []leadership) {
	var omitted []harness.FaultResult
	allFaults := r.Faults
	if len(f.Ops) > 0 && cycleOf(f) == nil { // only a timeline shows faults
		f = withEarlierFaults(f, allFaults)
		r.Faults, omitted = nearestFaults(f, allFaults, p.faults)
	}
	if len(omitted) > 0 {
		f.Events = essentialEvents(f.Events)
	}
	if len(omitted) == 1 { // the fault takes no more room than the line that would replace it
		r.Faults, omitted = nearestFaults(f, allFaults, 0)
	}

	rows := leaderRows(f, r.Faults, leaders, p.leaders)
	if cycleOf(f) == nil {
		p.leaderLines = len(rows)
	}
	text := draw(f, r, rows, p.width-6, p.drawn, p.style)
	if text == "" {
		return
	}
	for line := range strings.Lines(text) {
		p.line("    " + strings.TrimSuffix(line, "\n"))
	}
	if len(omitted) > 0 {
		p.paragraph("    ", 6, p.style.dim, "… "+moreFaultsText(omitted)+" in the HTML report")
	}
	p.line("")
}

// full writes everything that is known, and the exit code.
func (p *printer) full(in Input) {
	for _, f := range facts(in) {
		p.labelled(f.Label, f.Text)
	}
	p.invariants(in.Results)
	p.outages(in)
	p.line("")
	p.ending(in, allCommands)
	p.exit(OutcomeOf(in.Results))
}

// unavailableRow is a row of the tables of unavailability.
func unavailableRow(name, hit, others string) string {
	return "  " + pad(name, 28) + padLeft(hit, 16) + padLeft(others, 14)
}

var unavailableHead = unavailableRow("unavailable (reads / writes)", "affected nodes", "other nodes")

// slowRow follows a row of a table of unavailability if the nodes were also slow.
func (p *printer) slowRow(hit, others unserved) {
	if hit.wasSlow() || others.wasSlow() {
		p.line(unavailableRow("    available, but slow", hit.slow.pair(), others.slow.pair()))
	}
}

// silence writes for how much of each kind of fault the nodes served no reads, and no writes. An application has its grid instead.
func (p *printer) silence(r harness.Results) {
	if g := spreadOf(r); g != nil {
		p.grid(g)
		return
	}
	kinds, names := map[string][]harness.FaultResult{}, []string{}
	for _, f := range struckFaults(r.Faults) {
		name := clean(faultname.Kind(f.Fault), 30)
		if kinds[name] == nil {
			names = append(names, name)
		}
		kinds[name] = append(kinds[name], f)
	}
	rows := 0
	for _, name := range names {
		hit, others := unservedDuring(hitSide, kinds[name]...), unservedDuring(otherSide, kinds[name]...)
		if !hit.wasTried() && !others.wasTried() {
			continue
		}
		rows++
		if rows == 1 {
			p.line(p.style.dim(unavailableHead))
		}
		if rows > maxTextKinds {
			p.line("    " + p.style.dim("…"))
			break
		}
		p.line(unavailableRow("  "+harness.Counted(len(kinds[name]), name+" fault"), hit.down.pair(), others.down.pair()))
		p.slowRow(hit, others)
	}
	if r.Ops.Aborted > 0 {
		p.paragraph("  ", 2, p.style.plain, r.Ops.AbortedText()+".")
	}
	if rows+r.Ops.Aborted > 0 {
		p.line("")
	}
}

// outages writes the availability during each fault.
func (p *printer) outages(in Input) {
	if g := spreadOf(in.Results); g != nil {
		p.fullGrid(g)
		return
	}
	const recoveryWidth = 14
	struck := struckFaults(in.Results.Faults)
	for i, f := range struck {
		if i == 0 {
			p.line("")
			p.line(unavailableHead + padLeft("recovery", recoveryWidth))
		}
		if i == maxTextRows {
			p.line("  " + p.style.dim(fmt.Sprintf("… %s in the HTML report", harness.Counted(len(struck)-i, "more fault"))))
			return
		}
		name := fmt.Sprintf("#%d %s", f.ID, clean(faultname.WithoutSites(f.Fault), 28))
		hit, others := unservedDuring(hitSide, f), unservedDuring(otherSide, f)
		row := unavailableRow(name, hit.down.pair(), others.down.pair())
		p.line(row + padLeft(recoveryText(f.Recovery), recoveryWidth))
		p.slowRow(hit, others)
	}
}

// allCommands is how many commands there can be at the end.
const allCommands = 4

// ending writes the next steps, the notes, the path of the report, and some commands.
func (p *printer) ending(in Input, most int) {
	r := in.Results
	for _, note := range knownBugsOf(r) {
		p.knownBug("  ", note)
	}
	p.omissions(r)
	for _, step := range nextSteps(in) {
		p.paragraph("  ", 2, p.style.plain, upper(p.reword(step.Text, step.advice))+".")
		if step.Command != "" {
			p.pasted("", p.command(step.Command))
		}
	}
	for _, note := range r.Notes {
		if !inReason(r, note) {
			p.paragraph("  ", 2, p.style.plain, p.reword(noteSentence(r, note), r.AdviceParts...))
		}
	}
	if most < allCommands {
		p.invariantSummary(r)
	}
	if ran := ranText(in.Info); ran != "" && most < allCommands { // the full text has it above
		p.labelled("tested", ran)
	}
	if p.page != "" {
		p.pasted("report", clean(Quoted(p.page), 300))
	}
	list := commands(in)
	for _, c := range list[:min(len(list), most)] {
		p.pasted(c.Label, p.command(c.Text))
	}
}
