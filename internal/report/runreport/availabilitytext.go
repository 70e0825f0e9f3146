package runreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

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

// silence writes for how long the nodes served no reads, and no writes, during each kind of fault. An application has its grid instead.
func (p *printer) silence(r harness.Results) {
	if slices.ContainsFunc(r.Faults, func(f record.FaultResult) bool { return f.Step > 0 }) {
		return // the few operations of a scenario do not measure an outage
	}
	if g := spreadOf(r); g != nil {
		p.grid(g)
		return
	}
	kinds, names := map[string][]record.FaultResult{}, []string{}
	for _, f := range figure.InjectedFaults(r.Faults) {
		name := layout.Clean(faultname.Kind(f.Fault), 30)
		if kinds[name] == nil {
			names = append(names, name)
		}
		kinds[name] = append(kinds[name], f)
	}

	var rows [][]string
	shown := 0
	for _, name := range names {
		hit, others := unservedDuring(HitSide, kinds[name]...), unservedDuring(OtherSide, kinds[name]...)
		if !hit.wasTried() && !others.wasTried() {
			continue
		}
		if shown == maxTextKinds {
			rows = append(rows, []string{"  …", "", ""})
			break
		}
		shown++

		lengthMS := meanLengthMS(kinds[name])
		label := prose.Counted(len(kinds[name]), name+" fault") + " of " + seconds(lengthMS)
		rows = append(rows, []string{"  " + label, hit.down.secondsOf(lengthMS), others.down.secondsOf(lengthMS)})
		if hit.wasSlow() || others.wasSlow() {
			rows = append(rows, []string{"    available, but slow", hit.slow.secondsOf(lengthMS), others.slow.secondsOf(lengthMS)})
		}
	}

	if len(rows) > 0 {
		p.Table([][]string{{"outage (reads / writes)", "  affected nodes", "  other nodes"}}, rows)
	}
	if r.Ops.Aborted > 0 {
		p.Paragraph("  ", 2, p.Style.Plain, r.Ops.AbortedText()+".")
	}
	p.Gap()
}

// meanLengthMS returns how long the faults that ended took on average.
func meanLengthMS(faults []record.FaultResult) float64 {
	var totalMS, count float64
	for _, f := range faults {
		if f.EndMS != nil {
			totalMS += *f.EndMS - f.StartMS
			count++
		}
	}
	return totalMS / max(count, 1)
}

// secondsOf returns the fractions of a length of time, as in "0 s / 4.1 s".
func (f fractions) secondsOf(lengthMS float64) string {
	if f == (fractions{}) {
		return "–"
	}
	texts := []string{"–", "–"}
	for kind, fraction := range f {
		if fraction != nil {
			texts[kind] = seconds(*fraction * lengthMS)
		}
	}
	return strings.Join(texts, " / ")
}

// seconds uses one unit for all lengths, so that a column is easy to compare.
func seconds(ms float64) string { return layout.Coordinate(ms/1000) + " s" }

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
			p.Line("  " + p.Style.Dim(fmt.Sprintf("… %s in the HTML report", prose.Counted(len(struck)-i, "more fault"))))
			return
		}
		name := fmt.Sprintf("#%d %s", f.ID, layout.Clean(faultname.WithoutSites(f.Fault), 28))
		hit, others := unservedDuring(HitSide, f), unservedDuring(OtherSide, f)
		row := unavailableRow(name, hit.down.pair(), others.down.pair())
		p.Line(row + layout.PadLeft(recoveryText(f.Recovery), recoveryWidth))
		p.slowRow(hit, others)
	}
}
