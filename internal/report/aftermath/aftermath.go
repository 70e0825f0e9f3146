// Package aftermath compares each service of a run before and after a fault, to show where the cause of a finding may be. It needs only
// what the run has recorded, and has no part in the verdict.
package aftermath

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Service is what has changed in a service, or in a node that belongs to none. At least one of its changes is set.
type Service struct {
	// Name is that of the node whose line or exit is shown, if there is any.
	Name string
	// Repeated is the most telling of the log lines that are new and persist.
	Repeated *Repetition
	Exits    *Exits
	// Silences has the dependencies to which it had sent something every second, and no longer does.
	Silences []Silence
}

// Exits are the ends of a node's processes that capsize did not cause.
type Exits struct {
	Count int
	First harness.Event
	// IsFinal means that the node did not start again.
	IsFinal bool
}

// Silence is a connection that was never made again.
type Silence struct {
	To    string
	Since time.Duration
}

// period has the times that a comparison is about.
type period struct {
	firstFault time.Duration // the baseline is the load before it
	began      time.Duration // the fault in question
	healed     time.Duration
	deadline   time.Duration // a change counts if it has lasted until then
	end        time.Duration // the next fault, or the end of the operations
}

// Of returns the services that had changed after the fault of the first finding, the most suspect first.
func Of(in figure.Input) (changed []Service) {
	p, found := periodOf(in)
	if !found {
		return nil
	}
	for _, role := range servicesOf(in.Info) {
		if s := p.compare(in, role); s.Repeated != nil || s.Exits != nil || len(s.Silences) > 0 {
			changed = append(changed, s)
		}
	}

	slices.SortStableFunc(changed, func(a, b Service) int {
		return cmp.Or(slice.TrueFirst(a.isDown(), b.isDown()), compareRepetitions(a.Repeated, b.Repeated))
	})
	return changed
}

func (s Service) isDown() bool { return s.Exits != nil && s.Exits.IsFinal }

// periodOf chooses the fault from which the system did not recover. The cause of any other finding may be any fault, so the comparison is
// then with the end of the run.
func periodOf(in figure.Input) (p period, found bool) {
	faults := figure.InjectedFaults(in.Results.Faults)
	if len(in.Results.Findings) == 0 || len(faults) == 0 {
		return p, false
	}
	faults = slices.SortedStableFunc(slices.Values(faults), func(a, b record.FaultResult) int { return cmp.Compare(a.StartMS, b.StartMS) })
	p.firstFault = layout.Duration(faults[0].StartMS)
	p.began = p.firstFault
	p.end = in.History.Duration()

	finding := in.Results.Findings[0]
	blamed := slices.IndexFunc(faults, func(f record.FaultResult) bool { return slices.Contains(finding.Faults, f.ID) })
	if blamed >= 0 && finding.Guarantee == harness.Recovers && figure.IsApplication(in.Results) {
		p.began = layout.Duration(faults[blamed].StartMS)
		p.end = cmp.Or(in.Info.LastLoadTime(), p.end)
		if later := faults[blamed+1:]; len(later) > 0 && layout.Duration(later[0].StartMS) > endOf(faults[blamed]) {
			p.end = layout.Duration(later[0].StartMS)
			faults = faults[:blamed+1]
		}
	}
	for _, f := range faults {
		p.healed = max(p.healed, endOf(f))
	}

	p.deadline = p.end
	if timeout := in.Info.UnderLoad.Timeout; timeout > 0 {
		p.deadline = min(p.end, p.healed+timeout)
	}
	return p, true
}

// endOf returns the start of a fault that was never healed, so that all the time since then counts.
func endOf(f record.FaultResult) time.Duration { return layout.Duration(*cmp.Or(f.EndMS, &f.StartMS)) }

// servicesOf treats each node of a cluster without roles as one service.
func servicesOf(info harness.RunInfo) harness.Roles {
	if len(info.Roles) > 0 {
		return info.Roles
	}
	var services harness.Roles
	for _, node := range info.Nodes {
		services = append(services, harness.Role{Name: node, Nodes: []string{node}})
	}
	return services
}

func (p period) compare(in figure.Input, role harness.Role) Service {
	s := Service{Name: role.Name}
	for _, node := range role.Nodes {
		other := Service{Name: node, Repeated: p.repetitionIn(in, node), Exits: p.exitsOf(in, node)}
		rank := cmp.Or(slice.TrueFirst(other.isDown(), s.isDown()), compareRepetitions(other.Repeated, s.Repeated),
			slice.TrueFirst(other.Exits != nil, s.Exits != nil))
		if rank < 0 {
			s = other
		}
	}
	if !s.isDown() {
		s.Silences = p.silencesOf(in, role.Name)
	}
	return s
}

// exitsOf returns nil if there was no exit, or if the finding is about it.
func (p period) exitsOf(in figure.Input, node string) *Exits {
	if in.Results.Findings[0].Guarantee == harness.StaysUp {
		return nil
	}
	var exits Exits
	for _, e := range in.Events {
		switch {
		case e.Node != node || e.At < p.began || e.At > p.end:
		case e.Kind == harness.NodeCrashed || e.Kind == harness.NodeKilled:
			if exits.Count == 0 {
				exits.First = e
			}
			exits.Count++
			exits.IsFinal = !e.WillRestart
		case e.Kind == harness.NodeStarted:
			exits.IsFinal = false
		}
	}
	if exits.Count == 0 {
		return nil
	}
	return &exits
}

// silencesOf leaves out a link whose traffic has moved to a standby.
func (p period) silencesOf(in figure.Input, service string) (silences []Silence) {
	traffic := in.Info.UnderLoad.Traffic
	if traffic == nil {
		return nil
	}
	for _, link := range traffic.All {
		since, isSilent := p.silenceOn(link)
		hasTakenOver := func(other recovery.Link) bool {
			_, isAlsoSilent := p.silenceOn(other)
			return slices.Contains(link.Alternatives, other.Route) && !isAlsoSilent
		}
		wasUsed := since > 0
		if link.From == service && link.CarriesRequests && isSilent && wasUsed && !slices.ContainsFunc(traffic.All, hasTakenOver) {
			silences = append(silences, Silence{To: link.To, Since: since})
		}
	}
	return silences
}

// minSilence is longer than the pauses between the requests of a relieved load, each of which may wait for its timeout.
const minSilence = 15 * time.Second

// silenceOn returns the end of the last second with traffic, and whether there was none for a while until the end.
func (p period) silenceOn(link recovery.Link) (since time.Duration, isSilent bool) {
	seconds := min(len(link.Bytes), int(p.end/time.Second))
	used := seconds
	for used > 0 && link.Bytes[used-1] == 0 {
		used--
	}
	since = time.Duration(used) * time.Second
	return since, time.Duration(seconds)*time.Second-max(since, p.healed) >= minSilence
}
