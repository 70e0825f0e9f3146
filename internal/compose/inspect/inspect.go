// Package inspect finds out how to test a Compose project. It starts the project once, sees where each service listens and whom it
// connects to, and asks the servers what they are. From that it chooses the members and where clients connect. If the choice is not
// clear, it returns an error that says what to add to the plan.
//
// The choice has these steps:
//   - The services that speak the protocol of one datastore form a group, and so do other services with the same [project.Stem].
//   - A service whose name or image suggests a tool is left alone, unless the project builds it.
//   - Clients connect to the entry point of a web application (fronts.go), or else to the group that no other group uses. The proxy of a
//     datastore is left alone, because it would hide which member responded.
//   - The members of a datastore include its monitors and the services that it connects to. The members of an application are all services
//     that keep running.
//   - If an HTTP server has no calls in the plan, the inspection looks for requests that succeed (requests.go).
//
// There is no test if several groups could be the system under test, if a service that is not a tool has failed, if a worker exits at its
// start, if a service beside a datastore runs without listening, if a replica follows a name that no service has, if a datastore rejects
// the login, or if capsize has no client for the protocol.
package inspect

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/compose/serviceimage"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/owntests/sdk"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Request is a project to inspect, with what its plan says.
type Request struct {
	Host    nodes.Host // it has not been opened
	Runtime string     // that of the Host, which is not a simulation
	Plan    plans.Plan
	Loaded  *compose.Loaded
	Choices Choices
	Speaks  string        // the protocol that the plan names or that its calls imply, or ""
	Login   product.Login // the plan's
	TLS     *tls.Config   // may be nil
	Header  http.Header
	// HasRequests is set if the plan has named calls.
	HasRequests bool
	// Samples has the first HTTP or gRPC request of each of the plan's calls.
	Samples []template.Request
	// Setup has the commands with which "formed" begins.
	Setup []template.SetupCommand
	// RunSetup runs those commands.
	RunSetup func(context.Context, *nodes.Cluster) error
	// Latency returns how long the calls of a plan take at an entry point, after the rest of its "formed", or 0 if it cannot tell.
	Latency func(ctx context.Context, p plans.Plan, entry *nodes.Node, way discover.Node) time.Duration

	Datastores []nodes.Protocol // each with a Family
	// BuiltInAPI is what a search finds in a server that needs no templates.
	BuiltInAPI discover.API
	// Process returns the server of a container.
	Process  func(*project.Container) nodes.Process
	Progress func(string)
}

// inspection is the state of one call of [Inspect].
type inspection struct {
	Request
	project    *project.Project // with its images
	servers    []*server        // one for each container
	references references
	began      time.Time // when the first container was about to start
	started    time.Time // when the last container had started
	// nodeNamed returns the node that has a host name or an address, or "".
	nodeNamed func(host string) string
	cluster   *nodes.Cluster
	network   trafficMeter
	try       func(context.Context, *front) // see [inspection.sendRequests]

	foundTests    plans.TestCommands // in the containers' files
	notExecutable []string           // the files there that would be tests
	withoutKind   []string           // the executables there that are neither tests nor helpers
}

// hostTimeout limits each call that only depends on the engine or on an agent, so that one that hangs cannot block the command forever.
const hostTimeout = 5 * time.Minute

// Inspect starts a project, examines it, and removes it again.
func Inspect(ctx context.Context, r Request) (_ plans.Inspection, err error) {
	in := &inspection{Request: r, project: r.Loaded.Clone(), references: referencesIn(r.Loaded.Project)}
	in.try = in.sendRequests
	if _, err := serviceimage.Prepare(ctx, in.project, r.Runtime, r.Progress); err != nil {
		return plans.Inspection{}, err
	}
	if err := in.findTests(ctx); err != nil {
		return plans.Inspection{}, err
	}
	runtimesetup.Run(ctx, r.Runtime, r.Progress)
	in.began = time.Now()
	cluster, err := in.start(ctx)
	if err != nil {
		return plans.Inspection{}, fmt.Errorf("the Compose project did not start: %w", err)
	}
	defer func() {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), hostTimeout)
		defer cancel()
		err = errors.Join(err, cluster.Stop(stopping))
	}()

	if err := in.watch(ctx); err != nil {
		return plans.Inspection{}, err
	}
	in.refreshFacts(ctx)
	if len(in.Choices.Tests) > 0 {
		return in.concludeTests(ctx)
	}
	in.shareListener(ctx)
	in.followToHTTPS(ctx)
	c, err := in.choose(ctx)
	if err != nil {
		return plans.Inspection{}, err
	}
	if err := in.checkLogin(ctx, c); err != nil {
		return plans.Inspection{}, err
	}
	return in.conclude(ctx, c)
}

// start returns when every container has been started. Until more is known, all of them are members without a check of readiness.
func (in *inspection) start(ctx context.Context) (harness.Cluster, error) {
	running := in.project.Clone()
	role := nodes.Role{Spec: nodes.Spec{
		Project:   running,
		Processes: func(m nodes.Member) []nodes.Process { return []nodes.Process{in.Process(running.Container(m.Name))} },
		Ready:     func(context.Context, *nodes.Node) error { return nil },
		Redact:    secret.New().RedactLog,
	}}
	in.Choices.ApplyTo(running)
	sdk.Equip(running)
	for _, c := range running.Containers {
		c.IsMember = true
		c.ClientPort = 0
		role.Nodes = append(role.Nodes, c.Node)
	}

	if in.Plan.StartTimeout > 0 || running.AwaitsSetup {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, cmp.Or(in.Plan.StartTimeout, entryTimeout))
		defer cancel()
	}
	cluster, err := nodes.StartRoles(ctx, in.Host, harness.Env{Progress: in.Progress}, []nodes.Role{role})
	if err != nil {
		return nil, err
	}
	in.started = time.Now()
	in.cluster = cluster.Nodes()[0].(*nodes.Node).Cluster()
	in.nodeNamed = in.cluster.NameOf
	in.network = in.cluster
	for _, n := range cluster.Nodes() {
		in.servers = append(in.servers, &server{Container: in.project.Container(n.Name()), node: n.(*nodes.Node), protocols: map[int]string{}})
	}
	return cluster, nil
}

const pollInterval = 500 * time.Millisecond

// watch examines the servers until there is nothing more to wait for.
func (in *inspection) watch(ctx context.Context) error {
	for needsSetup := len(in.Setup) > 0; ; {
		finished := len(in.where((*server).hasFinished))
		if err := harness.AtOnce(len(in.servers), func(i int) error { return in.observe(ctx, in.servers[i]) }); err != nil {
			return err
		}
		if len(in.where((*server).hasFinished)) > finished {
			in.forgetFacts()
		}
		_ = harness.AtOnce(len(in.servers), func(i int) error {
			in.examine(ctx, in.servers[i])
			return nil
		})
		in.noteProxied(ctx)

		pending := in.where(func(s *server) bool { return !in.isSettled(s) })
		switch {
		case slices.ContainsFunc(in.servers, in.hasFailed):
			return ctx.Err()
		case needsSetup && !slices.ContainsFunc(pending, in.expectsDatastore):
			if err := in.setUp(ctx); err != nil {
				return err
			}
			needsSetup = false
			continue
		case len(pending) == 0:
			return ctx.Err()
		}
		in.Progress("finding out what runs in " + prose.And(namesOf(pending)))
		if !harness.Wait(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}

// setUp runs the first commands of "formed", because an application may serve nothing before its migration.
func (in *inspection) setUp(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, cmp.Or(in.Plan.StartTimeout, jobTimeout))
	defer cancel()
	in.Progress(`running the commands of "formed"`)
	err := in.RunSetup(limited, in.cluster)
	in.started = time.Now() // the services may have been waiting for that
	return err
}

// How long a container may take, after the last one has started, until the inspection stops waiting for it. A plan's start timeout
// replaces the first four.
const (
	jobTimeout       = 5 * time.Minute  // to finish, if the plan says that it is a job
	entryTimeout     = 3 * time.Minute  // to open its port, if it seems to be the entry point of an application
	datastoreTimeout = 90 * time.Second // to speak the protocol that its name suggests
	portTimeout      = 45 * time.Second // to open a port that it declares, or any port if it may be the application or a job
	listenTimeout    = 15 * time.Second // to open any port
	// quietTime is how long the ports of an unknown server must stay the same.
	quietTime = 3 * time.Second
	// examineTimeout is how long a datastore that speaks may fail to respond to requests.
	examineTimeout = 30 * time.Second
)

// isSettled reports whether waiting longer is unlikely to show more about a server.
func (in *inspection) isSettled(s *server) bool {
	waited := in.sinceDependencies(s)
	listens := len(s.seen.Ports) > 0
	opensDeclared := slices.ContainsFunc(declaredPorts(s.Container), func(port int) bool { return slices.Contains(s.seen.Ports, port) })
	switch {
	case in.isSettledForTests(s):
		return true
	case in.isAwaited(s) && !s.seen.HasExited:
		return waited > cmp.Or(in.Plan.StartTimeout, jobTimeout)
	case s.seen.HasExited, in.isIgnored(s), isIdle(s.Container) && !listens:
		return true
	case in.cannotStart(s):
		return true
	case in.mayEnterRestartLoop(s):
		return false
	case s.datastore != nil && s.facts == nil && s.isRejection(s.failure):
		return time.Since(s.identified) > in.rejectionTimeout(s)
	case s.datastore != nil:
		return s.facts != nil && !s.facts.IsPartial || time.Since(s.identified) > examineTimeout
	case s.isProxied:
		return time.Since(s.changed) > quietTime
	case in.isAwaitedEntry(s) && s.mayStillListen():
		return waited > cmp.Or(in.Plan.StartTimeout, entryTimeout)
	case in.isAwaitedEntry(s) && !s.keepsExiting(): // some servers listen before they have loaded the application
		return time.Since(s.changed) > cmp.Or(in.Plan.StartTimeout, portTimeout)
	case in.isAwaitedEntry(s):
		return waited > cmp.Or(in.Plan.StartTimeout, portTimeout)
	case in.isWorker(s):
		return waited > quietTime
	case in.expectsDatastore(s) && !isProxy(s.Container):
		return waited > cmp.Or(in.Plan.StartTimeout, datastoreTimeout+in.joinTime())
	case !opensDeclared && len(declaredPorts(s.Container)) > 0 && s.webPort() == 0 && !isProxy(s.Container):
		return waited > cmp.Or(in.Plan.StartTimeout, portTimeout)
	case !listens && len(in.Choices.Connect)+len(in.Choices.Tests) == 0 && !slices.ContainsFunc(in.servers, in.isApplication):
		return waited > cmp.Or(in.Plan.StartTimeout, portTimeout)
	case in.mayBeJob(s):
		return waited > portTimeout // not the start timeout, which a worker would always use up
	case !listens:
		return waited > listenTimeout
	}
	return time.Since(s.changed) > quietTime
}

// cannotStart reports whether the server of a datastore keeps failing, and so does every other server for which it could be waiting.
func (in *inspection) cannotStart(s *server) bool {
	isHopeless := func(other *server) bool {
		return other.keepsExiting() && other.hasEverFailed && other.datastore == nil && other.restarted.Sub(in.started) > listenTimeout
	}
	needed := in.where(func(other *server) bool { return other.stem() == s.stem() || in.isUsedBy(other, s) })
	return in.expectsDatastore(s) && in.Plan.StartTimeout == 0 && !slices.ContainsFunc(needed, func(other *server) bool { return !isHopeless(other) })
}

// isApplication reports whether a server serves, and is neither a datastore nor a proxy.
func (in *inspection) isApplication(s *server) bool {
	return in.serves(s) && s.datastore == nil && !isProxy(s.Container)
}

// isExcluded reports whether the plan names the members, and a server is not among them.
func (in *inspection) isExcluded(s *server) bool {
	return len(in.Choices.Members) > 0 && !slices.Contains(in.Choices.Members, s.Node)
}

// isIgnored reports whether a server is a tool that the plan does not name.
func (in *inspection) isIgnored(s *server) bool {
	return in.isTool(s.Container) && !in.Choices.names(s.Node) && !in.Choices.runsTests(s.Node)
}

// expectsDatastore reports whether a server's programs, or the other services with its stem, suggest a datastore to which clients may
// connect.
func (in *inspection) expectsDatastore(s *server) bool {
	isChosen := len(in.Choices.Connect) == 0 || slices.Contains(in.Choices.Connect, s.Node)
	if len(in.Plan.Client) > 0 || !isChosen || runsOnlyClients(s.Container) {
		return false
	}
	isSuggested := func(p nodes.Protocol) bool { return project.HasAny(programWords(s.Container), p.Family.Words) }
	isSibling := func(other *server) bool { return other.datastore != nil && other.stem() == s.stem() }
	return slices.ContainsFunc(in.Datastores, isSuggested) || slices.ContainsFunc(in.servers, isSibling)
}

// joinTime returns how long all those servers may need that can only join their cluster one after another.
func (in *inspection) joinTime() (total time.Duration) {
	for _, s := range in.where(in.expectsDatastore) {
		for _, p := range in.Datastores {
			if project.HasAny(programWords(s.Container), p.Family.Words) || s.datastore != nil && s.datastore.Name == p.Name {
				total += p.Family.JoinTime
			}
		}
	}
	return total
}

func (in *inspection) where(matches func(*server) bool) []*server { return filter(in.servers, matches) }

func filter[T any](all []T, matches func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(element T) bool { return !matches(element) })
}

func namesOf(servers []*server) (names []string) {
	for _, s := range servers {
		names = append(names, s.Node)
	}
	return names
}
