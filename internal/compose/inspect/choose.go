package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/listening"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// choice is how the project is tested.
type choice struct {
	connect  []*server
	ports    map[string]int // by node
	protocol string         // "" for a user's client
	members  []*server

	isApplication bool
	entry         string // why connect was preferred to other web services, or ""
	host          string // the header Host that is added to the plan, or ""
}

// group is the servers of one kind: those that speak the protocol of one datastore, whatever their names, or else those with one stem.
type group []*server

func (g group) isDatastore() bool { return g[0].datastore != nil }

// uses reports whether a server of the group depends on one of another group, or has connected to it.
func (g group) uses(other group) bool {
	for _, s := range g {
		for _, used := range other {
			dependsOn := slices.ContainsFunc(s.DependsOn, func(d project.Dependency) bool { return d.Service == used.Service })
			if dependsOn || slices.Contains(s.contacted, used.Node) {
				return true
			}
		}
	}
	return false
}

func groupsOf(servers []*server) (groups []group) {
	for _, s := range servers {
		i := slices.IndexFunc(groups, func(g group) bool {
			if g.isDatastore() || s.datastore != nil {
				return g.isDatastore() && s.datastore != nil && g[0].datastore.Name == s.datastore.Name
			}
			return g[0].stem() == s.stem()
		})
		if i < 0 {
			groups = append(groups, group{s})
		} else {
			groups[i] = append(groups[i], s)
		}
	}
	return groups
}

// serves reports whether a server listens, and is not just a tool.
func (in *inspection) serves(s *server) bool {
	return !s.seen.HasExited && len(s.seen.Ports) > 0 && !in.isIgnored(s)
}

func (in *inspection) choose(ctx context.Context) (c choice, err error) {
	if err := in.checkNoneFailed(ctx); err != nil {
		return c, err
	}
	if err := in.checkWorkersRun(ctx); err != nil {
		return c, err
	}
	if err := in.checkEntryListens(ctx); err != nil {
		return c, err
	}
	c.connect = in.where(func(s *server) bool { return slices.Contains(in.Choices.Connect, s.Node) })
	if len(c.connect) == 0 {
		if c.connect, c.entry, err = in.chooseEntry(ctx); err != nil {
			return c, err
		}
	}
	if c.protocol, err = in.protocolOf(ctx, c.connect); err != nil {
		return c, err
	}

	c.ports = map[string]int{}
	for _, s := range c.connect {
		if c.ports[s.Node], err = in.clientPortOf(ctx, s, c.protocol); err != nil {
			return c, err
		}
	}
	c.members = in.where(func(s *server) bool {
		return slices.Contains(in.Choices.Members, s.Node) || slices.Contains(c.connect, s)
	})
	if len(in.Choices.Members) == 0 {
		c.members = in.membersBehind(c.connect)
	}
	if in.isApplicationChoice(c) {
		c = in.asApplication(c)
	}
	return c, in.checkSources(ctx, c.connect)
}

// chooseEntry returns the servers to which clients connect, with the reason if the choice was between web services.
func (in *inspection) chooseEntry(ctx context.Context) (connect []*server, reason string, err error) {
	ranked := in.chooseFront(ctx)
	if ranked == nil {
		connect, err = in.chooseTopmost(ctx)
		return connect, "", err
	}
	for _, s := range ranked.best[0].group {
		s.entryPort = ranked.best[0].port
	}
	return in.withSiblings(ranked.best[0].group), ranked.describe(), ctx.Err()
}

// chooseTopmost returns the group that no other one uses, for a project that has no web application.
func (in *inspection) chooseTopmost(ctx context.Context) ([]*server, error) {
	eligible := in.where(func(s *server) bool {
		return in.serves(s) && !s.isInternal() && !in.isExcluded(s)
	})
	proxies := groupsOf(filter(eligible, func(s *server) bool { return isProxy(s.Container) }))
	groups := groupsOf(filter(eligible, func(s *server) bool { return !isProxy(s.Container) }))
	if len(groups) == 0 {
		groups, proxies = proxies, nil
	}
	if len(groups) == 0 {
		return nil, in.noServerError(ctx)
	}

	candidates := topmost(in.matchingPlan(groups))
	if published := slices.DeleteFunc(slices.Clone(candidates), isUnpublished); len(published) == 1 && !slices.ContainsFunc(candidates, group.isDatastore) {
		candidates = published
	}
	if len(candidates) != 1 {
		return nil, ambiguityError(candidates, groups)
	}

	entry := in.withoutHelpers(candidates[0])
	proxies = slices.DeleteFunc(proxies, func(g group) bool { return g[0].webPort() == 0 })
	first := entry[0]
	if entry.isDatastore() && in.Speaks != first.datastore.Name && slices.ContainsFunc(proxies, mayBeApplication) {
		return nil, ambiguityError(append(proxies, entry), nil)
	}

	connect := in.withSiblings(entry)
	if entry.isDatastore() && (in.Speaks == "" || first.portOf(in.Speaks) == 0) {
		return connect, in.checkNoneSilent(ctx, connect)
	}
	return connect, nil
}

// checkNoneSilent returns an error if a service beside a datastore runs but does not listen. It may be an application that is slow or
// broken, and then a verdict on the datastore would not be the one that the user wants.
func (in *inspection) checkNoneSilent(ctx context.Context, datastore []*server) error {
	for _, s := range in.servers {
		isSilent := !s.seen.HasExited && len(s.seen.Ports) == 0 && !isIdle(s.Container)
		if !isSilent || in.isIgnored(s) || in.isExcluded(s) || slices.Contains(datastore, s) {
			continue
		}
		if s.keepsExiting() {
			return in.silenceError(ctx, s)
		}
		err := fmt.Errorf("cannot tell whether %s is the server to test: %s", s.Node, describeListeners(s))
		return advice.Error{Err: s.node.Explain(ctx, err)}.
			Tryf("if it is a job, add %s; if it starts slowly, raise %s; to test only the datastore, add %s",
				remedy.Set("wait-for", s.Service), remedy.Set("start-timeout"), remedy.Set("connect", strings.Join(namesOf(datastore), ",")))
	}
	return nil
}

// mayBeApplication reports whether only a word such as "proxy" suggests that a service which the project builds is a datastore's proxy.
func mayBeApplication(g group) bool {
	return g[0].Build != nil && !g.isDatastore() && !isNamed(g[0].Container, project.ProxyProducts)
}

func isUnpublished(g group) bool { return len(g[0].Ports) == 0 }

// matchingPlan returns the groups that speak the plan's protocol, or all if there are none.
func (in *inspection) matchingPlan(groups []group) []group {
	matching := slices.DeleteFunc(slices.Clone(groups), func(g group) bool { return in.Speaks == "" || g[0].portOf(in.Speaks) == 0 })
	if len(matching) == 0 {
		return groups
	}
	return matching
}

// topmost returns the groups that no other group uses. The parts of a datastore do not count as its users, although they may connect to it.
func topmost(groups []group) (top []group) {
	for i, g := range groups {
		isUsed := false
		for j, user := range groups {
			isPart := g.isDatastore() && !user.isDatastore() && g.uses(user)
			isUsed = isUsed || i != j && user.uses(g) && !isPart
		}
		if !isUsed {
			top = append(top, g)
		}
	}
	return top
}

// withSiblings adds the services that have the stem of a group but do not serve, so that they are reported and not overlooked.
func (in *inspection) withSiblings(g group) []*server {
	return in.where(func(s *server) bool {
		isSibling := slices.ContainsFunc(g, func(member *server) bool { return member.stem() == s.stem() })
		isOther := s.isMonitor() || s.datastore != nil || in.isIgnored(s) || isIdle(s.Container)
		return slices.Contains(g, s) || isSibling && !s.hasFinished() && !isOther && !in.isExcluded(s)
	})
}

func (in *inspection) noServerError(ctx context.Context) error {
	suspects := in.where(func(s *server) bool { return !s.seen.HasExited && !in.isIgnored(s) })
	if len(suspects) == 0 {
		return advice.Refuse("the project has no server to test: its services have exited, or look like monitoring tools").
			Tryf("name the service to which clients connect with %s", remedy.Set("connect", "SERVICE"))
	}
	suspects = prefer(suspects, func(s *server) bool { return !s.isInternal() })
	return in.notServing(ctx, suspects[0], errors.New(describeListeners(suspects[0])))
}

func describeListeners(s *server) string {
	switch {
	case len(s.seen.Listeners) == 0 && s.seen.Restarts > 0:
		return "it has exited " + prose.Counted(s.seen.Restarts, "time") + ", and listens on no port"
	case len(s.seen.Listeners) == 0:
		return "it listens on no port"
	case len(s.seen.Ports) == 0:
		return "it listens only on " + listening.Describe(s.seen.Listeners) + ", which no other machine can reach"
	}
	return "it listens on " + listening.Describe(s.seen.Listeners)
}

// notServing returns the error for a server that cannot be tested, with the end of its log.
func (in *inspection) notServing(ctx context.Context, s *server, why error) error {
	err := advice.Error{Err: s.node.Explain(ctx, fmt.Errorf("%s does not serve: %w", s.Node, why))}
	hasSetup := slices.ContainsFunc(in.Setup, func(c template.SetupCommand) bool { return c.Service == s.Service })
	switch {
	case hasSetup && (s.seen.HasExited || s.seen.Restarts > 0):
		return err.Try(template.SetupBeforeStart)
	case in.mayBeUnderTest(s):
		return err.Try("correct the service; a test starts it with empty volumes and without internet access")
	}
	return err.Tryf("correct the service, or leave it out with %s", remedy.Set("omit", s.Service))
}

// mayBeUnderTest reports whether a test without a server could be one of another system.
func (in *inspection) mayBeUnderTest(s *server) bool {
	all := in.project.Containers
	hasOtherApplication := slices.ContainsFunc(all, func(c *project.Container) bool { return in.references.usesAny(c, all) })
	isApart := hasOtherApplication && !in.references.usesAny(s.Container, all)
	isReachable := len(declaredPorts(s.Container))+len(s.Sites)+len(s.seen.Listeners) > 0
	return isReachable && !isApart || in.Choices.names(s.Node) || in.expectsDatastore(s) || in.isUsedBy(s, in.servers...) || in.reasonToStayUp(s) != ""
}

func ambiguityError(candidates, all []group) error {
	if len(candidates) == 0 {
		candidates = all
	}
	var texts []string
	for _, g := range candidates {
		texts = append(texts, fmt.Sprintf("%s (%s)", strings.Join(namesOf(g), ", "), describeProtocol(g[0])))
	}
	return advice.Refuse("cannot tell which services to test: %s", strings.Join(texts, "; or ")).
		Tryf("name those to which clients connect, as with %s", remedy.Set("connect", strings.Join(namesOf(candidates[0]), ",")))
}

func describeProtocol(s *server) string {
	switch foreign := foreignOf(s.Container, s.seen.Ports); {
	case s.datastore != nil:
		return s.datastore.Name
	case foreign != nil:
		return foreign.name
	case s.webPort() != 0:
		return s.protocols[s.webPort()]
	}
	return "an unknown protocol"
}

// needsClient reports whether a server speaks a protocol for which neither capsize nor the plan has a client.
func (in *inspection) needsClient(s *server) bool {
	return s.datastore == nil && in.Speaks == "" && len(in.Plan.Client) == 0 && (foreignOf(s.Container, s.seen.Ports) != nil || s.webPort() == 0)
}

// protocolOf returns what clients speak to some servers.
func (in *inspection) protocolOf(ctx context.Context, connect []*server) (string, error) {
	if in.Speaks != "" || len(in.Plan.Client) > 0 {
		return in.Speaks, nil
	}
	for _, s := range connect {
		if s.datastore != nil && (in.givenPort(s) == 0 || in.givenPort(s) == s.port) {
			return s.datastore.Name, nil
		}
	}

	first := connect[max(0, slices.IndexFunc(connect, in.serves))]
	switch given := first.protocols[in.givenPort(first)]; {
	case !in.serves(first):
		return "", in.notServing(ctx, first, errors.New(describeListeners(first)))
	case given != "":
		return given, nil
	case in.expectsDatastore(first) && !isProxy(first.Container) && foreignOf(first.Container, first.seen.Ports) == nil:
		err := fmt.Errorf("%s looks like a datastore, but does not respond to its protocol; %s", first.Node, describeListeners(first))
		return "", advice.Error{Err: first.node.Explain(ctx, err)}.
			Tryf("if it expects TLS, add %s; if it starts slowly, raise %s", remedy.Set("tls", "ca=FILE"), remedy.Set("start-timeout"))
	case in.needsClient(first):
		return "", noClientError(connect, first)
	}
	return first.protocols[first.webPort()], nil
}

func noClientError(connect []*server, first *server) error {
	names := prose.And(namesOf(connect))
	refusal := advice.Refuse("capsize has no client for %s, which seems to be the protocol of %s", describeProtocol(first), names)
	write := remedy.Textf("write a client that exchanges JSON lines with capsize (see docs/clients.md), and pass it with %s",
		remedy.Set("client", "go run ./client"))
	if foreignOf(first.Container, first.seen.Ports) != nil {
		return refusal.Tryf("%s", write)
	}
	return advice.Refuse("capsize does not recognize the protocol of %s; %s", names, describeListeners(first)).
		Tryf("if it expects TLS, add %s; otherwise %s", remedy.Set("tls", "ca=FILE"), write)
}

// clientPortOf returns the port on which a server speaks the clients' protocol.
func (in *inspection) clientPortOf(ctx context.Context, s *server, protocol string) (int, error) {
	isBuiltIn := in.isDatastoreProtocol(protocol)
	port := in.givenPort(s)
	switch {
	case s.seen.HasExited:
		return 0, in.notServing(ctx, s, errors.New("it has exited"))
	case s.datastore != nil && s.datastore.Name == protocol && s.facts == nil && len(in.Plan.Calls) == 0:
		return 0, rejectionError(s, s.failure)
	case len(s.seen.Ports) == 0:
		return 0, in.silenceError(ctx, s)
	case port != 0 && !slices.Contains(s.seen.Ports, port):
		return 0, advice.Refuse("%s does not listen on port %d; %s", s.Node, port, describeListeners(s)).
			Tryf("correct the port in %s or %s", remedy.Set("connect"), remedy.Set("port"))
	case port != 0:
	case isBuiltIn && s.datastore != nil && s.datastore.Name == protocol:
		port = s.port
	case protocol == "":
		port = likeliestPort(s)
	default:
		port = s.portOf(protocol)
	}
	if port == 0 {
		return 0, in.noPortError(ctx, s, cmp.Or(protocol, "the client's protocol"))
	}
	return port, nil
}

// noPortError returns the error for a server that does not speak the clients' protocol. If that is a datastore which capsize has chosen,
// the plan may be meant for a service that was taken for a tool.
func (in *inspection) noPortError(ctx context.Context, s *server, protocol string) error {
	tools := in.where(func(other *server) bool { return in.isIgnored(other) && !other.seen.HasExited })
	if s.datastore == nil || len(in.Choices.Connect) > 0 || len(tools) == 0 {
		return in.notServing(ctx, s, fmt.Errorf("none of its ports speaks %s; %s", protocol, describeListeners(s)))
	}

	refusal := advice.Refuse("the plan needs a service that speaks %s, but %s speaks %s", protocol, s.Node, s.datastore.Name)
	refusal.Why = "a service is left alone if its name suggests a tool: " + prose.And(namesOf(tools))
	return refusal.Tryf("if that is your application, name it with %s", remedy.Set("connect", tools[0].Service))
}

// likeliestPort returns the port for a user's client, or 0.
func likeliestPort(s *server) int {
	ports := slices.Concat(declaredPorts(s.Container), s.seen.Ports)
	if foreign := foreignOf(s.Container, s.seen.Ports); foreign != nil {
		ports = slices.Insert(ports, 0, foreign.port)
	}
	i := slices.IndexFunc(ports, func(port int) bool { return slices.Contains(s.seen.Ports, port) })
	switch {
	case i < 0:
		return 0
	case s.datastore != nil && (s.protocols[ports[i]] == s.datastore.Name || slices.Contains(s.peerPorts, ports[i])):
		return s.port // of several listeners, the one that capsize's own client would use
	}
	return ports[i]
}

// membersBehind returns the servers that take part in serving the clients of some servers.
//
// For a datastore, those are the ones that it uses, its monitors and its shards. For an application they are all, because it may connect
// to them only under load. A container that does not listen is a member only if it is meant to keep running, or else it could be a job.
func (in *inspection) membersBehind(connect group) []*server {
	if !connect.isDatastore() || isProxy(connect[0].Container) {
		return in.where(func(s *server) bool {
			isWorker := !s.seen.HasExited && s.Restart.AfterSuccess && !in.isIgnored(s) && !isIdle(s.Container)
			return slices.Contains(connect, s) || in.serves(s) || isWorker
		})
	}

	members := slices.Clone(connect)
	others := groupsOf(in.where(func(s *server) bool { return in.serves(s) && !isProxy(s.Container) && !slices.Contains(connect, s) }))
	for range others { // each round adds at least one group, if any is missing
		for _, g := range others {
			isInternal := slices.ContainsFunc(g, (*server).isInternal)
			if !slices.Contains(members, g[0]) && (isInternal || members.uses(g)) {
				members = append(members, g...)
			}
		}
	}
	return in.where(func(s *server) bool { return slices.Contains(members, s) })
}
