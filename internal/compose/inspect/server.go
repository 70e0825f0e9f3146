package inspect

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/compose/detect"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// observable is the part of a [nodes.Node] that an inspection uses.
type observable interface {
	Observe(ctx context.Context) (project.Observation, error)
	Tunnel(ctx context.Context, port int) (net.Conn, error)
	Explain(ctx context.Context, err error) error
}

// server is what has been found out about one container.
type server struct {
	*project.Container
	node observable

	seen      project.Observation
	changed   time.Time      // when its ports last changed
	restarted time.Time      // when its restart policy last started it
	contacted []string       // the nodes to which it has ever been connected
	protocols map[int]string // by port, where one was recognized
	secured   []int          // the ports that expect TLS
	peerPorts []int          // those that speak a datastore's protocol, but not to clients

	hasEverFailed bool // it has been seen with an exit code other than 0
	isProxied     bool // see [inspection.noteProxied]
	entryPort     int  // at which clients enter an application, or 0

	datastore  *nodes.Protocol // nil unless it speaks the protocol of one
	port       int             // of that protocol
	identified time.Time       // or when a job last finished, if that was later
	facts      *product.Facts  // nil until the datastore has responded
	login      product.Login   // with which it has
	failure    error           // of the last attempt to get the facts
}

func (s *server) stem() string { return project.Stem(s.Service) }

func (s *server) isMonitor() bool { return s.facts != nil && s.facts.IsMonitor }

func (s *server) isBackend() bool { return s.facts != nil && s.facts.IsBackend }

func (s *server) isWitness() bool { return s.facts != nil && s.facts.IsWitness }

// isInternal reports whether a server belongs to a datastore, but is not where its clients connect.
func (s *server) isInternal() bool { return s.isMonitor() || s.isBackend() }

// portOf returns a port on which the server speaks a protocol, or 0. It prefers the entry point, and then the ports that the file
// declares.
func (s *server) portOf(protocol string) int {
	for _, port := range slices.Concat([]int{s.entryPort}, declaredPorts(s.Container), s.seen.Ports) {
		if s.protocols[port] == protocol && slices.Contains(s.seen.Ports, port) {
			return port
		}
	}
	return 0
}

// webPort returns a port on which the server speaks HTTP or gRPC, or 0.
func (s *server) webPort() int {
	if port := s.portOf("http"); port != 0 {
		return port
	}
	return s.portOf("grpc")
}

// dialer connects to a port, with TLS unless config is nil.
func (s *server) dialer(port int, config *tls.Config) discover.Dialer {
	return func(ctx context.Context) (net.Conn, error) {
		conn, err := s.node.Tunnel(ctx, port)
		if err != nil || config == nil {
			return conn, err
		}
		secured := tls.Client(conn, config)
		if err := secured.HandshakeContext(ctx); err != nil {
			_ = conn.Close()
			return nil, err
		}
		return secured, nil
	}
}

// observe updates what a server does, and probes the ports that have not been recognized.
func (in *inspection) observe(ctx context.Context, s *server) error {
	observing, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	seen, err := s.node.Observe(observing)
	if err != nil {
		return err
	}
	if !slices.Equal(seen.Ports, s.seen.Ports) {
		s.changed = time.Now()
	}
	if seen.Restarts > s.seen.Restarts {
		s.restarted = time.Now()
	}
	s.hasEverFailed = s.hasEverFailed || seen.ExitCode != 0
	s.seen = seen
	s.contacted = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.contacted, seen.Contacted))))
	if s.datastore == nil && !in.isIgnored(s) {
		in.probe(ctx, s)
		in.identify(s)
	}
	return nil
}

func (in *inspection) probe(ctx context.Context, s *server) {
	ports := slices.DeleteFunc(slices.Clone(s.seen.Ports), func(port int) bool {
		return s.protocols[port] != "" || slices.Contains(s.peerPorts, port) || in.isPeerPort(port) && port != in.givenPort(s)
	})
	found := make([]string, len(ports))
	isSecured := make([]bool, len(ports))
	_ = harness.AtOnce(len(ports), func(i int) error {
		if in.TLS != nil {
			found[i] = detect.Protocol(ctx, s.dialer(ports[i], in.TLS), in.Datastores)
			isSecured[i] = found[i] != ""
		}
		if found[i] == "" { // SQL servers and NATS begin without TLS
			found[i] = detect.Protocol(ctx, s.dialer(ports[i], nil), in.Datastores)
		}
		return nil
	})
	for i, port := range ports {
		s.protocols[port] = found[i]
		if isSecured[i] {
			s.secured = append(s.secured, port)
		}
	}
}

// isPeerPort reports whether the members of any datastore usually talk to each other on a port.
func (in *inspection) isPeerPort(port int) bool {
	return slices.ContainsFunc(in.Datastores, func(p nodes.Protocol) bool { return slices.Contains(p.Family.PeerPorts, port) })
}

// givenPort returns the port that the plan names for a server, or 0.
func (in *inspection) givenPort(s *server) int {
	if len(in.Choices.Connect) > 0 {
		return in.Choices.Ports[s.Node]
	}
	return in.Plan.Port
}

// identify finds the datastore that a server is. Of several ports, it prefers the plan's, then one with TLS, and then the usual one.
func (in *inspection) identify(s *server) {
	for _, protocol := range in.Datastores {
		port := s.portOf(protocol.Name)
		if port == 0 || s.datastore != nil && protocol.Name != in.Speaks {
			continue
		}
		for _, better := range slices.Concat([]int{protocol.Port}, s.secured, []int{in.givenPort(s)}) {
			if s.protocols[better] == protocol.Name {
				port = better
			}
		}
		s.datastore = &protocol
		s.port = port
		s.identified = time.Now()
	}
}

// examineCallTimeout limits one attempt to ask a datastore about itself.
const examineCallTimeout = 5 * time.Second

// examine asks a datastore what it is. It tries the server's own login, and that of the other servers of its kind.
func (in *inspection) examine(ctx context.Context, s *server) {
	if s.datastore == nil || s.facts != nil && !s.facts.IsPartial || s.seen.HasExited {
		return
	}
	family := s.datastore.Family
	alike := in.where(func(other *server) bool { return other.datastore != nil && other.datastore.Name == s.datastore.Name })
	own := LoginOf(in.project, family, []string{s.Node})
	shared := LoginOf(in.project, family, namesOf(alike))
	if in.Speaks != "http" && in.Speaks != "grpc" { // or else the plan's login is that of an application
		shared = Override(shared, in.Login)
	}
	logins := []product.Login{shared, own}

	for i, login := range slices.Compact(logins) {
		facts, err := in.examineAs(ctx, s, login)
		if err == nil {
			s.facts = &facts
			s.login = login
			return
		}
		if errors.Is(err, product.ErrPeerPort) {
			s.passOverPort()
			return
		}
		if i == 0 {
			s.failure = err
		}
	}
}

// refreshFacts asks each datastore once more, because what it said first may have been about a cluster that others had not joined yet.
func (in *inspection) refreshFacts(ctx context.Context) {
	known := in.where(func(s *server) bool { return s.facts != nil && !s.seen.HasExited })
	_ = harness.AtOnce(len(known), func(i int) error {
		if facts, err := in.examineAs(ctx, known[i], known[i].login); err == nil && !facts.IsPartial {
			known[i].facts = &facts
		}
		return nil
	})
}

// passOverPort undoes identify, so that the server is awaited until another of its ports speaks the protocol.
func (s *server) passOverPort() {
	s.peerPorts = append(s.peerPorts, s.port)
	delete(s.protocols, s.port)
	s.datastore = nil
	s.port = 0
}

func (in *inspection) examineAs(ctx context.Context, s *server, login product.Login) (product.Facts, error) {
	ctx, cancel := context.WithTimeout(ctx, examineCallTimeout)
	defer cancel()
	asked := product.Server{Launch: LaunchOf(s.Container), Login: login, Port: s.port, Ports: s.seen.Ports, Dial: s.node.Tunnel}
	if len(in.Choices.Connect) == 0 || slices.Contains(in.Choices.Connect, s.Node) {
		asked.TLS = in.TLS
	}
	return s.datastore.Family.Examine(ctx, asked)
}
