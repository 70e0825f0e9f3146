package inspect

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// This file tells the entry point of an application, which is worth a long wait, from its workers, which are not.

// isWebService reports whether a server serves HTTP or gRPC, and is neither a datastore nor a proxy.
func (in *inspection) isWebService(s *server) bool {
	return in.isApplication(s) && s.webPort() != 0 && foreignOf(s.Container, s.seen.Ports) == nil
}

// isUsedBy reports whether one of some servers of another kind refers to a server, or has connected to it.
func (in *inspection) isUsedBy(used *server, users ...*server) bool {
	return slices.ContainsFunc(users, func(user *server) bool {
		uses := in.references.uses(user.Container, used.Container) || slices.Contains(user.contacted, used.Node)
		return uses && !areAlike(user.Container, used.Container)
	})
}

// isAwaitedEntry reports whether clients will probably connect to a server, or to its proxy, although it does not serve them yet.
func (in *inspection) isAwaitedEntry(s *server) bool {
	speaksOther := len(in.Plan.Client) > 0 || in.isDatastoreProtocol(in.Speaks) || foreignOf(s.Container, s.seen.Ports) != nil
	isOther := s.datastore != nil || in.expectsDatastore(s) || isProxy(s.Container) || in.isIgnored(s) || in.isExcluded(s) || isIdle(s.Container)
	needsOthers := slices.ContainsFunc(in.servers, func(other *server) bool { return in.isUsedBy(other, s) })
	if speaksOther || isOther || !needsOthers || s.seen.HasExited || s.webPort() != 0 {
		return false
	}
	if len(in.Choices.Connect) > 0 {
		return slices.Contains(in.Choices.Connect, s.Node)
	}
	users := in.where(func(other *server) bool { return in.serves(other) && !isProxy(other.Container) })
	if in.isUsedBy(s, users...) || looksLikeWorker(s.Container) {
		return false
	}

	services := in.where(func(other *server) bool { return in.isWebService(other) && !areAlike(other.Container, s.Container) })
	isProxied := in.isUsedBy(s, in.where(func(other *server) bool { return isProxy(other.Container) })...)
	if len(services) == 0 {
		return isProxied || len(declaredPorts(s.Container))+len(s.seen.Ports) > 0
	}
	isRival := func(other *server) bool {
		return shareImage(other.Container, s.Container) && len(other.Ports) > 0 || !in.isUsedBy(other, append(users, s)...)
	}
	return (isProxied || len(s.Ports) > 0) && !slices.ContainsFunc(services, isRival)
}

// keepsExiting reports whether a server's restart policy has started it again a moment ago.
func (s *server) keepsExiting() bool { return time.Since(s.restarted) < listenTimeout }

// mayStillListen reports whether a server runs steadily, and has yet to open a port.
func (s *server) mayStillListen() bool {
	isOpen := func(port int) bool {
		return slices.ContainsFunc(s.seen.Listeners, func(l netip.AddrPort) bool { return int(l.Port()) == port })
	}
	return !s.keepsExiting() && (len(s.seen.Listeners) == 0 || len(s.Ports) > 0 && !isOpen(s.Ports[0]))
}

// isWorker reports whether a server works in the background of an application that already serves. It becomes a member whatever it does
// next, and nothing waits for a port of it.
func (in *inspection) isWorker(s *server) bool {
	isSilent := len(s.seen.Ports)+len(s.Ports) == 0 && !slices.Contains(in.Choices.Connect, s.Node)
	if !isSilent || in.mayBeJob(s) || in.isUsedBy(s, in.servers...) {
		return false
	}
	services := in.where(in.isWebService)
	if slices.ContainsFunc(in.where(in.serves), func(other *server) bool { return areAlike(other.Container, s.Container) }) {
		return false
	}
	if looksLikeWorker(s.Container) || runsOnlyClients(s.Container) {
		return len(services) > 0
	}
	return !in.expectsDatastore(s) && slices.ContainsFunc(services, func(service *server) bool {
		isEntry := len(service.Ports) > 0 || slices.Contains(in.Choices.Connect, service.Node)
		return isEntry && (shareImage(service.Container, s.Container) || !in.isUsedBy(service, s) && len(declaredPorts(s.Container)) == 0)
	})
}

// sinceDependencies returns for how long a server has had the datastores that it uses. Until then, it may have exited or waited.
func (in *inspection) sinceDependencies(s *server) time.Duration {
	waited := time.Since(in.started)
	for _, used := range in.servers {
		if used.datastore != nil && in.isUsedBy(used, s) {
			waited = min(waited, time.Since(used.identified))
		}
	}
	return waited
}

// checkEntryListens keeps a service behind an application's entry point from being tested in its place.
func (in *inspection) checkEntryListens(ctx context.Context) error {
	for _, s := range in.where(in.isAwaitedEntry) {
		if len(s.seen.Ports) == 0 && len(s.Ports) > 0 {
			return in.silenceError(ctx, s)
		}
	}
	return nil
}

// silenceError returns the error for a server that should listen, with the end of its log.
func (in *inspection) silenceError(ctx context.Context, s *server) error {
	if s.seen.Restarts > 0 || len(s.seen.Listeners) > 0 {
		return in.notServing(ctx, s, errors.New(describeListeners(s)))
	}
	return advice.Error{Err: s.node.Explain(ctx, fmt.Errorf("%s does not serve: %s", s.Node, describeListeners(s)))}.
		Tryf("if it starts slowly, raise %s; if clients connect to another service, name that with %s",
			remedy.Set("start-timeout"), remedy.Set("connect", "SERVICE"))
}

// applicationNotes say how to test an application whose datastore is tested alone.
func (in *inspection) applicationNotes(c choice) []string {
	for _, s := range in.where(in.isWebService) {
		isUser := slices.ContainsFunc(c.connect, func(used *server) bool { return in.isUsedBy(used, s) })
		if !c.isApplication && isUser && !slices.Contains(c.members, s) {
			return []string{fmt.Sprintf(`this tests only the datastore; to test the application that uses it, set "connect" to %s`, s.Service)}
		}
	}
	return nil
}

// MayHaveApplication reports whether a project's files suggest that clients would reach an application. Only an inspection can tell.
func (c Choices) MayHaveApplication(datastores []nodes.Protocol) bool {
	p := c.project
	if len(c.Connect) > 0 && isDatastoreImage(p.Container(c.Connect[0]), datastores) {
		return false
	}
	r := referencesIn(p)
	return slices.ContainsFunc(p.Containers, func(c *project.Container) bool {
		isOther := isDatastoreImage(c, datastores) || isProxy(c) || isNamed(c, project.ToolProducts)
		isReachable := len(c.Ports) > 0 || r.anyUses(filter(p.Containers, isProxy), c)
		return !isOther && isReachable && r.usesAny(c, p.Containers)
	})
}

// SQLService returns a service that seems to be a SQL database, or "".
func (c Choices) SQLService(datastores []nodes.Protocol) string {
	sql := filter(datastores, func(p nodes.Protocol) bool { return p.Name == "postgres" || p.Name == "mysql" })
	for _, container := range c.project.Containers {
		if _, isSQL := c.DatastoreOf(container.Node, sql); isSQL {
			return container.Service
		}
	}
	return ""
}

// DatastoreOf returns the protocol of the known datastore that a node runs, as far as the project's files show that.
func (c Choices) DatastoreOf(node string, datastores []nodes.Protocol) (_ nodes.Protocol, isKnown bool) {
	container := c.project.Container(node)
	for _, p := range datastores {
		isNamedSo := project.HasAny(programWords(container), p.Family.Words) && !runsOnlyClients(container)
		if isNamedSo || c.ListenerOf(node).Port == p.Port {
			return p, true
		}
	}
	return nodes.Protocol{}, false
}
