package runreport

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// maxScreenLines leaves three lines of a small terminal for the command that started the run, and one for the prompt.
const maxScreenLines = layout.ScreenLines - 4

// maxReadingNotes is enough for the guesses of a file's format, keys and model, and for what the model does not check.
const maxReadingNotes = 4

// textLayout says what a report leaves out to fit on a screen.
type textLayout struct {
	faults   int // the most faults in a timeline; 0 means all
	leaders  int // see figure.LeaderRows
	remarks  int // the most steps and notes beside the next step
	rows     int // the most rows of the grid
	headline int // the most lines of the verdict; 0 means all
	requests int // the most columns of the grid; 0 means all
	stepRows int // the most steps of a scenario; 0 means all
	changed  []Change

	rowPerService bool // the grid has only the worst of each service's faults

	noTuningDocs, noAvailability, noExplanation, noOtherFindings, noTimeline bool
}

// reductionsOf returns the steps that shorten a screen. What a reader would miss least goes first.
func reductionsOf(in figure.Input, hasAdvice bool) []func(*textLayout) {
	r := in.Results
	hasFindings := len(r.Findings) > 0
	isOutage := hasFindings && figure.IsApplication(r) && figure.IsOutageFinding(r.Findings[0])
	essentialRemarks := 1
	if hasFindings && !hasAdvice { // the evidence matters more than any note
		essentialRemarks = 0
	}
	keepRemarks := func(count int) func(*textLayout) {
		if in.Info.Schema == "" { // the notes of a foreign history say how it was read, on which its verdict depends
			count += maxReadingNotes
		}
		return func(l *textLayout) { l.remarks = count }
	}
	return []func(*textLayout){
		func(l *textLayout) { l.noTuningDocs = true },
		func(l *textLayout) { l.requests = 10 },
		func(l *textLayout) { l.noAvailability = hasFindings && !figure.IsApplication(r) },
		func(l *textLayout) { l.noTimeline = isOutage }, // the grid shows the same
		func(l *textLayout) { l.leaders = 1 },
		keepRemarks(4),
		func(l *textLayout) { l.noExplanation = !isOutage }, // the timeline shows the same
		func(l *textLayout) { l.faults = 3 },
		func(l *textLayout) { l.faults = 2 },
		func(l *textLayout) { l.faults = 1 },
		func(l *textLayout) { l.rowPerService = true },
		func(l *textLayout) { l.headline = 3 },
		keepRemarks(3),
		keepRemarks(2),
		func(l *textLayout) { l.leaders = 0 },
		keepRemarks(1),
		keepRemarks(essentialRemarks),
		func(l *textLayout) { l.noTimeline = l.noTimeline || len(r.Steps) > 0 },
		func(l *textLayout) { l.noExplanation = true },
		func(l *textLayout) { l.stepRows = 11 },
		func(l *textLayout) { l.stepRows = 8 },
		func(l *textLayout) { l.stepRows = 5 },
		func(l *textLayout) { l.changed = l.changed[:min(len(l.changed), 1)] },
		func(l *textLayout) { l.requests = 4 },
		func(l *textLayout) { l.rows = 6 },
		func(l *textLayout) { l.noAvailability = !figure.IsApplication(r) },
		func(l *textLayout) { l.remarks = min(l.remarks, 2) },
		func(l *textLayout) { l.noOtherFindings = true },
		func(l *textLayout) { l.noTimeline, l.noExplanation, l.noOtherFindings = true, isOutage, false },
		func(l *textLayout) { l.rows = 3 },
		func(l *textLayout) { l.remarks = 0 },
		func(l *textLayout) { l.noAvailability = true }, // a grid without its last rows would mislead
	}
}

// firstScreen returns the most detailed report that has at most maxScreenLines.
func firstScreen(in figure.Input, options layout.TextOptions) []byte {
	next, remarks := splitSteps(in, options)
	end := newPrinter(options)
	end.scope(in, options)
	end.next(next)
	room := maxScreenLines - bytes.Count(end.Out.Bytes(), []byte("\n"))

	changes := ChangesOf(in)
	limits := textLayout{
		faults: maxTextFaults, leaders: figure.MaxExampleLeaders, remarks: maxScreenLines, rows: maxTextRows,
		changed: changes[:min(len(changes), maxTextChanges)],
	}
	lines := evidenceLines(in, options, limits, remarks)
	for _, reduce := range reductionsOf(in, len(remarks) > 0) {
		if len(lines) <= room {
			break
		}
		reduce(&limits)
		lines = evidenceLines(in, options, limits, remarks)
	}

	const minEvidenceLines = 8 // a very long command must not displace the verdict
	if kept := max(room, minEvidenceLines); len(lines) > kept {
		lines = append(lines[:kept-1], "  "+end.Style.Dim("… more "+end.inFullText(in))+"\n")
	}
	return append([]byte(strings.Join(lines, "")), end.Out.Bytes()...)
}

// evidenceLines returns the verdict and its evidence. Each line ends with a newline.
func evidenceLines(in figure.Input, options layout.TextOptions, limits textLayout, remarks []step) []string {
	r := in.Results
	p := newPrinter(options)
	p.textLayout = limits
	p.drawn = figure.MaxTextOps

	p.result(in, options.Runs)
	p.trouble(r)
	p.steps(r)
	p.counterexample(in)
	if !p.noAvailability {
		p.silence(r)
	}

	p.warnings(r)
	isStanding := func(note string) bool {
		if note == rules.UntestedCrashes.String() {
			return crashCommand(in, options.Rerun) != ""
		}
		isCaveat := slices.ContainsFunc(caveatsOf(in), func(c caveat) bool { return c.note == note })
		return isCaveat || strings.HasPrefix(note, rules.Untested)
	}
	remarks = slices.Concat(remarks, p.notes(r, slices.DeleteFunc(slices.Clone(r.Notes), isStanding)))
	for _, s := range remarks[:min(len(remarks), p.remarks)] {
		p.remark(s)
	}
	omitted := max(len(remarks)-p.remarks, 0)
	if p.noOtherFindings && len(r.Findings) > 1 {
		omitted++
	}
	if omitted > 0 {
		p.Line("  " + p.Style.Dim("… "+prose.Counted(omitted, "more note")+" "+p.inFullText(in)))
	}
	p.Gap()
	return slices.Collect(strings.Lines(p.Out.String()))
}

// inFullText says where to find what the first screen leaves out.
func (p *printer) inFullText(in figure.Input) string {
	if in.Folder == "" {
		return "with --full"
	}
	text := "in: " + p.Command(cmdline.New("show", in.Folder).Enable("full").String())
	if layout.Width(text) > p.Width-len("  … 10 more notes ") {
		return "in the HTML report"
	}
	return text
}

// caveat is something that no run of its kind can show. The first screen lists them in one line, instead of their notes.
type caveat struct{ what, note string }

func caveatsOf(in figure.Input) []caveat {
	all := []caveat{
		{"CPU overload", rules.SimulatedCPUNote(in.Info.RealRuntime())},
		{"thread races", in.Results.Threads.Note().String()},
	}
	return slices.DeleteFunc(all, func(c caveat) bool { return !slices.Contains(in.Results.Notes, c.note) })
}

// scope writes what was tested, and where the details are.
func (p *printer) scope(in figure.Input, options layout.TextOptions) {
	r := in.Results
	p.invariantSummary(r)
	if ran := ranText(in.Info); ran != "" {
		p.Labelled("tested", fmt.Sprintf("%s, seed %d", ran, r.Seed))
	} else if in.Info.Schema != "" && r.Ops.Total > 0 {
		p.Labelled("tested", fmt.Sprintf("%s, seed %d", nodesText(in.Info), r.Seed))
	}
	if options.Seeds != nil {
		p.seeds(*options.Seeds)
	}

	for _, note := range r.Notes {
		if what, isUntested := strings.CutPrefix(note, rules.Untested); isUntested {
			p.Labelled("untested", layout.Clean(what, layout.MaxSentenceLength))
		}
	}
	var untested []string
	for _, c := range caveatsOf(in) {
		untested = append(untested, c.what)
	}
	if len(untested) > 0 {
		runtime := r.Threads.Runtime
		if runtime == "" {
			runtime = in.Info.RealRuntime()
		}
		advice := remedy.Textf("%s; use %s", prose.And(untested), remedy.Set("runtime", runtime))
		p.Labelled("untested", p.Reword(advice.String(), advice))
	}
	if command := crashCommand(in, options.Rerun); command != "" {
		p.Labelled("untested", "kills and power losses; to add them:")
		p.Indented(layout.LabelWidth, p.Command(command))
	}
	if control := controlCommand(in); control != "" && canSimulate(in) { // otherwise it is the next step
		p.Pasteable(labelControl, p.Command(control))
	}
	p.page()
}

// seeds writes as many seeds as fit in a line, unless there is only that of the run itself.
func (p *printer) seeds(all []uint64) {
	if len(all) < 2 {
		return
	}
	var seeds []string
	for _, seed := range all {
		seeds = append(seeds, strconv.FormatUint(seed, 10))
	}
	width := p.Width - layout.LabelWidth
	text := strings.Join(seeds, " ")
	for shown := min(len(seeds)-1, width); len(text) > width && shown > 0; shown-- {
		text = fmt.Sprintf("%s and %d more (see --json)", strings.Join(seeds[:shown], " "), len(seeds)-shown)
	}
	p.Labelled("seeds", text)
}

// next writes the last row of the screen. Its command is on the same line if it fits.
func (p *printer) next(s step) {
	const label = "next"
	text, command := p.Reword(s.Text, s.advice), p.Command(s.Command)
	switch {
	case text == "" && command == "":
	case command == "":
		p.Labelled(label, text)
	case layout.Width(text+": "+command) <= p.Width-layout.LabelWidth:
		p.Line("  " + p.Style.Dim(layout.Pad(label, layout.LabelWidth-2)) + text + ": " + command)
	case s.isObvious:
		p.Pasteable(label, command)
	default:
		p.Labelled(label, text+":")
		p.Indented(layout.LabelWidth, command)
	}
}

// splitSteps returns the one step with which the screen ends, and the other advice.
func splitSteps(in figure.Input, options layout.TextOptions) (next step, remarks []step) {
	steps := verdictSteps(in)
	isDecided := in.Results.Verdict == harness.Valid || in.Results.Verdict == harness.Invalid
	if len(steps) > 0 && (!isDecided || steps[0].Command != "") {
		return steps[0], slices.Concat(settingSteps(in.Results), steps[1:])
	}
	return usualStep(in, options), slices.Concat(settingSteps(in.Results), steps)
}

// usualStep returns the next step of a run that has no advice of its own.
func usualStep(in figure.Input, options layout.TextOptions) step {
	r := in.Results
	hasFindings := len(r.Findings) > 0
	again, isOurs := cmdline.Parse(r.Repro)
	if typed, isGiven := cmdline.Parse(options.Rerun); isGiven { // it is shorter, and follows changes to the plan
		again = typed.With("seed", r.Seed)
	}
	switch {
	case r.ErrorKind == record.ErrorDiskFull: // the other commands need the run's files
		return step{Text: freeSpace}
	case in.Info.FromGoTest() && r.Verdict != harness.Valid:
		return step{Text: "repeat it", Command: r.Repro, isObvious: true}
	case hasFindings && (canInvestigate(in) || canSimulate(in)):
		return step{Text: "find the cause", Command: whyCommand(in).String(), isObvious: true}
	case controlCommand(in) != "":
		return step{Text: "run the same load without faults", Command: controlCommand(in)}
	case hasFindings && canReplay(in) && r.Ops.Total > 0:
		return step{Text: "see how often it recurs", Command: ReplayCommand("repro", in.Folder, in.Info).String(), isObvious: true}
	case len(r.Findings)+len(r.Unconfirmed) > 0 && in.Folder+r.Run != "" && r.Ops.Total > 0:
		return step{Text: "see the evidence", Command: recheckCommand(in, "explain"), isObvious: true}
	case !isOurs || again.Subcommand != "run":
		return step{}
	case r.Verdict != harness.Valid:
		return step{Text: "after a change, repeat it", Command: again.String()}
	case options.Unplanned != "":
		return step{Text: "write a plan with your own requests", Command: cmdline.New("init", options.Unplanned).String()}
	}
	return step{Text: "try other seeds", Command: again.Without("seed").With("runs", 10).String(), isObvious: true}
}
