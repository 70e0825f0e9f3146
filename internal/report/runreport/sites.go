package runreport

import (
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The most call sites that the terminal and the page list.
const (
	maxTextSites = 6
	maxPageSites = harness.MaxSites
)

// namedSites returns the call sites that the faults of a run with findings named and hit, with what happened at each. It returns at
// most limit sites, and the number of sites left out.
func namedSites(r harness.Results, limit int) (list []layout.Fact, more int) {
	if len(r.Findings) == 0 {
		return nil, 0
	}

	counts := map[string]map[string]int{} // by site, and by kind of fault
	for _, f := range r.Faults {
		if faultname.Seeded(f.Fault) {
			continue
		}
		kind := faultname.Kind(f.Fault)
		for site, n := range f.Sites {
			if counts[site] == nil {
				counts[site] = map[string]int{}
			}
			counts[site][kind] += n
		}
	}

	for _, site := range slices.SortedFunc(maps.Keys(counts), faultname.CompareSites) {
		var parts []string
		for _, kind := range slices.Sorted(maps.Keys(counts[site])) {
			parts = append(parts, prose.Counted(counts[site][kind], layout.Clean(kind, 20)))
		}
		list = append(list, layout.Fact{Label: layout.Clean(site, 100), Text: prose.And(parts)})
	}
	shown := min(len(list), limit)
	return list[:shown], len(list) - shown
}

// sites writes the call sites that the faults named. It does not say that the finding needs them, because only shrink can tell.
func (p *printer) sites(r harness.Results) {
	list, more := namedSites(r, maxTextSites)
	if len(list) == 0 {
		return
	}

	width := 0
	for _, site := range list {
		width = max(width, layout.Width(site.Label))
	}
	p.Line("  Faults were injected at these call sites:")
	for _, site := range list {
		// A long name pushes the rest to the next line, so that the name stays whole.
		if 4+width+2+layout.Width(site.Text) > p.Width {
			p.Line("    " + p.Style.Bold(site.Label))
			p.Paragraph("      ", 6, p.Style.Plain, site.Text)
			continue
		}
		p.Line("    " + p.Style.Bold(layout.Pad(site.Label, width)) + "  " + site.Text)
	}
	if more > 0 {
		p.Line("    " + p.Style.Dim("… and "+prose.Counted(more, "more call site")))
	}
	p.Line("")
}

// siteSteps suggests shrinking a violation if the seed selected call sites.
func siteSteps(in figure.Input) []step {
	hit := map[string]int{}
	for _, f := range in.Results.Faults {
		if faultname.Seeded(f.Fault) {
			maps.Copy(hit, f.Sites)
		}
	}
	if len(hit) == 0 || !canReplay(in) {
		return nil
	}

	return []step{{
		Text: "faults were injected at " + prose.Counted(len(hit), "call site") +
			" that the seed selected. To find the sites that the violation needs, shrink the run",
		Command: layout.SuggestedCommand(ReplayCommand("shrink", in.Folder, in.Info)),
	}}
}
