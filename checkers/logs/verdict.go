package logs

import (
	"cmp"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

// parts are the guarantees that make up [harness.OrderedLog].
var parts = []harness.Guarantee{harness.Durable, harness.Gapless, harness.OneOrder, harness.InOrder, harness.DefiniteErrors}

// verdict decides each guarantee by itself.
func (f *findings) verdict(interrupted bool) harness.Verdict {
	v := harness.Verdict{
		Validity: harness.Valid, Reason: f.validReason(),
		Weaker: map[harness.Guarantee]harness.Validity{}, WhyUnknown: map[harness.Guarantee]string{},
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
		v.Weaker[g] = harness.Valid
		if breaks(v.Anomalies, g) {
			v.Weaker[g] = harness.Invalid
		} else if why := f.whyUnknown(g, interrupted); why != "" {
			v.Weaker[g] = harness.Unknown
			v.WhyUnknown[g] = why
			undecided = cmp.Or(undecided, why)
		}
	}

	switch {
	case len(v.Anomalies) > 0:
		v.Validity = harness.Invalid
		v.Reason = v.Anomalies[0].Summary
	case undecided != "":
		v.Validity = harness.Unknown
		v.Reason = undecided
	}
	return v
}

func breaks(anomalies []harness.Anomaly, g harness.Guarantee) bool {
	for i := range anomalies {
		if anomalies[i].Breaks(g) {
			return true
		}
	}
	return false
}

// whyUnknown says why a guarantee that no anomaly breaks is still not verified, or returns "".
func (f *findings) whyUnknown(g harness.Guarantee, interrupted bool) string {
	switch {
	case interrupted:
		return "the check ran out of time or was interrupted"
	case g == harness.Durable && f.unseen > 0 && f.unexplainedFinalStart:
		return f.doubts[harness.Gapless]
	case f.delivered == 0:
		return "no subscription delivered any record"
	case g == harness.Durable && f.unseen > 0 && f.unseenIn.final:
		return fmt.Sprintf("the final subscriptions stalled, failed or ran out of time before they reached %s (the first is in %s), "+
			"which may or may not be lost",
			harness.Counted(f.unseen, "acknowledged record"), f.unseenIn)
	case g == harness.Durable && f.unseen > 0:
		return fmt.Sprintf("no poll returned %s (the first is in %s), and without a complete final read a lost record looks like an unread one",
			harness.Counted(f.unseen, "acknowledged record"), f.unseenIn)
	}
	return f.doubts[g]
}

func (f *findings) validReason() string {
	text := fmt.Sprintf("subscriptions delivered %s in one order and without gaps", harness.Counted(f.delivered, "record"))
	if f.discarded > 0 {
		text += fmt.Sprintf("; the server had discarded %s of the %s before the final reads",
			harness.Number(f.discarded), harness.Counted(f.acknowledged, "acknowledged record"))
	}
	return text
}
