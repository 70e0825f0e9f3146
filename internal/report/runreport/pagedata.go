package runreport

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// The page has all calls up to these limits. Beyond them it has those nearest to the stories, or else to the faults.
const (
	maxCalls = 10_000
	maxData  = 85_000 // bytes
)

// pageData is what run.js works with.
type pageData struct {
	Stories        []story
	First          int     // the ID of the story that the page begins with
	Wrong          int     // operations, with those that have no story
	End, Low, High float64 // of the axes, in milliseconds
	Allowance      float64 `json:",omitempty"` // see harness.Regions.Allowance
	Axis           figure.Axis
	Strips         []figure.Strip
	Clients        int          // 0 if each process is one
	Windows        [][2]float64 // in which Calls lacks nothing
	// Calls has a list for each field, which packs better than one for each call. Times are in tenths of a millisecond.
	Calls struct {
		Gap, Took, Process, Wrong []int // since the call before; -1 if it never returned; the index if it is wrong, else -1
		Key, Text                 []string
		Answered                  []bool
		// Line and Outcome place the call in a [figure.RequestsPicture].
		Line    []int            `json:",omitempty"`
		Outcome []impact.Outcome `json:",omitempty"`
	}

	requests *figure.RequestsPicture // nil for a datastore
}

// dataOf returns the data of the script as JSON, deflated, in base64.
func dataOf(in figure.Input, p *Page) string {
	d := pageData{Stories: p.Stories, First: p.Story.ID, End: layout.Milliseconds(figure.LoadLength(in)), Clients: in.Info.Concurrency}
	d.Axis = figure.AxisOf(in)
	d.Allowance = layout.Milliseconds(in.Info.Regions.Allowance())
	wrong := in.Results.WrongOps()
	d.Wrong = len(wrong)
	if p.Heat == nil {
		return d.packed()
	}
	if d.Low, d.High = p.Heat.Low, p.Heat.High; p.Clients != nil {
		d.Strips = p.Clients.Strips
	}
	if p.Requests != nil {
		d.requests = p.Requests
		d.Strips = p.Requests.Strips
	}
	around := momentsOf(p.Stories)
	if len(around) == 0 || p.Grid != nil {
		around = append(around, 0)
		for _, f := range figure.InjectedFaults(in.Results.Faults) {
			around = append(around, f.StartMS)
		}
		slices.Sort(around)
	}
	distances := make([]float64, len(in.History.Pairs))
	for i := range distances {
		distances[i] = around.distance(layout.Milliseconds(in.History.Pairs[i].Call))
	}
	slices.Sort(distances)
	for most := min(maxCalls, len(distances)); ; {
		within := d.End + distances[len(distances)-1]
		if most < len(distances) {
			within = distances[most]
		}
		packed := d.withCalls(in, wrong, around, within).packed()
		if len(packed) <= maxData || most < maxCalls/20 {
			return packed
		}
		most = int(0.9 * float64(most) * maxData / float64(len(packed)))
	}
}

// withCalls adds the calls of the load that are less than some milliseconds from a moment.
func (d pageData) withCalls(in figure.Input, wrong map[int]bool, around moments, within float64) pageData {
	for _, m := range around {
		if last := len(d.Windows) - 1; last >= 0 && d.Windows[last][1] >= m-within {
			d.Windows[last][1] = m + within
		} else {
			d.Windows = append(d.Windows, [2]float64{m - within, m + within})
		}
	}
	const tenth = 100 * time.Microsecond
	c, last := &d.Calls, 0
	for i := range in.History.Pairs {
		p := &in.History.Pairs[i]
		if p.Final || around.distance(layout.Milliseconds(p.Call)) >= within {
			continue
		}
		op, at, took, index := record.OpResultOf(*p), int(p.Call/tenth), -1, -1
		if p.Returned() {
			took = int(p.Latency() / tenth)
		}
		if wrong[p.Index] {
			index = p.Index
		}
		c.Gap, c.Took, c.Process, c.Wrong = append(c.Gap, at-last), append(c.Took, took), append(c.Process, p.Process), append(c.Wrong, index)
		c.Key, c.Answered = append(c.Key, keysOf(op)), append(c.Answered, p.Answered())
		c.Text = append(c.Text, strings.TrimSpace(layout.Clean(layout.OpText(op, nil), 200)+layout.OutcomeNote(op)+" "+layout.Clean(op.Error, 80)))
		if d.requests != nil {
			c.Line = append(c.Line, d.requests.LineOf(p))
			c.Outcome = append(c.Outcome, d.requests.OutcomeOf(p))
		}
		last = at
	}
	return d
}

// keysOf returns the keys that an operation touches, with tabs between them.
func keysOf(op record.OpResult) string {
	steps, isTxn := layout.MicroOps(op)
	if !isTxn {
		return layout.Clean(op.Key, 40)
	}
	var keys []string
	for _, m := range steps {
		keys = append(keys, layout.KeyText(m.Key))
	}
	slices.Sort(keys)
	return strings.Join(slices.Compact(keys), "\t")
}

func (d pageData) packed() string {
	var b bytes.Buffer
	w := zlib.NewWriter(&b)
	_ = json.NewEncoder(w).Encode(d) // finite numbers and texts, into memory
	_ = w.Close()
	return base64.RawURLEncoding.EncodeToString(b.Bytes()) // which needs no escapes in HTML
}
