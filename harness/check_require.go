package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Needs is what a user requires of a system, beyond what its target promises.
type Needs struct {
	Guarantees []Guarantee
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
			err = CheckGuarantee(Guarantee(word))
			n.Guarantees = append(n.Guarantees, Guarantee(word))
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
	needs := words(n.violable())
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

// figures reports whether the user requires something that is measured.
func (n Needs) figures() bool { return n.Available > 0 || n.Recovery > 0 || n.P99 > 0 }

// violable returns the requirements that a finding can break.
func (n Needs) violable() []Guarantee {
	all := slices.Clone(n.Guarantees)
	for _, need := range n.Survivals {
		all = append(all, need.guarantee())
	}
	return all
}

// Given reports whether the user has said what they need, and so accepts all other anomalies. A [Survival] says nothing about those.
func (n Needs) Given() bool { return len(n.Guarantees) > 0 || n.figures() }

// Met says of each requirement of the user, as [Needs] writes it, whether the run met it. A run without a verdict met none.
func (res *Results) Met() map[string]Validity {
	unmet := func(c CoverageRule) bool { return !c.Met }
	shows := res.Verdict != Unknown && res.Verdict != Error && !slices.ContainsFunc(res.Coverage, unmet)
	all := map[string]Validity{}
	for _, g := range res.Require.violable() {
		switch name := string(g); {
		case g == Nothing:
		case slices.ContainsFunc(res.Findings, func(f Finding) bool { return f.Breaks([]Guarantee{g}) != "" }):
			all[name] = Invalid
		case shows && (g.operational() || res.has(g) || isSurvival(name)):
			all[name] = Valid
		default:
			all[name] = Unknown
		}
	}
	need := res.Require
	for _, figure := range [...]Needs{{Available: need.Available}, {Recovery: need.Recovery}, {P99: need.P99}} {
		switch name := figure.String(); {
		case name == "":
		case slices.Contains(res.Missed, name):
			all[name] = Invalid
		case shows && res.unmeasured() == "":
			all[name] = Valid
		default:
			all[name] = Unknown
		}
	}
	return all
}

// has reports whether a check has decided that the history has a guarantee.
func (res *Results) has(g Guarantee) bool {
	return slices.ContainsFunc(res.Checks, func(c Check) bool {
		if c.Guarantee != g && res.checked(g) {
			return false // another check is about it
		}
		return c.Verdict == Valid && c.Guarantee.Includes(g) || c.Weaker[g] == Valid
	})
}
