package why

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Conclusion is one statement of an explanation, with its evidence. The terminal and the page show the same conclusions. Their texts
// contain names from the run, so they are untrusted.
type Conclusion struct {
	Time     string // "" if the statement is not about one moment
	Text     string
	Evidence string // may be ""
	Need     Need   // "" unless the statement is about one fault or message
}

// Topic is a part of an explanation.
type Topic string

// The topics. Those with conclusions are named as their labels.
const (
	AboutViolation Topic = "violation"
	AboutFirstLook Topic = "first look"
	AboutOthers    Topic = "others"
	AboutMoment    Topic = "moment"
	AboutFaults    Topic = "faults"
	AboutMessages  Topic = "messages"
)

// Topics are those with conclusions, in the order in which an analysis reaches them.
var Topics = []Topic{AboutFirstLook, AboutMoment, AboutFaults, AboutMessages, AboutOthers}

// Conclusions returns what an explanation says about a topic.
func (e *Explanation) Conclusions(about Topic) []Conclusion {
	switch about {
	case AboutFirstLook:
		return e.firstLookConclusions()
	case AboutOthers:
		return e.otherConclusions()
	case AboutMoment:
		return e.MomentConclusions()
	case AboutFaults:
		return e.FaultConclusions()
	case AboutMessages:
		return e.MessageConclusions()
	default:
		return nil
	}
}

// firstLookConclusions says what one replay without each fault has shown.
func (e *Explanation) firstLookConclusions() (all []Conclusion) {
	needless := 0
	for _, f := range e.FirstLook {
		switch {
		case f.Need == NotNeeded:
			needless++
		case f.Without.Runs == 0:
			all = append(all, Conclusion{Time: prose.At(f.Began), Text: "without " + f.Name + ", no verdict"})
		default:
			all = append(all, Conclusion{
				Time: prose.At(f.Began), Text: "without " + f.Name + ", no " + e.Violation.Finding.Name,
				Evidence: "one replay, which may be chance",
			})
		}
	}
	if needless > 0 {
		all = append(all, Conclusion{Text: prose.Counted(needless, "fault") + ": not needed", Need: NotNeeded})
	}
	return all
}

// otherConclusions lists the violations that did not count as the analyzed one.
func (e *Explanation) otherConclusions() (all []Conclusion) {
	for _, name := range slices.Sorted(maps.Keys(e.Others)) {
		all = append(all, Conclusion{Text: name + ", in " + prose.Counted(e.Others[name], "replay") + ": not counted"})
	}
	return all
}

// maxUnclear is how many unclear faults are listed individually.
const maxUnclear = 2

// FaultConclusions says which faults the violation needs.
func (e *Explanation) FaultConclusions() []Conclusion {
	switch {
	case e.NeedsNoFault() && e.Violation.Faults == 0:
		return []Conclusion{{Text: "needs no fault", Evidence: "no fault had begun before the violation"}}
	case e.NeedsNoFault():
		return []Conclusion{{Text: "needs no fault", Evidence: fraction(e.WithoutFaults) + " replays without any fault fail"}}
	}

	counts := map[Need]int{}
	for _, f := range e.Faults {
		counts[f.Need]++
	}

	var all []Conclusion
	unlisted := max(counts[Unclear]-maxUnclear, 0)
	if unlisted > 0 {
		all = append(all, Conclusion{Text: prose.Counted(unlisted, "earlier fault") + ": unclear", Need: Unclear})
	}
	for _, f := range e.Faults {
		switch {
		case f.Need == Unclear && unlisted > 0:
			unlisted--
		case f.Need == OneCause:
			c := f.conclusion(f.Began, f.Name)
			c.Evidence += "; with the later faults, " + fraction(f.WithOthers) + " fail without it"
			all = append(all, c)
		case f.Need != NotNeeded:
			all = append(all, f.conclusion(f.Began, f.Name))
		}
	}

	if untested := e.Violation.Faults - len(e.Faults); untested > 0 && e.Futures > 0 {
		state := ": not tested"
		if len(e.FirstLook) == e.Violation.Faults {
			state = ": only the first look"
		}
		all = append(all, Conclusion{Text: prose.Counted(untested, "other fault") + state})
	}
	if n := counts[NotNeeded]; n > 0 {
		all = append(all, Conclusion{Text: prose.Counted(n, "other fault") + ": not needed", Need: NotNeeded})
	}
	return all
}

func (v Evidence) conclusion(at time.Duration, subject string) Conclusion {
	evidence := fmt.Sprintf("%s futures fail with it, and %s without it", fraction(v.With), fraction(v.Without))
	switch {
	case v.ByControl:
		evidence = "the system worked until this fault, and under the same load without faults"
	case v.Without.Runs == 0:
		evidence = "no replay without it produced a verdict"
	case v.With.Runs == 0:
		evidence = "one replay without it passed, which may be chance"
	case v.With.Hits == 0:
		evidence = fmt.Sprintf("too rare to tell: %s futures fail even with it", fraction(v.With))
	}
	if v.Others > 0 {
		evidence += fmt.Sprintf("; %d without it had another violation", v.Others)
	}
	return Conclusion{Time: prose.At(at), Text: subject + ": " + string(v.Need), Evidence: evidence, Need: v.Need}
}

// MomentConclusions says from which moment the futures fail.
func (e *Explanation) MomentConclusions() []Conclusion {
	m := e.Moment
	switch {
	case m == nil || m.Before == nil && m.After == nil:
		return nil
	case m.After == nil:
		return []Conclusion{{
			Text:     "none found: the outcome depends on timing after " + prose.At(m.Before.At),
			Evidence: fraction(m.Before.Rate) + " futures from then fail",
		}}
	case m.Before == nil:
		return []Conclusion{{
			Text:     "none: futures fail from the start of the load",
			Evidence: fraction(m.After.Rate) + " fail" + lowerBound(m.After.Rate),
		}}
	}

	if !m.IsDecisive() {
		return []Conclusion{{
			Text: "none found: failure becomes more likely only gradually",
			Evidence: fmt.Sprintf("%s futures from %s fail, and %s from %s", fraction(m.Before.Rate), prose.At(m.Before.At),
				fraction(m.After.Rate), prose.At(m.After.At)),
		}}
	}

	return []Conclusion{{
		Time: prose.At(m.After.At),
		Text: cmp.Or(m.Event, "failure has become likely within the last "+prose.HowLong(m.After.At-m.Before.At)),
		Evidence: fmt.Sprintf("%s futures fail before it, and %s after it%s", fraction(m.Before.Rate), fraction(m.After.Rate),
			lowerBound(m.After.Rate)),
	}}
}

// Legend explains the evidence of the conclusions.
const Legend = "A future is a replay with other random numbers from some moment on. A percentage is a lower bound with 95% confidence."

// lowerBound says how many of all possible futures fail at least, given a sample.
func lowerBound(r stats.Rate) string {
	low, _ := r.Interval()
	return " (≥" + prose.Percent(low) + ")"
}

// MessageConclusions says which messages the violation needs.
func (e *Explanation) MessageConclusions() []Conclusion {
	m := e.Messages
	if m == nil {
		return nil
	}

	var all []Conclusion
	for _, found := range m.Found {
		subject := found.Route() + " " + found.Title()
		if found.IsLate() {
			subject += " (" + prose.HowLong(*found.Delivered-found.Sent) + " old)"
		}
		if found.Delivered != nil {
			all = append(all, found.conclusion(*found.Delivered, subject))
		}
	}

	period := " delivered from " + prose.At(m.Since) + " to " + prose.At(m.Until)
	verb := "withheld "
	if e.Horizon.FinalReads {
		verb = "delayed "
	}
	tested := verb + prose.Number(m.Tested) + " of the " + prose.Number(m.Tested+m.Untested) + period
	switch {
	case len(all) == 0 && m.Tested+m.Untested == 0:
		return []Conclusion{{Text: "none was" + period}}
	case len(all) == 0:
		all = append(all, Conclusion{Text: "no single message was found to be a cause", Evidence: tested})
	case m.Untested > 0:
		all = append(all, Conclusion{Text: prose.Counted(m.Untested, "other message") + ": not tested"})
	}
	if m.Routine > 0 {
		all = append(all, Conclusion{Text: prose.Counted(m.Routine, "ordinary message") + ": needed for any response"})
	}
	return all
}

// fraction returns "3 of 10".
func fraction(r stats.Rate) string { return prose.Number(r.Hits) + " of " + prose.Number(r.Runs) }

// AtDecision adds the flags with which the debug command stops where the violation is decided: just before the last message that it
// needs, or at the decisive moment if that is later. run is how the command names the run.
func (e *Explanation) AtDecision(debug cmdline.Command) cmdline.Command {
	at := e.Violation.Began
	node := e.Violation.Node
	if e.Moment != nil && e.Moment.Before != nil {
		at = e.Moment.Before.At
		node = cmp.Or(e.Moment.Node, node)
	}
	if e.Messages != nil {
		for _, m := range e.Messages.Found {
			if m.Need == Needed && m.Delivered != nil && *m.Delivered >= e.Messages.Since {
				at = *m.Delivered
				node = m.To
			}
		}
	}

	debug = debug.With("at", at.Truncate(time.Millisecond))
	if node != "" {
		debug = debug.With("node", node)
	}
	return debug
}
