package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about what a simulation may have caused, or cannot show.

var leaveSimulation = remedy.Textf("repeat the run with another %s, without the simulator", remedy.Set("runtime"))

var unsimulatedEvents = &Rule{
	ID:    "unsimulated-event",
	Stage: Excuse,
	Doc: "If a node did something that the simulator cannot reproduce, the simulator may have caused the findings, so they are unconfirmed. " +
		"A system call that was refused in a way for which most programs have a fallback puts only later findings in doubt.",
	Remedy: leaveSimulation,
	Apply: func(p *Pass) {
		events := facts.UnsimulatedEvents(p.Events, record.Unsimulated, record.CallRefused)
		if len(events) == 0 {
			return
		}
		// A refusal is recorded when it happens. Some unsimulated actions are noticed only later, so they put every finding in doubt.
		since := slices.MinFunc(events, func(a, b record.Event) int { return cmp.Compare(a.At, b.At) }).At
		if len(p.EventsOf(record.Unsimulated)) > 0 {
			since = -facts.Never
		}
		for _, c := range p.Standing() {
			if c.At == 0 || c.At >= since {
				p.Excuse(c, Unconfirmed, events[0].Text)
			}
		}
	},
}

var findingsConfirmed = &Rule{
	ID:        "findings-confirmed",
	Stage:     Require,
	Doc:       "The run must have no finding that the simulator may have caused. Such a finding also voids missed metrics.",
	Remedy:    leaveSimulation,
	Condition: &Condition{Weight: Open},
	Apply: func(p *Pass) {
		if _, unconfirmed := p.Ranked(p.Record); len(unconfirmed) > 0 {
			first := facts.UnsimulatedEvents(p.Events, record.Unsimulated, record.CallRefused)[0]
			p.Doubt("%s; the run is inconclusive, because %s", unconfirmed[0].Summary, first.Text)
		}
	},
}

var simulatorLimits = &Rule{
	ID:    "simulator-limits",
	Stage: Remark,
	Doc: "A note names each action that the simulator could not reproduce. A refused system call is named only if the run has an " +
		"unconfirmed finding, has failed, or is inconclusive and has failed operations.",
	Remedy: leaveSimulation,
	Apply: func(p *Pass) {
		for _, e := range p.Outcome.Unsimulated {
			p.Note("%s", e.Text)
		}
	},
}

var simulatedCPU = &Rule{
	ID:     "simulated-cpu",
	Stage:  Remark,
	Only:   applications,
	Doc:    "Computation takes no time in simulation, so a simulated run with faults cannot show an overload of the CPU.",
	Remedy: leaveSimulation,
	Apply: func(p *Pass) {
		if p.Info.Runtime == record.VirtualRuntime && len(p.History.Strikes) > 0 && p.Outcome.Verdict != consistency.Invalid {
			p.Advise("%s", cpuAdvice(p.Info.RealRuntime()))
			p.Note("%s", SimulatedCPUNote(p.Info.RealRuntime()))
		}
	},
}

// SimulatedCPUNote returns the note of the rule simulated-cpu, which advises another runtime.
func SimulatedCPUNote(runtime string) string {
	return "simulation cannot show an overload of the CPU; " + cpuAdvice(runtime).String()
}

func cpuAdvice(runtime string) remedy.Text {
	return remedy.Textf("to test that, use %s", remedy.Set("runtime", runtime))
}

var threadedServer = &Rule{
	ID:     "threaded-server",
	Stage:  Remark,
	Doc:    "The threads of a supervised server switch only at system calls, so a valid run may have missed a race between them.",
	Remedy: leaveSimulation,
	Apply: func(p *Pass) {
		if threads := p.Outcome.Threads; threads != (record.ThreadLimit{}) {
			p.Note("%s", p.Advise("%s", threads.Note()))
		}
	},
}

var journalDependence = &Rule{
	ID:    "journal-dependence",
	Stage: Remark,
	Doc: "A finding after a simulated power loss may depend on a missing fsync of a directory, which some file systems forgive. A note says " +
		"whether it remained in a replay on a disk with an ordered journal.",
	Remedy: remedy.Textf("repeat the run with %s", remedy.Set("tuning", replay.OrderedJournal)),
	Apply: func(p *Pass) {
		if j := p.Outcome.JournalReplay; j != (record.JournalReplay{}) {
			p.Note("%s", journalNote(j, p.Advise("%s", remedy.Set("tuning", replay.OrderedJournal))))
		}
	},
}

func journalNote(j record.JournalReplay, tuning string) string {
	subject := fmt.Sprintf("the finding %q", j.Finding)
	if testcommand.IsAssertionFinding(j.Finding) || testcommand.IsTestFinding(j.Finding) { // it has its own quotes
		subject = "the " + j.Finding
	}
	switch j.Outcome {
	case replay.Remains:
		return subject + " does not depend on a missing directory fsync: it remained in a replay with " + tuning
	case replay.Disappears:
		return subject + " probably depends on a missing directory fsync, which some file systems forgive: it disappeared in a replay " +
			"with " + tuning + "; the two histories differ after a power loss, so confirm it with that flag and --runs"
	case replay.Skipped:
		return subject + " may depend on a missing directory fsync; to find out, repeat the run with " + tuning
	}
	return subject + " may depend on a missing directory fsync: a replay with " + tuning + " was inconclusive"
}

var unusualBuild = &Rule{
	ID:     "unusual-build",
	Stage:  Remark,
	Doc:    "A note says why a server was not built in the usual way.",
	Remedy: remedy.Textf("remove the cause that the note names, if the usual build matters to you"),
	Apply: func(p *Pass) {
		servers := p.Info.Servers()
		var noted []string
		for _, role := range slices.Sorted(maps.Keys(servers)) {
			if note := servers[role].Note; note != "" && !slices.Contains(noted, note) {
				noted = append(noted, note)
				p.Note("%s", note)
			}
		}
	},
}

var nondeterministicRun = &Rule{
	ID:     "nondeterministic-run",
	Stage:  Remark,
	Doc:    "If a repeat of a simulated run differed, its seed may not reproduce it. Its findings still count, because its history has happened.",
	Remedy: remedy.Textf("look for a source of randomness or time that the simulator does not control, near the first difference"),
	Apply: func(p *Pass) {
		if p.Info.Divergence != "" {
			p.Note("this run is not deterministic, so its seed may not reproduce it: in a repeat, %s", p.Info.Divergence)
		}
	},
}
