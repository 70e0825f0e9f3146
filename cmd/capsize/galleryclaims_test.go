package main

import (
	"fmt"
	"math"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/testtier"
)

// This file reads the gallery's pages as a visitor sees them, and derives what they must say from the results.json of each run. It uses
// none of the code that has made the pages.

// storedComparison has the parts of a comparison.json that say which runs a page is about.
type storedComparison struct {
	Require     string
	MaxOutageMS float64 `json:"max_outage_ms"`
	Targets     []*storedRow
}

type storedRow struct {
	Target, Product string
	Runs            []*storedRun
	Search          struct{ Passed, Violated []uint64 }
}

type storedRun struct {
	Trial, Dir string
	results    harness.Results
}

func readStoredComparison(t *testing.T, name string) storedComparison {
	t.Helper()
	dir := path.Join(gallery, "compared", name)
	var c storedComparison
	if err := (store.Folder{Dir: dir}).ReadJSON(comparisonFile, &c); err != nil {
		t.Fatal(err)
	}
	for _, row := range c.Targets {
		for _, run := range row.Runs {
			var err error
			if run.results, err = harness.ReadResults(store.Folder{Dir: path.Join(dir, run.Dir)}); err != nil {
				t.Fatalf("%s, %s: %v", name, row.Target, err)
			}
		}
	}
	return c
}

// trialOfColumn maps the title of a column to the runs that it is about.
var trialOfColumn = map[string]string{
	"partition": "", "crash": "a leader restart", "power loss": "power loss", "clock skew": "clock skew", "maximum load": "maximum load",
	"search": "a simulated swarm",
}

func (r *storedRun) violates() bool {
	return slices.ContainsFunc(r.results.Findings, func(f harness.Finding) bool {
		isLoss := f.Breaks([]harness.Guarantee{harness.Durable}) != ""
		return f.Required || f.Promised && r.Trial != trialOfColumn["search"] || isLoss && r.Trial == ""
	})
}

func (r *storedRun) isConclusive() bool {
	isUnmet := func(rule harness.CoverageRule) bool { return !rule.Met }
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
		results, err := harness.ReadResults(store.Folder{Dir: path.Join(gallery, e.name)})
		if err != nil {
			t.Fatal(err)
		}
		everyRun = append(everyRun, results)
	}

	for name, c := range stored {
		t.Run(name, func(t *testing.T) {
			p := readGalleryPage(t, name, c)
			for _, row := range p.rows {
				p.checkVerdict(row, p.checkCells(row), everyRun)
				p.checkOutage(row)
			}
			p.checkLinks()
			p.checkPicture()
			p.checkSentences()
		})
	}
}

func readGalleryPage(t *testing.T, name string, c storedComparison) *galleryPage {
	p := &galleryPage{T: t, storedComparison: c, dir: path.Join(gallery, "compared", name)}
	var err error
	if p.root, err = html.Parse(strings.NewReader(capsizetest.ReadFile(t, path.Join(p.dir, comparisonPage)))); err != nil {
		t.Fatal(err)
	}

	titles := find(find(find(p.root, "thead", "")[0], "tr", "")[1], "th", "")[1:]
	for _, summary := range find(find(p.root, "table", "settings")[0], "summary", "") {
		header := summary.Parent.Parent
		at := slices.IndexFunc(c.Targets, func(row *storedRow) bool { return row.Target == textOf(summary) })
		row := shownRow{storedRow: c.Targets[at], verdict: textOf(find(header, "small", "")[0]), cells: map[string]*html.Node{}}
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
	if regexp.MustCompile(`(runs?|ops/s|inconclusive)$`).MatchString(text) {
		return
	}
	isShown := func(f harness.Finding) bool {
		return f.Name == text || harness.Number(f.Count) == number.FindString(text)
	}
	hasIt := func(run *storedRun) bool {
		return strings.HasPrefix(attribute(link, "href"), run.Dir+"/") && slices.ContainsFunc(run.results.Findings, isShown)
	}
	if !slices.ContainsFunc(row.Runs, hasIt) {
		p.Errorf("%s: %s has no finding with %q", row.Target, attribute(link, "href"), text)
	}
}

// wantedCell returns a pattern for the text of a cell.
func wantedCell(row *storedRow, column string) string {
	mark := "✓"
	violations, passes := 0, 0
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
		return fmt.Sprintf(`^✗ .* in %d of %s$`, violations, harness.Counted(violations+passes, "run"))
	case passes == 0 && column == "search":
		return `^(– not needed|\? inconclusive)`
	case passes == 0:
		return `^\? inconclusive`
	case column == "search":
		return fmt.Sprintf(`^%s %s failure rate ≤%s%%`, mark, harness.Counted(passes, "run"), failureBound(passes))
	case column == "maximum load":
		return `^` + mark + ` [\d,]+ ops/s`
	}
	return `^` + mark + ` ` + harness.Counted(passes, "run") + `\b`
}

// failureBound returns the percentage of failures with which some runs would all pass once in twenty times, rounded up to two digits.
func failureBound(passes int) string {
	percent := 100 * (1 - math.Pow(0.05, 1/float64(passes)))
	scale := math.Pow(10, 1-math.Floor(math.Log10(percent)))
	return strconv.FormatFloat(math.Ceil(percent*scale-1e-9)/scale, 'f', -1, 64)
}

// checkVerdict checks that a row has a verdict, and that it follows from the marks and from all other runs of the gallery.
func (p *galleryPage) checkVerdict(row shownRow, marks string, everyRun []harness.Results) {
	needs, _ := harness.ParseNeeds(p.Require)
	counterexample := slices.IndexFunc(everyRun, func(r harness.Results) bool {
		return r.Target == row.Target && slices.ContainsFunc(r.Findings, func(f harness.Finding) bool { return f.Breaks(needs.Guarantees) != "" })
	})
	lostWrites := false
	for column := range trialOfColumn {
		lostWrites = lostWrites || row.cells[column] != nil && strings.HasPrefix(textOf(row.cells[column]), "✗ lost ")
	}

	want, reason := "Correct", "its marks are "+marks
	switch {
	case lostWrites:
		want = "Lost writes"
	case strings.Contains(marks, "✗"):
		want = "Incorrect results"
	case counterexample >= 0:
		want = "Known violation"
		reason = "its target needs an entry in KnownViolations for " + everyRun[counterexample].Dir
	case strings.Contains(marks, "○"):
		want = "Kept, but not promised"
	}
	if row.verdict != want {
		p.Errorf("%s is shown as %q, want %q: %s", row.Target, row.verdict, want, reason)
	}
}

// checkOutage checks that an outage is that of the median partition. One with a remark is about the clients' time without a response.
func (p *galleryPage) checkOutage(row shownRow) {
	var outages []float64
	for _, run := range row.Runs {
		if run.Trial == "" && run.isConclusive() {
			ms := math.Inf(1)
			if measured := run.results.Faults[0].OthersWriteMS; measured != nil {
				ms = *measured
			}
			outages = append(outages, ms)
		}
	}
	slices.Sort(outages)
	median := outages[len(outages)/2]

	shown, _, _ := strings.Cut(textOf(row.cells["write outage"]), " worst run: ")
	switch {
	case strings.Contains(shown, "on average"), strings.Contains(shown, "for most clients"):
	case math.IsInf(median, 1) && strings.HasSuffix(shown, "until healed"):
	case median < 300 && shown == "<300 ms":
	case shown != harness.HowLong(time.Duration(median*float64(time.Millisecond))):
		p.Errorf("%s has a write outage of %q, but its partitions had %v ms", row.Target, shown, outages)
	}
}

var (
	number = regexp.MustCompile(`\d[\d,.]*(%| [mµ]?s\b)?`)
	markup = regexp.MustCompile(`(?s)<style>.*?</style>|<div id="log".*?</table>|<div id="data".*|<[^>]*>`)
)

// checkLinks checks that every linked number is on the page of its run, and that each row links only to its own runs.
func (p *galleryPage) checkLinks() {
	runOf := func(link *html.Node) (dir string, isRun bool) {
		dir, _, isRun = strings.Cut(attribute(link, "href"), "/"+store.ReportFile)
		return dir, isRun
	}
	for _, row := range p.rows {
		for _, link := range find(row.cells["partition"].Parent.Parent, "a", "") {
			if dir, isRun := runOf(link); isRun && !slices.ContainsFunc(row.Runs, func(run *storedRun) bool { return run.Dir == dir }) {
				p.Errorf("the row of %s links to %s", row.Target, dir)
			}
		}
	}

	numbersOn := map[string][]string{}
	for _, link := range find(p.root, "a", "") {
		dir, isRun := runOf(link)
		if !isRun {
			continue
		}
		if numbersOn[dir] == nil {
			page, err := os.ReadFile(path.Join(p.dir, dir, store.ReportFile))
			if err != nil {
				p.Fatal(err)
			}
			numbersOn[dir] = number.FindAllString(markup.ReplaceAllString(string(page), "\n"), -1)
		}
		text := textOf(link)
		countsRuns := strings.HasSuffix(text, " run") || strings.HasSuffix(text, " runs")
		if cited := number.FindString(text); cited != "" && !countsRuns && !slices.Contains(numbersOn[dir], cited) {
			p.Errorf("%q is not on the page of %s", text, dir)
		}
	}
}

// checkPicture checks that each row has a point, in the band of its verdict and at its outage on the fixed axis.
func (p *galleryPage) checkPicture() {
	points := map[string]*html.Node{}
	for _, point := range find(p.root, "p", "point") {
		points[textOf(find(point, "strong", "")[0])] = point
	}
	for _, row := range p.rows {
		point := points[row.Target]
		if point == nil {
			p.Errorf("%s is not in the picture", row.Target)
			continue
		}
		outage := row.metric("write outage")
		label := row.Target + " " + outage
		if math.IsInf(millisecondsIn(outage), 1) {
			label = row.Target + " until healed"
		}
		if band := textOf(find(point.Parent.Parent, "b", "")[0]); band != row.verdict || textOf(point) != label {
			p.Errorf("the picture has %q under %q, but the table has %s under %q", textOf(point), band, outage, row.verdict)
		}

		want := 95.0
		if ms := millisecondsIn(outage); !math.IsInf(ms, 1) {
			want = 80 * math.Log(ms/300) / math.Log(100_000.0/300)
		}
		if x, _ := strconv.ParseFloat(strings.Trim(attribute(point, "style"), "-x:%"), 64); math.Abs(x-want) > 1 {
			p.Errorf("%s with an outage of %s is at %v%% of the axis, want %.0f%%", row.Target, outage, x, want)
		}
	}
}

// checkSentences checks that the headline and the sentence about each product follow from the table.
func (p *galleryPage) checkSentences() {
	isInTime := func(row shownRow) bool {
		ms := millisecondsIn(row.metric("write outage"))
		return !math.IsInf(ms, 1) && (p.MaxOutageMS == 0 || ms <= p.MaxOutageMS)
	}
	sentences := find(find(p.root, "ul", "choices")[0], "li", "")
	var recommended, outages []string
	for i, settings := range p.products() {
		sentence := textOf(sentences[i])
		p.checkCitations(sentences[i], settings)

		correct := slices.DeleteFunc(slices.Clone(settings), func(row shownRow) bool { return row.verdict != "Correct" })
		if len(correct) == 0 {
			if strings.Contains(strings.Replace(sentence, "no setting was correct", "", 1), "was correct") {
				p.Errorf("no setting is correct, but the page says: %s", sentence)
			}
			continue
		}

		cheapest := correct[max(slices.IndexFunc(correct, isInTime), 0)]
		lead := cheapest.Target + " was correct"
		if len(settings) > 1 {
			lead = cheapest.Product + ": use " + cheapest.Target + ". It was correct"
			lead = strings.Replace(lead, "use "+cheapest.Product+".", "use the default.", 1)
		}
		if want := lead + ", with a write latency of " + cheapest.metric("write latency"); !strings.HasPrefix(sentence, want) {
			p.Errorf("the page says %q, want %q", sentence, want)
		}
		if isInTime(cheapest) {
			recommended = append(recommended, regexp.QuoteMeta(cheapest.Target))
			outages = append(outages, regexp.QuoteMeta(cheapest.metric("write outage")))
		}
	}

	const separator = `(, | and | or )`
	want := `, (no setting was correct|the closest is )`
	if len(recommended) > 0 {
		want = `, (choose )?` + strings.Join(recommended, separator) + `(: it|: they)? (was|were) correct, with (a write outage|write outages) of ` +
			strings.Join(outages, separator) + `[.;]`
	}
	if headline := textOf(find(p.root, "h1", "")[0]); !regexp.MustCompile(want).MatchString(headline) {
		p.Errorf("the headline is %q, want %#q", headline, want)
	}
}

// checkCitations checks that each number in the sentence about a product is in one of its rows, with the same link.
func (p *galleryPage) checkCitations(sentence *html.Node, settings []shownRow) {
	var inRows []string
	for _, row := range settings {
		for _, link := range find(row.cells["partition"].Parent, "a", "") {
			inRows = append(inRows, textOf(link)+" "+attribute(link, "href"))
		}
	}
	for _, link := range find(sentence, "a", "") {
		cited := textOf(link) + " " + attribute(link, "href")
		if !slices.Contains(inRows, cited) && !slices.Contains(inRows, cited+"#metrics") {
			p.Errorf("%q cites %s, which the table does not", textOf(sentence), cited)
		}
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
