package containers_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/targets/raft/raftcontainers"
)

// crashVariable makes this program a harness that starts a cluster and then crashes.
const crashVariable = "CAPSIZE_TEST_CRASH"

// The services of the tests, which run in containers.
const (
	glutton = "glutton" // takes all memory
	visitor = "visitor" // see [visit]
	ticker  = "ticker"  // writes a line each millisecond
	nested  = "nested"  // starts a cluster of visitors
)

func TestMain(m *testing.M) {
	services := containers.Services()
	services[raft.Service] = raft.Serve
	services[glutton], services[visitor], services[ticker], services[nested] = eat, visit, tick, nest
	services[scribe] = scribble
	services[flooder] = flood
	services[forker] = fork
	services[heartbeater] = sendHeartbeats
	local.Main(services)
	if how := os.Getenv(crashVariable); how != "" {
		crash(how)
	}
	os.Exit(m.Run())
}

// crash starts a cluster, reports it, and panics or waits to be killed.
func crash(how string) {
	cluster, err := raftTarget().Start(context.Background(), harness.Env{Nodes: 2, Run: "crash", Runtime: "containers"})
	if err != nil {
		fmt.Println("error:", err)
		os.Exit(1)
	}
	fmt.Println("started", cluster.(interface{ ID() string }).ID())
	if how == "panic" {
		go panic("as planned")
	}
	time.Sleep(time.Hour)
}

func raftTarget() harness.Target { return raftcontainers.Targets()[0] }

func eat(context.Context, []string, func(string)) error {
	for all := [][]byte{}; ; {
		more := make([]byte, 1<<20)
		for i := range more {
			more[i] = 1 // the kernel gives memory only when it is written to
		}
		all = append(all, more)
	}
}

func tick(ctx context.Context, _ []string, _ func(string)) error {
	for i := 0; harness.Wait(ctx, time.Millisecond); i++ {
		fmt.Println("tick", i)
	}
	return nil
}

// visitPort is where a visitor reads the address to which it shall connect, as "tcp6 n2". It answers with the error, or
// "ok".
const visitPort = 7000

func visit(ctx context.Context, _ []string, _ func(string)) error {
	listener, err := net.Listen("tcp", fmt.Sprint(":", visitPort))
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer func() { _ = conn.Close() }()
			line, err := bufio.NewReader(conn).ReadString('\n')
			if err != nil {
				return
			}
			network, host, _ := strings.Cut(strings.TrimSpace(line), " ")
			there, err := net.DialTimeout(network, net.JoinHostPort(host, fmt.Sprint(visitPort)), time.Second)
			if err != nil {
				_, _ = fmt.Fprintln(conn, err)
				return
			}
			_ = there.Close()
			_, _ = fmt.Fprintln(conn, "ok")
		}()
	}
}

// visits makes a visitor connect to another node, and returns what it says.
func visits(ctx context.Context, n *nodes.Node, where string) string {
	conn, err := n.DialPort(ctx, visitPort)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = conn.Close() }()
	_, _ = fmt.Fprintln(conn, where)
	said, _ := io.ReadAll(conn)
	return string(said)
}

func nest(ctx context.Context, _ []string, _ func(string)) error {
	spec := serving(visitor)
	spec.Ready = func(ctx context.Context, n *nodes.Node) error {
		if said := visits(ctx, n, "tcp "+n.Name()); said != "ok\n" {
			return errors.New(said)
		}
		return nil
	}
	cluster, err := containers.Start(ctx, harness.Env{Nodes: 2, Run: "test"}, spec)
	if err != nil {
		return err
	}
	fmt.Print("n1 visited n2: ", visits(ctx, cluster.Nodes()[0].(*nodes.Node), "tcp n2"))
	return cluster.Stop(ctx)
}

// serving returns a Spec whose nodes run a service of the tests.
func serving(service string, args ...string) nodes.Spec {
	return nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{nodes.SelfProcess("server", service, args...)}
		},
		Ports: []int{visitPort},
		Ready: func(context.Context, *nodes.Node) error { return nil },
		Dial:  func(context.Context, *nodes.Node) (harness.Client, error) { return nil, nil },
	}
}

// startSpec starts a cluster of a Spec, and stops it when the test ends.
func startSpec(t *testing.T, size int, spec nodes.Spec,
	start func(context.Context, harness.Env, nodes.Spec) (harness.Cluster, error)) *nodes.Cluster {
	t.Helper()
	containerstest.Need(testtier.System(t))
	cluster, err := start(t.Context(), harness.Env{Nodes: size, Run: "test"}, spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return cluster.(interface{ Members() []*nodes.Node }).Members()[0].Cluster()
}
