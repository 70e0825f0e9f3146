package rules

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about the availability, the recovery time and the latency that a user requires, and about what distorts them.

// UnloadHost is the remedy for a run on an overloaded host.
var UnloadHost = remedy.Textf("repeat the run on a quieter host, with a lower %s, or with %s",
	remedy.Set("rate"), remedy.Set("runtime", record.VirtualRuntime))

var missedMetrics = &Rule{
	ID:    "missed-metric",
	Stage: Detect,
	Doc: "The run must reach each availability, recovery time and latency that you require. A miss is not a violation, and has its own " +
		"exit code. It does not count if the run's timing is unreliable.",
	Remedy: remedy.Textf("tune the system, or change the value in %s", remedy.Set("require")),
	Apply: func(p *Pass) {
		for _, miss := range p.Metrics.Missed(p.Require, p.Counts().Latency) {
			p.Miss(miss.Requirement, miss.Measured)
		}
	},
}

var metricsMeasured = &Rule{
	ID:    "metrics-measured",
	Stage: Require,
	Doc: "Each metric that you require must have been measured, in a run whose timing is reliable. A recovery time needs a fault that is " +
		"followed by enough time without another.",
	Remedy:    remedy.Textf("use a longer %s or %s, on a host with little other work", remedy.Set("interval"), remedy.Set("time-limit")),
	Condition: &Condition{Weight: Open},
	Apply: func(p *Pass) {
		why, advice := p.Metrics.Unmeasured(p.Require)
		if advice != nil {
			why += "; " + p.Advise("%s", advice)
		}
		if why != "" {
			p.Doubt("%s", why)
		}
	},
}

var metricsWithoutMajority = &Rule{
	ID:        "metrics-without-majority",
	Stage:     Excuse,
	Doc:       "A missed metric does not count if a fault on a minority and earlier damage together affected a majority. The run is inconclusive.",
	Remedy:    remedy.Textf("measure in a run that damages no files"),
	Condition: &Condition{Stored: "a majority of the nodes was always intact", Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		d := p.Damage()
		if len(p.Missed) == 0 || len(d) == 0 {
			return
		}
		for _, s := range p.History.Strikes {
			unusable := slices.DeleteFunc(d.Nodes(), func(node string) bool { return s.End > 0 && !d.HadHit(node, s.End) })
			if !s.Struck() || facts.IsMajority(s.Nodes, p.Info) || !facts.IsMajority(slices.Concat(s.Nodes, unusable), p.Info) {
				continue
			}
			p.ExcuseMissed()
			p.Doubt("the run missed %s, but %s and the damage to %s together affected a majority of the nodes",
				prose.And(p.Missed), s.Fault, prose.And(unusable))
			return
		}
	},
}

var stalledHost = &Rule{
	ID:     "stalled-host",
	Stage:  Remark,
	Doc:    "If capsize itself stalled, the host was overloaded. The responses still count, but timeouts and latencies are inconclusive.",
	Remedy: UnloadHost,
	Apply: func(p *Pass) {
		if stalls := facts.Stalls(p.Events); stalls != "" {
			p.Note("%s", stalls)
		}
	},
}

var clockArtifacts = &Rule{
	ID:    "clock-artifacts",
	Stage: Remark,
	Doc: "Outside simulation, the clock fault skews a program's clock but not the kernel's. If a thread sleeps until a wall-clock time, " +
		"timeouts and latencies are inconclusive.",
	Remedy: remedy.Textf("to test clock skew for such a server, use %s", remedy.Set("runtime", record.VirtualRuntime)),
	Apply: func(p *Pass) {
		if waits := facts.WaitsByClock(p.Events); waits != "" {
			p.Note("%s", waits)
		}
	},
}
