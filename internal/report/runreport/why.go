package runreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// whySection is the part of the page that shows what capsize why has found.
type whySection struct {
	Title    string
	Lede     string
	Sequence *figure.Sequence // nil if no diagram could explain the violation
	Evidence []evidenceGroup
	Basis    string
}

// evidenceGroup has the conclusions about the faults, the moment, or the messages.
type evidenceGroup struct {
	Label       string
	Conclusions []why.Conclusion
}

// maxConclusions bounds a group, whatever why.json contains.
const maxConclusions = 20

func whySectionOf(in figure.Input) *whySection {
	e := in.Why
	if e == nil || len(in.Results.Findings) == 0 {
		return nil
	}

	s := &whySection{
		Title: fmt.Sprintf("Why: %s at %s", layout.Clean(e.Violation.Finding.Name, 80), prose.At(e.Violation.At)),
		Lede:  whyLede(e), Basis: whyBasis(e),
	}
	if !e.IsAboutLastingState() {
		s.Sequence = new(figure.SequenceOf(in))
	}
	if top := in.Results.Findings[0]; top.Name != e.Violation.Finding.Name || top.Impossible != e.Violation.Finding.Impossible {
		s.Lede = "This is another example than the one above. " + s.Lede
	}

	groups := []evidenceGroup{
		{"Faults", e.FaultConclusions()}, {"Moment", e.MomentConclusions()}, {"Messages", e.MessageConclusions()},
		{"Other violations", e.Conclusions(why.AboutOthers)},
	}
	if len(e.Faults) < len(e.FirstLook) { // otherwise, surer answers have replaced it
		groups = slices.Insert(groups, 0, evidenceGroup{"First look", e.Conclusions(why.AboutFirstLook)})
	}
	for _, g := range groups {
		g.Conclusions = g.Conclusions[:min(len(g.Conclusions), maxConclusions)]
		for i := range g.Conclusions {
			g.Conclusions[i].Text = layout.Clean(g.Conclusions[i].Text, 200)
		}
		if len(g.Conclusions) > 0 {
			s.Evidence = append(s.Evidence, g)
		}
	}
	return s
}

// whyLede says in one or two sentences what the violation needs, or returns "".
func whyLede(e *why.Explanation) string {
	const most = 4
	var faults, causes, messages []string
	for _, f := range e.Faults {
		if f.Need == why.Needed && len(faults) < most {
			faults = append(faults, layout.Clean(f.Name, 80))
		}
		if f.Need == why.OneCause && len(causes) < most {
			causes = append(causes, layout.Clean(f.Name, 80))
		}
	}
	if e.Messages != nil {
		for _, m := range e.Messages.Found {
			if m.Need == why.Needed && len(messages) < most {
				messages = append(messages, layout.Clean(fmt.Sprintf("“%s” from %s to %s", m.Title(), m.From, m.To), 120))
			}
		}
	}

	var sentences []string
	switch {
	case e.NeedsNoFault():
		sentences = append(sentences, "It needs no fault.")
	case len(causes) > 0:
		sentences = append(sentences, "One of several causes is "+prose.And(append(faults, causes...))+".")
	case len(faults) == 1:
		sentences = append(sentences, "It needs the fault "+faults[0]+".")
	case len(faults) > 1:
		sentences = append(sentences, "It needs the faults "+prose.And(faults)+".")
	case e.Moment.IsDecisive():
		sentences = append(sentences, "It becomes likely at "+prose.At(e.Moment.After.At)+".")
	}
	if len(messages) > 0 {
		sentences = append(sentences, "It did not occur without "+strings.Join(messages, ", or without ")+".")
	}
	return strings.Join(sentences, " ")
}

// whyBasis says how the conclusions were reached.
func whyBasis(e *why.Explanation) string {
	if e.Futures == 0 {
		return "No futures were run, so the diagram does not say which faults and messages are needed."
	}
	if e.IsAboutLastingState() {
		sources := []string{"the run", "its control"}
		if e.Replays > 0 {
			sources = append(sources, "a replay without the earlier faults")
		}
		return "This is based on " + prose.And(sources) + "."
	}
	basis := "This is based on " + prose.Counted(e.Replays, "replay") + ". " + why.Legend +
		" The futures that locate the moment omit all later faults." +
		" A message is withheld or delayed together with the later ones of its connection. If either of two causes suffices, neither may be needed."
	if e.Incomplete {
		basis = "The analysis was stopped before it was complete. " + basis
	}
	return basis
}
