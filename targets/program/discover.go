package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/compose/detect"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/text/listening"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Discovery is what [Discover] has found out about a server. Its texts may quote the server, and contain no secrets.
type Discovery struct {
	Plan    plans.Plan // with the keys that were found
	Found   []string   // a sentence for each fact
	Unknown []string   // a sentence for each thing that the user has to supply or check
	Flags   []string   // a line for each flag in the source of a Go server
	Nodes   int        // how many nodes the plan has

	Listens    bool // the program is a server
	IsComplete bool // the plan has all that a run needs
}

// discoveryTimeout is how long a server may take to listen, and then to serve, unless its plan has a start timeout.
const discoveryTimeout = 10 * time.Second

// Discover starts the server of a plan without roles in the native runtime. It finds the port, the protocol and the HTTP templates that
// the plan lacks, and replaces a port on which nothing listens. The plan's build script must have run. If the server cannot be started,
// the error says why, and the discovery still has the plan and the flags.
func Discover(ctx context.Context, p plans.Plan, progress func(string)) (Discovery, error) {
	var corrections []string
	for {
		e := &explorer{Discovery: Discovery{Plan: p, Found: corrections}, progress: progress}
		err := e.explore(ctx)
		if correction := e.correct(&p, err); correction != "" && ctx.Err() == nil {
			corrections = append(corrections, correction)
			continue
		}

		if err == nil {
			e.conclude()
		}
		return e.Discovery, err
	}
}

// correct changes a plan whose server has to be started again, and returns a sentence that says how. It makes no change twice.
// If there is nothing to change, it returns "".
func (e *explorer) correct(p *plans.Plan, failure error) string {
	if failure != nil {
		file := missingProjectFile(failure.Error())
		if file == "" || p.Empty != "" {
			return ""
		}
		p.Empty = copyScript(file)
		return "it needs " + file + ", so the plan copies that file to each node"
	}

	flag := e.addressFlag()
	if flag == nil {
		return ""
	}
	p.Run = slices.Concat(p.Run, flag)
	return fmt.Sprintf("it listens on %s by default, so the plan passes %s", listening.Describe(e.listeners), strings.Join(flag, " "))
}

// explorer is the state of one start of a server by [Discover].
type explorer struct {
	Discovery
	progress func(string)
	target   *target
	host     nodes.Host
	source   discover.Source
	search   discover.Search

	listeners []netip.AddrPort // of the first node
	protocols map[int]string   // by port; "" if it was not recognized
	port      int              // 0 until the clients' port is known
	api       discover.API     // zero until a value has been read back
	doubts    []string         // about the API
}

// explore starts the cluster, observes it, and stops it.
func (e *explorer) explore(ctx context.Context) (err error) {
	p := e.Plan
	p.Runtime, p.Scenario = harness.NativeRuntime, nil
	if len(p.Calls)+len(p.Client) == 0 {
		p.Speaks = cmp.Or(p.Speaks, "http")
		p.EmptyIf, p.MismatchIf, p.FailedIf, p.ElsewhereIf = "", "", "", "" // they are refused until there are templates
	}
	if e.target, err = newTarget(p, harness.Role{}); err != nil {
		return err
	}
	e.Nodes = cmp.Or(p.Nodes, e.target.About().Recommended.Nodes)
	if e.target.speaksMaelstrom() { // which has no port
		e.Listens, e.IsComplete = true, true
		return nil
	}
	e.readSource()

	env := harness.Env{Nodes: e.Nodes, Runtime: harness.NativeRuntime}
	if env.Servers, err = e.target.Build(ctx, env.Runtime, e.progress); err != nil {
		return err
	}
	runtimesetup.Run(ctx, env.Runtime, e.progress)
	timeout := cmp.Or(p.StartTimeout, discoveryTimeout)
	spec := e.specOf(ctx, env, timeout)

	e.progress("starting " + prose.Counted(e.Nodes, "node"))
	e.host = native.New()
	e.protocols = map[int]string{}
	starting, cancel := context.WithTimeout(ctx, timeout)
	if spec.Admit != nil { // the founder is observed meanwhile
		cancel()
		starting, cancel = context.WithTimeout(ctx, 3*timeout)
	}
	defer cancel()
	cluster, err := nodes.Start(starting, e.host, env, spec)
	if err != nil {
		return e.target.secrets.Error(e.target.explain(err, e.Nodes))
	}
	defer func() { err = errors.Join(err, cluster.Stop(context.WithoutCancel(ctx))) }()
	return e.target.secrets.Error(e.observe(ctx, cluster.(*nodes.Cluster).Members(), timeout))
}

func (e *explorer) readSource() {
	if request := e.target.source; request != nil && !strings.Contains(request.Package[0], "@") {
		dir := filepath.Join(request.Dir, request.Package[0])
		if strings.HasSuffix(dir, ".go") {
			dir = filepath.Dir(dir)
		}
		e.source = discover.ReadSource(dir)
	}
	e.search = discover.Search{Routes: e.source.Routes, Header: e.target.clients.Header()}

	for _, f := range e.source.Flags {
		line := "--" + f.Name + "  " + f.Usage
		if f.Default != "" {
			line += " (default " + f.Default + ")"
		}
		e.Flags = append(e.Flags, line)
	}
}

var errNoListener = errors.New("it listens on no TCP port")

// specOf describes nodes that are ready as soon as they listen anywhere.
func (e *explorer) specOf(ctx context.Context, env harness.Env, timeout time.Duration) nodes.Spec {
	listensAnywhere := func(ctx context.Context, n *nodes.Node) error {
		listeners, err := n.Listeners(ctx)
		if err == nil && len(listeners) == 0 {
			return errNoListener
		}
		return err
	}

	whole := e.target.nativeSpec(env, e.target.arguments(env.Nodes))
	spec := nodes.Spec{Processes: whole.Processes, Data: whole.Data, Shown: whole.Shown, Redact: whole.Redact, Ready: listensAnywhere}
	if e.target.joins() {
		// The founder must serve before another node can join.
		spec.Admit = func(asking context.Context, n *nodes.Node) error {
			if err := listensAnywhere(asking, n); err != nil || n != n.Cluster().Members()[0] {
				return err
			}
			return e.observe(ctx, []*nodes.Node{n}, timeout)
		}
	}
	return spec
}

// settleInterval is how long a server gets to open a further port, or to elect a leader, before it is examined again.
const settleInterval = 500 * time.Millisecond

// observe examines the nodes until it knows how to talk to them, or until the timeout.
func (e *explorer) observe(ctx context.Context, members []*nodes.Node, timeout time.Duration) error {
	e.progress("trying requests")
	for began := time.Now(); ; {
		listeners, err := members[0].Listeners(ctx)
		if err != nil {
			return err
		}
		if len(listeners) > 0 {
			e.listeners = listeners
			e.Listens = true
		}
		isKnown := e.examine(ctx, members) && len(e.doubts) == 0

		for _, n := range members {
			// Until reports an exit with the end of the log.
			if state, err := n.ProcessState(ctx); err == nil && state.State != harness.Running {
				return n.Until(ctx, func(context.Context, *nodes.Node) error { return errNoListener })
			}
		}
		onlyLoopback := len(listening.Reachable(e.listeners)) == 0 && time.Since(began) > 2*settleInterval
		if isKnown || onlyLoopback || time.Since(began) > timeout || !harness.Wait(ctx, settleInterval) {
			return ctx.Err()
		}
	}
}

// examine reports whether one of the ports serves as the plan needs it.
func (e *explorer) examine(ctx context.Context, members []*nodes.Node) bool {
	p := e.Plan
	ports := listening.Reachable(e.listeners)
	isDescribed := p.Port != 0 || len(p.Client)+len(p.TLS) > 0
	if stated := e.target.clients.Access().Port; isDescribed && slices.Contains(ports, stated) {
		ports = []int{stated}
	}
	if len(p.Client)+len(p.TLS) > 0 && len(ports) == 1 { // capsize cannot speak for the client
		e.port = ports[0]
		return true
	}

	for _, port := range ports {
		if _, isTried := e.protocols[port]; !isTried {
			e.protocols[port] = detect.Protocol(ctx, e.dialer(members[0], port), builtin.Protocols())
		}
		protocol := e.protocols[port]
		stated := ""
		if p.Speaks != "" || len(p.Calls) > 0 {
			stated = e.target.plan.Speaks
		}

		switch {
		case stated != "" && protocol != stated && protocol != "etcd": // etcd's port also serves HTTP and gRPC
		case protocol == "" || protocol == "grpc" && stated == "": // it may be the port of the other nodes
		case protocol != "http" || e.skipsSearch() || e.findAPI(ctx, members, port):
			e.port = port
			return true
		}
	}
	return false
}

// skipsSearch reports whether the plan describes more than [discover.Search] can follow. A run has to show whether it works.
func (e *explorer) skipsSearch() bool {
	p := e.Plan
	known := knownAPI(p)
	isSimple := known.Read != "" && known.Write != "" && !usesEarlierResponse.MatchString(known.Read+known.Write)
	return p.Formed != "" || p.Login != "" || len(p.Calls) > 0 && !isSimple
}

var usesEarlierResponse = regexp.MustCompile(`\n|\{(read|previous|formed):`)

func knownAPI(p plans.Plan) discover.API {
	api := discover.API{EmptyIf: p.EmptyIf, ElsewhereIf: p.ElsewhereIf}
	for _, call := range p.Calls {
		switch name, template, _ := strings.Cut(call, "="); name {
		case "read":
			api.Read = template
		case "write":
			api.Write = template
		}
	}
	return api
}

func (e *explorer) findAPI(ctx context.Context, members []*nodes.Node, port int) bool {
	var all []discover.Node
	for _, n := range members {
		all = append(all, discover.Node{Name: fmt.Sprint(n.Name(), ":", port), Dial: e.dialer(n, port)})
	}
	api, doubts, found := e.search.Find(ctx, all, cmp.Or(e.api, knownAPI(e.Plan)))
	if found {
		e.api, e.doubts = api, doubts
	}
	return found
}

func (e *explorer) dialer(n *nodes.Node, port int) discover.Dialer {
	return func(ctx context.Context) (net.Conn, error) {
		return e.host.Dial(ctx, netip.AddrPortFrom(n.IP(), uint16(port)).String())
	}
}
