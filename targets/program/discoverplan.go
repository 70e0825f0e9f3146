package program

import (
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/listening"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
)

// builtInAPI is what a search finds in a server that has capsize's own requests. Without templates, it can use all workloads.
var builtInAPI = discover.API{Read: "GET /registers/{key}", Write: "PUT /registers/{key} {value}", EmptyIf: "^404"}

// titleOf returns a detected protocol as a sentence names it.
func titleOf(protocol string) string {
	for _, p := range builtin.Protocols() {
		if p.Name == protocol {
			return p.Family.Title
		}
	}
	return map[string]string{"http": "HTTP", "grpc": "gRPC"}[protocol]
}

// conclude turns the observations into keys of the plan, and into sentences.
func (e *explorer) conclude() {
	if e.IsComplete {
		return
	}
	e.IsComplete = e.port != 0
	if !e.IsComplete {
		e.port = e.likeliestPort()
		e.Unknown = append(e.Unknown, e.whatIsMissing())
	}
	if e.port == 0 {
		return
	}

	p := &e.Plan
	protocol := e.protocols[e.port]
	found := fmt.Sprint("it listens on port ", e.port)
	if protocol != "" {
		found += " and speaks " + titleOf(protocol)
	}
	e.Found = append(e.Found, found)
	if p.Port != 0 || e.port != e.target.clients.Access().Port || protocol != e.target.plan.Speaks {
		p.Port = e.port
	}

	usesTemplates := e.api != discover.API{} && (e.api != builtInAPI || len(p.Calls) > 0)
	if usesTemplates {
		e.adoptAPI()
	} else if p.Speaks == "" && len(p.Calls)+len(p.Client) == 0 {
		p.Speaks = protocol
	}
	for _, doubt := range e.doubts {
		e.Unknown = append(e.Unknown, e.target.secrets.Redact(doubt))
	}
}

func (e *explorer) adoptAPI() {
	p := &e.Plan
	if len(p.Calls) == 0 {
		p.Calls = e.api.Calls()
	}
	p.Calls = slices.Clone(p.Calls)
	for i, call := range p.Calls {
		if strings.HasPrefix(call, "read=") {
			p.Calls[i] = "read=" + e.api.Read
		} else if strings.HasPrefix(call, "write=") {
			p.Calls[i] = "write=" + e.api.Write
		}
	}
	p.EmptyIf = e.api.EmptyIf
	p.ElsewhereIf = e.api.ElsewhereIf

	e.Found = append(e.Found, "a value was written with "+e.api.Write, "and read back with "+e.api.Read)
	if p.ElsewhereIf != "" {
		e.Found = append(e.Found, fmt.Sprintf("followers respond with %q, which the plan takes for a request without effect", p.ElsewhereIf))
	}
	if e.api.IsSet {
		e.Found = append(e.Found, "a key keeps all its values, so the plan tests it as a set")
	} else if !slices.ContainsFunc(p.Calls, func(call string) bool { return strings.HasPrefix(call, "cas=") }) {
		e.Unknown = append(e.Unknown, `compare-and-set is not tested; if the server has it, add "cas" to "calls"`)
	}
}

// likeliestPort returns a port with a recognized protocol, or the only one, or 0.
func (e *explorer) likeliestPort() int {
	ports := listening.Reachable(e.listeners)
	for _, protocol := range []string{e.Plan.Speaks, "http", "grpc"} {
		if at := slices.IndexFunc(ports, func(port int) bool { return protocol != "" && e.protocols[port] == protocol }); at >= 0 {
			return ports[at]
		}
	}
	if len(e.listeners) == 1 && len(ports) == 1 {
		return ports[0]
	}
	return 0
}

// whatIsMissing says why no port serves as the plan needs it.
func (e *explorer) whatIsMissing() string {
	where := listening.Describe(e.listeners)
	hasLoopback := slices.ContainsFunc(e.listeners, func(l netip.AddrPort) bool { return l.Addr().IsLoopback() })
	switch protocol := e.protocols[e.port]; {
	case protocol == "" && hasLoopback:
		return "the server listens on " + where + ", but clients cannot reach a loopback address; make it listen on 0.0.0.0"
	case protocol == "":
		return "the protocol on " + where + ` was not recognized; set "port" and "speaks" or "tls", or write a "client"`
	case protocol != e.target.plan.Speaks && (e.Plan.Speaks != "" || len(e.Plan.Calls) > 0):
		return fmt.Sprintf("the plan speaks %s, but no port of the server does", e.target.plan.Speaks)
	case protocol == "grpc":
		return `gRPC methods are not guessed; describe them under "calls", as in read: 'GRPC /kv.KV/Get {"key": "{key}"} -> .value'`
	case e.search.Rejected != "":
		return e.search.Rejected + `. Describe the requests under "calls": see ` + cmdline.New("help", "requests").Typed()
	case e.search.Stalled != "":
		return e.search.Stalled + ". If the server needs other nodes for a write, check that the command has their addresses"
	case len(e.Plan.Calls) > 0:
		return `no value that was written with the plan's "calls" could be read back; ` + cmdline.New("contract").Typed() + ` shows the responses`
	}
	return `no request was found that writes a value and reads it back. If the server needs other nodes for that, give it their ` +
		`addresses. Otherwise describe its requests under "calls": see ` + cmdline.New("help", "requests").Typed()
}

// isForPeers matches the flag of an address that a server announces to other nodes, and that therefore cannot be 0.0.0.0.
var isForPeers = regexp.MustCompile(`(?i)raft|peer|cluster|gossip|advertise|join`)

// addressFlag returns the arguments that move a server's port from loopback to all addresses, or nil if that is not needed or not possible.
func (e *explorer) addressFlag() []string {
	if e.port != 0 {
		return nil
	}
	for _, f := range e.source.Flags {
		isTyped := slices.ContainsFunc(e.Plan.Run, func(word string) bool {
			name, _, _ := strings.Cut(strings.TrimLeft(word, "-"), "=")
			return strings.HasPrefix(word, "-") && name == f.Name
		})
		if isTyped || isForPeers.MatchString(f.Name) {
			continue
		}

		host, port, err := net.SplitHostPort(f.Default)
		if err != nil {
			host = f.Default
		}
		isListener := func(l netip.AddrPort) bool {
			return l.Addr().IsLoopback() && (port == "" || port == strconv.Itoa(int(l.Port())))
		}
		if (host == "localhost" || net.ParseIP(host).IsLoopback()) && slices.ContainsFunc(e.listeners, isListener) {
			return []string{"--" + f.Name, strings.TrimSuffix("0.0.0.0:"+port, ":")}
		}
	}
	return nil
}
