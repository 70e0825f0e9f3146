package impact

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/judge/availability"
)

// Service is a part of an application.
type Service struct {
	Name          string
	Nodes         []string
	ServesClients bool
	IsDependency  bool
}

// window is a part of the load.
type window struct{ from, to time.Duration }

func (w window) length() time.Duration { return w.to - w.from }

// period is a window in which the same faults were active.
type period struct {
	window
	row        Row // without cells
	tookEffect bool
	// ignored has the failed replicas whose own clients do not count, because a load balancer would send them to the others.
	ignored []string
	// quiet is the time without faults that followed. It is empty if there was none.
	quiet window
}

// periods returns the periods in order.
func (run Run) periods() []period {
	strikes := slices.DeleteFunc(slices.Clone(run.History.Strikes), func(s history.Strike) bool { return !s.Struck() || s.Began >= run.End })
	edges := []time.Duration{run.End}
	for _, s := range strikes {
		edges = append(edges, s.Began, availability.HealOf(s, run.End))
	}
	slices.Sort(edges)
	edges = slices.Compact(edges)

	var periods []period
	for i, to := range edges[1:] {
		w := window{edges[i], to}
		active := slices.DeleteFunc(slices.Clone(strikes), func(s history.Strike) bool {
			return s.Began > w.from || availability.HealOf(s, run.End) < w.to
		})
		switch {
		case len(active) > 0:
			periods = append(periods, run.periodOf(w, active))
		case len(periods) > 0:
			last := &periods[len(periods)-1]
			last.quiet = window{last.to, w.to}
		}
	}
	return periods
}

func (run Run) periodOf(w window, active []history.Strike) period {
	p := period{window: w}
	var failed []string
	for _, s := range active {
		p.from = min(max(p.from, s.Start), p.to)
		p.tookEffect = p.tookEffect || s.TookEffect || s.CutShort()
		p.row.Faults = append(p.row.Faults, s.ID)
		p.row.Kinds = union(p.row.Kinds, faultname.Kind(s.Fault))
		failed = union(failed, run.failedNodes(s)...)
	}
	slices.Sort(p.row.Kinds)

	services := run.servicesOf(failed)
	for _, service := range services {
		p.row.Services = append(p.row.Services, service.Name)
	}
	if len(services) == 1 && len(failed) < len(services[0].Nodes) {
		p.row.Hit = len(failed)
		p.row.Replicas = len(services[0].Nodes)
	}

	isSpared := func(node string) bool { return !slices.Contains(failed, node) }
	if slices.ContainsFunc(run.Services, func(s Service) bool { return s.ServesClients && slices.ContainsFunc(s.Nodes, isSpared) }) {
		p.ignored = failed
	}
	return p
}

// failedNodes returns the nodes that the application must do without. A partition between a service and its users is a failure of that
// service, whichever side the fault names first.
func (run Run) failedNodes(s history.Strike) []string {
	candidates := slices.Concat([][]string{s.Nodes}, s.Sides)
	for _, wantsDependency := range []bool{true, false} {
		for _, nodes := range candidates {
			services := run.servicesOf(nodes)
			if len(services) == 1 && !services[0].ServesClients && services[0].IsDependency == wantsDependency {
				return nodes
			}
		}
	}
	return s.Nodes
}

func (run Run) servicesOf(nodes []string) []Service {
	return slices.DeleteFunc(slices.Clone(run.Services), func(s Service) bool {
		return !slices.ContainsFunc(s.Nodes, func(node string) bool { return slices.Contains(nodes, node) })
	})
}
