package facts

import (
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/responses"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Symptom describes a difference in a clause. timeout is that of a request.
func Symptom(d recovery.Difference, timeout time.Duration) string {
	requests := fmt.Sprintf("%s of %s %s", prose.Number(len(d.Deviant)), prose.Number(len(d.Samples)), requestsOf(d.Stream))
	switch {
	case d.Aspect == recovery.NoWork:
		return "no new write became visible"
	case d.Aspect == recovery.Traffic:
		return fmt.Sprintf("the traffic from %s to %s %s", d.Route.From, d.Route.To, describeLevel(d.Level))
	case len(d.Deviant) == 0:
		return "too few " + requestsOf(d.Stream) + " completed"
	case d.Aspect == recovery.Latency:
		return fmt.Sprintf("%s took about %s instead of %s", requests, prose.HowLong(d.Deviant.Quantile(0.5)), prose.HowLong(d.Usual.Median))
	}

	last := d.Deviant[len(d.Deviant)-1]
	switch {
	case d.Aspect == recovery.Forms:
		changed, usual := responses.Contrast(responses.Form(last.Form), d.Usual.CommonForm())
		return fmt.Sprintf("%s got %s instead of %s", requests, changed, usual)
	case last.Pending:
		return requests + " did not finish within " + prose.HowLong(timeout)
	}
	return requests + " " + DescribeOutcome(FailureOf(last, timeout))
}

// FailuresOf returns the failures in the tail of a period, for a stream that has no norm.
func FailuresOf(s recovery.Stream, p recovery.Period) recovery.Difference {
	samples := p.Tail().Samples(s)
	return recovery.Difference{Aspect: recovery.Failures, Stream: s, Samples: samples, Deviant: samples.Where(recovery.HasFailed)}
}

func requestsOf(s recovery.Stream) string {
	if s == (recovery.Stream{}) {
		return "requests"
	}
	return s.F + " requests to " + s.Node
}

func describeLevel(level float64) string {
	switch {
	case level == 0:
		return "had stopped"
	case level < 1:
		return "was below " + prose.Percent(1.0/recovery.TrafficFactor) + " of its earlier level"
	}
	return fmt.Sprintf("was %.0f times as high as before", level)
}
