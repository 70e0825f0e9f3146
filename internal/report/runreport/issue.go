package runreport

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/report/diskreport"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The limits of the page. GitHub accepts 65,536 characters.
const (
	issueLimit     = 60_000
	issueWidth     = 140
	maxIssueFaults = 20
	maxIssueLines  = 70 // of the logs
	maxIssueSetup  = 3000
)

// Issue returns a page in Markdown about the first finding, for the maintainers of the server. It needs no knowledge of
// capsize, and names nothing of this machine.
func Issue(input IssueInput) string {
	in := withoutSoleLeaders(input.Input)
	page := issue{Markdown: layout.Markdown{Limit: issueLimit}, in: in, finding: in.Results.Findings[0]}
	page.private = newAnonymizer(input)
	first, _ := storiesOf(in)

	page.Block("# " + page.escape(first.Title))
	page.summary(first.Title)
	page.versions()
	page.steps()
	page.proof(first)
	page.logs(first)
	if input.Files != nil {
		page.Heading("Data directories")
		options := diskreport.Options{Width: issueWidth, Lines: 40, IsForOthers: true}
		page.fence(diskreport.Text(in, *input.Files, options))
	}
	page.configuration(input.Setups)
	return page.Out.String()
}

// issue is a page that is being written.
type issue struct {
	layout.Markdown
	in      figure.Input
	finding harness.Finding
	private anonymizer
}

func (p *issue) escape(text string) string { return layout.EscapeMarkdown(p.private.hide(text)) }
func (p *issue) fence(text string)         { p.Fence(p.private.hide(text)) }

func (p *issue) text(text string) {
	if text != "" {
		p.Block(p.escape(text))
	}
}

func (p *issue) list(items []string) {
	var lines []string
	for _, item := range slices.DeleteFunc(items, func(item string) bool { return item == "" }) {
		lines = append(lines, "- "+p.escape(item))
	}
	p.Block(strings.Join(lines, "\n"))
}

func (p *issue) summary(title string) {
	f := p.finding
	sentences := []string{prose.UpperFirst(layout.Sentence(f.Summary)), leaderText(f), layout.Sentence(f.Explanation)}
	if broken := cmp.Or(f.Breaks(p.in.Results.Promises), f.Guarantee); broken != "" {
		sentences = append(sentences, `The test expected the guarantee "`+layout.Clean(string(broken), 40)+`"`)
	}
	var text string
	for _, sentence := range sentences {
		sentence = strings.TrimSuffix(strings.TrimPrefix(sentence, title+". "), ".")
		if sentence != "" && sentence != title {
			text += sentence + ". "
		}
	}
	p.text(strings.TrimSpace(text))
}

// versionLine matches what servers print about themselves when they start.
var versionLine = regexp.MustCompile(`(?i)\b(version|release|starting)\b.{0,40}\d+[.-]\d+[.-]\d+|\bv\d+\.\d+\.\d+\b`)

func (p *issue) versions() {
	info := p.in.Info
	items := []string{"Server: " + layout.Clean(cmp.Or(serverText(info), info.Target), 200)}
	for _, name := range slices.Sorted(maps.Keys(info.Versions)) {
		if strings.HasPrefix(name, "image ") || strings.HasSuffix(name, " sha256") {
			label := strings.Replace(name, " sha256", "'s executable, SHA-256", 1)
			items = append(items, layout.Clean(prose.UpperFirst(label)+": "+info.Versions[name], 300))
		}
	}
	if serverText(info) == "" || len(info.Roles) > 0 { // capsize could not ask each server
		known := len(items)
		for _, node := range representatives(info) {
			lines := figure.LogLines(p.in, node)
			hasVersion := func(l figure.LogLine) bool { return versionLine.MatchString(l.Text) }
			if i := slices.IndexFunc(lines, hasVersion); i >= 0 {
				items = append(items, layout.Clean("From the log of "+node+": "+lines[i].Text, 300))
			}
		}
		if len(items) == known && info.Versions["server"] == "" {
			items = append(items, "Version: the server did not report or log one")
		}
	}

	where := "as separate processes on one host"
	switch info.Runtime {
	case harness.ContainerRuntime:
		where = "in containers on one host"
	case harness.VirtualRuntime:
		where = "in a deterministic simulation of the network, the disks and the clocks"
		if slices.ContainsFunc(p.in.Results.Faults, func(f record.FaultResult) bool { return f.Effects.LosesUnsynced }) {
			where += ". A power loss there keeps only what Linux guarantees, and may tear an unsynced write"
		}
	}
	items = append(items, fmt.Sprintf("Topology: %s (%s), %s.", nodesText(info), figure.NodeList(info.Nodes), where))
	if regions := info.Regions.String(); regions != "" {
		items = append(items, "Regions: "+layout.Clean(regions, 200))
	}
	for _, fact := range configurationFacts(info) {
		items = append(items, "Setting: "+fact.Text)
	}
	p.Heading("Version and topology")
	p.list(items)
}

// representatives returns the first node of each role.
func representatives(info harness.RunInfo) (nodes []string) {
	for _, role := range info.Roles {
		nodes = append(nodes, role.Nodes[:min(len(role.Nodes), 1)]...)
	}
	if nodes == nil {
		return info.Nodes[:min(len(info.Nodes), 1)]
	}
	return nodes
}

func (p *issue) steps() {
	info, r := p.in.Info, p.in.Results
	p.Heading("Steps")
	if rows := stepRows(r); len(rows) > 0 {
		var items []string
		for _, row := range rows {
			items = append(items, strings.TrimSuffix(strings.TrimSpace(row.Time+" "+row.Text)+": "+row.Outcome, ": "))
		}
		p.list(items)
		return
	}

	kinds := layout.Clean(prose.And(slices.Sorted(maps.Keys(r.Kinds))), 200)
	p.text(fmt.Sprintf("%s sent %s at random (%s), with a timeout of %s. Times count from the first one.",
		prose.Counted(info.Concurrency, "concurrent client"), prose.Counted(r.Ops.Total, "operation"), kinds,
		prose.HowLong(info.OpTimeout)))

	end := layout.Milliseconds(cmp.Or(p.finding.At, math.MaxInt64))
	var items []string
	byStart := func(a, b record.FaultResult) int { return cmp.Compare(a.StartMS, b.StartMS) }
	for _, f := range slices.SortedStableFunc(slices.Values(figure.InjectedFaults(r.Faults)), byStart) {
		if f.StartMS > end {
			continue
		}
		when := "From " + layout.TimeAt(f.StartMS)
		if f.EndMS != nil {
			when += " to " + layout.TimeAt(*f.EndMS)
		}
		item := when + ": " + faultForOthers(f)
		if f.Event != "" {
			item += ", when " + layout.Clean(f.Event, 200)
		}
		items = append(items, item)
	}
	switch earlier := len(items) - maxIssueFaults; {
	case len(items) == 0:
		p.text("No fault had been injected before the problem appeared.")
		return
	case earlier > 0:
		items = append([]string{prose.Counted(earlier, "earlier fault")}, items[earlier:]...)
	}
	p.text("These faults were injected before the problem appeared:")
	p.list(items)
	p.experiments()
}

// faultForOthers describes a fault without the syntax of its name.
func faultForOthers(f record.FaultResult) string {
	sentence := figure.FaultSentence(f)
	switch {
	case sentence == figure.FaultText(f) && f.Detail != "":
		return layout.Clean(f.Detail, layout.MaxLineLength)
	case f.Effects.Restarts && !f.Effects.LosesUnsynced: // a kill and an orderly stop have the same sentence
		return sentence + " (" + layout.Clean(faultname.Kind(f.Fault), 40) + ")"
	}
	return sentence
}

// experiments adds what capsize why has found out about the faults.
func (p *issue) experiments() {
	e := p.in.Why
	if e == nil || e.Violation.Finding.Name != p.finding.Name {
		return
	}
	introduction, conclusions := "Exact replays that left out faults showed this:", e.Conclusions(why.AboutFaults)
	if len(e.Faults) < len(e.FirstLook) {
		introduction = "One exact replay without each fault showed this, which may be chance:"
		conclusions = e.Conclusions(why.AboutFirstLook)
	}
	var items []string
	for _, c := range conclusions {
		words := strings.Join(nonEmpty(c.Time, c.Text), " ")
		items = append(items, strings.TrimSuffix(words+"; "+layout.Clean(c.Evidence, 200), "; "))
	}
	if items != nil {
		p.text(introduction)
		p.list(items)
	}
}

func (p *issue) proof(first story) {
	p.Heading("What was observed")
	var rows []string
	for _, row := range first.Rows {
		text := layout.PadLeft(row.Time, 10) + "  " + row.Text
		if row.Error != "" {
			text += " (" + row.Error + ")"
		}
		if row.Bad {
			text += "   <-- wrong"
		}
		rows = append(rows, text)
	}
	if rows != nil {
		p.fence(strings.Join(rows, "\n"))
	}
	p.text(figure.LastError(p.in, p.finding))
	if stack := figure.StackOf(p.finding, 3*issueWidth, figure.MaxStack); stack != "" {
		p.fence(stack)
	}
	for _, e := range exchangesOf(p.in) {
		p.text(e.Title)
		p.fence(e.Text)
	}

	var others []string
	for _, f := range p.in.Results.Findings[1:min(len(p.in.Results.Findings), maxTextKinds+1)] {
		others = append(others, prose.UpperFirst(cmp.Or(layout.Sentence(f.Summary), layout.Clean(f.Name, 60))))
	}
	if others != nil {
		p.text("The same run also had:")
		p.list(others)
	}
}

// logs quotes each statement of a node once, where it occurs last. If they do not all fit, warnings and errors are
// preferred, and then the lines nearest to the story.
func (p *issue) logs(first story) {
	near := moments{layout.Milliseconds(p.finding.At)}
	for _, row := range first.Rows {
		if row.Time != "" && row.Kind != figure.LeaderRow {
			near = append(near, row.At)
		}
	}
	slices.Sort(near)

	var lines []logLine
	for _, node := range slices.Sorted(maps.Keys(p.in.Logs)) {
		seen, start := map[string]bool{}, len(lines)
		for _, line := range slices.Backward(figure.LogLines(p.in, node)) {
			ms := layout.Milliseconds(line.At)
			rank := near.distance(ms)
			isFromStart := ms < 0 && p.finding.At > 0
			if !line.HasTime || isFromStart || rank > aroundMS || line.IsContinuation() || seen[line.Statement()] {
				continue
			}
			if strings.Contains(p.finding.Log, line.Text) && p.finding.Crash != "" {
				continue // the page has this stack already
			}
			seen[line.Statement()] = true
			if nodelog.LevelOf(line.Text) < nodelog.Warning {
				rank += aroundMS / 2
			}
			lines = append(lines, logLine{Node: node, Text: line.Text, ms: ms, rank: rank})
		}
		slices.Reverse(lines[start:])
	}
	order := byRank(lines)
	var kept []logLine
	for _, i := range slices.Sorted(slices.Values(order[:min(len(order), maxIssueLines)])) {
		kept = append(kept, lines[i])
	}
	lines = kept
	slices.SortStableFunc(lines, func(a, b logLine) int { return cmp.Compare(a.ms, b.ms) })

	p.Heading("Logs")
	if len(lines) == 0 {
		p.text("No node logged anything within two seconds of these events.")
		return
	}
	var text strings.Builder
	for _, line := range lines {
		fmt.Fprintf(&text, "%s %s %s\n", layout.TimeAt(line.ms), layout.Clean(line.Node, maxLogNodeName),
			layout.Clean(p.private.hide(line.Text), layout.MaxLineLength))
	}
	p.text("A selection of the lines within two seconds of these events, without repetitions:")
	p.Fence(text.String())
}

func (p *issue) configuration(setups map[string]string) {
	if len(setups) > 0 { // earlier releases did not record them
		p.Heading("Configuration")
	}
	for _, node := range slices.Sorted(maps.Keys(setups)) {
		text := p.private.hide(layout.Printable(setups[node]))
		if len(text) > maxIssueSetup {
			text = text[:strings.LastIndexByte(text[:maxIssueSetup], '\n')+1] + "…"
		}
		p.text(layout.Clean(node, 40) + " was started like this:")
		p.Fence(text)
	}
}
