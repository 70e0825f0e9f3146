package clients

import (
	"cmp"
	"context"
	"crypto/tls"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Config is what the clients need to know beside their plan.
type Config struct {
	Name       string // of the target, for errors
	Datastores []nodes.Protocol
	// IsProduct means that a server which speaks a datastore's protocol is taken for that datastore, and gets its admin commands.
	IsProduct bool
	// Silent is the protocol of nodes to which the workload's clients do not connect. It is nil for all other nodes.
	Silent *nodes.Protocol
	// First fills in the texts that are the same on every node.
	First placeholder.Values
	// Option returns how the user sets a key of the plan, to a value if one is given.
	Option func(key string, value ...string) remedy.Text
	// Executable returns the file of this machine that may contain a node's gRPC descriptors, or "".
	Executable func(*nodes.Node) string
	// ServiceNode returns the node that has the files of a service, or "" for an unknown service. It is nil if there are no services.
	ServiceNode func(service string) string
}

// Clients describes the requests that capsize sends to the nodes of one role. It can serve several clusters at once.
type Clients struct {
	// Secrets redacts what is quoted from responses. Before a cluster starts, it may be replaced with one that knows more secrets.
	Secrets *secret.Redactor
	// IsApplication is true if the plan has named calls. The target must set it for any other [harness.Application].
	IsApplication bool

	plan     plans.Plan
	config   Config
	protocol nodes.Protocol
	access   nodes.Access
	templates

	ready, leader query
	admin         []adminCommand
	actions       []query // of the membership and the scenario, with a node in the place of each name

	tlsFiles   tlsFiles
	tls        *tls.Config // nil if the clients use no TLS
	clusterTLS *clusterTLS // nil unless the files are read from the nodes

	detour *discover.Node // nil except in [Clients.Latency]
}

// New checks the request keys of a plan, and starts nothing. The caller must redact its error.
func New(p plans.Plan, config Config) (*Clients, error) {
	cl := &Clients{Secrets: secret.New(SecretVariables(p)...), plan: p, config: config}
	if err := cl.chooseProtocol(); err != nil {
		return nil, err
	}
	cl.IsApplication = cl.requests() != nil
	cl.access = parseLogin(p.Login, config.First)
	cl.access.Port = cmp.Or(p.Port, cl.protocol.Port)
	return cl, cmp.Or(cl.readStatusQueries(), cl.readAdmin(), cl.readMembership(), cl.readSteps(), cl.checkSetup(),
		cl.checkCommands(), cl.readTLS())
}

// SecretVariables returns the environment variables that the request keys of a plan refer to.
func SecretVariables(p plans.Plan) []string {
	single := []string{p.Login, p.Ready, p.Leader, p.Formed, p.AddMember, p.RemoveMember}
	return secret.Names(slices.Concat(p.Calls, p.Headers, p.Admin, p.Scenario, single)...)
}

// Protocols returns the names of what a server can speak.
func Protocols(datastores []nodes.Protocol) (names []string) {
	for _, protocol := range datastores {
		names = append(names, protocol.Name)
	}
	return append(names, "http", "grpc", Maelstrom)
}

func (cl *Clients) chooseProtocol() (err error) {
	choice := remedy.Textf("set %s to %s; or describe the requests with %s; or run a client of your own with %s",
		cl.config.Option("speaks"), strings.Join(Protocols(cl.config.Datastores), ", "), cl.config.Option("calls"), cl.config.Option("client"))
	if err := cl.readTemplates(); err != nil {
		return err
	}
	switch p := cl.plan; {
	case p.Speaks != "" && len(p.Client) > 0:
		return advice.Refuse("%s and %s cannot be used together", cl.config.Option("speaks"), cl.config.Option("client")).
			Try("remove one of them from the command line or the plan")
	case p.Login != "" && len(p.Client) > 0:
		return advice.Refuse("%s works only with %s", cl.config.Option("login"), cl.config.Option("speaks")).
			Try("remove the login from the command line or the plan")
	case len(p.Client) > 0:
		cl.protocol = cl.lines(nil)
		return nil
	case cl.calls != nil:
		cl.protocol, err = cl.templateProtocol()
		return err
	case cl.config.Silent != nil:
		cl.protocol = *cl.config.Silent
		return nil
	case p.Speaks == "":
		return advice.Refuse("no protocol or client is specified for %s", cl.config.Name).Tryf("%s", choice)
	}
	if cl.protocol, err = cl.findProtocol(); err != nil {
		return advice.Refuse("%v", err).Tryf("%s", choice)
	}
	return nil
}

// findProtocol returns the protocol that the plan speaks, with its built-in requests.
func (cl *Clients) findProtocol() (nodes.Protocol, error) {
	all := slices.Concat(cl.config.Datastores, []nodes.Protocol{cl.http(), maelstromProtocol()})
	return prose.Find("protocol", cl.plan.Speaks, all, func(p nodes.Protocol) string { return p.Name })
}

var loginParts = regexp.MustCompile(`^((?:\{[^}]*\}|[^:/])*):?([^/]*)/?(.*)`)

// parseLogin reads USER:PASSWORD/DATABASE. The placeholders come second, because a password may have any character.
func parseLogin(login string, of placeholder.Values) nodes.Access {
	parts := of.FillAll(loginParts.FindStringSubmatch(login))
	return nodes.Access{User: parts[1], Password: parts[2], Database: parts[3]}
}

// Protocol returns the protocol that the plan names or implies.
func (cl *Clients) Protocol() nodes.Protocol { return cl.protocol }

// Access returns the clients' port and login.
func (cl *Clients) Access() nodes.Access { return cl.access }

// TLS returns nil if the clients use no TLS.
func (cl *Clients) TLS() *tls.Config { return cl.tls }

// Header returns the plan's headers, except those that need a response of "formed".
func (cl *Clients) Header() http.Header { return cl.headers.Fill(nil) }

// Samples returns the first request of each call that goes to the clients' port over HTTP or gRPC.
func (cl *Clients) Samples() (samples []template.Request) {
	if cl.calls == nil {
		return nil
	}
	for _, call := range cl.calls.All() {
		if first := call.Requests()[0]; first.Protocol != template.Redis && first.Port == 0 && strings.HasPrefix(first.Sample().Target, "/") {
			samples = append(samples, first.Sample())
		}
	}
	return samples
}

// HasLeader reports whether the nodes can be asked for their leader.
func (cl *Clients) HasLeader() bool {
	return cl.leader.isSet() || cl.protocol.Spec(cl.access).Leader != nil
}

// About returns the parts of a target's description that follow from its clients.
func (cl *Clients) About() harness.About {
	about := harness.About{
		Client:      cl.protocol.Client,
		Recommended: harness.Recommendation{Workload: "register", OpTimeout: time.Second},
		NoRetention: len(cl.plan.Client) == 0 && cl.protocol.Name != "etcd", // the others read by offset
	}
	switch family := cl.protocol.Family; {
	case len(cl.plan.Client) > 0:
		about.Recommended.OpTimeout = harness.DefaultOpTimeout // the first call includes the start of its process
	case cl.calls != nil:
		about.Recommended.Workload = cl.calls.Recommended()[0]
		about.Operations = cl.calls.Functions()
		if requests := cl.requests(); requests != nil {
			about.Application = &harness.Application{Requests: requests}
		}
		if slices.ContainsFunc(cl.calls.All(), cl.mayTakeLong) {
			about.Recommended.OpTimeout = harness.DefaultOpTimeout
		}
	case family != nil && !isRegister(cl.protocol.Client):
		about.Recommended.Workload = family.About.Recommended.Workload
	}

	var builtIn []nodes.AdminCommand
	if cl.protocol.Spec != nil { // that of Maelstrom nodes exists only during a run
		builtIn = cl.protocol.Spec(cl.access).Admin
	}
	about.AdminCommands = nodes.Spec{Admin: cl.adminCommands(builtIn, nil)}.AdminCommands()
	return about
}

// Shell runs a script on a node, with the node's placeholders and environment, and returns its output.
type Shell func(ctx context.Context, n *nodes.Node, script string) (string, error)

// Cluster is what the clients need from the cluster that they talk to.
type Cluster struct {
	Shell     Shell                                       // runs the [Clients.Scripts]
	RunFormed func(context.Context, *nodes.Cluster) error // runs the [Clients.FormedScript]
	Joins     bool                                        // the nodes start one after another
	Event     func(harness.Event)                         // may be nil
}

// Spec returns the parts of a Spec that concern requests: the ports, the clients, and the requests that set up and observe the cluster.
func (cl *Clients) Spec(cluster Cluster) nodes.Spec {
	protocol := cl.protocol
	if len(cl.plan.Client) > 0 {
		protocol = cl.lines(cluster.Event)
	}
	spec := protocol.Spec(cl.access)
	if cl.calls != nil {
		cl.useTemplates(&spec, cluster.Event)
	}
	spec.TLS = cl.tls
	if cl.access.Port != 0 { // a role that does not speak may have none
		spec.Ports = append([]int{cl.access.Port}, spec.Ports...)
	}
	cl.addStatusQueries(&spec, cluster.Shell)
	cl.AddMembership(&spec, cluster.Shell)
	spec.RunCommand = cl.commandRunner(cluster.Shell)
	spec.StartsLate = true
	if cluster.Joins {
		spec.Admit = cl.admit(spec)
	}

	makeTables := spec.Form
	spec.Form = func(ctx context.Context, c *nodes.Cluster) error {
		cl.reportResends(cluster.Event)
		err := cl.formByRequests(ctx, c)
		if err == nil && cl.FormedScript() != "" {
			err = cluster.RunFormed(ctx, c)
		}
		if err != nil || makeTables == nil {
			return err
		}
		return makeTables(ctx, c)
	}
	return spec
}
