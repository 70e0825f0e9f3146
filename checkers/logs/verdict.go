package logs

import (
	"cmp"
	"fmt"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// parts are the guarantees that make up [harness.OrderedLog].
var parts = []consistency.Guarantee{consistency.Durable, consistency.Gapless, consistency.OneOrder, consistency.InOrder, consistency.DefiniteErrors}

// verdict decides each guarantee by itself.
func (f *findings) verdict(interrupted bool) consistency.Verdict {
	v := consistency.Verdict{
		Validity: consistency.Valid, Reason: f.validReason(),
		Weaker: map[consistency.Guarantee]consistency.Validity{}, WhyUnknown: map[consistency.Guarantee]string{},
		Stats: map[string]any{
			"model": modelName, "acknowledged": f.acknowledged, "delivered": f.delivered, "discarded": f.discarded, "unseen": f.unseen,
		},
	}
	for k := range f.occurrences {
		if len(f.occurrences[k]) > 0 {
			v.Anomalies = append(v.Anomalies, f.anomaly(kind(k)))
		}
	}

	undecided := ""
	for _, g := range parts {
		v.Weaker[g] = consistency.Valid
		if breaks(v.Anomalies, g) {
			v.Weaker[g] = consistency.Invalid
		} else if why := f.whyUnknown(g, interrupted); why != "" {
			v.Weaker[g] = consistency.Unknown
			v.WhyUnknown[g] = why
			undecided = cmp.Or(undecided, why)
		}
	}

	switch {
	case len(v.Anomalies) > 0:
		v.Validity = consistency.Invalid
		v.Reason = v.Anomalies[0].Summary
	case undecided != "":
		v.Validity = consistency.Unknown
		v.Reason = undecided
	}
	return v
}

func breaks(anomalies []consistency.Anomaly, g consistency.Guarantee) bool {
	for i := range anomalies {
		if anomalies[i].Breaks(g) {
			return true
		}
	}
	return false
}

// whyUnknown says why a guarantee that no anomaly breaks is still not verified, or returns "".
func (f *findings) whyUnknown(g consistency.Guarantee, interrupted bool) string {
	switch {
	case interrupted:
		return "the check ran out of time or was interrupted"
	case g == consistency.Durable && f.unseen > 0 && f.unexplainedFinalStart:
		return f.doubts[consistency.Gapless]
	case f.delivered == 0:
		return "no subscription delivered any record"
	case g == consistency.Durable && f.unseen > 0 && f.unseenIn.final:
		return fmt.Sprintf("the final subscriptions stalled, failed or ran out of time before they reached %s (the first is in %s), "+
			"which may or may not be lost",
			prose.Counted(f.unseen, "acknowledged record"), f.unseenIn)
	case g == consistency.Durable && f.unseen > 0:
		return fmt.Sprintf("no poll returned %s (the first is in %s), and without a complete final read a lost record looks like an unread one",
			prose.Counted(f.unseen, "acknowledged record"), f.unseenIn)
	}
	return f.doubts[g]
}

func (f *findings) validReason() string {
	text := fmt.Sprintf("subscriptions delivered %s in one order and without gaps", prose.Counted(f.delivered, "record"))
	if f.discarded > 0 {
		text += fmt.Sprintf("; the server had discarded %s of the %s before the final reads",
			prose.Number(f.discarded), prose.Counted(f.acknowledged, "acknowledged record"))
	}
	return text
}
