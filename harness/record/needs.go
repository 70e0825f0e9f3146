package record

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// HasRequest reports whether an operation is one of the Requests. The application may be nil.
func (a *Application) HasRequest(f string) bool {
	return a != nil && slices.ContainsFunc(a.Requests, func(r Request) bool { return r.Name == f })
}

// Needs is what a user requires of a system, beyond what its target promises.
type Needs struct {
	Guarantees []consistency.Guarantee
	Available  float64       // the least share of the clients' time with an answer, from 0 to 1; 0 means any
	Recovery   time.Duration // the longest time until the system is as available as before a fault; 0 means any
	P99        time.Duration // the longest 99th percentile of the latency; 0 means any
	Survivals  []Survival
}

// ParseNeeds reads what a user requires, such as "linearizable,available=99%,recovery=5s,p99=50ms,read survives cache".
func ParseNeeds(text string) (Needs, error) {
	var n Needs
	for word := range strings.SplitSeq(text, ",") {
		word = strings.TrimSpace(word)
		name, value, figure := strings.Cut(word, "=")
		var err error
		switch {
		case word == "":
		case isSurvival(word):
			var need Survival
			need, err = parseSurvival(word)
			if !slices.Contains(n.Survivals, need) {
				n.Survivals = append(n.Survivals, need)
			}
		case !figure:
			err = consistency.CheckGuarantee(consistency.Guarantee(word))
			n.Guarantees = append(n.Guarantees, consistency.Guarantee(word))
		case name == "available":
			n.Available, err = parseShare(value)
		case name == "recovery":
			n.Recovery, err = parseLimit(value)
		case name == "p99":
			n.P99, err = parseLimit(value)
		default:
			err = fmt.Errorf("unknown metric %q (expected one of: available, recovery, p99)", name)
		}
		if err != nil {
			return Needs{}, err
		}
	}
	return n, nil
}

func parseShare(text string) (float64, error) {
	percent, err := strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64)
	if err != nil || percent <= 0 || percent > 100 || !strings.HasSuffix(text, "%") {
		return 0, fmt.Errorf("invalid availability %q: must be a percentage above 0%% and up to 100%%, such as 99%%", text)
	}
	return percent / 100, nil
}

func parseLimit(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		return 0, fmt.Errorf("invalid duration %q: must be positive and have a unit, such as 5s or 50ms", text)
	}
	return d, nil
}

// String returns the needs as [ParseNeeds] reads them.
func (n Needs) String() string {
	needs := prose.Words(n.Violable())
	if n.Available > 0 {
		needs = append(needs, "available="+strconv.FormatFloat(100*n.Available, 'g', 6, 64)+"%")
	}
	if n.Recovery > 0 {
		needs = append(needs, "recovery="+n.Recovery.String())
	}
	if n.P99 > 0 {
		needs = append(needs, "p99="+n.P99.String())
	}
	return strings.Join(needs, ",")
}

// MarshalText returns the text of [Needs.String].
func (n Needs) MarshalText() ([]byte, error) { return []byte(n.String()), nil }

// UnmarshalText reads the text as [ParseNeeds] does.
func (n *Needs) UnmarshalText(text []byte) (err error) {
	*n, err = ParseNeeds(string(text))
	return err
}

// HasMetrics reports whether the user requires an availability, a recovery time or a latency.
func (n Needs) HasMetrics() bool { return n.Available > 0 || n.Recovery > 0 || n.P99 > 0 }

// Violable returns the requirements that a finding can break.
func (n Needs) Violable() []consistency.Guarantee {
	all := slices.Clone(n.Guarantees)
	for _, need := range n.Survivals {
		all = append(all, need.Guarantee())
	}
	return all
}

// Given reports whether the user has said what they need, and so accepts all other anomalies. A [Survival] says nothing about those.
func (n Needs) Given() bool { return len(n.Guarantees) > 0 || n.HasMetrics() }

// Survival requires that an [Application] serves a request during every fault of one service. The finding of a violation has the text of
// the requirement as its Guarantee.
type Survival struct{ Request, Service string }

const survives = "survives"

// String returns the requirement as [ParseNeeds] reads it: "browse survives worker".
func (s Survival) String() string { return s.Request + " " + survives + " " + s.Service }

// Guarantee returns the requirement as a finding names it.
func (s Survival) Guarantee() consistency.Guarantee { return consistency.Guarantee(s.String()) }

// isSurvival reports whether a requirement is meant as a [Survival]. No other has several words.
func isSurvival(text string) bool {
	fields := strings.Fields(text)
	return slices.Contains(fields, survives) || len(fields) == 3 && prose.Nearest(fields[1], []string{survives}) != ""
}

func parseSurvival(text string) (Survival, error) {
	fields := strings.Fields(text)
	verb := len(fields) - 2
	if verb < 1 || fields[verb] != survives {
		return Survival{}, fmt.Errorf(`invalid requirement %q: must be REQUEST survives SERVICE, such as "browse survives db"; `+
			"separate several with commas", text)
	}
	return Survival{Request: strings.Join(fields[:verb], " "), Service: fields[verb+1]}, nil
}

// Column returns the position of the request in [RunInfo.RequestNames], or -1. A plan may name an operation with its datatype, as in set.add.
func (s Survival) Column(info RunInfo) int {
	if at := slices.Index(info.RequestNames(), s.Request); at >= 0 {
		return at
	}
	_, operation, _ := strings.Cut(s.Request, ".")
	if info.Application.HasRequest(operation) {
		return -1
	}
	return slices.Index(info.Kinds, operation)
}

// CheckNames returns an error if a [Survival] names a request or a service that a run does not have. It uses only the run's Application,
// Roles and Kinds, which are known before the start.
func (n Needs) CheckNames(info RunInfo) error {
	for _, need := range n.Survivals {
		if info.Application == nil {
			return fmt.Errorf("%q applies only to an application: a plan with named calls, or a Compose service with dependencies", need)
		}
		if need.Column(info) < 0 {
			return fmt.Errorf("%q names the %w", need, prose.NoSuch("unknown request", need.Request, info.RequestNames()))
		}
		if _, err := prose.Find("service", need.Service, info.Services(), func(s impact.Service) string { return s.Name }); err != nil {
			return fmt.Errorf("%q names the %w", need, err)
		}
	}
	return nil
}
