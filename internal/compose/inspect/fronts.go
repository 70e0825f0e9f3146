package inspect

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file chooses the entry point of an application from what its web services do with requests. The files of a project decide only
// what that leaves open, because a dashboard depends on an API just as an API depends on its database.

// front is a port of some servers at which clients could enter an application.
type front struct {
	group
	port int

	routes  int       // how many of the plan's calls it knows
	reached []*server // the other servers that work when it gets requests
	hasPage bool      // a request without a plan succeeds
}

func (f *front) isProxy() bool { return isProxy(f.group[0].Container) }

func (f *front) reaches(other *front) bool {
	return slices.ContainsFunc(other.group, func(s *server) bool { return slices.Contains(f.reached, s) })
}

// isOffered reports whether the project makes the port available to its users.
func (f *front) isOffered() bool {
	_, isPublished := f.group[0].Published[f.port]
	return isPublished || len(f.group[0].Sites) > 0
}

// isOwnService reports whether a server may be the team's application, or a part of it, whatever protocol it speaks.
func (in *inspection) isOwnService(s *server) bool {
	isPartOf := func(other *server) bool { return other.datastore != nil && group{other}.uses(group{s}) }
	isProduct := in.expectsDatastore(s) || foreignOf(s.Container, s.seen.Ports) != nil && len(in.Plan.Client) == 0 && in.Speaks == ""
	return in.isApplication(s) && !in.isExcluded(s) && !isProduct && !slices.ContainsFunc(in.servers, isPartOf)
}

// fronts returns nothing for a project without an application. The proxy of a datastore is no entry point.
func (in *inspection) fronts() (all []*front) {
	own := in.where(in.isOwnService)
	if len(own) == 0 || in.isDatastoreProtocol(in.Speaks) {
		return nil
	}
	proxies := in.where(func(s *server) bool {
		return in.serves(s) && isProxy(s.Container) && s.datastore == nil && !in.isExcluded(s)
	})
	for _, g := range slices.Concat(groupsOf(own), groupsOf(proxies)) {
		ports := in.webPortsOf(g[0])
		if len(ports) == 0 && len(in.Plan.Client) > 0 && !in.isUsedBy(g[0], own...) && !isProxy(g[0].Container) {
			return nil // the user's client may be for that protocol
		}
		for _, port := range ports {
			all = append(all, &front{group: g, port: port})
		}
	}
	return all
}

// webPortsOf returns the ports to try, the likeliest first. Only the plan's calls can tell that another is meant.
func (in *inspection) webPortsOf(s *server) (ports []int) {
	if len(in.Samples) == 0 {
		return filter([]int{s.webPort()}, func(port int) bool { return port != 0 })
	}
	for _, port := range slices.Concat(declaredPorts(s.Container), s.seen.Ports) {
		isAllowed := in.Plan.Port == 0 || port == in.Plan.Port
		if isAllowed && s.protocols[port] == in.Speaks && slices.Contains(s.seen.Ports, port) && !slices.Contains(ports, port) {
			ports = append(ports, port)
		}
	}
	return ports
}

// ranking has the candidates for an entry point.
type ranking struct {
	*inspection
	all, best []*front
}

// chooseFront returns nil unless the project has an application that clients can enter.
func (in *inspection) chooseFront(ctx context.Context) *ranking {
	r := &ranking{inspection: in, all: in.fronts()}
	if len(r.all) == 0 {
		return nil
	}
	if len(r.all) > 1 || !r.isApplicationsFront(r.all[0]) {
		for _, f := range r.all {
			in.try(ctx, f)
		}
	}

	r.best = r.all
	for _, isBetter := range r.criteria() {
		r.best = prefer(r.best, isBetter)
	}
	if !r.isApplicationsFront(r.best[0]) {
		return nil
	}
	return r
}

// criteria are in the order of their weight. Each applies to the candidates that the earlier ones have left. They prefer the candidate that
// knows most of the plan's calls, that is not an unpublished service behind a published one, whose requests reach a dependency, that is
// configured with a dependency, that the project builds, that is in front of the others, and that has a published port.
func (r *ranking) criteria() []func(*front) bool {
	return []func(*front) bool{
		r.noneIs(func(other, f *front) bool { return other.routes > f.routes }),
		r.noneIs(func(other, f *front) bool { // f is a service behind the application
			return other.isOffered() && !other.isProxy() && !f.isOffered() && r.isUsedBy(f.group[0], other.group...)
		}),
		r.directlyOrAsProxy(func(f *front) bool { return slices.ContainsFunc(f.reached, r.isBackend) }),
		r.directlyOrAsProxy(r.usesBackend),
		r.directlyOrAsProxy(func(f *front) bool { return f.group[0].Build != nil }), // and not somebody else's dashboard
		r.noneIs((*front).reaches),
		(*front).isOffered,
		r.noneIs(r.isClientOf),
		r.noneIs(func(other, f *front) bool { return f.uses(other.group) }), // f only waits for the other
		func(f *front) bool { return f.hasPage },
	}
}

// noneIs returns whether no other service among the best candidates has a relation to a candidate.
func (r *ranking) noneIs(isRelated func(other, f *front) bool) func(*front) bool {
	return func(f *front) bool {
		return !slices.ContainsFunc(r.best, func(other *front) bool { return other != f && isRelated(other, f) })
	}
}

// directlyOrAsProxy extends a property to the proxies that pass requests on to a service with it.
func (r *ranking) directlyOrAsProxy(has func(*front) bool) func(*front) bool {
	return func(f *front) bool {
		return has(f) || f.isProxy() && slices.ContainsFunc(r.all, func(behind *front) bool { return f.reaches(behind) && has(behind) })
	}
}

// isBackend reports whether a server serves, but is no candidate itself.
func (r *ranking) isBackend(s *server) bool {
	return r.serves(s) && !slices.ContainsFunc(r.all, func(f *front) bool { return slices.Contains(f.group, s) })
}

func (r *ranking) usesBackend(f *front) bool {
	return slices.ContainsFunc(r.where(r.isBackend), func(s *server) bool { return r.isUsedBy(s, f.group...) })
}

// isClientOf does not go by "depends_on" if the used service has a backend, because a frontend or a dashboard only waits for that.
func (r *ranking) isClientOf(user, used *front) bool {
	from, to := user.group[0], used.group[0]
	isConfigured := r.references.names(from.Container, to.Container) || slices.Contains(from.contacted, to.Node)
	return isConfigured || user.uses(used.group) && !r.usesBackend(used)
}

// isApplicationsFront is false if the project's datastore is at least as likely to be the system under test.
func (r *ranking) isApplicationsFront(f *front) bool {
	if f.isProxy() {
		isBehind := func(s *server) bool { return slices.Contains(f.reached, s) || r.isUsedBy(s, f.group...) }
		return f.routes > 0 || slices.ContainsFunc(r.where(r.isOwnService), isBehind)
	}
	users := r.where(func(s *server) bool {
		return s.datastore == nil && !s.seen.HasExited && !r.isIgnored(s) && !isProxy(s.Container)
	})
	others := r.where(func(s *server) bool { return r.isBackend(s) && !isProxy(s.Container) })
	isUsed := func(s *server) bool {
		return r.isUsedBy(s, users...) || slices.ContainsFunc(r.all, func(f *front) bool { return slices.Contains(f.reached, s) })
	}
	return r.Speaks != "" || len(others) == 0 || slices.ContainsFunc(others, isUsed)
}

// describe says why the entry point was chosen, and which other services could have been. It returns "" if there are none.
func (r *ranking) describe() string {
	chosen := r.best[0]
	var others []string
	for _, f := range r.all {
		name := f.group[0].Service
		isBehind := chosen.reaches(f) || r.isUsedBy(f.group[0], chosen.group...)
		if !isBehind && name != chosen.group[0].Service && !slices.Contains(others, name) {
			others = append(others, name)
		}
	}
	if len(others) == 0 {
		return ""
	}

	reason := "is a guess, because no request was seen to reach a dependency"
	if reached := filter(chosen.reached, r.isBackend); chosen.routes > 0 {
		reason = "serves the calls"
	} else if len(reached) > 0 {
		reason = "passes requests on to " + prose.And(namesOf(reached))
	}
	return fmt.Sprintf(`%s %s; to test %s instead, set "connect"`, chosen.group[0].Service, reason, prose.Or(others))
}
