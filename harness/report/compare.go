package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// Comparison is what several targets did under the same load and the same cut of the network.
type Comparison struct {
	Targets []*Compared `json:"targets"`
	Command string      `json:"command"` // to repeat it
	Setting string      `json:"setting"` // the load and the fault, in words
	Require string      `json:"require,omitempty"`
	For     string      `json:"for,omitempty"` // the use, such as locks
	Answer  string      `json:"answer"`        // in one sentence; Finish sets it
	Page    string      `json:"-"`             // where the page will be, for its links
}

// Finish chooses the run of each target that is shown, and says which targets can't be told apart, and sorts them: those without a
// wrong answer first, those that lost acknowledged writes last.
func (c *Comparison) Finish() {
	for _, a := range c.Targets {
		a.choose()
		a.measureCost()
		a.Equal = nil
		for _, b := range c.Targets {
			if a != b && c.groupOf(a) == c.groupOf(b) && a.like(b) {
				a.Equal = append(a.Equal, b.Target)
			}
		}
	}
	slices.SortStableFunc(c.Targets, func(a, b *Compared) int { return int(c.groupOf(a) - c.groupOf(b)) })
	c.Answer = c.answer()
}

func (c *Comparison) required() bool { return c.Require != "" && c.Require != string(harness.Nothing) }

func (c *Comparison) groupOf(t *Compared) group { return t.group(c.required()) }

// answer says who did what was required, or else who gave no wrong answer.
func (c *Comparison) answer() string {
	var good, open []string
	for _, t := range c.Targets {
		if g := c.groupOf(t); g <= neverWrong {
			good = append(good, clean(t.Target, 60))
		} else if g >= noVerdict {
			open = append(open, clean(t.Target, 60))
		}
	}
	did, nobody := " gave no wrong answer", "each gave wrong answers"
	if c.required() {
		did, nobody = " did what you required", "none did what you required"
	}
	var parts []string
	switch bad := len(c.Targets) - len(good) - len(open); {
	case len(good) > 0 && bad > 0:
		parts = append(parts, "only "+and(good)+did)
	case len(good) > 0:
		parts = append(parts, and(good)+did)
	case bad > 0:
		parts = append(parts, nobody)
	}
	if len(open) > 0 {
		parts = append(parts, "there is no verdict on "+and(open))
	}
	if c.For != "" {
		return "For " + clean(c.For, 20) + ", " + strings.Join(parts, "; ") + "."
	}
	return "In a network cut, " + strings.Join(parts, "; ") + "."
}

func and(names []string) string {
	last := len(names) - 1
	return strings.TrimPrefix(strings.Join(names[:last], ", ")+" and "+names[last], " and ")
}

// lede says what was required, in plain words, and what was done.
func (c *Comparison) lede() string {
	if !c.required() {
		return c.Setting
	}
	needs := strings.Split(clean(c.Require, 200), ",")
	for i, need := range needs {
		if means := harness.Guarantee(strings.TrimSpace(need)).Doc(); means != "" {
			needs[i] = means + " (" + need + ")"
		}
	}
	return "You required: " + strings.Join(needs, "; ") + ". " + c.Setting
}

// comparedRow is a target as the page, the terminal and the Markdown show it.
type comparedRow struct {
	Group                    string // "" if it is that of the row above
	Target, Version, Summary string
	Mark, Story              string // what went wrong, and in how many runs
	Needs, Notes, Link       string
	Broken                   bool
	Answered                 [4]answeredCell // reads and writes on the side that was cut off, and on the other
	Figures                  []figure
	Picture                  *clientsPicture
}

type answeredCell struct{ Text, About, Width, Wrong string }

func (c *Comparison) rows() []comparedRow {
	var rows []comparedRow
	for i, t := range c.Targets {
		cell := func(about string, answered, wrong *float64) answeredCell {
			about = fmt.Sprintf("%s: %s answered, %s wrong", about, percent(answered), percent(wrong))
			return answeredCell{percent(answered), about, num(100 * value(answered)), num(100 * value(wrong))}
		}
		r := comparedRow{
			Target: clean(t.Target, 60), Version: clean(t.Versions["server"], 60), Summary: clean(t.Summary, 200),
			Mark: t.mark(), Story: t.story(), Broken: t.BrokePromise, Figures: t.figures(), Link: linkTo(t.Shown, filepath.Dir(c.Page)),
			Answered: [...]answeredCell{
				cell("cut off, reads", t.Reads.Answered.Hit, t.Reads.Wrong.Hit), cell("cut off, writes", t.Writes.Answered.Hit, t.Writes.Wrong.Hit),
				cell("others, reads", t.Reads.Answered.Others, t.Reads.Wrong.Others), cell("others, writes", t.Writes.Answered.Others, t.Writes.Wrong.Others),
			},
		}
		if notes := t.notes(); len(notes) > 0 {
			r.Notes = strings.Join(notes, ". ") + "."
		}
		if t.Runs > 0 {
			r.Picture = clientsPictureOf(t.shown, struckFaults(t.shown.Results.Faults)[0].Nodes...)
		}
		var needs []string
		for _, need := range slices.Sorted(maps.Keys(t.Needs)) {
			needs = append(needs, map[bool]string{true: "✓ ", false: "✗ "}[t.Needs[need]]+need)
		}
		for _, need := range slices.Sorted(slices.Values(t.Open)) {
			needs = append(needs, "? "+need)
		}
		if r.Needs = clean(strings.Join(needs, ", "), 400); i == 0 || c.groupOf(t) != c.groupOf(c.Targets[i-1]) {
			r.Group = groupNames[c.groupOf(t)]
		}
		rows = append(rows, r)
	}
	return rows
}

// HTML writes the comparison as one self-contained page.
func (c *Comparison) HTML(w io.Writer) error {
	return pages().ExecuteTemplate(w, "compare.html", map[string]any{
		"Answer": c.answer(), "Lede": c.lede(), "Rows": c.rows(), "Shares": sharesText, "Commands": []fact{{"Run it again", command(c.Command)}},
	})
}

// Text writes the comparison for the terminal, with a line for the clients of the node that was cut off and one for the
// others: o is a right answer, a dot no answer, and X a wrong one. It ends with the answer.
func (c *Comparison) Text(w io.Writer, options TextOptions) error {
	p := newPrinter(options)
	const left, column = 13, 8
	p.line(p.style.dim(padLeft("answered in the cut:   reads  writes", p.width)))
	for i, r := range c.rows() {
		if r.Group != "" {
			p.line(p.style.bold(r.Group))
		}
		p.paragraph("  "+p.style.bold(r.Target)+"  ", cells(r.Target)+4, p.style.plain, cmp.Or(r.Version, r.Summary, "–"))
		if r.Picture != nil {
			cut, others := strips(c.Targets[i].shown, p.width-left-2*column)
			p.line(p.style.dim(pad("    cut off", left)) + cut + padLeft(r.Answered[0].Text, column) + padLeft(r.Answered[1].Text, column))
			p.line(p.style.dim(pad("    others", left)) + others + padLeft(r.Answered[2].Text, column) + padLeft(r.Answered[3].Text, column))
		}
		paint := p.style.plain
		if r.Broken {
			paint = p.style.bad
		}
		p.paragraph("    ", 4, paint, r.Mark+" "+r.Story+".")
		figures := ""
		for _, f := range r.Figures {
			if f.Value != "–" {
				figures += upper(f.Label) + ": " + f.String() + ". "
			}
		}
		for _, text := range []string{r.Needs, figures + r.Notes} {
			if text != "" {
				p.paragraph("    ", 4, p.style.plain, text)
			}
		}
		p.line("")
	}
	p.paragraph("  ", 2, p.style.dim, "o right answer, . no answer, X wrong answer or a lost write. "+sharesText+" "+c.lede())
	if p.page != "" {
		p.pasted("report", clean(p.page, 300))
	}
	p.pasted("again", p.command(c.Command))
	p.line("")
	p.paragraph("", 0, p.style.bold, c.answer())
	_, err := w.Write(p.out.Bytes())
	return err
}

// strips draws the time of the clients of the node that was cut off, and of the others, in text.
func strips(in Input, width int) (cut, others string) {
	hit := struckFaults(in.Results.Faults)[0].Nodes
	end := loadLength(in)
	var sides [2][clientCells][3]time.Duration
	for s := range in.Results.ClientTime(in.History, in.Info) {
		side := 1
		if slices.Contains(hit, s.Call.Node) {
			side = 0
		}
		spread(&sides[side], s, end)
	}
	draw := func(cells *[clientCells][3]time.Duration) string {
		var b strings.Builder
		for x := range width {
			var all [3]time.Duration
			for i := x * clientCells / width; i < (x+1)*clientCells/width; i++ {
				for k := range all {
					all[k] += cells[i][k]
				}
			}
			switch {
			case all[harness.WrongAnswer]*10 > all[harness.RightAnswer]+all[harness.NoAnswer]:
				b.WriteByte('X')
			case all[harness.NoAnswer] > all[harness.RightAnswer]:
				b.WriteByte('.')
			default:
				b.WriteByte('o')
			}
		}
		return b.String()
	}
	return draw(&sides[0]), draw(&sides[1])
}

// Markdown writes the comparison as a table.
func (c *Comparison) Markdown(w io.Writer) error {
	m := markdown{limit: markdownLimit}
	m.block("# " + escaped(c.answer()))
	head := []string{"target", "", "cut off: reads answered", "writes", "others: reads", "writes"}
	for _, f := range new(Compared).figures() {
		head = append(head, f.Label)
	}
	var cells [][]string
	for _, r := range c.rows() {
		row := []string{strings.TrimSuffix(r.Target+", "+r.Version, ", "), strings.TrimSpace(r.Mark + " " + r.Story + ". " + r.Notes + " " + r.Needs)}
		for _, share := range r.Answered {
			row = append(row, share.Text)
		}
		for _, f := range r.Figures {
			row = append(row, f.String())
		}
		cells = append(cells, row)
	}
	m.table(head, "--- ---"+strings.Repeat(" --:", len(head)-2), cells)
	m.block(escaped(sharesText + " " + c.lede()))
	m.fence(command(c.Command))
	_, err := w.Write(m.out.Bytes())
	return err
}

// sharesText says what the percentages are of.
const sharesText = "Answered is a share of the clients' time while the network was cut."
