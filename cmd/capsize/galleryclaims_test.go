package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/net/html"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets"
)

// This file reads the gallery's pages as a visitor sees them, and derives what they must say from the results.json of each run. It uses
// none of the code that has made the comparisons.

// storedComparison has the parts of a comparison.json that say which runs a page is about.
type storedComparison struct {
	Require     string
	MaxOutageMS float64 `json:"max_outage_ms"`
	Targets     []*storedRow
}

type storedRow struct {
	Target, Product string
	Runs            []*storedRun
	Search          struct {
		Passed, Violated []uint64
		Image            string
	}
}

type storedRun struct {
	Trial, Dir, Skipped string
	results             harness.Results
}

func readComparisonFile(t *testing.T, name string) (c storedComparison) {
	t.Helper()
	if err := (store.Folder{Dir: path.Join(gallery, "compared", name)}).ReadJSON(comparisonFile, &c); err != nil {
		t.Fatal(err)
	}
	return c
}

// readStoredComparison also reads the results of the runs, which it unpacks if necessary.
func readStoredComparison(t *testing.T, name string) storedComparison {
	t.Helper()
	c := readComparisonFile(t, name)
	for _, row := range c.Targets {
		row.Runs = slices.DeleteFunc(row.Runs, func(run *storedRun) bool { return run.Dir == "" })
		for _, run := range row.Runs {
			var err error
			if run.results, err = harness.ReadResults(unpacked(t, path.Join(gallery, "compared", name, run.Dir)).Dir); err != nil {
				t.Fatalf("%s, %s: %v", name, row.Target, err)
			}
		}
	}
	return c
}

// unpacked returns the directory of a run, or a temporary one with the files from its archive, except for the logs.
func unpacked(t *testing.T, dir string) store.Folder {
	t.Helper()
	packed, err := os.ReadFile(dir + store.ArchiveSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return store.Folder{Dir: dir}
	}
	decoder, _ := zstd.NewReader(bytes.NewReader(packed)) // reading reports any error
	defer decoder.Close()

	folder := store.Folder{Dir: t.TempDir()}
	for archive := tar.NewReader(decoder); ; {
		entry, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return folder
		}
		if err != nil {
			t.Fatalf("%s: %v", dir, err)
		}
		if entry.Typeflag == tar.TypeReg && path.Dir(entry.Name) == path.Base(dir) {
			content, err := io.ReadAll(archive)
			if err := cmp.Or(err, os.WriteFile(folder.Path(path.Base(entry.Name)), content, 0o644)); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// trialOfColumn maps the title of a column to the runs that it is about.
var trialOfColumn = map[string]string{
	"partition": "", "crash": "a leader restart", "power loss": "power loss", "clock skew": "clock skew", "maximum load": "maximum load",
	"search": "a simulated swarm", "hung disk": "a hung disk", "partial partition": "a partial partition",
}

// These runs repeat the partition.
const vendorTrial, idleTrial = "the vendor's timeouts", "no load after the heal"

func (r *storedRun) violates() bool {
	return slices.ContainsFunc(r.results.Findings, func(f harness.Finding) bool {
		isLoss := f.Breaks([]harness.Guarantee{harness.Durable}) != ""
		return f.Required || f.Promised && r.Trial != trialOfColumn["search"] || isLoss && r.Trial == ""
	})
}

func (r *storedRun) isConclusive() bool {
	isUnmet := func(rule record.CoverageRule) bool { return !rule.Met }
	return r.results.Verdict != harness.Unknown && r.results.Verdict != harness.Error && !slices.ContainsFunc(r.results.Coverage, isUnmet)
}

func (r *storedRun) promisesAll() bool {
	return !slices.ContainsFunc(r.results.Require.Guarantees, func(g harness.Guarantee) bool { return !r.results.IsPromised(g) })
}

// shownRow is a row of a page's table.
type shownRow struct {
	*storedRow
	verdict string
	cells   map[string]*html.Node // by the title of their column
}

func (r shownRow) metric(column string) string { return textOf(find(r.cells[column], "a", "")[0]) }

// galleryPage is a recorded comparison with its page.
type galleryPage struct {
	*testing.T
	storedComparison
	dir  string
	root *html.Node
	rows []shownRow
}

func TestRecordedComparisonsAgreeWithTheirRuns(t *testing.T) {
	testtier.System(t)
	testtier.Checkout(t, root)
	t.Parallel()
	stored := map[string]storedComparison{}
	var everyRun []harness.Results
	for _, c := range recordedComparisons {
		stored[c.name] = readStoredComparison(t, c.name)
		for _, row := range stored[c.name].Targets {
			for _, run := range row.Runs {
				everyRun = append(everyRun, run.results)
			}
		}
	}
	for _, e := range exhibits() {
		results, err := harness.ReadResults(path.Join(gallery, e.name))
		if err != nil {
			t.Fatal(err)
		}
		everyRun = append(everyRun, results)
	}

	for _, recorded := range testtier.Sample(3, recordedComparisons) {
		name, c := recorded.name, stored[recorded.name]
		t.Run(name, func(t *testing.T) {
			p := readGalleryPage(t, name, c)
			for _, row := range p.rows {
				p.checkVerdict(row, p.checkCells(row), everyRun)
				p.checkOutage(row)
			}
			p.checkLinks()
			p.checkPicture()
			p.checkMap()
			p.checkChoice()
		})
	}
}

func readGalleryPage(t *testing.T, name string, c storedComparison) *galleryPage {
	p := &galleryPage{T: t, storedComparison: c, dir: path.Join(gallery, "compared", name)}
	var err error
	if p.root, err = html.Parse(strings.NewReader(capsizetest.ReadFile(t, path.Join(p.dir, comparisonPage)))); err != nil {
		t.Fatal(err)
	}

	table := find(p.root, "table", "settings")[0]
	titles := find(find(table, "tr", "")[1], "th", "")[1:]
	for _, summary := range find(table, "summary", "") {
		header := summary.Parent.Parent
		at := slices.IndexFunc(c.Targets, func(row *storedRow) bool { return row.Target == textOf(summary) })
		verdict := find(header, "small", "")[0].FirstChild.Data
		row := shownRow{storedRow: c.Targets[at], verdict: verdict, cells: map[string]*html.Node{}}
		for i, cell := range find(header.Parent, "td", "") {
			row.cells[textOf(titles[i])] = cell
		}
		p.rows = append(p.rows, row)
	}
	if len(p.rows) != len(c.Targets) {
		t.Fatalf("the table has %d of %d targets", len(p.rows), len(c.Targets))
	}
	return p
}

// checkCells checks the mark and the numbers of runs in each column of faults, and returns the marks.
func (p *galleryPage) checkCells(row shownRow) (marks string) {
	for column, trial := range trialOfColumn {
		cell := row.cells[column]
		if cell == nil {
			if slices.ContainsFunc(row.Runs, func(run *storedRun) bool { return run.Trial == trial }) {
				p.Errorf("%s has runs for the column %q, which is missing", row.Target, column)
			}
			continue
		}
		marks += textOf(find(cell, "b", "")[0])
		if want := wantedCell(row.storedRow, column); !regexp.MustCompile(want).MatchString(textOf(cell)) {
			p.Errorf("%s, %s: the cell says %q, want %#q", row.Target, column, textOf(cell), want)
		}
		for _, link := range find(cell, "a", "") {
			p.checkAnomaly(row, link)
		}
	}
	return marks
}

// checkAnomaly checks that the run behind a link in a cell has the anomaly that the link counts or names.
func (p *galleryPage) checkAnomaly(row shownRow, link *html.Node) {
	text := textOf(link)
	if regexp.MustCompile(`(runs?|ops/s|inconclusive|\d m?s|min)$`).MatchString(text) {
		return
	}
	isShown := func(f harness.Finding) bool {
		return f.Name == text || prose.Number(f.Count) == number.FindString(text)
	}
	hasIt := func(run *storedRun) bool {
		return runOf(link) == run.Dir && slices.ContainsFunc(run.results.Findings, isShown)
	}
	if !slices.ContainsFunc(row.Runs, hasIt) {
		p.Errorf("%s: %s has no finding with %q", row.Target, attribute(link, "href"), text)
	}
}

// wantedCell returns a pattern for the text of a cell.
func wantedCell(row *storedRow, column string) string {
	mark := "✓"
	violations, passes := 0, 0
	var passed harness.Results
	for _, run := range row.Runs {
		isOfColumn := run.Trial == trialOfColumn[column]
		if (isOfColumn || run.Trial == "") && run.isConclusive() && !run.promisesAll() {
			mark = "○"
		}
		switch {
		case !isOfColumn:
		case run.violates():
			violations++
		case run.isConclusive():
			passes++
			passed = run.results
		}
	}
	if column == "search" {
		if (violations > 0) != (len(row.Search.Violated) > 0) {
			return "^the search must keep its counterexample$"
		}
		violations, passes = len(row.Search.Violated), len(row.Search.Passed)
	}

	switch {
	case violations > 0:
		return fmt.Sprintf(`^✗ .* in %d of %s($| no writes)`, violations, prose.Counted(violations+passes, "run"))
	case passes == 0 && column == "search":
		return `^(– not needed|– not tested|\? inconclusive)`
	case passes == 0 && !slices.ContainsFunc(row.Runs, func(run *storedRun) bool { return run.Trial == trialOfColumn[column] }):
		return `^– not tested`
	case passes == 0:
		return `^\? inconclusive`
	case column == "search" && passes < 30:
		return `^~ hardly searched ` + prose.Counted(passes, "run")
	case column == "hung disk" || column == "partial partition":
		hasLongOutage := func(run *storedRun) bool { return run.Trial == trialOfColumn[column] && run.results.LongOutage != nil }
		if at := slices.IndexFunc(row.Runs, hasLongOutage); at >= 0 {
			mark = "△"
			passed = row.Runs[at].results
		}
		return `^` + mark + ` >?` + outageText(*passed.Faults[0].Served.StoppedMS) + ` `
	case column == "search":
		return fmt.Sprintf(`^%s %s failure rate ≤%s%%`, mark, prose.Counted(passes, "run"), failureBound(passes))
	case column == "maximum load":
		return `^` + mark + ` [\d,]+ ops/s`
	}
	return `^` + mark + ` ` + prose.Counted(passes, "run") + `\b`
}

func outageText(ms float64) string {
	if ms < 300 {
		return "<300 ms"
	}
	return prose.HowLong(time.Duration(ms * float64(time.Millisecond)))
}

// failureBound returns the percentage of failures with which some runs would all pass once in twenty times, rounded up to two digits.
func failureBound(passes int) string {
	percent := 100 * (1 - math.Pow(0.05, 1/float64(passes)))
	scale := math.Pow(10, 1-math.Floor(math.Log10(percent)))
	return strconv.FormatFloat(math.Ceil(percent*scale-1e-9)/scale, 'f', -1, 64)
}

// checkVerdict checks that a row has a verdict, and that it follows from the marks and from all other runs of the gallery.
func (p *galleryPage) checkVerdict(row shownRow, marks string, everyRun []harness.Results) {
	needs, _ := record.ParseNeeds(p.Require)
	counterexample := slices.IndexFunc(everyRun, func(r harness.Results) bool {
		isByDesign := func(f harness.Finding) bool { return f.Breaks(needs.Guarantees) != "" && !f.Promised } // a bug is declared instead
		return r.Target == row.Target && slices.ContainsFunc(r.Findings, isByDesign)
	})

	want, reason := "correct", "its marks are "+marks
	switch {
	case slices.ContainsFunc(row.Runs, (*storedRun).violates), declaresViolation(row.Target, needs):
		want = "violated"
	case counterexample >= 0:
		want = "violated"
		reason = "its target needs an entry in KnownViolations for " + everyRun[counterexample].Dir
	case strings.Contains(marks, "○"):
		want = "unpromised"
	}
	if row.verdict != want {
		p.Errorf("%s is shown as %q, want %q: %s", row.Target, row.verdict, want, reason)
	}
}

func declaresViolation(name string, needs harness.Needs) bool {
	all := targets.All()
	at := slices.IndexFunc(all, func(t harness.Target) bool { return t.Name() == name })
	for g := range harness.AboutOf(all[at]).KnownViolations {
		if (&harness.Finding{Guarantee: g}).Breaks(needs.Guarantees) != "" {
			return true
		}
	}
	return false
}

// checkOutage checks that an outage is that of the median partition. One with a remark is about the clients' time without a response.
func (p *galleryPage) checkOutage(row shownRow) {
	var outages []float64
	for _, run := range row.Runs {
		if run.Trial == "" && run.isConclusive() {
			outages = append(outages, outageIn(run.results))
		}
	}
	slices.Sort(outages)
	median := outages[len(outages)/2]

	shown, vendor, hasVendor := strings.Cut(textOf(row.cells["write outage"]), " vendor's timeouts: ")
	shown, _, _ = strings.Cut(shown, " worst run: ")
	hasIt := func(run *storedRun) bool { return run.Trial == vendorTrial && run.isConclusive() }
	if hasVendor != slices.ContainsFunc(row.Runs, hasIt) {
		p.Errorf("%s has %q with the vendor's timeouts", row.Target, vendor)
	}
	switch {
	case strings.Contains(shown, "on average"), strings.Contains(shown, "for most clients"):
	case math.IsInf(median, 1) && strings.HasSuffix(shown, "until healed"):
	case shown != outageText(median):
		p.Errorf("%s has a write outage of %q, but its partitions had %v ms", row.Target, shown, outages)
	}
}

// outageIn returns the milliseconds without any write on the majority side, or an average node's downtime if that is 2 s longer. A slow
// response is no downtime.
func outageIn(r harness.Results) float64 {
	f := r.Faults[0]
	if f.OthersWriteMS == nil {
		return math.Inf(1)
	}
	outage := *f.OthersWriteMS
	if f.Served.Outage != nil { // it leaves out the gaps between requests
		outage = f.Served.Outage.LengthMS
	}

	downtimeOf := func(served, slow *float64) float64 {
		if served == nil {
			return 0
		}
		return (1 - *served - *cmp.Or(slow, new(0.0))) * (*f.EndMS - f.StartMS)
	}
	downtime := downtimeOf(f.Served.Writes.Others, f.Served.SlowWrites.Others)
	if r.Workload != "consumer-group" { // its members try no reads during a rebalance, so that fraction is not one of the whole fault
		downtime = max(downtime, downtimeOf(f.Served.Reads.Others, f.Served.SlowReads.Others))
	}
	if downtime > outage+2000 {
		return downtime
	}
	return outage
}

var (
	number = regexp.MustCompile(`\d[\d,.]*(%| [mµ]?s\b)?`)
	markup = regexp.MustCompile(`(?s)<style>.*?</style>|<div id="log".*?</table>|<div id="data".*|<[^>]*>`)
)

// runOf returns the name of the run that a link leads to, or "".
func runOf(link *html.Node) string {
	for _, suffix := range []string{"/" + store.ReportFile, store.ArchiveSuffix} {
		if dir, _, isRun := strings.Cut(attribute(link, "href"), suffix); isRun {
			return dir
		}
	}
	return ""
}

// run returns nil unless the row has a run with this name.
func (r *storedRow) run(dir string) *storedRun {
	if at := slices.IndexFunc(r.Runs, func(run *storedRun) bool { return run.Dir == dir }); at >= 0 {
		return r.Runs[at]
	}
	return nil
}

// checkLinks checks that every linked number is on the page that its run's history gives, and that each row links only to its own runs.
func (p *galleryPage) checkLinks() {
	runs := map[string]*storedRun{}
	for _, row := range p.rows {
		for _, run := range row.Runs {
			runs[run.Dir] = run
		}
		for _, link := range find(row.cells["partition"].Parent.Parent, "a", "") {
			if dir := runOf(link); dir != "" && row.run(dir) == nil {
				p.Errorf("the row of %s links to %s", row.Target, dir)
			}
		}
	}

	numbersOn := map[string][]string{}
	for _, link := range find(p.root, "a", "") {
		dir, text := runOf(link), textOf(link)
		cited := number.FindString(text)
		if countsRuns := strings.HasSuffix(text, " run") || strings.HasSuffix(text, " runs"); dir == "" || cited == "" || countsRuns {
			continue
		}
		if numbersOn[dir] == nil {
			numbersOn[dir] = number.FindAllString(markup.ReplaceAllString(p.pageOf(runs[dir]), "\n"), -1)
		}
		if !slices.Contains(numbersOn[dir], cited) {
			p.Errorf("%q is not on the page of %s", text, dir)
		}
	}
}

func (p *galleryPage) pageOf(run *storedRun) string {
	in, err := runreport.Gather(run.results)
	in.Logs = nil
	var page strings.Builder
	if err := cmp.Or(err, runreport.HTML(&page, in)); err != nil {
		p.Fatal(err)
	}
	return page.String()
}

// checkPicture checks that each row is in the picture, with the percentages of the run that it links to.
func (p *galleryPage) checkPicture() {
	drawn := map[string]*html.Node{}
	for _, row := range find(p.root, "div", "row")[1:] {
		drawn[textOf(find(row, "b", "")[0])] = row
	}
	for _, row := range p.rows {
		picture := drawn[row.Target]
		if picture == nil {
			p.Errorf("%s is not in the picture", row.Target)
			continue
		}

		in, err := runreport.Gather(row.run(runOf(find(picture, "a", "")[0])).results)
		if err != nil {
			p.Fatal(err)
		}
		served := in.Results.Faults[0].Served
		slow := [][]*float64{{served.SlowReads.Hit, served.SlowWrites.Hit}, {served.SlowReads.Others, served.SlowWrites.Others}}
		for i, fractions := range [][]*float64{{served.Reads.Hit, served.Writes.Hit}, {served.Reads.Others, served.Writes.Others}} {
			shown := textOf(find(picture, "div", "side")[i])
			for kind, timely := range fractions {
				if timely == nil {
					continue
				}
				fraction := *timely + *slow[i][kind]
				if !strings.Contains(shown, []string{"reads", "writes"}[kind]+prose.Percent(fraction)) {
					p.Errorf("the picture of %s says %q, but its run has %.3f", row.Target, shown, fraction)
				}
			}
		}
	}
}

// checkMap checks that each setting is on the map once, in the row that its findings call for, and with the outage of the table.
func (p *galleryPage) checkMap() {
	entries := map[string]*html.Node{}
	for _, entry := range find(find(p.root, "table", "map")[0], "div", "entry") {
		entries[textOf(find(entry, "a", "")[0])] = entry
	}
	if len(entries) != len(p.rows) {
		p.Fatalf("the map has %d of %d settings", len(entries), len(p.rows))
	}

	for _, row := range p.rows {
		entry := entries[row.Target]
		links := find(entry, "a", "")
		evidence := row.run(runOf(links[0]))
		if evidence == nil {
			p.Fatalf("%s does not link to one of its runs", row.Target)
		}
		outage := row.metric("write outage")
		if strings.HasPrefix(outage, ">") {
			outage = "until healed"
		}
		if textOf(links[1]) != outage {
			p.Errorf("%s has an outage of %q on the map, and of %q in the table", row.Target, textOf(links[1]), outage)
		}

		want := harmIn(row.Runs...)
		if harmIn(evidence) != want {
			p.Errorf("%s links to a run that is not %s", row.Target, want)
		}
		if want == "consistent" && strings.HasSuffix(textOf(entry), " in an earlier test") {
			want = "stale"
		}
		if got := attribute(entry.Parent.Parent, "class"); got != want {
			p.Errorf("%s is placed as %s, want %s", row.Target, got, want)
		}
	}
}

// harmIn returns the class of the map's row for the partitions among some runs.
func harmIn(runs ...*storedRun) string {
	harm := "consistent"
	for _, run := range runs {
		for _, f := range run.results.Findings {
			switch {
			case !slices.Contains([]string{"", vendorTrial, idleTrial}, run.Trial):
			case f.Breaks([]harness.Guarantee{harness.Durable}) != "":
				return "lost"
			default:
				harm = "stale"
			}
		}
	}
	return harm
}

// checkChoice checks that the headline and the recommendations follow from the table.
func (p *galleryPage) checkChoice() {
	var recommended []string
	for _, settings := range p.products() {
		cheapest := slices.IndexFunc(settings, func(row shownRow) bool {
			ms := millisecondsIn(row.metric("write outage"))
			return row.verdict == "correct" && !math.IsInf(ms, 1) && (p.MaxOutageMS == 0 || ms <= p.MaxOutageMS)
		})
		if cheapest < 0 || len(settings[cheapest].Search.Passed) < 30 {
			continue
		}
		row := settings[cheapest]
		recommended = append(recommended, row.Target)
		if row.Search.Image == "" {
			p.Errorf("%s is recommended, but its search did not simulate its image", row.Target)
		}
	}

	var shown []string
	for _, title := range find(p.root, "h3", "") {
		if strings.HasSuffix(textOf(title), " recommended") {
			shown = append(shown, strings.TrimSpace(title.FirstChild.Data))
		}
	}
	headline := textOf(find(p.root, "h1", "")[0])
	_, choice, _ := strings.Cut(strings.ToLower(headline), "choose ")
	named := regexp.MustCompile(`, | or `).Split(strings.TrimSuffix(choice, "."), -1)
	if !slices.Equal(shown, recommended) || !slices.Equal(named, recommended) {
		p.Errorf("the page has %q under the headline %q, want %q", shown, headline, recommended)
	}
}

// products returns the rows of each product, in the order of the table.
func (p *galleryPage) products() (all [][]shownRow) {
	for i, row := range p.rows {
		if i == 0 || row.Product != p.rows[i-1].Product {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], row)
	}
	return all
}

// millisecondsIn reads an outage. One that lasted until the heal is infinite.
func millisecondsIn(text string) float64 {
	if strings.HasPrefix(text, ">") {
		return math.Inf(1)
	}
	length, _ := time.ParseDuration(strings.ReplaceAll(strings.TrimPrefix(text, "<"), " ", ""))
	return float64(length.Milliseconds())
}

// find returns the elements below a node that have a tag, and a class unless that is "".
func find(below *html.Node, tag, class string) (found []*html.Node) {
	for n := range below.Descendants() {
		if n.Type == html.ElementNode && n.Data == tag && (class == "" || slices.Contains(strings.Fields(attribute(n, "class")), class)) {
			found = append(found, n)
		}
	}
	return found
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// textOf returns the text of an element in one line.
func textOf(element *html.Node) string {
	var text strings.Builder
	for n := range element.Descendants() {
		switch {
		case n.Type == html.TextNode:
			text.WriteString(n.Data)
		case n.Data == "small": // it begins a line
			text.WriteString(" ")
		}
	}
	return strings.Join(strings.Fields(text.String()), " ")
}
