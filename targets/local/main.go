package local

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// Service is the program of a node. It serves until ctx ends, and calls ready once, with its address, when it accepts
// connections. Its arguments are the flags of a [Membership], followed by Spec.Args.
type Service func(ctx context.Context, args []string, ready func(address string)) error

// The first argument of a child process, and the second argument of the reaper.
const (
	nodeCommand = "node"
	reaperName  = "reaper"
)

// childVariable is the environment variable that marks a child of this runtime. The standard input of a child is a
// pipe that ends when the harness dies.
const childVariable = "CAPSIZE_TETHER"

// What a node reports to the harness begins with one of these.
const (
	readyPrefix = "ready "
	leadsPrefix = "leads "
)

// ReportLeader reports to the harness that this node has become the leader of a term. It does nothing in a process that
// was not started by this package.
func ReportLeader(term uint64) {
	if IsChild() {
		fmt.Println(leadsPrefix + strconv.FormatUint(term, 10))
	}
}

// exitEnvironment is the exit code of a service that failed.
const exitEnvironment = 4

// called is true once the program has called [Main]. Its child processes then get there too. Without this test, a child of
// a test binary that does not call Main would run all tests again.
var called atomic.Bool

// errNotCalled is the error of everything that would start a child process of a program without [Main].
var errNotCalled = advice.Error{
	Err: errors.New("this program does not call local.Main, which is needed to start nodes as child processes and " +
		"to clean up if the program is killed"),
	Do: "call local.Main at the start of main; in tests, add:\n" +
		"         func TestMain(m *testing.M) { local.Main(targets.Services()); os.Exit(m.Run()) }",
}

// Main runs a service and exits if the process was started with "capsize node NAME ...", and otherwise returns at
// once. Call it first in main, and in the TestMain of every package whose tests start a cluster.
func Main(services map[string]Service) {
	called.Store(true)
	if len(os.Args) < 2 || os.Args[1] != nodeCommand {
		return
	}
	os.Exit(serve(os.Args[2:], services))
}

func serve(args []string, services map[string]Service) int {
	tethered := IsChild()
	if len(args) > 0 && args[0] == reaperName && tethered {
		return runReaper(os.Stdin, services)
	}
	if len(args) == 0 || services[args[0]] == nil {
		names := make([]string, 0, len(services))
		for name := range services {
			names = append(names, name)
		}
		slices.Sort(names)
		fmt.Fprintf(os.Stderr, "node: expected a service name (one of: %s)\n", strings.Join(names, ", "))
		return exitEnvironment
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if tethered {
		go func() {
			_, _ = io.Copy(io.Discard, os.Stdin)
			os.Exit(exitEnvironment) // the harness has died
		}()
	}
	var once sync.Once
	ready := func(address string) { once.Do(func() { fmt.Println(readyPrefix + address) }) }
	if err := services[args[0]](ctx, args[1:], ready); err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintf(os.Stderr, "node %s: %v\n", args[0], err)
		return exitEnvironment
	}
	return 0
}

// Membership describes a node's place in its cluster. A service reads it from its flags, so it works in any runtime
// that can start a command.
type Membership struct {
	Cluster string            // id of the cluster; a node must refuse connections that name another one
	Node    string            // name of the node
	Data    string            // folder for data that must survive a kill
	Listen  string            // address to listen at
	Peers   map[string]string // by name: the address at which this node reaches each other node
}

// Flags defines the flags -cluster, -node, -data, -listen and -peers n2=HOST:PORT,n3=HOST:PORT.
func (m *Membership) Flags(flags *flag.FlagSet) {
	flags.StringVar(&m.Cluster, "cluster", "", "cluster ID")
	flags.StringVar(&m.Node, "node", "", "name of this node")
	flags.StringVar(&m.Data, "data", "", "data directory")
	flags.StringVar(&m.Listen, "listen", "127.0.0.1:0", "address to listen on")
	flags.Func("peers", "comma-separated addresses of the other nodes, such as n2=HOST:PORT,n3=HOST:PORT", func(text string) error {
		m.Peers = map[string]string{}
		for pair := range strings.SplitSeq(text, ",") {
			name, address, found := strings.Cut(pair, "=")
			if !found || name == "" {
				return fmt.Errorf("invalid peer %q: expected NAME=HOST:PORT", pair)
			}
			if _, _, err := net.SplitHostPort(address); err != nil {
				return fmt.Errorf("peer %s: %w", name, err)
			}
			m.Peers[name] = address
		}
		return nil
	})
}

// Validate returns an error if a required flag is missing.
func (m *Membership) Validate() error {
	for _, f := range []struct{ name, value string }{{"cluster", m.Cluster}, {"node", m.Node}, {"data", m.Data}} {
		if f.value == "" {
			return fmt.Errorf("missing required flag -%s", f.name)
		}
	}
	return nil
}

// Args returns the command line that Flags parses.
func (m *Membership) Args() []string {
	pairs := make([]string, 0, len(m.Peers))
	for name, address := range m.Peers {
		pairs = append(pairs, name+"="+address)
	}
	slices.Sort(pairs)
	args := []string{"-cluster", m.Cluster, "-node", m.Node, "-data", m.Data, "-listen", m.Listen}
	if len(pairs) > 0 {
		args = append(args, "-peers", strings.Join(pairs, ","))
	}
	return args
}
